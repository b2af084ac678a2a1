"""The suite of orders.cjs with pytest's functions and fixtures."""

from collections.abc import Iterator

import pytest
from store import read


@pytest.fixture(autouse=True)
def table() -> Iterator[None]:
    read("fixture")
    yield
    read("fixture")


@pytest.fixture
def broken_setup() -> None:
    raise RuntimeError("broken hook")


@pytest.fixture
def broken_teardown() -> Iterator[None]:
    yield
    raise RuntimeError("broken hook")


def test_fails() -> None:
    read("fails")
    pytest.fail("wrong total")


def test_passes() -> None:
    read("passes")  # caller


@pytest.mark.parametrize("label", ["first", "second"], ids=["same", "same"])
def test_twin(label: str) -> None:
    read(label)


@pytest.mark.skip
def test_skipped() -> None:
    read("skipped")


def test_unprepared(broken_setup: None) -> None:
    pass


def test_untidy(broken_teardown: None) -> None:
    pass
