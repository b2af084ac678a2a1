"""How the plugin finds, shares and ends its child processes."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from pytest_azimuth import AzimuthError, AzimuthWarning, Cluster
from pytest_azimuth.launcher import find_command, serve, split_words


@pytest.fixture
def temporary(monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """The TMPDIR of child processes, which start their own clusters. Its path is short enough for Unix sockets."""
    folder = tempfile.mkdtemp()
    monkeypatch.setenv("TMPDIR", folder)
    monkeypatch.delenv("AZIMUTH_CONTROL_URL", raising=False)
    yield Path(folder)
    shutil.rmtree(folder)


def test_the_nearest_command_is_found(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", str(tmp_path / "bin"))
    with pytest.raises(AzimuthError, match=r"neither in node_modules/\.bin nor on PATH"):
        find_command(None, [tmp_path / "a" / "b"])
    for folder in ["bin", "node_modules/.bin", "a/node_modules/.bin"]:
        command = tmp_path / folder / "azimuth"
        command.parent.mkdir(parents=True)
        command.touch(0o755)
        assert find_command(None, [tmp_path / "a" / "b"]) == [str(command)]
    assert find_command("node 'my cli.js'", [tmp_path]) == ["node", "my cli.js"]


def test_backslashes_stay_on_windows() -> None:
    line = r'node C:\tools\azimuth.js --data "C:\my data\" #1'
    assert split_words(line, is_windows=True) == ["node", r"C:\tools\azimuth.js", "--data", "C:\\my data\\", "#1"]
    assert split_words(r"my\ node #1", is_windows=False) == ["my node", "#1"]


def test_a_failed_start_gives_the_reason(tmp_path: Path) -> None:
    command = find_command(os.environ["AZIMUTH_COMMAND"], [])
    with pytest.raises(AzimuthError, match=r"(?s)did not start.*\n.*--flood"), serve(command, ["--flood"], tmp_path):
        pass


def test_the_warnings_about_table_files_are_shown(tmp_path: Path) -> None:
    (tmp_path / "t.yaml").write_text(
        "Resources:\n  Orders: {Type: 'AWS::Serverless::SimpleTable'}\n"
        "  Fn::Transform: {Name: 'AWS::Include', Parameters: {Location: 's3://bucket/more.yaml'}}\n"
    )
    command = find_command(os.environ["AZIMUTH_COMMAND"], [])
    options = ["--in-memory", "--tables", "t.yaml"]
    with pytest.warns(AzimuthWarning, match=r"t\.yaml:3"), serve(command, options, tmp_path):
        pass


def test_a_missing_command_fails_only_the_tests_that_need_it(project: pytest.Pytester, temporary: Path) -> None:
    project.makepyfile("def test_plain(): pass\ndef test_cluster(azimuth): pass")
    result = project.runpytest_subprocess("--azimuth-command=./missing")
    result.assert_outcomes(passed=1, errors=1)
    result.stdout.fnmatch_lines(["*ERROR at setup*", "./missing cannot be run: No such file or directory."])


def test_each_xdist_worker_has_a_cluster(azimuth: Cluster, project: pytest.Pytester) -> None:
    pytest.importorskip("xdist")
    project.makepyfile("""
        import os, pathlib
        from helpers import *

        def test_it(azimuth, worker_id):
            create_table("Same")
            assert os.environ["AWS_ENDPOINT_URL"] == azimuth.endpoint
            pathlib.Path(f"{worker_id}.endpoint").write_text(azimuth.endpoint)
    """)
    project.runpytest_subprocess("-n2", "--dist=each").assert_outcomes(passed=2)
    assert len({azimuth.endpoint, *(file.read_text() for file in project.path.glob("*.endpoint"))}) == 3


def test_nothing_is_left_after_kill_9_during_a_search(project: pytest.Pytester, temporary: Path) -> None:
    """The test's own children survive, and must keep neither its cluster, here on disk, nor its search alive."""
    project.makepyfile("""
        import os, pathlib, pytest, subprocess, time

        @pytest.mark.azimuth_explore
        def test_it(azimuth):
            if azimuth.control_url is None:
                pathlib.Path("searching").touch()
                time.sleep(120)
            forked = os.fork()
            if forked == 0:
                time.sleep(120)
                os._exit(0)
            spawned = subprocess.Popen(["sleep", "120"], close_fds=False)
            pathlib.Path("children").write_text(f"{forked} {spawned.pid}")
    """)
    words = [sys.executable, "-m", "pytest", f"--basetemp={project.path / 'base'}", "--azimuth-args=--single-process"]
    with subprocess.Popen(words) as run:
        try:
            wait_until(lambda: (project.path / "searching").exists() or run.poll() is not None)
            assert run.poll() is None
            started = descendants(run.pid)
            assert any(temporary.iterdir())
        finally:
            run.kill()
    own = {int(word) for word in (project.path / "children").read_text().split()}
    try:
        assert len(started - own) >= 4
        wait_until(lambda: started & parent_by_pid().keys() == own)
        assert [path.name for path in temporary.iterdir()] == []
    finally:
        for pid in own:
            os.kill(pid, signal.SIGKILL)


def wait_until(condition: Callable[[], bool]) -> None:
    # The limit only ends a hang, and is that of test/wait.ts.
    deadline = time.monotonic() + 300
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.1)


def descendants(pid: int) -> set[int]:
    parents, found = parent_by_pid(), {pid}
    while more := {child for child, parent in parents.items() if parent in found} - found:
        found |= more
    return found - {pid}


def parent_by_pid() -> dict[int, int]:
    """Returns the running processes, without zombies."""
    listing = subprocess.check_output(["ps", "-A", "-o", "pid=", "-o", "ppid=", "-o", "stat="], text=True)
    return {int(pid): int(parent) for pid, parent, state in map(str.split, listing.splitlines()) if state[0] != "Z"}
