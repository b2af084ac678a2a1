"""Adds up all paid orders of a customer.

A page can end anywhere, and a filter can leave it empty. Only a response without LastEvaluatedKey is the last, which is
the rule that the paginator follows. ConsistentRead makes the query see every acknowledged write.
"""

import boto3

from worker import serve

db = boto3.client("dynamodb")


def add(customer: str, order: str, cents: str) -> str:
    item = {"customer": {"S": customer}, "id": {"S": order}, "cents": {"N": cents}, "stage": {"S": "paid"}}
    db.put_item(TableName="Orders", Item=item)
    return "added"


def report(customer: str) -> str:
    pages = db.get_paginator("query").paginate(
        TableName="Orders",
        KeyConditionExpression="customer = :customer",
        FilterExpression="stage = :paid",
        ExpressionAttributeValues={":customer": {"S": customer}, ":paid": {"S": "paid"}},
        ProjectionExpression="cents",
        ConsistentRead=True,
    )
    amounts = [int(item["cents"]["N"]) for page in pages for item in page["Items"]]
    return f"total {len(amounts)} {sum(amounts)}"


serve(add=add, report=report)
