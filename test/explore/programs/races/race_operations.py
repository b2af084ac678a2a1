"""The operations of operations.mjs. The comment at a write names the rule that must report it."""

from __future__ import annotations

import os
import time
import uuid
from datetime import UTC, datetime
from typing import Any

import boto3

table = boto3.resource("dynamodb", endpoint_url=os.environ["AWS_ENDPOINT_URL"]).Table("Things")
Refused = table.meta.client.exceptions.ConditionalCheckFailedException


def get(key: str) -> Any:
    return table.get_item(Key={"id": key}, ConsistentRead=True).get("Item")


def change(key: str, name: str, value: object, condition: str = "", read: object = None) -> dict[str, Any]:
    values = {":new": value, ":now": datetime.now(UTC).isoformat()}
    return {
        "Key": {"id": key},
        "UpdateExpression": "SET #a = :new, changed = :now",
        "ExpressionAttributeNames": {"#a": name},
        "ExpressionAttributeValues": values if read is None else {**values, ":read": read},
        **({"ConditionExpression": condition} if condition else {}),
    }


def deposit(key: str, is_right: bool) -> str:
    amount = get(key)["amount"]
    try:
        if is_right:
            table.update_item(**change(key, "amount", amount + 5, "#a = :read", amount))
        else:
            table.update_item(**change(key, "amount", amount + 5))  # lost-update
    except Refused:
        return deposit(key, is_right)
    return "done"


def withdraw(key: str, is_right: bool) -> str:
    amount = get(key)["amount"]
    try:
        if is_right:
            table.update_item(**change(key, "amount", amount - 5, "#a = :read", amount))
        else:
            table.update_item(**change(key, "amount", amount - 5, "#a = :read", amount))  # swallowed-conflict
    except Refused:
        return "conflict" if is_right else "done"
    return "done"


def count(key: str, is_right: bool) -> str:
    increment = {"UpdateExpression": "ADD amount :one", "ExpressionAttributeValues": {":one": 1}}
    amount = table.update_item(Key={"id": key}, ReturnValues="ALL_NEW", **increment)["Attributes"]["amount"]
    try:
        if is_right:
            table.update_item(**change(f"total#{key}", "amount", amount, "attribute_not_exists(#a) OR #a < :new"))
        else:
            table.update_item(**change(f"total#{key}", "amount", amount))  # stale-write
    except Refused:
        return "done"
    return "done"


def book(key: str, is_right: bool) -> str:
    if get(key)["seat"] != "free":
        return "sold"
    try:
        if is_right:
            table.update_item(**change(key, "seat", "taken", "#a = :read", "free"))
        else:
            table.update_item(**change(key, "seat", "taken"))  # two-winners
    except Refused:
        return "sold"
    return "done"


def reveal(key: str, is_right: bool) -> str:
    item = get(key)
    if item is None:
        return "gone"
    try:
        if is_right:
            table.delete_item(Key={"id": key}, ConditionExpression="attribute_exists(id)")
        else:
            table.delete_item(Key={"id": key})  # consumed-twice
    except Refused:
        return "gone"
    return str(item["secret"])


def rename(key: str, is_right: bool) -> str:
    item = get(key)
    if is_right:
        table.update_item(**change(key, "title", "new"))
    else:
        table.put_item(Item={**item, "title": "new"})  # erased-change
    return "done"


def open_cart(key: str, is_right: bool) -> str:
    item = {"id": f"cart#{key}", "created": int(time.time())}
    if get(f"cart#{key}") is not None:
        return "done"
    if is_right:
        table.put_item(Item=item)
    else:
        table.put_item(Item={**item, "token": uuid.uuid4().hex})  # lost-update
    return "done"


OPERATIONS = {each.__name__: each for each in (deposit, withdraw, count, book, reveal, rename, open_cart)}
