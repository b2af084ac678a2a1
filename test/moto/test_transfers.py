"""Tests of expiry, exports and imports under moto 5, which moto.test.ts runs under `azimuth run`."""

from __future__ import annotations

import gzip
import json
import time
from collections.abc import Iterator
from typing import Any

import pytest
from botocore.exceptions import ClientError
from freezegun import freeze_time
from test_bridge import ITEM, client, create_table, mock, unmocked_client


@pytest.fixture
def dynamodb() -> Iterator[Any]:
    with mock():
        client("s3", "us-east-1").create_bucket(Bucket="dumps")
        yield client()


def fill(dynamodb: Any, name: str, expiry: int) -> None:
    create_table(dynamodb, name)
    dynamodb.update_time_to_live(TableName=name, TimeToLiveSpecification={"Enabled": True, "AttributeName": "ends"})
    dynamodb.put_item(TableName=name, Item={**ITEM, "ends": {"N": str(expiry)}})


def test_an_item_does_not_expire_by_the_real_clock(dynamodb: Any) -> None:
    yesterday = int(time.time()) - 86400
    with freeze_time(time.strftime("%Y-%m-%d", time.gmtime(yesterday - 86400))):
        fill(dynamodb, "mocked", yesterday)
    # The expiry of an item outside the mock shows that the cluster has swept its tables.
    outside = unmocked_client()
    fill(outside, "outside", yesterday)
    while outside.scan(TableName="outside")["Count"] > 0:
        time.sleep(0.05)
    time.sleep(0.5)
    assert dynamodb.scan(TableName="mocked")["Count"] == 1
    assert dynamodb.describe_time_to_live(TableName="mocked")["TimeToLiveDescription"]["AttributeName"] == "ends"


def test_a_table_is_exported_to_a_bucket_of_the_mock_and_imported_from_it(dynamodb: Any) -> None:
    table = create_table(dynamodb)
    dynamodb.put_item(TableName="orders", Item=ITEM)
    export = {"TableArn": table["TableArn"], "S3Bucket": "dumps", "S3Prefix": "p"}
    with pytest.raises(ClientError, match="PointInTimeRecoveryUnavailable"):
        dynamodb.export_table_to_point_in_time(**export)
    recovery = {"PointInTimeRecoveryEnabled": True}
    dynamodb.update_continuous_backups(TableName="orders", PointInTimeRecoverySpecification=recovery)
    arn = dynamodb.export_table_to_point_in_time(**export)["ExportDescription"]["ExportArn"]
    assert dynamodb.describe_export(ExportArn=arn)["ExportDescription"]["ExportStatus"] == "COMPLETED"
    assert [one["ExportArn"] for one in dynamodb.list_exports(TableArn=table["TableArn"])["ExportSummaries"]] == [arn]
    s3 = client("s3", "us-east-1")
    [key] = [one["Key"] for one in s3.list_objects_v2(Bucket="dumps")["Contents"] if one["Key"].endswith(".gz")]
    assert json.loads(gzip.decompress(s3.get_object(Bucket="dumps", Key=key)["Body"].read())) == {"Item": ITEM}

    keys = {name: table[name] for name in ("KeySchema", "AttributeDefinitions")}
    arn = dynamodb.import_table(
        S3BucketSource={"S3Bucket": "dumps", "S3KeyPrefix": key},
        InputFormat="DYNAMODB_JSON",
        InputCompressionType="GZIP",
        TableCreationParameters={"TableName": "copy", "BillingMode": "PAY_PER_REQUEST", **keys},
    )["ImportTableDescription"]["ImportArn"]
    assert dynamodb.describe_import(ImportArn=arn)["ImportTableDescription"]["ImportStatus"] == "COMPLETED"
    assert dynamodb.scan(TableName="copy")["Items"] == [ITEM]
