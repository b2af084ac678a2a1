"""Table operations for the tests. Like an application, they take their settings from the environment."""

from __future__ import annotations

from typing import Any

import boto3
from botocore.config import Config


def create_table(name: str, **more: object) -> Any:
    """Returns a table whose client makes two attempts."""
    config = Config(retries={"mode": "legacy", "total_max_attempts": 2})
    return boto3.resource("dynamodb", config=config).create_table(
        TableName=name,
        BillingMode="PAY_PER_REQUEST",
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        **more,
    )


def table_names() -> list[str]:
    return sorted(boto3.client("dynamodb").list_tables()["TableNames"])


def ids(table: Any) -> list[str]:
    return sorted(item["id"] for item in table.scan(ConsistentRead=True)["Items"])


def increment(table: Any) -> None:
    table.update_item(Key={"id": "a"}, UpdateExpression="ADD n :one", ExpressionAttributeValues={":one": 1})
