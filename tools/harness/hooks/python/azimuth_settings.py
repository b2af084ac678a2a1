"""Reads and writes the files through which a guard (../../src/guard/real-guard.ts) and its hooks communicate."""

from __future__ import annotations

import os

# A test may replace `open` with a mock or a fake file system.
from _io import FileIO
from os import access

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

_HOSTS_FILE = os.path.join(os.path.dirname(os.path.dirname(__file__)), "aws-hosts.json")


class _Settings:
    """The members of settings.json and aws-hosts.json, which are read on first use."""

    def __init__(self) -> None:
        self.use("")

    def use(self, folder: str) -> None:
        self.folder = folder
        self._values: dict[str, Any] = {}

    def __getitem__(self, name: str) -> Any:
        if not self._values:
            try:
                stored = _read_json(os.path.join(self.folder, "settings.json"))
            except OSError:
                # A process that has outlived its guard still refuses AWS.
                lists = ("allowedHosts", "prefixes", "addedProxies", "generatedFiles")
                stored = {"allowAws": False, "variables": {}, **{name: [] for name in lists}}
            self._values = {**stored, **_read_json(_HOSTS_FILE)}
        return self._values[name]

    def refuses_outside(self) -> bool:
        return access(os.path.join(self.folder, "refuses-outside"), os.F_OK)

    def record(self, kind: str, value: object) -> None:
        try:
            with FileIO(os.path.join(self.folder, "events"), "a") as events:
                events.write(f"{kind} {value}\n".encode())
        except OSError:
            # The guard has closed, so nobody reads the event.
            return


def _read_json(path: str) -> Any:
    import json

    with FileIO(path) as file:
        return json.JSONDecoder().decode(file.readall().decode())


settings = _Settings()
