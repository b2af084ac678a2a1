"""The object that the fixtures give to a test."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Literal, TypedDict

from .address import Address
from .control import Control
from .faults import FaultMethods, operation_name
from .request_log import Request, RequestLog
from .snapshots import Snapshot, Snapshots
from .verdict import Verdict


class ClientSettings(TypedDict):
    """The keyword arguments of `boto3.client` and `boto3.resource`."""

    endpoint_url: str
    region_name: str
    aws_access_key_id: str
    aws_secret_access_key: str


class Cluster(FaultMethods):
    """A running cluster. Its methods raise AzimuthError with the cluster's message if it rejects them."""

    def __init__(
        self, address: Address, control: Control, log: RequestLog, snapshots: Snapshots, show: Callable[[str], None]
    ) -> None:
        self._address = address
        self._control = control
        self._log = log
        self._snapshots = snapshots
        self._show = show

    def __repr__(self) -> str:
        return f"<Azimuth cluster at {self.endpoint}>"

    @property
    def endpoint(self) -> str:
        return self._address.endpoint

    @property
    def control_url(self) -> str | None:
        """The URL of the control API and the web console; None under fault search."""
        return self._address.control_url

    @property
    def settings(self) -> ClientSettings:
        """The settings of a client: `boto3.client("dynamodb", **azimuth.settings)`."""
        return {
            "endpoint_url": self._address.endpoint,
            "region_name": self._address.region,
            "aws_access_key_id": self._address.access_key_id,
            "aws_secret_access_key": self._address.secret_access_key,
        }

    def verdict(
        self,
        *,
        expect: Mapping[str, object] | Sequence[Mapping[str, object]] | None = None,
        ignore: Sequence[Mapping[str, str]] | None = None,
        seed: int | None = None,
        check: bool = True,
    ) -> Verdict:
        """Returns a context manager that raises AssertionError unless the traffic of its block passes.

        `expect`, `ignore` and `seed` are a drill's `assertions`, `ignore` and `seed`. `check=False` raises nothing.
        """
        return Verdict(self._control, expect=expect, ignore=ignore, seed=seed, check=check, show=self._show)

    def requests(self, operation: str | None = None, *, table: str | None = None) -> list[Request]:
        """Returns the matching requests since the start of the test, one for each attempt."""
        __tracebackhide__ = True
        return self._log.read(operation_name(operation), table)

    def reset(self, tables: Literal["empty", "drop", "keep"] = "empty") -> None:
        """Heals all faults, and empties, deletes or keeps all tables."""
        __tracebackhide__ = True
        self._control.call("POST", "/api/reset", {"tables": tables})

    def snapshot(self) -> Snapshot:
        """Saves all tables and items. A snapshot that a test takes is deleted when the test ends."""
        __tracebackhide__ = True
        return self._snapshots.take()

    def restore(self, snapshot: Snapshot) -> None:
        """Returns all tables and items to the snapshot. Faults stay active."""
        __tracebackhide__ = True
        self._snapshots.restore(snapshot)
