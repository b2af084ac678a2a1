"""Finds the `azimuth` command and starts a cluster with `azimuth serve` (docs/reference/launcher.md)."""

from __future__ import annotations

import json
import os
import shlex
import shutil
import subprocess
import tempfile
import threading
import warnings
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from .address import Address
from .child import start_child, stop_child
from .errors import AzimuthError, AzimuthWarning

START_SECONDS = 120


def find_command(configured: str | None, folders: Sequence[Path]) -> list[str]:
    """Returns the configured command, or the nearest one in node_modules/.bin above `folders`, or the one on PATH."""
    if configured and configured.strip():
        first, *rest = [configured] if os.path.isfile(configured) else split_words(configured)
        # Windows starts a batch file, such as npx.cmd, only by its full name.
        return [(shutil.which(first) if os.name == "nt" else None) or first, *rest]
    places = [str(each / "node_modules" / ".bin") for folder in folders for each in (folder, *folder.parents)]
    found = shutil.which("azimuth", path=os.pathsep.join([*places, *os.get_exec_path()]))
    if found is None:
        raise AzimuthError(
            "The azimuth command is neither in node_modules/.bin nor on PATH: install Azimuth's npm package, or set "
            "AZIMUTH_COMMAND."
        )
    return [found]


def split_words(line: str, is_windows: bool = os.name == "nt") -> list[str]:
    """Splits a line as a shell does. On Windows a backslash is an ordinary character."""
    words = shlex.shlex(line, posix=True)
    words.whitespace_split = True
    words.commenters = ""
    if is_windows:
        words.escape = ""
    return list(words)


@contextmanager
def serve(command: Sequence[str], options: Sequence[str], folder: Path) -> Iterator[Address]:
    """Runs a cluster for the duration of the block."""
    words = [*command, "serve", "--port", "0", "--guard", *options]
    with tempfile.TemporaryFile() as messages:
        child = start_child(words, stdout=subprocess.PIPE, stderr=messages, cwd=folder)
        try:
            address = _await_address(child)
            if address is None:
                stop_child(child)
                messages.seek(0)
                reason = messages.read().decode(errors="replace").strip() or "It printed no error."
                raise AzimuthError(f"`{shlex.join(words)}` did not start a cluster.\n{reason}")
            for warning in address.warnings:
                warnings.warn(warning, AzimuthWarning, stacklevel=1)
            yield address
        finally:
            stop_child(child)


def _await_address(child: subprocess.Popen[bytes]) -> Address | None:
    """Skips other output, such as that of a wrapper script. Returns None if the child exits or takes too long."""
    found: list[Address] = []

    def read() -> None:
        for line in child.stdout or ():
            try:
                ready = json.loads(line)
                key = ready["credentials"]
                found.append(
                    Address(
                        ready["endpoint"],
                        ready["controlUrl"],
                        ready["region"],
                        key["accessKeyId"],
                        key["secretAccessKey"],
                        {region["name"]: region["endpoint"] for region in ready.get("regions", ())},
                        ready.get("environment", {}),
                        tuple(ready.get("warnings", ())),
                    )
                )
                return
            except ValueError, KeyError, TypeError:
                continue

    reader = threading.Thread(target=read, name="azimuth-start", daemon=True)
    reader.start()
    reader.join(START_SECONDS)
    return found[0] if found else None
