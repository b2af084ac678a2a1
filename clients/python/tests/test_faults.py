from __future__ import annotations

from typing import Any

import pytest
from botocore.exceptions import ClientError

from helpers import ids, increment
from pytest_azimuth import AzimuthError, Cluster


@pytest.mark.parametrize(("method", "target"), [("kill", "leader of Orders"), ("pause", "az-2"), ("cut", "node-3")])
def test_a_fault_lasts_for_its_block(azimuth: Cluster, orders: Any, method: str, target: str) -> None:
    with getattr(azimuth, method)(target) as fault:
        assert azimuth.faults() == [fault]
        assert len(fault.processes) == 1
        orders.put_item(Item={"id": "a"})
    assert azimuth.faults() == []
    assert ids(orders) == ["a"]


def test_the_end_of_a_block_leaves_other_faults_and_accepts_a_healed_one(azimuth: Cluster) -> None:
    outer = azimuth.delay("az-1", ms=1, jitter_ms=1, from_="az-2")
    with azimuth.fault("index-lag", ms=5, for_ms=60_000):
        assert len(azimuth.faults()) == 2
    assert azimuth.faults() == [outer]
    with outer:
        azimuth.heal()
        assert azimuth.faults() == []


def test_a_restart_leaves_nothing_to_heal(azimuth: Cluster) -> None:
    with azimuth.fault("restart", "az-1"):
        assert azimuth.faults() == []


def test_only_the_chosen_response_is_lost(azimuth: Cluster, orders: Any) -> None:
    with azimuth.lose_response("UpdateItem", nth=2):
        for _ in range(3):
            increment(orders)
    assert orders.get_item(Key={"id": "a"}, ConsistentRead=True)["Item"]["n"] == 4
    log = azimuth.requests("UpdateItem", table="Orders")
    assert [(each.attempt, each.status, each.fault) for each in log] == [
        (1, 200, None),
        (1, 0, "lost"),
        (2, 200, None),
        (1, 200, None),
    ]
    assert log[0].keys == ({"id": {"S": "a"}},)
    assert azimuth.requests(table="Other") == []


@pytest.mark.parametrize(
    ("method", "code"),
    [("throttle", "ProvisionedThroughputExceededException"), ("fail_requests", "InternalServerError")],
)
def test_an_error_affects_the_matching_requests(azimuth: Cluster, orders: Any, method: str, code: str) -> None:
    with getattr(azimuth, method)("PutItem", key_prefix="b"):
        orders.put_item(Item={"id": "a"})
        with pytest.raises(ClientError, match=code):
            orders.put_item(Item={"id": "b"})
    assert ids(orders) == ["a"]
    assert [each.error for each in azimuth.requests("PutItem")] == [None, code, code]


def test_a_response_is_delayed(azimuth: Cluster, orders: Any) -> None:
    with azimuth.delay_responses("put_item", ms=50):
        orders.put_item(Item={"id": "a"})
    assert [(each.fault, each.output) for each in azimuth.requests("put_item")] == [("late", {})]


def test_an_invalid_fault_raises_the_message_of_the_cluster(azimuth: Cluster) -> None:
    with pytest.raises(AzimuthError, match="az-9"):
        azimuth.kill("az-9")
    with pytest.raises(AzimuthError, match='no fault "flood"'):
        azimuth.fault("flood")
