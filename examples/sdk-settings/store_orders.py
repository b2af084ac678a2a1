"""Stores 20 orders a second, whether or not earlier ones have finished.

With TIMEOUT_MS and ATTEMPTS it uses those settings, and otherwise the SDK's defaults.
docs/guides/sdk-settings.md describes the experiment.
"""

import itertools
import os
import threading
import time
import uuid

import boto3
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

config = Config()
if "TIMEOUT_MS" in os.environ:
    timeout = int(os.environ["TIMEOUT_MS"]) / 1000
    config = Config(
        connect_timeout=timeout,
        read_timeout=timeout,
        retries={"mode": "standard", "total_max_attempts": int(os.environ["ATTEMPTS"])},
    )
client = boto3.client("dynamodb", config=config)


def store_order() -> None:
    try:
        client.put_item(TableName="Orders", Item={"id": {"S": str(uuid.uuid4())}})
    except (BotoCoreError, ClientError) as error:
        print(f"order failed: {error}", flush=True)


began = time.monotonic()
for number in itertools.count(1):
    threading.Thread(target=store_order, daemon=True).start()
    time.sleep(max(0.0, began + number / 20 - time.monotonic()))
