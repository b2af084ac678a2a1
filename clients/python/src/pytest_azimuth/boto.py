"""Keeps boto3 on the cluster. boto3 is optional, and is imported only here.

A client that was created before the cluster started, or that names another endpoint, ignores the environment. Its
DynamoDB requests could reach AWS, so they are stopped in botocore's HTTP layer. Mocks such as moto respond before it.
"""

from __future__ import annotations

import importlib
import os
import re
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from typing import Any
from urllib.parse import urlsplit

import pytest

from .hooks import fail_for_aws
from .transport import host_of
from .variables import ClusterVariables

# Fault search injects no fault into a request with this header.
EXEMPT_HEADER = "x-azimuth-no-faults"
_AWS_HOST = re.compile(r"\.(amazonaws\.(com|com\.cn|eu)|api\.aws|on\.aws)\.?$")


class BotoGuard:
    def __init__(
        self,
        patch: pytest.MonkeyPatch,
        endpoints: Collection[str],
        variables: ClusterVariables,
        *,
        is_under_search: bool,
        refuses_aws: bool,
    ) -> None:
        """Allows DynamoDB requests only to `endpoints` while `variables` are applied, until `patch` is undone.

        `refuses_aws` also stops the requests of other services to AWS, for a process without the hooks of hooks.py.
        """
        self._variables = variables
        self._refuses_aws = refuses_aws
        self._is_under_search = is_under_search
        self._allows_faults = False
        self._places = {_place_of(endpoint) for endpoint in endpoints}
        try:
            session = importlib.import_module("botocore.httpsession").URLLib3Session
        except ImportError:
            return
        send = session.send

        def checked_send(http: object, request: Any) -> Any:
            __tracebackhide__ = True
            self._check(request)
            return send(http, request)

        patch.setattr(session, "send", checked_send)

    @contextmanager
    def allow_faults(self) -> Iterator[None]:
        """Lets fault search inject faults during the block. Other requests are those of fixtures, and get none."""
        self._allows_faults = True
        try:
            yield
        finally:
            self._allows_faults = False

    def _check(self, request: Any) -> None:
        __tracebackhide__ = True
        host, port = _place_of(request.url)
        is_elsewhere = (host, port) not in self._places
        if self._refuses_aws and is_elsewhere and host and _AWS_HOST.search(host):
            fail_for_aws(host)
        if not os.fsdecode(request.headers.get("X-Amz-Target", "")).startswith("DynamoDB"):
            return
        if is_elsewhere and self._variables.are_applied:
            # Unlike an Exception, this failure passes through botocore's retries and the application's handlers.
            pytest.fail(
                f"A DynamoDB request to {host_of(request.url)} was not sent, because that is not the Azimuth cluster. "
                "If the client is created on import, set `azimuth_autostart = true` in pytest's configuration; if it "
                "has an endpoint_url, remove that or list it in `azimuth_other_endpoints`."
            )
        if self._is_under_search and not self._allows_faults:
            request.headers[EXEMPT_HEADER] = "1"


def _place_of(url: str) -> tuple[str | None, int | None]:
    parts = urlsplit(url)
    return "127.0.0.1" if parts.hostname == "localhost" else parts.hostname, parts.port
