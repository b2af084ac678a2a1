"""Keeps tests independent: a table or an item lasts as long as the test or fixture that created it.

A test ends with a restore of the snapshot from its start. A fixture of a wider scope cannot, because fixtures of
different scopes do not end in the reverse order of their starts, so it deletes the tables that its setup created,
and undoes the setup's writes to other tables.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress

from .address import Address
from .cluster import Cluster
from .errors import AzimuthError
from .fixture_faults import FixtureFaults
from .items import Change, Contents, Place, changes_between, read_contents, undo
from .request_log import RequestLog
from .snapshots import Snapshot, Snapshots
from .tables import drop_tables, list_tables


class Isolation:
    def __init__(
        self, address: Address, cluster: Cluster, log: RequestLog, snapshots: Snapshots, faults: FixtureFaults
    ) -> None:
        self._faults = faults
        self._address = address
        self._cluster = cluster
        self._log = log
        self._snapshots = snapshots
        self._fixture_tables: set[str] = set()
        self._before_test: Snapshot | None = None
        # For each fixture that is being set up, the items that the fixtures which it requests have changed.
        self._nested_changes: list[set[Place]] = []

    @contextmanager
    def test(self) -> Iterator[None]:
        """Undoes the faults and the writes of its block. Fault search has no snapshots, so only tables are deleted."""
        if self._address.control_url is None:
            before = list_tables(self._address)
            yield
            drop_tables(self._address, list_tables(self._address) - before - self._fixture_tables)
            return
        with self._snapshots.temporary():
            self._before_test = self._snapshots.take()
            try:
                with self._log.recording():
                    yield
                self._faults.suspend(self._end_faults)
                self._snapshots.restore(self._before_test)
            finally:
                self._before_test = None
                self._faults.resume()

    def before_teardown(self) -> None:
        """Heals the test's faults, so that its fixtures can delete their tables."""
        if self._before_test is not None:
            # An error here would skip the fixtures' teardown. The reset after it reports the same error.
            with suppress(AzimuthError):
                self._faults.suspend(self._cluster.heal)

    @contextmanager
    def fixture_setup(self, add_finalizer: Callable[[Callable[[], None]], None]) -> Iterator[None]:
        """Deletes the tables that its block creates, after the fixture's own teardown."""
        created: set[str] = set()

        def drop_created() -> None:
            self._fixture_tables -= created
            if created:
                with self._faults.suspended(self._end_faults):
                    drop_tables(self._address, created)

        add_finalizer(drop_created)
        before = self._tables_if_reachable()
        with self._faults.setup(add_finalizer):
            yield
        after = self._tables_if_reachable()
        if before is None or after is None:
            return
        created |= after - before - self._fixture_tables
        self._fixture_tables |= created
        # A test that requests the fixture with getfixturevalue() must not take its tables from later tests.
        if created and self._before_test is not None:
            self._before_test = self._snapshots.take()

    @contextmanager
    def fixture_writes(self, scope: str, add_finalizer: Callable[[Callable[[], None]], None]) -> Iterator[None]:
        """Undoes the writes of its block to the existing tables, after the fixture's own teardown."""
        changes: dict[Place, Change] = {}

        def undo_changes() -> None:
            if changes:
                with self._faults.suspended(self._end_faults):
                    undo(self._address, changes)

        add_finalizer(undo_changes)
        # No test follows the session. The reads could also use up a test's faults, or get those of a search.
        is_needless = scope == "session" and not self._nested_changes
        is_skipped = is_needless or self._before_test is not None or self._address.control_url is None
        before = None if is_skipped else self._contents_if_reachable()
        self._nested_changes.append(set())
        try:
            yield
        finally:
            nested = self._nested_changes.pop()
        after = self._contents_if_reachable() if before is not None and before.tables else None
        if before is None or after is None:
            return
        found = changes_between(before, after)
        changes.update({place: change for place, change in found.items() if place not in nested})
        for outer in self._nested_changes:
            outer.update(found)

    def _end_faults(self) -> None:
        self._cluster.reset("keep")

    def _contents_if_reachable(self) -> Contents | None:
        try:
            return read_contents(self._address)
        except AzimuthError:
            return None

    def _tables_if_reachable(self) -> set[str] | None:
        """Returns None during a fault that stops all requests, which must not fail an unrelated fixture."""
        try:
            return list_tables(self._address)
        except AzimuthError:
            return None
