"""Counts one visit under moto, with the update expression in its argument. Fault search runs it."""

import sys

from test_bridge import KEY, client, create_table, mock

with mock():
    dynamodb = client()
    create_table(dynamodb)
    values = {":one": {"N": "1"}}
    dynamodb.update_item(TableName="orders", Key=KEY, UpdateExpression=sys.argv[1], ExpressionAttributeValues=values)
    print(dynamodb.get_item(TableName="orders", Key=KEY, ConsistentRead=True)["Item"]["visits"]["N"])
