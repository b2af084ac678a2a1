"""The client of a cluster's control API (docs/reference/control-api.yaml)."""

from __future__ import annotations

import base64
import json
from collections.abc import Mapping
from typing import Any

from .errors import AzimuthError
from .transport import send


class Control:
    """`url` is None under fault search, which has no control API. `login` is NAME:PASSWORD."""

    def __init__(self, url: str | None, login: str | None = None) -> None:
        self._url = url
        self._headers = {"content-type": "application/json"}
        if login:
            self._headers["authorization"] = f"Basic {base64.b64encode(login.encode()).decode()}"

    def call(self, method: str, path: str, body: Mapping[str, object] | None = None) -> Any:
        """Leaves out the members of `body` that are None."""
        __tracebackhide__ = True
        if self._url is None:
            raise AzimuthError(
                "Fault search controls this cluster, so the test cannot use faults, verdicts, snapshots or the "
                "request log."
            )
        members = None if body is None else {name: value for name, value in body.items() if value is not None}
        content = None if members is None else json.dumps(members).encode()
        return send(method, self._url.rstrip("/") + path, content, self._headers)

    def remove(self, path: str, body: Mapping[str, object]) -> None:
        """Ends or deletes something, unless it no longer exists."""
        __tracebackhide__ = True
        try:
            self.call("POST", path, body)
        except AzimuthError as error:
            if error.status != 404:
                raise
