"""Finds the items that a fixture has written into the tables of other fixtures, and undoes those writes."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from .address import Address
from .tables import call, regions_of, tables_in

# The region, the table's name, and an item's key as JSON.
Place = tuple[str, str, str]


@dataclass
class Contents:
    """The tables of all regions, each as its region and its name, and their items."""

    tables: set[tuple[str, str]] = field(default_factory=set)
    items: dict[Place, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class Change:
    """An item before and after a write. None stands for an absent item."""

    before: Any
    after: Any


def read_contents(address: Address) -> Contents:
    contents = Contents()
    for region in regions_of(address):
        for name in tables_in(region):
            table = call(region, "DescribeTable", {"TableName": name})["Table"]
            if table["TableStatus"] in ("CREATING", "DELETING"):
                continue
            contents.tables.add((region.region, name))
            for item in _scan(region, name):
                key = {each["AttributeName"]: item[each["AttributeName"]] for each in table["KeySchema"]}
                contents.items[region.region, name, json.dumps(key)] = item
    return contents


def changes_between(before: Contents, after: Contents) -> dict[Place, Change]:
    """Compares the tables that exist at both times."""
    tables = before.tables & after.tables
    return {
        place: Change(before.items.get(place), after.items.get(place))
        for place in before.items.keys() | after.items.keys()
        if place[:2] in tables and before.items.get(place) != after.items.get(place)
    }


def undo(address: Address, changes: dict[Place, Change]) -> None:
    """Leaves an item alone if it has changed again, because a fixture that is still in use may have written it."""
    if not changes:
        return
    current = read_contents(address)
    region_by_name = {region.region: region for region in regions_of(address)}
    for place, change in changes.items():
        region, name, key = place
        if (region, name) not in current.tables or current.items.get(place) != change.after:
            continue
        if change.before is None:
            call(region_by_name[region], "DeleteItem", {"TableName": name, "Key": json.loads(key)})
        else:
            call(region_by_name[region], "PutItem", {"TableName": name, "Item": change.before})


def _scan(address: Address, name: str) -> Iterator[Any]:
    start: dict[str, object] = {}
    while True:
        page = call(address, "Scan", {"TableName": name, "ConsistentRead": True, **start})
        yield from page["Items"]
        if "LastEvaluatedKey" not in page:
            return
        start = {"ExclusiveStartKey": page["LastEvaluatedKey"]}
