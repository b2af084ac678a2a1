"""Runs fault search on one test: `azimuth explore` with a pytest command that selects only that test."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

import pytest

from .child import start_child, stop_child
from .errors import AzimuthError

MARKER = "azimuth_explore"
_FLAGS = ("budget", "faults", "jobs", "timeout", "check", "min_coverage")
_LIST_FLAGS = {"version_attributes": "--version-attribute", "exact_attributes": "--exact-attribute"}
# These variables describe the outer run.
_OUTER_PREFIXES = ("PYTEST_XDIST_", "PYTEST_CURRENT_TEST", "COV_CORE_")


def search_arguments(item: pytest.Item, marker: pytest.Mark) -> list[str]:
    """Returns the arguments of `azimuth explore`. Raises AzimuthError if the marker is invalid."""
    names = (*_FLAGS, *_LIST_FLAGS, "pytest_args")
    if marker.args or not marker.kwargs.keys() <= set(names):
        raise AzimuthError(f"The marker {MARKER} takes only the keyword arguments {', '.join(names)}.")
    given = marker.kwargs
    flags = [f"--{name.replace('_', '-')}={_text_of(given[name])}" for name in _FLAGS if name in given]
    for name, flag in _LIST_FLAGS.items():
        values = given.get(name, [])
        flags += [f"{flag}={value}" for value in ([values] if isinstance(values, str) else values)]
    accept = ["--accept"] if item.config.getoption("azimuth_accept") else []
    more = marker.kwargs.get("pytest_args", [])
    if isinstance(more, str):
        raise AzimuthError(f"The pytest_args of the marker {MARKER} must be a list of strings.")
    return [*flags, *accept, "--suite", "--one-at-a-time", "--", *_pytest_command(item), *more]


def run_search(command: Sequence[str], arguments: Sequence[str], *, folder: Path, reports: Path) -> tuple[int, str]:
    """Returns the exit code and the output of the search."""
    supervisor = [sys.executable, "-I", str(Path(__file__).with_name("supervisor.py"))]
    words = [*supervisor, *command, "explore", f"--reports={reports}", *arguments]
    with tempfile.TemporaryFile() as output:
        child = start_child(words, stdout=output, stderr=subprocess.STDOUT, cwd=folder, env=_inner(os.environ))
        try:
            code = child.wait()
        finally:
            stop_child(child)
        output.seek(0)
        lines = output.read().decode(errors="replace").splitlines()
    # Without a terminal, the search prints its progress bar as lines.
    return code, "\n".join(line for line in lines if not line.startswith(("[#", "[-"))).strip()


def _pytest_command(item: pytest.Item) -> list[str]:
    """Overrides the options of `addopts` that would deselect the test or slow down every run."""
    config = item.config
    folder = config.invocation_params.dir
    names = [node.name for node in item.listchain() if isinstance(node, pytest.Class)]
    words = [sys.executable, "-m", "pytest", "::".join([os.path.relpath(item.path, folder), *names, item.name])]
    words += ["-q", "--tb=short"]
    if config.getoption("inifilename"):
        words += ["-c", config.getoption("inifilename")]
    defaults = [*config.getini("addopts"), *os.environ.get("PYTEST_ADDOPTS", "").split()]
    overrides = [(("-m",), ["-m", ""]), (("-k",), ["-k", ""]), (("-n", "--numprocesses"), ["-n0"])]
    for prefixes, override in [*overrides, (("--cov",), ["--no-cov"])]:
        if any(word.startswith(prefixes) for word in defaults):
            words += override
    return words


def _inner(environment: Mapping[str, str]) -> dict[str, str]:
    return {name: value for name, value in environment.items() if not name.startswith(_OUTER_PREFIXES)}


def _text_of(value: object) -> str:
    return ",".join(value) if isinstance(value, (list, tuple)) else str(value)
