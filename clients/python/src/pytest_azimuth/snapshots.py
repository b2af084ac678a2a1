"""Snapshots of all tables. The cluster keeps a limited number, so those of a test are deleted when it ends."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from .control import Control


@dataclass(frozen=True)
class Snapshot:
    """A copy of all tables and items, which the cluster keeps."""

    name: str


class Snapshots:
    def __init__(self, control: Control) -> None:
        self._control = control
        self._taken: list[Snapshot] = []

    def take(self) -> Snapshot:
        __tracebackhide__ = True
        self._taken.append(Snapshot(self._control.call("POST", "/api/snapshots", {})["name"]))
        return self._taken[-1]

    def restore(self, snapshot: Snapshot) -> None:
        __tracebackhide__ = True
        self._control.call("POST", "/api/snapshots/restore", {"name": snapshot.name})

    @contextmanager
    def temporary(self) -> Iterator[None]:
        """Deletes the snapshots that are taken during the block."""
        earlier = len(self._taken)
        try:
            yield
        finally:
            while len(self._taken) > earlier:
                self._control.remove("/api/snapshots/delete", {"name": self._taken.pop().name})
