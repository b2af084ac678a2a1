"""Keeps the faults of a fixture with a wider scope active until that fixture ends, while each test ends its own."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

from .control import Control
from .errors import AzimuthError

FaultsById = dict[str, dict[str, Any]]


class FixtureFaults:
    def __init__(self, control: Control) -> None:
        self._control = control
        self._kept: FaultsById = {}

    @contextmanager
    def setup(self, add_finalizer: Callable[[Callable[[], None]], None]) -> Iterator[None]:
        """Keeps the faults that its block injects, and ends them before the fixture's own teardown."""
        before = self._active_if_listed()
        yield
        after = self._active_if_listed()
        if before is None or after is None:
            return
        own = {name: fault for name, fault in after.items() if fault not in (before.get(name), self._kept.get(name))}
        replaced = {name: fault for name, fault in self._kept.items() if name in own}
        self._kept |= own

        def end() -> None:
            for name in own.keys() & self._kept.keys():
                del self._kept[name]
                self._control.remove("/api/heal", {"id": name})
                if name in replaced:
                    self._kept[name] = replaced[name]
                    self._control.call("POST", "/api/faults", replaced[name])

        add_finalizer(end)

    def end_others(self, end_all: Callable[[], object]) -> None:
        """Ends a test's own faults. One that has the ID of a fixture's fault is replaced by that fault."""
        active = self._active() if self._kept else {}
        self._kept = {name: fault for name, fault in self._kept.items() if name in active}
        if not self._kept:
            end_all()
            return
        for name, fault in active.items():
            if name not in self._kept:
                self._control.remove("/api/heal", {"id": name})
            elif fault != self._kept[name]:
                self._control.call("POST", "/api/faults", self._kept[name])

    def _active(self) -> FaultsById:
        return {each["id"]: each["fault"] for each in self._control.call("GET", "/api/faults")["faults"]}

    def _active_if_listed(self) -> FaultsById | None:
        """Returns None under fault search, which has no control API."""
        with suppress(AzimuthError):
            return self._active()
        return None
