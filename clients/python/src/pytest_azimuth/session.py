"""The cluster of one pytest process: its settings, its start, and its place in the environment."""

from __future__ import annotations

import os
import shlex
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from typing import Any
from urllib.parse import urlsplit

import pytest

from .address import (
    ALLOW_AWS_VARIABLE,
    CONTROL_VARIABLE,
    SEARCH_VARIABLE,
    Address,
    address_in,
    guard_variables,
    variables_for,
)
from .boto import BotoGuard
from .cluster import Cluster
from .control import Control
from .errors import AzimuthError
from .fixture_faults import FixtureFaults
from .hooks import load_hooks
from .isolation import Isolation
from .launcher import find_command, serve, split_words
from .request_log import RequestLog
from .snapshots import Snapshots
from .tables import list_tables
from .variables import ClusterVariables


class ClusterSession:
    def __init__(self, config: pytest.Config, show: Callable[[str], None]) -> None:
        """Starts a cluster or attaches to one, until `config` is cleaned up. Raises AzimuthError."""
        self.is_needed = True
        other_endpoints = config.getini("azimuth_other_endpoints")
        with ExitStack() as stack:
            patch = stack.enter_context(pytest.MonkeyPatch.context())
            if setting(config, "azimuth_allow_aws"):
                patch.setenv(ALLOW_AWS_VARIABLE, "1")
            for endpoint in other_endpoints:
                patch.setenv("AZIMUTH_ALLOW_HOSTS", urlsplit(endpoint).hostname or "", prepend=",")
            address = _open_cluster(config, stack)
            for name, value in guard_variables(address, os.environ).items():
                if value is None:
                    patch.delenv(name, raising=False)
                else:
                    patch.setenv(name, value)
            self._variables = ClusterVariables(variables_for(address, os.environ))
            self._variables.apply()
            stack.callback(self._variables.withdraw)
            has_hooks = load_hooks(stack, on_moto_import=self._maybe_leave_to_moto)
            self.guard = BotoGuard(
                patch,
                [address.endpoint, *address.endpoint_by_region.values(), *other_endpoints],
                self._variables,
                is_under_search=is_under_search(),
                refuses_aws=not has_hooks and os.environ.get(ALLOW_AWS_VARIABLE) != "1",
            )
            config.add_cleanup(stack.pop_all().close)
        control = Control(address.control_url, os.environ.get("AZIMUTH_LOGIN"))
        log, snapshots = RequestLog(control), Snapshots(control)
        self.cluster = Cluster(address, control, log, snapshots, show)
        self.isolation = Isolation(address, self.cluster, log, snapshots, FixtureFaults(control))

    def set_needed(self, is_needed: bool) -> None:
        """Says whether the code that runs next uses the cluster."""
        self.is_needed = is_needed
        if is_needed:
            self._variables.apply()
        self._maybe_leave_to_moto()

    @contextmanager
    def needed(self, is_needed: bool) -> Iterator[None]:
        """Applies `set_needed` for the duration of the block."""
        before = self.is_needed
        self.set_needed(is_needed)
        yield
        self.set_needed(before)

    def _maybe_leave_to_moto(self) -> None:
        """moto intercepts only requests for AWS's own endpoints. The guard stays, in case it does not."""
        if not self.is_needed and "moto" in sys.modules:
            self._variables.withdraw()


def is_under_search() -> bool:
    return bool(os.environ.get(SEARCH_VARIABLE))


def setting(config: pytest.Config, name: str) -> Any:
    """Returns an option from the command line or the configuration file, also before all options are parsed."""
    given = getattr(config.option, name, getattr(config.known_args_namespace, name, None))
    return config.getini(name) if given is None else given


def azimuth_command(config: pytest.Config) -> list[str]:
    configured = setting(config, "azimuth_command") or os.environ.get("AZIMUTH_COMMAND")
    return find_command(configured, [config.rootpath, config.invocation_params.dir])


def table_flags(config: pytest.Config) -> list[str]:
    """Returns the flags with which `serve` and `explore` create the configured tables."""
    folder = config.invocation_params.dir
    return [
        *(f"--tables={folder / path}" for path in setting(config, "azimuth_tables")),
        *(f"--parameter={parameter}" for parameter in config.getini("azimuth_parameters")),
    ]


def _open_cluster(config: pytest.Config, stack: ExitStack) -> Address:
    # Workers that shared a cluster would reset each other's data.
    is_worker = "PYTEST_XDIST_WORKER" in os.environ
    if is_under_search() or (os.environ.get(CONTROL_VARIABLE) and not is_worker):
        address = address_in(os.environ)
        if setting(config, "azimuth_tables") and not list_tables(address):
            raise AzimuthError(
                "azimuth_tables applies to a cluster that pytest starts, and the enclosing cluster has no tables: "
                f"add {shlex.join(table_flags(config))} to the command that starts it."
            )
        return address
    options = [*split_words(setting(config, "azimuth_args")), *table_flags(config)]
    return stack.enter_context(serve(azimuth_command(config), options, config.rootpath))
