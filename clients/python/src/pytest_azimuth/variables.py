"""The variables that point AWS clients at the cluster. They are withdrawn during a test that moto serves."""

from __future__ import annotations

import os
import sys
from collections.abc import Mapping


class ClusterVariables:
    def __init__(self, values: Mapping[str, str | None]) -> None:
        self._values = values
        self._replaced: dict[str, str | None] = {}
        self.are_applied = False

    def apply(self) -> None:
        if not self.are_applied:
            self._replaced = {name: os.environ.get(name) for name in self._values}
            _change(self._values)
            self.are_applied = True

    def withdraw(self) -> None:
        """Restores the variables, except those that a fixture has changed in the meantime."""
        if self.are_applied:
            _change({name: old for name, old in self._replaced.items() if os.environ.get(name) == self._values[name]})
            self.are_applied = False


def _change(values: Mapping[str, str | None]) -> None:
    for name, value in values.items():
        if value is None:
            os.environ.pop(name, None)
        else:
            os.environ[name] = value
    # The default session keeps the profile and the credentials that it has found.
    if "boto3" in sys.modules:
        vars(sys.modules["boto3"])["DEFAULT_SESSION"] = None
