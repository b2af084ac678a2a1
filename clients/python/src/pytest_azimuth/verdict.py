"""The verdict on the traffic of a block of code, as an assertion."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal

from .control import Control
from .errors import AzimuthError, AzimuthWarning


@dataclass(frozen=True)
class Finding:
    """A bug in the application, or for a warning a suspicion (docs/guides/drills.md)."""

    type: str
    table: str
    key: str
    """The item's key as JSON; empty if the finding is not about one item."""
    attributes: tuple[str, ...]
    message: str
    fix: str


class Verdict:
    """A context manager that records the requests of its block. Its properties are available after the block."""

    def __init__(
        self,
        control: Control,
        *,
        expect: Mapping[str, object] | Sequence[Mapping[str, object]] | None,
        ignore: Sequence[Mapping[str, str]] | None,
        seed: int | None,
        check: bool,
        show: Callable[[str], None],
    ) -> None:
        self._control = control
        self._expect = expect
        self._ignore = ignore
        self._seed = seed
        self._check = check
        self._show = show
        self._id: object = None
        self._reply: dict[str, Any] | None = None

    def __enter__(self) -> Verdict:
        __tracebackhide__ = True
        self._reply = None
        self._id = self._control.call("POST", "/api/observations", {"seed": self._seed})["id"]
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        __tracebackhide__ = True
        if kind is KeyboardInterrupt:
            return
        try:
            self._reply = self._control.call(
                "POST", "/api/observations/verdict", {"id": self._id, "expect": self._expect, "ignore": self._ignore}
            )
        except AzimuthError as error:
            if kind is None:
                raise
            # The block's own exception is the one that the test reports.
            self._show(f"There is no verdict: {error}")
            return
        if kind is not None:
            self._show(self.text)
        elif self._check and self.result != "passed":
            raise AssertionError(f"{self._summary()}\n\n{self.text}")
        elif self._check:
            for each in {(each.type, each.table): each for each in self.warnings}.values():
                warnings.warn(f"{each.type}: {each.message} Fix: {each.fix}", AzimuthWarning, stacklevel=2)

    @property
    def result(self) -> Literal["passed", "failed", "inconclusive"]:
        """The result, which is "inconclusive" if the block has tested nothing."""
        result: Literal["passed", "failed", "inconclusive"] = self._member("result")
        return result

    @property
    def text(self) -> str:
        """The report, as a drill prints it."""
        return str(self._member("text")).strip()

    @property
    def report(self) -> dict[str, Any]:
        """The JSON report of a drill."""
        return dict(self._member("verdict"))

    @property
    def findings(self) -> list[Finding]:
        """The bugs that certainly happened and changed data."""
        return [_finding_of(each) for each in self.report["findings"]]

    @property
    def warnings(self) -> list[Finding]:
        """The behaviour that only looks suspicious."""
        return [_finding_of(each) for each in self.report["warnings"]]

    def _member(self, name: str) -> Any:
        if self._reply is None:
            raise AzimuthError("A verdict is available only after its `with` block.")
        return self._reply[name]

    def _summary(self) -> str:
        """Returns the one line that pytest's short summary shows."""
        report = self.report
        if self.result == "inconclusive":
            return f"No verdict. {report['why']}"
        failed = [each for each in report["assertions"] if each["result"] == "failed"]
        others = [each for each in failed if "finding" not in each["name"]]
        reasons = [
            *(f"{each.type} on {each.table}" for each in self.findings if len(others) < len(failed)),
            *(f"violated: {each['name']}" for each in report["guarantees"] if each["result"] == "violated"),
            *(f"expected: {each['name']}; actual: {each['actual']}" for each in others),
        ]
        return "; ".join(dict.fromkeys(reasons))


def _finding_of(member: dict[str, Any]) -> Finding:
    return Finding(
        member["type"], member["table"], member["key"], tuple(member["attributes"]), member["message"], member["fix"]
    )
