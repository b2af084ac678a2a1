"""Starts child processes that end with this process, however it ends.

A child exits when its standard input closes, which the system does when the last holder of the pipe is gone. Programs
that this process executes do not inherit the pipe. A fork does, so a fork gives up its copy immediately.
"""

from __future__ import annotations

import os
import subprocess
import weakref
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import IO

from .errors import AzimuthError

STOP_SECONDS = 30

_children: weakref.WeakSet[subprocess.Popen[bytes]] = weakref.WeakSet()


def start_child(
    command: Sequence[str],
    *,
    stdout: int | IO[bytes],
    stderr: int | IO[bytes],
    cwd: Path,
    env: Mapping[str, str] | None = None,
) -> subprocess.Popen[bytes]:
    """Starts the child in its own session, so that after Ctrl-C fixtures can still use it for their teardown."""
    try:
        child = subprocess.Popen(
            command,
            bufsize=0,
            stdin=subprocess.PIPE,
            stdout=stdout,
            stderr=stderr,
            cwd=cwd,
            # A command such as `npx azimuth` must fail rather than download a package.
            env={**(os.environ if env is None else env), "npm_config_yes": "false"},
            start_new_session=True,
        )
    except OSError as error:
        raise AzimuthError(f"{command[0]} cannot be run: {error.strerror}.") from None
    _children.add(child)
    return child


def stop_child(child: subprocess.Popen[bytes]) -> None:
    """Closes the child's input and waits for its exit. In a fork it does nothing."""
    if child not in _children:
        return
    _close_input(child)
    try:
        child.wait(STOP_SECONDS)
    except subprocess.TimeoutExpired:
        child.kill()
        child.wait()
    if child.stdout is not None:
        child.stdout.close()


def _close_input(child: subprocess.Popen[bytes]) -> None:
    if child.stdin is not None:
        child.stdin.close()


def _release_children() -> None:
    for child in _children:
        _close_input(child)
    _children.clear()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_release_children)
