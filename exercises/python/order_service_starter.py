"""Stores orders. It works until something fails."""

import boto3

from worker import serve

db = boto3.client("dynamodb")


def order(order_id: str, cents: str) -> str:
    db.put_item(TableName="Orders", Item={"id": {"S": order_id}, "cents": {"N": cents}})
    return "stored"


serve(order=order)
