"""The plugin's own tests. test/python/pytest.test.ts installs the plugin and runs them."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from helpers import create_table
from pytest_azimuth import Cluster

pytest_plugins = ["pytester"]


@pytest.fixture
def orders(azimuth: Cluster) -> Any:
    return create_table("Orders")


@pytest.fixture
def project(pytester: pytest.Pytester) -> pytest.Pytester:
    """A user's project, which has the module `helpers`."""
    pytester.makepyfile(helpers=Path(__file__).with_name("helpers.py").read_text())
    return pytester
