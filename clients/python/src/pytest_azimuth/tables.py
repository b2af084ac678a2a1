"""Lists and deletes tables through DynamoDB's API, which is also available under fault search."""

from __future__ import annotations

import hashlib
import hmac
import json
import time
from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from .address import Address
from .errors import AzimuthError
from .transport import host_of, send

DELETE_SECONDS = 60
POLL_SECONDS = 0.01

_MEMBERS_BY_UPDATE = {"ReplicaUpdates": "Replicas", "GlobalTableWitnessUpdates": "GlobalTableWitnesses"}


def list_tables(address: Address) -> set[str]:
    """Returns the names of the tables of all regions."""
    return {name for region in regions_of(address) for name in tables_in(region)}


def drop_tables(address: Address, names: Iterable[str]) -> None:
    """Returns when no region has any of the tables.

    It retries those that are being created, updated or deleted, and a replica that cannot go before the others.
    """
    deadline = time.monotonic() + DELETE_SECONDS
    left = set(names)
    while left and (left := left & list_tables(address)):
        for region in regions_of(address):
            for name in sorted(left & tables_in(region)):
                try:
                    _start_deletion(region, name)
                except AzimuthError as error:
                    if error.status != 400 or time.monotonic() > deadline:
                        raise AzimuthError(f"The table {name} could not be deleted: {error}", error.status) from None
                    time.sleep(POLL_SECONDS)
        if time.monotonic() > deadline:
            raise AzimuthError(f"The tables {', '.join(sorted(left))} still exist after {DELETE_SECONDS} s.")


def regions_of(address: Address) -> list[Address]:
    """The cluster's endpoint forwards a request to the region for which it is signed."""
    return [replace(address, region=name) for name in address.endpoint_by_region] or [address]


def tables_in(address: Address) -> set[str]:
    page = call(address, "ListTables", {})
    names = set(page["TableNames"])
    while "LastEvaluatedTableName" in page:
        page = call(address, "ListTables", {"ExclusiveStartTableName": page["LastEvaluatedTableName"]})
        names.update(page["TableNames"])
    return names


def _start_deletion(address: Address, name: str) -> None:
    """A strongly consistent global table must first become a regional table, by a request in one of its regions."""
    table = call(address, "DescribeTable", {"TableName": name})["Table"]
    if table.get("DeletionProtectionEnabled"):
        call(address, "UpdateTable", {"TableName": name, "DeletionProtectionEnabled": False})
    if table.get("MultiRegionConsistency") != "STRONG":
        call(address, "DeleteTable", {"TableName": name})
    elif all(address.region < replica["RegionName"] for replica in table.get("Replicas", ())):
        updates = {
            update: [{"Delete": {"RegionName": member["RegionName"]}} for member in table[members]]
            for update, members in _MEMBERS_BY_UPDATE.items()
            if table.get(members)
        }
        call(address, "UpdateTable", {"TableName": name, **updates})


def call(address: Address, operation: str, members: dict[str, object]) -> Any:
    body = json.dumps(members).encode()
    headers = {
        "content-type": "application/x-amz-json-1.0",
        "host": host_of(address.endpoint),
        "x-amz-date": _amz_date(),
        "x-amz-target": f"DynamoDB_20120810.{operation}",
    }
    # Faults of the kinds `responses` and `endpoint` never select this user agent.
    unsigned = {"authorization": _authorization(address, headers, body), "user-agent": "azimuth-control"}
    return send("POST", address.endpoint, body, headers | unsigned)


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
