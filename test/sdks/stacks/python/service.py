"""A WSGI and an ASGI application. Each line ends with the label of its call."""

import asyncio
import os
from functools import partial
from typing import Any

import aioboto3
import anyio.to_thread
import boto3
from pynamodb.attributes import UnicodeAttribute
from pynamodb.models import Model

ENDPOINT = os.environ["AWS_ENDPOINT_URL"]
client = boto3.client("dynamodb", endpoint_url=ENDPOINT)


class Order(Model):  # type: ignore[misc, unused-ignore]
    class Meta:
        table_name = "orm"
        host = ENDPOINT

    id = UnicodeAttribute(hash_key=True)


def wsgi(_environment: Any, respond: Any) -> list[bytes]:
    client.scan(TableName="retried")  # retried
    Order("1").save()  # orm
    respond("200 OK", [])
    return []


async def asgi(_scope: Any, _receive: Any, send: Any) -> None:
    async with aioboto3.Session().client("dynamodb", endpoint_url=ENDPOINT) as own:
        await own.scan(TableName="awaited")  # awaited
        await asyncio.gather(own.scan(TableName="task"))  # task
    await asyncio.to_thread(client.scan, TableName="thread")  # thread
    await asyncio.get_running_loop().run_in_executor(None, partial(client.scan, TableName="executor"))  # executor
    await anyio.to_thread.run_sync(partial(client.scan, TableName="anyio"))  # anyio
    await send({"type": "http.response.start", "status": 200})
    await send({"type": "http.response.body"})
