"""Sells seats from a global table. It works until something fails."""

import boto3

from worker import serve

db = boto3.client("dynamodb")


def buy(seat: str, home: str, buyer: str) -> str:
    try:
        db.put_item(
            TableName="Seats",
            Item={"id": {"S": seat}, "buyer": {"S": buyer}},
            ConditionExpression="attribute_not_exists(id) OR buyer = :buyer",
            ExpressionAttributeValues={":buyer": {"S": buyer}},
        )
    except db.exceptions.ConditionalCheckFailedException:
        return "taken"
    return "sold"


serve(buy=buy)
