"""Keeps the faults of a fixture with a wider scope active until that fixture ends, while each test ends its own."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

from .control import Control
from .errors import AzimuthError

FaultsById = dict[str, dict[str, Any]]

# These kinds never affect a cleanup, so they stay and keep their count. `responses` is listed as "answers".
_EXEMPT_KINDS = ("answers", "endpoint")


def _is_in(listed: dict[str, Any], faults: FaultsById) -> bool:
    """The start identifies an injection. The listed end varies by a millisecond."""
    return listed["id"] in faults and bool(faults[listed["id"]]["since"] == listed["since"])


class FixtureFaults:
    def __init__(self, control: Control) -> None:
        self._control = control
        self._kept: FaultsById = {}
        self._suspended: set[str] = set()

    @contextmanager
    def setup(self, add_finalizer: Callable[[Callable[[], None]], None]) -> Iterator[None]:
        """Keeps the faults that its block injects, and ends them before the fixture's own teardown."""
        before = self._active_if_listed()
        yield
        after = self._active_if_listed()
        if before is None or after is None:
            return
        own = {
            name: fault for name, fault in after.items() if not _is_in(fault, before) and not _is_in(fault, self._kept)
        }
        replaced = {name: fault for name, fault in self._kept.items() if name in own}
        self._kept |= own

        def end() -> None:
            for name in own.keys() & self._kept.keys():
                del self._kept[name]
                self._control.remove("/api/heal", {"id": name})
                if name in replaced:
                    self._inject_again(replaced[name])

        add_finalizer(end)

    def suspend(self, end_all: Callable[[], object]) -> None:
        """Ends a test's own faults, and until `resume` those of fixtures that it replaced or that block a cleanup."""
        active = self._active() if self._kept else {}
        self._kept = {name: each for name, each in self._kept.items() if name in active or name in self._suspended}
        staying = {
            name for name, each in self._kept.items() if each["fault"]["kind"] in _EXEMPT_KINDS and _is_in(each, active)
        }
        self._suspended = self._kept.keys() - staying
        if not staying:
            end_all()
            return
        for name in active.keys() - staying:
            self._control.remove("/api/heal", {"id": name})

    def resume(self) -> None:
        names, self._suspended = self._suspended, set()
        for name in [name for name in self._kept if name in names]:
            self._inject_again(self._kept.pop(name))

    @contextmanager
    def suspended(self, end_all: Callable[[], object]) -> Iterator[None]:
        """Runs a fixture's cleanup without the faults of other fixtures."""
        if self._kept:
            self.suspend(end_all)
        try:
            yield
        finally:
            self.resume()

    def _inject_again(self, listed: dict[str, Any]) -> None:
        """Injects a fault for the rest of its duration, which the cluster requires to cover the ramps."""
        fault = dict(listed["fault"])
        if listed["until"] is not None:
            rest_ms = int(listed["until"] - time.time() * 1000)
            if rest_ms <= 0:
                return
            fault["forMs"] = max(rest_ms, fault.get("rampUpMs", 0) + fault.get("rampDownMs", 0))
        self._control.call("POST", "/api/faults", fault)
        self._kept |= {name: each for name, each in self._active().items() if name == listed["id"]}

    def _active(self) -> FaultsById:
        return {each["id"]: each for each in self._control.call("GET", "/api/faults")["faults"]}

    def _active_if_listed(self) -> FaultsById | None:
        """Returns None under fault search, which has no control API."""
        with suppress(AzimuthError):
            return self._active()
        return None
