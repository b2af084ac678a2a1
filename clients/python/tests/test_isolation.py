"""Each parametrized test runs twice, so its second run sees whatever the first one has left."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest

from helpers import create_table, ids, table_names
from pytest_azimuth import Cluster

twice = pytest.mark.parametrize("_run", [1, 2])


@pytest.fixture(scope="module")
def accounts(azimuth_cluster: Cluster) -> Any:
    table = create_table("Accounts")
    table.put_item(Item={"id": "seed"})
    return table


@pytest.fixture
def unrelated_order() -> Any:
    """This fixture does not request the cluster, and tests list it first."""
    return create_table("OfFunction")


@twice
def test_a_test_starts_with_the_data_of_its_fixtures(
    unrelated_order: Any, accounts: Any, azimuth: Cluster, _run: int
) -> None:
    assert table_names() == ["Accounts", "OfFunction"]
    assert ids(accounts) == ["seed"]
    assert azimuth.faults() == []
    assert azimuth.requests("PutItem") == []
    accounts.delete_item(Key={"id": "seed"})
    accounts.put_item(Item={"id": "own"})
    create_table("OfTest", DeletionProtectionEnabled=True)
    azimuth.kill("az-1")
    azimuth.fail_requests()


@twice
def test_a_fixed_token_is_new_in_each_test(accounts: Any, _run: int) -> None:
    put = {"Put": {"TableName": "Accounts", "Item": {"id": "own"}}}
    accounts.meta.client.transact_write_items(ClientRequestToken="fixed", TransactItems=[put])
    assert ids(accounts) == ["own", "seed"]


@twice
def test_a_deleted_table_of_a_fixture_returns(accounts: Any, _run: int) -> None:
    assert ids(accounts) == ["seed"]
    accounts.delete()


@pytest.fixture(scope="class")
def delayed(azimuth_cluster: Cluster) -> Iterator[str | None]:
    yield azimuth_cluster.delay("az-1", ms=1).id
    assert azimuth_cluster.faults() == []


class TestFaultOfAFixture:
    @twice
    def test_it_outlasts_the_tests(self, delayed: str, azimuth: Cluster, _run: int) -> None:
        assert [fault.id for fault in azimuth.faults()] == [delayed]
        azimuth.delay("az-1", ms=2)
        azimuth.fail_requests()


@pytest.fixture(scope="class")
def failing(accounts: Any, azimuth_cluster: Cluster) -> None:
    azimuth_cluster.fail_requests("DeleteItem")
    azimuth_cluster.fault("delay", target="az-1", ms=1, for_ms=100_000)


@pytest.fixture(scope="class", params=["first", "second"])
def written(failing: None, accounts: Any, request: pytest.FixtureRequest) -> Any:
    accounts.put_item(Item={"id": request.param})
    return request.param


class TestCleanupUnderAFault:
    def test_a_fixtures_write_is_undone(self, written: str, accounts: Any, azimuth: Cluster) -> None:
        assert ids(accounts) == sorted([written, "seed"])
        assert len(azimuth.faults()) == 2


@pytest.fixture(scope="class", params=["first", "second"])
def shared(azimuth_cluster: Cluster, request: pytest.FixtureRequest) -> Any:
    table = create_table("OfClass", DeletionProtectionEnabled=True)
    table.put_item(Item={"id": request.param})
    return table


@pytest.fixture(scope="class")
def late() -> Any:
    return create_table("Late")


class TestWiderScope:
    def test_a_table_ends_with_its_fixture(self, shared: Any) -> None:
        assert len(ids(shared)) == 1


class TestRequestedLate:
    @twice
    def test_a_fixture_that_a_test_requests_keeps_its_table(
        self, azimuth: Cluster, request: pytest.FixtureRequest, _run: int
    ) -> None:
        table = request.getfixturevalue("late")
        assert ids(table) == []
        table.put_item(Item={"id": "own"})


def test_a_fixture_ends_with_its_tables_in_all_regions(
    project: pytest.Pytester, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("AZIMUTH_CONTROL_URL", raising=False)
    project.makepyfile("""
        import boto3, pytest, time
        from helpers import create_table
        def db(region): return boto3.client("dynamodb", region_name=region)

        @pytest.fixture(scope="class")
        def tables(azimuth_cluster):
            replica = {"ReplicaUpdates": [{"Create": {"RegionName": "us-east-1"}}]}
            witness = {"GlobalTableWitnessUpdates": [{"Create": {"RegionName": "us-east-2"}}]}
            create_table("Eventual").update(**replica)
            create_table("Strong").update(**replica, **witness, MultiRegionConsistency="STRONG")
            for name in ["Eventual", "Strong"]:
                while db("us-west-2").describe_table(TableName=name)["Table"]["TableStatus"] != "ACTIVE":
                    time.sleep(0.05)

        class TestFirst:
            def test_has_them(self, tables):
                assert db("us-east-1").list_tables()["TableNames"] == ["Eventual", "Strong"]

        def test_has_none(azimuth):
            assert [db(region).list_tables()["TableNames"] for region in ["us-east-1", "us-west-2"]] == [[], []]
    """)
    options = "--in-memory --no-auth --regions us-west-2,us-east-1,us-east-2 --region-rtt 2"
    project.runpytest_subprocess(f"--azimuth-args={options}").assert_outcomes(passed=2)


def test_a_fixture_ends_with_its_writes_to_the_tables_of_the_session(project: pytest.Pytester) -> None:
    project.makepyfile("""
        import pytest
        from helpers import create_table

        def contents(table): return {each["id"]: each["by"] for each in table.scan(ConsistentRead=True)["Items"]}
        def put(table, by, *ids):
            for id in ids: table.put_item(Item={"id": id, "by": by})

        @pytest.fixture(scope="session")
        def table(azimuth_cluster):
            table = create_table("OfSession")
            put(table, "session", "changed", "deleted")
            return table

        @pytest.fixture(scope="session")
        def nested(table): put(table, "nested", "nested")

        @pytest.fixture(scope="session")
        def later(table): put(table, "later", "both")

        @pytest.fixture(scope="class")
        def rows(table, request):
            put(table, "class", "changed", "added", "both")
            table.delete_item(Key={"id": "deleted"})
            request.getfixturevalue("nested")

        class TestFirst:
            def test_has_them(self, table, rows):
                assert contents(table) == {"changed": "class", "added": "class", "both": "class", "nested": "nested"}
            def test_begins_a_wider_fixture(self, rows, later): pass

        def test_has_only_those_of_the_session(table):
            assert contents(table) == {"changed": "session", "deleted": "session", "nested": "nested", "both": "later"}
    """)
    project.runpytest_subprocess().assert_outcomes(passed=3)


def test_a_test_can_reset_and_restore(azimuth: Cluster, accounts: Any) -> None:
    accounts.put_item(Item={"id": "saved"})
    snapshot = azimuth.snapshot()
    azimuth.reset("keep")
    assert ids(accounts) == ["saved", "seed"]
    azimuth.reset()
    assert ids(accounts) == []
    azimuth.reset("drop")
    assert table_names() == []
    azimuth.restore(snapshot)
    assert ids(accounts) == ["saved", "seed"]
