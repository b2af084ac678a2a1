"""Registers a user under a name that nobody else has. It works until something fails."""

import boto3

from worker import serve

db = boto3.client("dynamodb")


def register(user: str, name: str) -> str:
    owners = db.query(
        TableName="Users",
        IndexName="by-username",
        KeyConditionExpression="username = :name",
        ExpressionAttributeValues={":name": {"S": name}},
    )["Items"]
    if any(owner["id"]["S"] != user for owner in owners):
        return "taken"
    db.put_item(TableName="Users", Item={"id": {"S": user}, "username": {"S": name}})
    return "registered"


serve(register=register)
