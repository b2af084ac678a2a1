"""Registers a user under a name that nobody else has.

An index lags, and any read is out of date when the write arrives. Only a primary key is unique, so each name gets an
item, which is written with a condition in the same transaction as the user. The condition accepts the owner of the
name, so a retry does not fail because its first attempt succeeded.
"""

import boto3

from worker import serve

db = boto3.client("dynamodb")


def register(user: str, name: str) -> str:
    claim = {
        "TableName": "Names",
        "Item": {"id": {"S": name}, "holder": {"S": user}},
        "ConditionExpression": "attribute_not_exists(id) OR holder = :user",
        "ExpressionAttributeValues": {":user": {"S": user}},
    }
    profile = {"TableName": "Users", "Item": {"id": {"S": user}, "username": {"S": name}}}
    try:
        db.transact_write_items(TransactItems=[{"Put": claim}, {"Put": profile}])
    except db.exceptions.TransactionCanceledException as error:
        if error.response["CancellationReasons"][0]["Code"] == "ConditionalCheckFailed":
            return "taken"
        # A conflict with another transaction does not mean that the name is taken.
        raise
    return "registered"


serve(register=register)
