"""Moves money exactly once.

One transaction changes both balances and records the id of the payment, so a crash leaves nothing half done, and a
repeated request finds the record. A ClientRequestToken alone would protect only for ten minutes.
"""

import boto3

from worker import serve

db = boto3.client("dynamodb")


def pay(payment: str, payer: str, payee: str, cents: str) -> str:
    account = {"TableName": "Accounts", "ExpressionAttributeValues": {":cents": {"N": cents}}}
    record = {
        "TableName": "Payments",
        "Item": {"id": {"S": payment}},
        "ConditionExpression": "attribute_not_exists(id)",
    }
    debit = {
        **account,
        "Key": {"id": {"S": payer}},
        "UpdateExpression": "SET balance = balance - :cents",
        "ConditionExpression": "balance >= :cents",
    }
    credit = {**account, "Key": {"id": {"S": payee}}, "UpdateExpression": "SET balance = balance + :cents"}
    try:
        db.transact_write_items(TransactItems=[{"Put": record}, {"Update": debit}, {"Update": credit}])
    except db.exceptions.TransactionCanceledException as error:
        reasons = [reason["Code"] for reason in error.response["CancellationReasons"]]
        # The record comes first: the payment itself may have emptied the account.
        if reasons[0] == "ConditionalCheckFailed":
            return "paid"
        if reasons[:2] == ["None", "ConditionalCheckFailed"]:
            return "declined"
        # A conflict with another transaction says nothing about the balance. The caller may repeat the request.
        raise
    return "paid"


serve(pay=pay)
