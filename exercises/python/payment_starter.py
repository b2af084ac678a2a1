"""Moves money between two accounts. It works until something fails."""

import boto3

from worker import serve

db = boto3.client("dynamodb")


def pay(payment: str, payer: str, payee: str, cents: str) -> str:
    try:
        db.update_item(
            TableName="Accounts",
            Key={"id": {"S": payer}},
            UpdateExpression="SET balance = balance - :cents",
            ConditionExpression="balance >= :cents",
            ExpressionAttributeValues={":cents": {"N": cents}},
        )
    except db.exceptions.ConditionalCheckFailedException:
        return "declined"
    db.update_item(
        TableName="Accounts",
        Key={"id": {"S": payee}},
        UpdateExpression="SET balance = balance + :cents",
        ExpressionAttributeValues={":cents": {"N": cents}},
    )
    return "paid"


serve(pay=pay)
