"""Loads Azimuth's hooks into pytest's own process, where they refuse connections to AWS (docs/reference/aws-guard.md).

The hooks come with the `azimuth` command, which puts their folder into PYTHONPATH for child processes.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable
from contextlib import ExitStack
from importlib import import_module

import pytest

from .address import GUARD_VARIABLE


def load_hooks(stack: ExitStack, on_moto_import: Callable[[], None]) -> bool:
    """Returns False if there are none, as with a cluster that the user has started."""
    entries = os.environ.get("PYTHONPATH", "").split(os.pathsep)
    folders = [entry for entry in entries if os.path.isfile(os.path.join(entry, "azimuth_guard.py"))]
    if not folders or GUARD_VARIABLE not in os.environ:
        return False
    if folders[0] not in sys.path:
        sys.path.append(folders[0])
    import_module("azimuth_guard").install(os.environ[GUARD_VARIABLE])
    import_module("azimuth_imports").after_import("moto", lambda _module: on_moto_import())
    listeners = import_module("azimuth_sockets").refusal_listeners
    listeners.append(fail_for_aws)
    stack.callback(listeners.remove, fail_for_aws)
    return True


def fail_for_aws(host: str) -> None:
    """Unlike an Exception, this failure passes through botocore's retries and the application's handlers."""
    __tracebackhide__ = True
    pytest.fail(
        f"Azimuth refused a connection to {host}, which belongs to AWS. If the client is created on import, set "
        "`azimuth_autostart = true` in pytest's configuration. --azimuth-allow-aws permits calls to AWS."
    )
