from __future__ import annotations

import socket
from collections.abc import Iterator

import boto3
import pytest

from pytest_azimuth import Cluster


@pytest.fixture
def other_server() -> Iterator[str]:
    """The URL of a server that nothing may connect to."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        yield f"http://127.0.0.1:{server.getsockname()[1]}"
        server.setblocking(False)
        with pytest.raises(BlockingIOError):
            server.accept()


def test_every_client_points_at_the_cluster(azimuth: Cluster) -> None:
    for service in ["dynamodb", "dynamodbstreams", "s3"]:
        assert boto3.client(service).meta.endpoint_url == azimuth.endpoint
    assert boto3.client("dynamodb", **azimuth.settings).list_tables()["TableNames"] == []


def test_a_request_to_another_endpoint_is_not_sent(azimuth: Cluster, other_server: str) -> None:
    with pytest.raises(pytest.fail.Exception, match="was not sent"):
        boto3.client("dynamodb", endpoint_url=other_server).list_tables()


def test_autostart_serves_a_client_from_import_despite_a_profile_and_a_proxy(
    project: pytest.Pytester, monkeypatch: pytest.MonkeyPatch, other_server: str
) -> None:
    for name in ["AZIMUTH_CONTROL_URL", "AWS_DEFAULT_REGION", "AWS_REGION", "NO_PROXY", "no_proxy"]:
        monkeypatch.delenv(name, raising=False)
    for name in ["http_proxy", "HTTP_PROXY", "AWS_ENDPOINT_URL_DYNAMODB"]:
        monkeypatch.setenv(name, other_server)
    monkeypatch.setenv("AWS_PROFILE", "production")
    # This cluster checks signatures, including those of the plugin's own requests.
    project.makeini("[pytest]\nazimuth_autostart = true\nazimuth_args = --in-memory")
    project.makepyfile(application='import boto3\ndb = boto3.client("dynamodb")')
    project.makeconftest("import application")
    project.makepyfile("""
        import pytest
        from application import db
        from helpers import *

        @pytest.fixture(scope="session", params=[1, 2])
        def table():
            return create_table("OfSession")

        def test_it(table):
            create_table("OfTest")
            assert db.list_tables()["TableNames"] == ["OfSession", "OfTest"]
    """)
    project.runpytest_subprocess().assert_outcomes(passed=2)
