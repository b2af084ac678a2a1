"""Sells each seat once, from either region.

A condition on an eventually consistent global table sees only its own region, and the last writer wins. All writes of
an item, and the reads that must be current, therefore go to one region. If that region cannot be reached, the sale
fails: writing elsewhere before replication has caught up could sell the seat twice. The alternative is a table with
multi-Region strong consistency, at the price of a round trip between regions for every write.
"""

import boto3

from worker import serve

clients = {region: boto3.client("dynamodb", region_name=region) for region in ("us-east-1", "us-west-2")}


def buy(seat: str, home: str, buyer: str) -> str:
    db = clients[home]
    try:
        db.put_item(
            TableName="Seats",
            Item={"id": {"S": seat}, "buyer": {"S": buyer}},
            ConditionExpression="attribute_not_exists(id) OR buyer = :buyer",
            ExpressionAttributeValues={":buyer": {"S": buyer}},
        )
    except db.exceptions.ConditionalCheckFailedException:
        return "taken"
    return "sold"


serve(buy=buy)
