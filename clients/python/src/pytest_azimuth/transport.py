"""Sends JSON over HTTP. Unlike urllib, http.client never uses a proxy from the environment."""

from __future__ import annotations

import http.client
import json
from collections.abc import Mapping
from typing import Any
from urllib.parse import urlsplit

from .errors import AzimuthError

# A verdict or a restore of much data takes the longest.
TIMEOUT_SECONDS = 300


def host_of(url: str) -> str:
    """Returns the host and port of a URL, without a login."""
    return urlsplit(url).netloc.rpartition("@")[2]


def send(method: str, url: str, body: bytes | None, headers: Mapping[str, str]) -> Any:
    """Returns the parsed response. Raises AzimuthError unless it is a success."""
    __tracebackhide__ = True
    status, content = _exchange(method, url, body, headers)
    try:
        reply = json.loads(content)
    except ValueError:
        raise AzimuthError(f"{host_of(url)} responded with status {status} and no JSON.", status) from None
    if status >= 300:
        raise AzimuthError(_message_of(reply) or f"{host_of(url)} responded with status {status}.", status)
    return reply


def _exchange(method: str, url: str, body: bytes | None, headers: Mapping[str, str]) -> tuple[int, bytes]:
    __tracebackhide__ = True
    parts = urlsplit(url)
    if parts.scheme not in ("http", "https"):
        raise AzimuthError("The URL of a cluster must begin with http:// or https://.")
    kind = http.client.HTTPSConnection if parts.scheme == "https" else http.client.HTTPConnection
    try:
        connection = kind(host_of(url), timeout=TIMEOUT_SECONDS)
        try:
            connection.request(method, parts.path or "/", body, dict(headers))
            response = connection.getresponse()
            return response.status, response.read()
        finally:
            connection.close()
    except (OSError, http.client.HTTPException) as error:
        raise AzimuthError(f"The cluster at {host_of(url)} does not respond: {error}.") from None


def _message_of(reply: object) -> str:
    """Reads an error of the control API or of DynamoDB."""
    if not isinstance(reply, dict):
        return ""
    return str(reply.get("error") or reply.get("message") or " ".join(reply.get("problems", [])))
