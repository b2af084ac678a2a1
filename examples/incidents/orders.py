"""Takes 20 orders a second with boto3.

With boto3's defaults, a read timeout of 60 s and ten attempts, it fails the drills dns-failure-2025 and
metadata-storm-2015. With --corrected it passes both.
"""

import contextlib
import sys
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import boto3
from botocore.config import Config

TABLE = "IncidentOrders"
THREADS = 100

config = Config(max_pool_connections=THREADS)
if "--corrected" in sys.argv:
    # The standard mode makes three attempts, and has a retry budget.
    config = config.merge(Config(connect_timeout=1, read_timeout=1, retries={"mode": "standard"}))
client = boto3.client("dynamodb", config=config)

with contextlib.suppress(client.exceptions.ResourceInUseException):
    client.create_table(
        TableName=TABLE,
        BillingMode="PAY_PER_REQUEST",
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
    )
client.get_waiter("table_exists").wait(TableName=TABLE, WaiterConfig={"Delay": 1})

with ThreadPoolExecutor(THREADS) as pool:
    while True:
        pool.submit(client.put_item, TableName=TABLE, Item={"id": {"S": str(uuid.uuid4())}})
        time.sleep(0.05)
