"""The plugin's options, fixtures and hooks (docs/guides/testing.md). It does nothing until a test needs a cluster."""

from __future__ import annotations

from collections.abc import Generator, Iterator
from contextlib import ExitStack, nullcontext
from dataclasses import dataclass
from typing import Any

import pytest

from .cluster import Cluster
from .errors import AzimuthError
from .search import MARKER, run_search, search_arguments
from .session import ClusterSession, azimuth_command, is_under_search, setting, table_flags


@dataclass
class _State:
    session: ClusterSession | None = None
    start_error: AzimuthError | None = None
    item: pytest.Item | None = None


# These session fixtures create no tables, so the plugin spares them its two ListTables requests.
_WITHOUT_TABLES = ("azimuth_cluster", "pytestconfig", "tmp_path_factory")
_STATE = pytest.StashKey[_State]()
_REPORTS = pytest.StashKey[pytest.TempPathFactory]()


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("azimuth")
    for name, default, text in [
        ("command", "", "The azimuth command (default: AZIMUTH_COMMAND, node_modules/.bin, PATH)"),
        ("args", "--in-memory --no-auth", "The cluster's start options (default: --in-memory --no-auth)"),
    ]:
        group.addoption(f"--azimuth-{name}", metavar=name.upper(), help=text)
        parser.addini(f"azimuth_{name}", text, default=default)
    for name, text in [
        ("autostart", "Start the cluster before conftest.py is imported, and reset it after every test"),
        ("allow_aws", "Let the tests read your AWS profiles and connect to AWS"),
    ]:
        group.addoption(f"--azimuth-{name.replace('_', '-')}", action="store_true", default=None, help=text)
        parser.addini(f"azimuth_{name}", text, type="bool", default=False)
    tables = "Files that define the cluster's tables, such as a CloudFormation template"
    group.addoption("--azimuth-tables", action="append", metavar="FILE", help=tables)
    parser.addini("azimuth_tables", tables, type="paths")
    parser.addini("azimuth_parameters", "Values for those files, each as NAME=VALUE", type="args")
    parser.addini("azimuth_other_endpoints", "Other DynamoDB endpoints that boto3 may call", type="args")
    group.addoption("--azimuth-accept", action="store_true", help="Accept the differences that fault search finds")


def pytest_load_initial_conftests(early_config: pytest.Config) -> None:
    _maybe_autostart(early_config)


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line(
        "markers", f"{MARKER}(budget, faults, jobs, timeout, check, pytest_args): run fault search on this test"
    )
    # A plugin that conftest.py loads has missed the hook above.
    _maybe_autostart(config)


@pytest.fixture(scope="session")
def azimuth_cluster(pytestconfig: pytest.Config) -> Cluster:
    """The Azimuth cluster, for fixtures of a class, a module or the session."""
    return _require_session(pytestconfig).cluster


@pytest.fixture
def azimuth(azimuth_cluster: Cluster, pytestconfig: pytest.Config) -> Iterator[Cluster]:
    """The Azimuth cluster. The AWS variables point at it, and the test's faults and writes are undone afterwards."""
    with _require_session(pytestconfig).isolation.test():
        yield azimuth_cluster


@pytest.fixture(autouse=True)
def _azimuth_first(request: pytest.FixtureRequest) -> None:
    """Sets up `azimuth` before the test's other function fixtures, so that their writes are undone too."""
    if _needs_cluster(request.node):
        request.getfixturevalue("azimuth")
    if request.node.get_closest_marker(MARKER) is not None:
        request.node.stash[_REPORTS] = request.getfixturevalue("tmp_path_factory")


def pytest_runtest_setup(item: pytest.Item) -> None:
    """Starts the cluster before any fixture, because one that does not request it may still create a client."""
    state = _state(item.config)
    state.item = item
    if _needs_cluster(item):
        _require_session(item.config)
    elif state.session is not None:
        state.session.set_needed(False)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_teardown(item: pytest.Item) -> None:
    session = _state(item.config).session
    if session is not None:
        session.isolation.before_teardown()


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(request: pytest.FixtureRequest) -> Generator[None, Any]:
    session = _state(request.config).session
    if session is None or request.scope == "function" or request.fixturename in _WITHOUT_TABLES:
        yield
        return
    # The fixture's teardown gets the variables of its setup, whichever test runs then. Finalizers run in reverse order.
    teardown = ExitStack()
    request.addfinalizer(teardown.close)
    isolation = session.isolation
    with isolation.fixture_setup(request.addfinalizer), isolation.fixture_writes(request.scope, request.addfinalizer):
        yield
    as_in_setup = session.needed(session.is_needed)
    request.addfinalizer(lambda: teardown.enter_context(as_in_setup))


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, Any]:
    """Lets fault search inject faults only while the test's body runs."""
    session = _state(item.config).session
    with nullcontext() if session is None else session.guard.allow_faults():
        yield


@pytest.hookimpl(trylast=True, specname="pytest_runtest_call")
def pytest_runtest_call_search(item: pytest.Item) -> None:
    """Runs after pytest's own implementation of the hook, and so only if the test has passed."""
    marker = item.get_closest_marker(MARKER)
    # The failure of a unittest.TestCase is recorded instead of raised.
    if marker is None or is_under_search() or getattr(item, "_excinfo", None):
        return
    try:
        command = azimuth_command(item.config)
        arguments = [*table_flags(item.config), *search_arguments(item, marker)]
    except AzimuthError as error:
        raise pytest.fail.Exception(str(error), pytrace=False) from None
    reports = item.stash[_REPORTS].mktemp("azimuth-explore")
    code, output = run_search(command, arguments, folder=item.config.invocation_params.dir, reports=reports)
    if code != 0:
        summary = "Fault search found a problem." if code in (1, 3) else "Fault search has no result."
        pytest.fail(f"{summary}\n\n{output}", pytrace=False)
    item.add_report_section("call", "fault search", output)


def _state(config: pytest.Config) -> _State:
    return config.stash.setdefault(_STATE, _State())


def _needs_cluster(item: pytest.Item) -> bool:
    return (
        "azimuth_cluster" in getattr(item, "fixturenames", ())
        or item.get_closest_marker(MARKER) is not None
        or bool(setting(item.config, "azimuth_autostart"))
    )


def _maybe_autostart(config: pytest.Config) -> None:
    if setting(config, "azimuth_autostart"):
        try:
            _open_session(config)
        except AzimuthError as error:
            raise pytest.UsageError(str(error)) from None


def _require_session(config: pytest.Config) -> ClusterSession:
    try:
        return _open_session(config)
    except AzimuthError as error:
        raise pytest.fail.Exception(str(error), pytrace=False) from None


def _open_session(config: pytest.Config) -> ClusterSession:
    """Attempts the start only once, and raises its error for every later test too."""
    state = _state(config)

    def show(text: str) -> None:
        if state.item is not None:
            state.item.add_report_section("call", "Azimuth verdict", text)

    if state.start_error is not None:
        raise state.start_error
    if state.session is None:
        try:
            state.session = ClusterSession(config, show)
        except AzimuthError as error:
            state.start_error = error
            raise
    state.session.set_needed(True)
    return state.session
