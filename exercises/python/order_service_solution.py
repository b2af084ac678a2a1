"""Stores orders, and replies in time whatever the endpoint does.

By default boto3 waits a minute for each of ten attempts. Here each attempt has a timeout, and one loop owns the
retries: it outlasts a failover, backs off with jitter, and ends at a deadline. The put is idempotent, so it is safe to
repeat an attempt whose outcome is unknown.
"""

import random
import time
from typing import Any

import boto3
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

from worker import serve

db = boto3.client("dynamodb", config=Config(connect_timeout=1, read_timeout=1, retries={"total_max_attempts": 1}))
DEADLINE_SECONDS = 3.5
ATTEMPTS_MIN = 3
THROTTLING = ("ThrottlingException", "ProvisionedThroughputExceededException", "RequestLimitExceeded")


def is_transient(error: Any) -> bool:
    if not isinstance(error, ClientError):
        return True
    response = error.response
    return bool(response["ResponseMetadata"]["HTTPStatusCode"] >= 500 or response["Error"]["Code"] in THROTTLING)


def order(order_id: str, cents: str) -> str:
    deadline = time.monotonic() + DEADLINE_SECONDS
    attempts = 0
    while True:
        attempts += 1
        try:
            db.put_item(TableName="Orders", Item={"id": {"S": order_id}, "cents": {"N": cents}})
            return "stored"
        except (BotoCoreError, ClientError) as error:
            if not is_transient(error) or (attempts >= ATTEMPTS_MIN and time.monotonic() >= deadline):
                raise
        time.sleep(min(1, 0.05 * 2**attempts) * random.uniform(0.5, 1))


serve(order=order)
