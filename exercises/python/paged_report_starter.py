"""Adds up the paid orders of a customer. It works until something fails."""

import boto3

from worker import serve

db = boto3.client("dynamodb")


def add(customer: str, order: str, cents: str) -> str:
    item = {"customer": {"S": customer}, "id": {"S": order}, "cents": {"N": cents}, "stage": {"S": "paid"}}
    db.put_item(TableName="Orders", Item=item)
    return "added"


def report(customer: str) -> str:
    page = db.query(
        TableName="Orders",
        KeyConditionExpression="customer = :customer",
        FilterExpression="stage = :paid",
        ExpressionAttributeValues={":customer": {"S": customer}, ":paid": {"S": "paid"}},
    )
    amounts = [int(item["cents"]["N"]) for item in page["Items"]]
    return f"total {len(amounts)} {sum(amounts)}"


serve(add=add, report=report)
