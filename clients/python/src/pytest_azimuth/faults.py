"""The methods of a cluster that inject faults. The cluster validates them against its catalog."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Any, TypedDict, Unpack

from .control import Control


class Selection(TypedDict, total=False):
    """The requests that a fault affects (docs/reference/faults.md), and its duration."""

    table: str
    key: str
    sort_key: str
    key_prefix: str
    percent: float
    seed: int
    nth: int
    times: int
    attempts: int
    for_ms: float


@dataclass(frozen=True)
class Fault:
    """An injected fault. As a context manager, it is healed at the end of the block."""

    id: str | None
    """None for a fault that is over when it has been injected, such as a restart."""
    processes: tuple[str, ...]
    """The affected processes, such as the node that "leader of Orders" stood for."""
    _control: Control = field(repr=False, compare=False)

    def heal(self) -> None:
        """Ends the fault, unless it has ended already."""
        __tracebackhide__ = True
        if self.id is not None:
            self._control.remove("/api/heal", {"id": self.id})

    def __enter__(self) -> Fault:
        return self

    def __exit__(self, *_: object) -> None:
        __tracebackhide__ = True
        self.heal()


class FaultMethods:
    """Each method injects its fault immediately. A target is a zone, a process or "leader of TABLE"."""

    _control: Control

    def fault(self, kind: str, target: str | None = None, **parameters: object) -> Fault:
        """Injects any fault of the catalog. Parameters are in snake case: `jitter_ms`, `for_ms`, `from_`."""
        __tracebackhide__ = True
        members = {_camel_case(name): value for name, value in parameters.items()}
        reply = self._control.call("POST", "/api/faults", {**members, "kind": kind, "target": target})
        return self._fault_of(reply["faults"][0]) if reply["faults"] else Fault(None, (), self._control)

    def kill(self, target: str, *, for_ms: float | None = None) -> Fault:
        """Crashes the target. Healing starts it again."""
        __tracebackhide__ = True
        return self.fault("kill", target, for_ms=for_ms)

    def pause(self, target: str, *, for_ms: float | None = None) -> Fault:
        """Freezes the target."""
        __tracebackhide__ = True
        return self.fault("pause", target, for_ms=for_ms)

    def cut(
        self, target: str, *, from_: str | None = None, one_way: bool | None = None, for_ms: float | None = None
    ) -> Fault:
        """Injects a network partition between the target and `from_`, or all other processes."""
        __tracebackhide__ = True
        return self.fault("cut", target, from_=from_, one_way=one_way, for_ms=for_ms)

    def delay(
        self,
        target: str,
        ms: float,
        *,
        jitter_ms: float | None = None,
        from_: str | None = None,
        for_ms: float | None = None,
    ) -> Fault:
        """Adds network latency between the target and `from_`, or all other processes."""
        __tracebackhide__ = True
        return self.fault("delay", target, ms=ms, jitter_ms=jitter_ms, from_=from_, for_ms=for_ms)

    def lose_response(self, operation: str | None = None, **selection: Unpack[Selection]) -> Fault:
        """Executes a request and breaks its connection: the first matching one, unless `selection` chooses others."""
        __tracebackhide__ = True
        if not {"nth", "times", "percent"} & selection.keys():
            selection["nth"] = 1
        return self._responses("lost", operation, selection)

    def throttle(self, operation: str | None = None, **selection: Unpack[Selection]) -> Fault:
        """Rejects the matching requests with ProvisionedThroughputExceededException."""
        __tracebackhide__ = True
        return self._responses("ProvisionedThroughputExceededException", operation, selection)

    def fail_requests(self, operation: str | None = None, **selection: Unpack[Selection]) -> Fault:
        """Rejects the matching requests with InternalServerError."""
        __tracebackhide__ = True
        return self._responses("InternalServerError", operation, selection)

    def delay_responses(self, operation: str | None = None, *, ms: float, **selection: Unpack[Selection]) -> Fault:
        """Executes the matching requests and delays their responses."""
        __tracebackhide__ = True
        return self._responses("late", operation, selection, ms)

    def faults(self) -> list[Fault]:
        """Returns the active faults."""
        __tracebackhide__ = True
        return [self._fault_of(each) for each in self._control.call("GET", "/api/faults")["faults"]]

    def heal(self) -> None:
        """Ends all faults, and starts every process that is down."""
        __tracebackhide__ = True
        self._control.call("POST", "/api/heal", {})

    def _responses(self, effect: str, operation: str | None, selection: Selection, ms: float | None = None) -> Fault:
        __tracebackhide__ = True
        return self.fault("responses", None, effect=effect, operation=operation_name(operation), ms=ms, **selection)

    def _fault_of(self, listed: dict[str, Any]) -> Fault:
        return Fault(listed["id"], tuple(listed["processes"]), self._control)


def operation_name(name: str | None) -> str | None:
    """Returns DynamoDB's name of an operation, which may be given as boto3's: PutItem for put_item."""
    return _camel_case(f"_{name}") if name else name


def _camel_case(name: str) -> str:
    return re.sub(r"_([a-z]?)", lambda match: match[1].upper(), name)
