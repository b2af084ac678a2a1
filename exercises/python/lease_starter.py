"""Grants leases on jobs, and publishes the report of the holder. It works until something fails."""

import boto3

from worker import serve

db = boto3.client("dynamodb")
LEASE_SECONDS = 30


def acquire(job: str, holder: str, now: str) -> str:
    try:
        lease = db.update_item(
            TableName="Leases",
            Key={"id": {"S": job}},
            UpdateExpression="SET holder = :holder, expires = :expires ADD fence :one",
            ConditionExpression="attribute_not_exists(id) OR expires <= :now OR holder = :holder",
            ExpressionAttributeValues={
                ":holder": {"S": holder},
                ":now": {"N": now},
                ":expires": {"N": str(int(now) + LEASE_SECONDS)},
                ":one": {"N": "1"},
            },
            ReturnValues="ALL_NEW",
        )["Attributes"]
    except db.exceptions.ConditionalCheckFailedException:
        return "busy"
    return "token " + str(lease["fence"]["N"])


def publish(job: str, token: str, text: str) -> str:
    lease = db.get_item(TableName="Leases", Key={"id": {"S": job}}, ConsistentRead=True)["Item"]
    if lease["fence"]["N"] != token:
        return "rejected"
    db.put_item(TableName="Reports", Item={"id": {"S": job}, "body": {"S": text}})
    return "published"


serve(acquire=acquire, publish=publish)
