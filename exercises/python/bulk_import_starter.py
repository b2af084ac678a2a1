"""Imports products in batches. It works until something fails."""

import boto3

from worker import serve

db = boto3.client("dynamodb")
BATCH_SIZE = 25


def import_rows(*rows: str) -> str:
    pairs = [row.split("=") for row in rows]
    puts = [{"PutRequest": {"Item": {"id": {"S": product}, "cents": {"N": cents}}}} for product, cents in pairs]
    for start in range(0, len(puts), BATCH_SIZE):
        db.batch_write_item(RequestItems={"Products": puts[start : start + BATCH_SIZE]})
    return "imported"


serve(**{"import": import_rows})
