"""Imports every product.

BatchWriteItem succeeds even if it has stored only some items, and returns the others as UnprocessedItems. The SDK does
not retry those. BatchGetItem does the same with UnprocessedKeys.
"""

import random
import time
from typing import Any

import boto3

from worker import serve

db = boto3.client("dynamodb")
BATCH_SIZE = 25
ATTEMPTS = 10


def write_batch(puts: list[Any]) -> None:
    waiting = {"Products": puts}
    for attempt in range(ATTEMPTS):
        waiting = db.batch_write_item(RequestItems=waiting).get("UnprocessedItems")
        if not waiting:
            return
        # Unprocessed items mean throttling, so the pauses grow. The jitter keeps clients from retrying together.
        time.sleep(random.uniform(0, min(1, 0.01 * 2**attempt)))
    raise RuntimeError("some items are still unprocessed")


def import_rows(*rows: str) -> str:
    pairs = [row.split("=") for row in rows]
    puts = [{"PutRequest": {"Item": {"id": {"S": product}, "cents": {"N": cents}}}} for product, cents in pairs]
    for start in range(0, len(puts), BATCH_SIZE):
        write_batch(puts[start : start + BATCH_SIZE])
    return "imported"


serve(**{"import": import_rows})
