"""The plugin in suites that have their own fixtures, table files and mocks."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from typing import Any

import pytest

from helpers import create_table
from pytest_azimuth import Cluster
from pytest_azimuth.address import Address, variables_for


@pytest.fixture
def deleted_by_fixture() -> Iterator[Any]:
    table = create_table("Own")
    yield table
    table.delete()


@pytest.mark.parametrize("_run", [1, 2])
def test_a_fixture_deletes_its_table_despite_a_fault(deleted_by_fixture: Any, azimuth: Cluster, _run: int) -> None:
    azimuth.fail_requests("DeleteTable")


@pytest.fixture
def alone(project: pytest.Pytester, monkeypatch: pytest.MonkeyPatch) -> pytest.Pytester:
    """A project without an enclosing cluster."""
    for name in list(os.environ):
        if name.startswith(("AWS_ENDPOINT_URL", "AZIMUTH_CONTROL_URL")):
            monkeypatch.delenv(name)
    return project


def test_a_moto_test_gets_the_endpoints_that_moto_intercepts(alone: pytest.Pytester) -> None:
    """The plugin looks only at the module's name. No request is sent unless the endpoint is the cluster's."""
    alone.makepyfile(moto="")
    alone.makepyfile("""
        import boto3, pytest

        def endpoint(): return boto3.client("dynamodb", region_name="eu-west-1").meta.endpoint_url

        @pytest.fixture(scope="module")
        def wide(azimuth_cluster):
            yield
            assert endpoint() == azimuth_cluster.endpoint

        def test_first(wide): pass
        def test_without_moto(): assert "127.0.0.1" in endpoint()
        def test_imports_moto():
            import moto
            assert endpoint().endswith(".amazonaws.com")
        def test_again(azimuth): assert endpoint() == azimuth.endpoint
        def test_last(): assert endpoint().endswith(".amazonaws.com")
    """)
    alone.runpytest_subprocess().assert_outcomes(passed=5)


def test_every_test_has_the_tables_of_the_files(alone: pytest.Pytester) -> None:
    definition = {
        "TableName": "Declared",
        "BillingMode": "PAY_PER_REQUEST",
        "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
        "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}],
    }
    alone.makefile(".json", table=json.dumps(definition))
    alone.makeini("[pytest]\nazimuth_tables = table.json")
    alone.makepyfile("""
        import boto3, pytest

        @pytest.mark.parametrize("run", [1, 2])
        def test_it(azimuth, run):
            boto3.client("dynamodb", **azimuth.settings).delete_table(TableName="Declared")
    """)
    alone.runpytest_subprocess().assert_outcomes(passed=2)


def test_the_cluster_of_azimuth_env_is_not_another_emulator() -> None:
    address = Address("http://127.0.0.1:1", None, "us-east-1", "any", "any")
    own = dict.fromkeys(["AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_DYNAMODB"], "http://127.0.0.1:2")
    assert variables_for(address, own)["AWS_ENDPOINT_URL"] == "http://127.0.0.1:2"
    printed = {**own, "AWS_ENDPOINT_URL_DYNAMODB_STREAMS": "http://127.0.0.1:2"}
    assert variables_for(address, printed)["AWS_ENDPOINT_URL"] == address.endpoint
