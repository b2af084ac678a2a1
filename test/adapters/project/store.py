"""The application under test. The table's name labels a request."""

import boto3

client = boto3.client("dynamodb")


def read(label: str) -> None:
    client.get_item(TableName=label, Key={})  # call site
