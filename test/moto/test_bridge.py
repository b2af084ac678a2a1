"""A suite for moto 4 or 5, which moto.test.ts runs under `azimuth run`."""

from __future__ import annotations

import os
from collections.abc import Iterator
from typing import Any

import boto3
import botocore.session
import moto
import pytest
from botocore.exceptions import ClientError
from freezegun import freeze_time
from moto.core.models import botocore_stubber

ITEM = {"id": {"S": "1"}, "TableName": {"S": "orders"}}
KEY = {"id": ITEM["id"]}
ENVIRONMENT = dict(os.environ)
needs_cluster = pytest.mark.skipif("AZIMUTH_CLUSTER_ENDPOINT" not in os.environ, reason="needs a cluster")


def mock(service: str = "dynamodb") -> Any:
    return (getattr(moto, "mock_aws", None) or getattr(moto, f"mock_{service}"))()


def client(service: str = "dynamodb", region: str = "eu-west-1", **options: str) -> Any:
    return boto3.client(service, region_name=region, **options)


def unmocked_client() -> Any:
    session = botocore.session.get_session()
    session.unregister("before-send", botocore_stubber)
    session.set_credentials(ENVIRONMENT["AZIMUTH_ACCESS_KEY_ID"], ENVIRONMENT["AZIMUTH_SECRET_ACCESS_KEY"])
    return session.create_client("dynamodb", endpoint_url=ENVIRONMENT["AZIMUTH_CLUSTER_ENDPOINT"])


def create_table(dynamodb: Any, name: str = "orders", **options: Any) -> Any:
    return dynamodb.create_table(
        TableName=name,
        KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
        BillingMode="PAY_PER_REQUEST",
        **options,
    )["TableDescription"]


@pytest.fixture
def dynamodb() -> Iterator[Any]:
    with mock():
        create_table(client())
        yield client()


@needs_cluster
@pytest.mark.parametrize("options", [{}, {"endpoint_url": "https://dynamodb.eu-west-1.amazonaws.com"}])
def test_items_are_in_the_cluster_until_the_mock_ends(options: dict[str, str]) -> None:
    cluster, prefix = unmocked_client(), f"stored-{os.getpid()}"
    with mock():
        create_table(client(**options), prefix, DeletionProtectionEnabled=True)
        client(**options).put_item(TableName=prefix, Item=ITEM)
        (name,) = (name for name in cluster.list_tables()["TableNames"] if name.startswith(prefix))
        assert cluster.scan(TableName=name)["Items"] == [ITEM]
    assert name not in cluster.list_tables()["TableNames"]


@needs_cluster
def test_a_mock_neither_sees_nor_deletes_other_tables() -> None:
    cluster, name = unmocked_client(), f"kept-{os.getpid()}"
    create_table(cluster, name)
    cluster.put_item(TableName=name, Item=ITEM)
    with mock():
        assert client().list_tables()["TableNames"] == []
        create_table(client(), name)
        assert client().scan(TableName=name)["Items"] == []
    assert cluster.scan(TableName=name)["Items"] == [ITEM]


@needs_cluster
def test_another_service_reaches_the_cluster_outside_a_mock() -> None:
    assert boto3.Session().client("sts").get_caller_identity()["Account"] == "000000000000"


def test_other_services_stay_in_moto(dynamodb: Any) -> None:
    with mock("s3"), mock("sqs"), mock("sts"):
        s3, sqs = client("s3", "us-east-1"), client("sqs")
        s3.create_bucket(Bucket="letters")
        s3.put_object(Bucket="letters", Key="a", Body=b"text")
        assert s3.get_object(Bucket="letters", Key="a")["Body"].read() == b"text"
        url = sqs.create_queue(QueueName="jobs")["QueueUrl"]
        sqs.send_message(QueueUrl=url, MessageBody="job")
        assert sqs.receive_message(QueueUrl=url)["Messages"][0]["Body"] == "job"
        assert client("sts").get_caller_identity()["Account"] == "123456789012"
    assert dynamodb.list_tables()["TableNames"] == ["orders"]


def test_a_nested_mock_follows_the_rule_of_its_version(dynamodb: Any) -> None:
    with mock():
        assert dynamodb.list_tables()["TableNames"] == (["orders"] if hasattr(moto, "mock_aws") else [])


def test_each_region_has_its_own_tables(dynamodb: Any) -> None:
    other = client(region="us-west-2")
    with pytest.raises(ClientError, match="ResourceNotFound"):
        other.scan(TableName="orders")
    assert create_table(other)["TableArn"].endswith(":table/orders")
    other.transact_write_items(TransactItems=[{"Put": {"TableName": "orders", "Item": ITEM}}])
    assert other.batch_get_item(RequestItems={"orders": {"Keys": [KEY]}})["Responses"] == {"orders": [ITEM]}
    assert other.execute_statement(Statement="SELECT * FROM orders")["Items"] == [ITEM]
    assert dynamodb.scan(TableName="orders")["Items"] == []


def test_a_stream_has_the_writes() -> None:
    with mock(), mock("dynamodbstreams"):
        specification = {"StreamEnabled": True, "StreamViewType": "KEYS_ONLY"}
        arn = create_table(client(), StreamSpecification=specification)["LatestStreamArn"]
        client().put_item(TableName="orders", Item=ITEM)
        streams = client("dynamodbstreams")
        (shard,) = streams.describe_stream(StreamArn=arn)["StreamDescription"]["Shards"]
        start = streams.get_shard_iterator(StreamArn=arn, ShardId=shard["ShardId"], ShardIteratorType="TRIM_HORIZON")
        (record,) = streams.get_records(ShardIterator=start["ShardIterator"])["Records"]
        assert record["dynamodb"]["Keys"] == KEY


def test_a_frozen_clock_and_a_made_up_session_are_accepted(dynamodb: Any) -> None:
    other = client(aws_access_key_id="a", aws_secret_access_key="b", aws_session_token="c")
    with freeze_time("2012-01-18"):
        other.put_item(TableName="orders", Item=ITEM)
    assert dynamodb.get_item(TableName="orders", Key=KEY)["Item"] == ITEM
