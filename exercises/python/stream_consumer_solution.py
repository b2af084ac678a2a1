"""Adds each sale of a stream to the total of its shop once.

A consumer sees a record at least once: after a crash before its checkpoint, or beside another consumer. One transaction
therefore adds the sale and marks its record as counted. The checkpoint only saves work. In production, time to live can
delete a mark once the stream has dropped its record.
"""

from typing import Any

import boto3

from worker import serve

db = boto3.client("dynamodb")
streams = boto3.client("dynamodbstreams")


def count(record: dict[str, Any]) -> None:
    sale = record["dynamodb"]["NewImage"]
    mark = {
        "TableName": "Progress",
        "Item": {"id": {"S": record["eventID"]}},
        "ConditionExpression": "attribute_not_exists(id)",
    }
    addition = {
        "TableName": "Totals",
        "Key": {"id": sale["shop"]},
        "UpdateExpression": "ADD cents :cents",
        "ExpressionAttributeValues": {":cents": sale["cents"]},
    }
    try:
        db.transact_write_items(TransactItems=[{"Put": mark}, {"Update": addition}])
    except db.exceptions.TransactionCanceledException as error:
        # Only the failed condition means that the record has been counted.
        if error.response["CancellationReasons"][0]["Code"] != "ConditionalCheckFailed":
            raise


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
            # Only this exercise ends at an empty page. On DynamoDB more records may follow it, so a real consumer
            # keeps polling until NextShardIterator is missing, and reads a parent shard before its children.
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
