from __future__ import annotations

from typing import Any

import pytest
from botocore.exceptions import ClientError

from helpers import increment
from pytest_azimuth import AzimuthError, AzimuthWarning, Cluster


def test_an_unchecked_verdict_gives_its_findings(azimuth: Cluster, orders: Any) -> None:
    with azimuth.verdict(check=False) as verdict, azimuth.lose_response():
        increment(orders)
        with pytest.raises(AzimuthError, match="only after"):
            _ = verdict.result
    assert verdict.result == "failed"
    assert [(each.type, each.table, each.attributes) for each in verdict.findings] == [
        ("applied twice", "Orders", ("n",))
    ]


def test_an_ignored_finding_passes(azimuth: Cluster, orders: Any) -> None:
    with azimuth.verdict(ignore=[{"attribute": "n"}]) as verdict, azimuth.lose_response():
        increment(orders)
    assert verdict.result == "passed"


def test_a_suspicion_passes_with_a_warning(azimuth: Cluster, orders: Any) -> None:
    for name in "abcd":
        orders.put_item(Item={"id": name, "text": "x" * 390_000})
    with pytest.warns(AzimuthWarning, match="ignored page"), azimuth.verdict(), azimuth.delay_responses(ms=1):
        assert "LastEvaluatedKey" in orders.scan()


def test_unprocessed_items_at_the_end_of_a_block_are_found(azimuth: Cluster, orders: Any) -> None:
    puts = [{"PutRequest": {"Item": {"id": name}}} for name in "ab"]
    with azimuth.verdict(), azimuth.fault("responses", effect="partial", nth=1), orders.batch_writer() as batch:
        batch.put_item({"id": "c"})
        batch.put_item({"id": "d"})
    failure = pytest.raises(AssertionError, match=r"^left unprocessed on Orders")
    with failure, azimuth.verdict(), azimuth.fault("responses", effect="partial"):
        orders.meta.client.batch_write_item(RequestItems={"Orders": puts})


def test_a_fault_that_affected_nothing_does_not_pass(azimuth: Cluster, orders: Any) -> None:
    with pytest.raises(AssertionError, match=r"^No verdict"), azimuth.verdict(), azimuth.lose_response("DeleteItem"):
        increment(orders)


def test_a_failed_expectation_is_named(azimuth: Cluster, orders: Any) -> None:
    with pytest.raises(AssertionError, match=r"^expected: .*; actual: 50%"), azimuth.verdict(expect={"errors": "0%"}):
        increment(orders)
        with azimuth.fail_requests(), pytest.raises(ClientError):
            increment(orders)


def test_the_report_accompanies_a_failure_of_the_block(azimuth: Cluster, project: pytest.Pytester) -> None:
    project.makepyfile("""
        from helpers import *

        def test_it(azimuth):
            table = create_table("Counters")
            with azimuth.verdict(), azimuth.lose_response():
                increment(table)
                assert table.get_item(Key={"id": "a"}, ConsistentRead=True)["Item"]["n"] == 1
    """)
    result = project.runpytest_subprocess()
    result.assert_outcomes(failed=1)
    result.stdout.fnmatch_lines(["E*assert Decimal('2') == 1", "*Azimuth verdict*", "*applied twice*"])
