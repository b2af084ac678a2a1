"""Lists and deletes tables through DynamoDB's API, which is also available under fault search."""

from __future__ import annotations

import hashlib
import hmac
import json
import time
from collections.abc import Iterable
from typing import Any

from .address import Address
from .errors import AzimuthError
from .transport import host_of, send

DELETE_SECONDS = 60
POLL_SECONDS = 0.01


def list_tables(address: Address) -> set[str]:
    page = _call(address, "ListTables", {})
    names = set(page["TableNames"])
    while "LastEvaluatedTableName" in page:
        page = _call(address, "ListTables", {"ExclusiveStartTableName": page["LastEvaluatedTableName"]})
        names.update(page["TableNames"])
    return names


def drop_tables(address: Address, names: Iterable[str]) -> None:
    """Returns when none of the tables exists. It retries those that are being created, updated or deleted."""
    deadline = time.monotonic() + DELETE_SECONDS
    left = set(names)
    while left and (left := left & list_tables(address)):
        for name in sorted(left):
            try:
                if _call(address, "DescribeTable", {"TableName": name})["Table"].get("DeletionProtectionEnabled"):
                    _call(address, "UpdateTable", {"TableName": name, "DeletionProtectionEnabled": False})
                _call(address, "DeleteTable", {"TableName": name})
            except AzimuthError as error:
                if error.status != 400 or time.monotonic() > deadline:
                    raise AzimuthError(f"The table {name} could not be deleted: {error}", error.status) from None
                time.sleep(POLL_SECONDS)
        if time.monotonic() > deadline:
            raise AzimuthError(f"The tables {', '.join(sorted(left))} still exist after {DELETE_SECONDS} s.")


def _call(address: Address, operation: str, members: dict[str, object]) -> Any:
    body = json.dumps(members).encode()
    headers = {
        "content-type": "application/x-amz-json-1.0",
        "host": host_of(address.endpoint),
        "x-amz-date": _amz_date(),
        "x-amz-target": f"DynamoDB_20120810.{operation}",
    }
    return send("POST", address.endpoint, body, {**headers, "authorization": _authorization(address, headers, body)})


def _authorization(address: Address, headers: dict[str, str], body: bytes) -> str:
    """Signs with Signature Version 4. `headers` must be sorted and in lower case."""
    date, names = headers["x-amz-date"], ";".join(headers)
    scope = f"{date[:8]}/{address.region}/dynamodb/aws4_request"
    lines = [f"{name}:{value}" for name, value in headers.items()]
    request = "\n".join(["POST", "/", "", *lines, "", names, hashlib.sha256(body).hexdigest()])
    text = "\n".join(["AWS4-HMAC-SHA256", date, scope, hashlib.sha256(request.encode()).hexdigest()])
    key = f"AWS4{address.secret_access_key}".encode()
    for part in [*scope.split("/"), text]:
        key = hmac.digest(key, part.encode(), "sha256")
    return f"AWS4-HMAC-SHA256 Credential={address.access_key_id}/{scope}, SignedHeaders={names}, Signature={key.hex()}"


def _amz_date() -> str:
    return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
