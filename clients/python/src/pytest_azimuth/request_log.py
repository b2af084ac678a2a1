"""The requests of the current test. An observation of the control API records them, with their bodies."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any

from .control import Control
from .errors import AzimuthError

REQUESTS_MAX = 20_000


@dataclass(frozen=True)
class Request:
    """One attempt of a call, as a router recorded it."""

    operation: str
    tables: tuple[str, ...]
    keys: tuple[dict[str, Any], ...]
    """The keys of its items, in DynamoDB's JSON."""
    attempt: int
    """The SDK's attempt, from 1."""
    status: int
    """The HTTP status; 0 if no response was sent."""
    error: str | None
    """DynamoDB's name of the error, such as ConditionalCheckFailedException."""
    fault: str | None
    """The effect of an injected response fault, such as "lost"."""
    began: float
    """Milliseconds since 1970, on the router's clock."""
    duration_ms: float
    request_id: str
    input: dict[str, Any] | None = field(repr=False)
    """The request's body; None if it was not recorded, as above 400 KB."""
    output: dict[str, Any] | None = field(repr=False)


class RequestLog:
    def __init__(self, control: Control) -> None:
        self._control = control
        self._observation: str | None = None

    @contextmanager
    def recording(self) -> Iterator[None]:
        """Limits `read` to the requests of the block. Outside it, `read` returns all that the routers still have."""
        self._observation = self._control.call("POST", "/api/observations", {})["id"]
        try:
            yield
        finally:
            observation, self._observation = self._observation, None
            self._control.remove("/api/observations/delete", {"id": observation})

    def read(self, operation: str | None, table: str | None) -> list[Request]:
        """Returns the requests in the order of their arrival. Raises AzimuthError if some are missing."""
        __tracebackhide__ = True
        query = {"observation": self._observation, "operation": operation, "table": table, "limit": REQUESTS_MAX}
        reply = self._control.call("POST", "/api/request-log", query)
        missing = reply["missed"] + reply["total"] - len(reply["requests"])
        if missing > 0:
            raise AzimuthError(f"The request log is incomplete: {missing} requests did not fit into it.")
        return [_request_of(each) for each in reply["requests"]]


def _request_of(record: dict[str, Any]) -> Request:
    return Request(
        operation=record["operation"],
        tables=tuple(record["tables"]),
        keys=tuple(record["keys"]),
        attempt=record["attempt"],
        status=record["status"],
        error=record["error"],
        fault=record["fault"],
        began=record["began"],
        duration_ms=record["ended"] - record["began"],
        request_id=record["requestId"],
        input=record["input"],
        output=record["output"],
    )
