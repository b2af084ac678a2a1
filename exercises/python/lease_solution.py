"""Grants leases on jobs, and fences the report against former holders.

A process can pause between any check and its write, so the check must be the condition of the write itself. The report
keeps the greatest token that has written it. A version number prevents a lost update in the same way.

The lease expires, so a holder that crashes blocks nobody for long. Its condition compares the time itself, because time
to live deletes late, and accepts the current holder, because a retry may follow an attempt that succeeded.
"""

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
    try:
        db.put_item(
            TableName="Reports",
            Item={"id": {"S": job}, "body": {"S": text}, "fence": {"N": token}},
            ConditionExpression="attribute_not_exists(id) OR fence <= :token",
            ExpressionAttributeValues={":token": {"N": token}},
        )
    except db.exceptions.ConditionalCheckFailedException:
        return "rejected"
    return "published"


serve(acquire=acquire, publish=publish)
