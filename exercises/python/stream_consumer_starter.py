"""Adds the sales of a stream to the totals of their shops. It works until something fails."""

from typing import Any

import boto3

from worker import serve

db = boto3.client("dynamodb")
streams = boto3.client("dynamodbstreams")


def count(record: dict[str, Any]) -> None:
    sale = record["dynamodb"]["NewImage"]
    db.update_item(
        TableName="Totals",
        Key={"id": sale["shop"]},
        UpdateExpression="ADD cents :cents",
        ExpressionAttributeValues={":cents": sale["cents"]},
    )


def consume(stream: str) -> str:
    for shard in streams.describe_stream(StreamArn=stream)["StreamDescription"]["Shards"]:
        key = {"id": {"S": shard["ShardId"]}}
        checkpoint = db.get_item(TableName="Progress", Key=key, ConsistentRead=True).get("Item")
        start = {"ShardIteratorType": "TRIM_HORIZON"}
        if checkpoint:
            start = {"ShardIteratorType": "AFTER_SEQUENCE_NUMBER", "SequenceNumber": checkpoint["reached"]["S"]}
        iterator = streams.get_shard_iterator(StreamArn=stream, ShardId=shard["ShardId"], **start)["ShardIterator"]
        while iterator:
            page = streams.get_records(ShardIterator=iterator)
            if not page["Records"]:
                break
            for record in page["Records"]:
                if record["eventName"] == "INSERT":
                    count(record)
            reached = page["Records"][-1]["dynamodb"]["SequenceNumber"]
            db.put_item(TableName="Progress", Item={**key, "reached": {"S": reached}})
            iterator = page.get("NextShardIterator")
    return "done"


serve(consume=consume)
