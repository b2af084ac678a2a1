"""The plugin's exception and its warning."""

from __future__ import annotations


class AzimuthError(Exception):
    """The cluster could not be started or reached, or it rejected a request. `status` is the HTTP status, if any."""

    def __init__(self, message: str, status: int | None = None) -> None:
        super().__init__(message)
        self.status = status


class AzimuthWarning(UserWarning):
    """A verdict has passed, but the traffic looks suspicious; or a part of a table file was not applied."""
