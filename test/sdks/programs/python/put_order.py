"""The program that ../../sdks.ts describes, with boto3."""

import sys

import boto3
from botocore.exceptions import BotoCoreError, ClientError

mode, endpoint, profile = sys.argv[1:]
client = boto3.Session(profile_name=profile or None).client("dynamodb", endpoint_url=endpoint or None)
try:
    client.put_item(TableName="Orders", Item={"id": {"S": "order-1"}})
except BotoCoreError, ClientError:
    if mode == "right":
        raise
