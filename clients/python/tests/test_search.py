"""The marker azimuth_explore. The guide's example, which test/python runs, covers a search that finds a bug."""

from __future__ import annotations

import pytest

from pytest_azimuth import Cluster


def test_a_correct_test_passes_and_its_fixtures_get_no_faults(azimuth: Cluster, project: pytest.Pytester) -> None:
    project.makeini("[pytest]\naddopts = --strict-markers -m 'not azimuth_explore'")
    project.makepyfile("""
        import pytest
        from helpers import *

        @pytest.fixture
        def table():
            table = create_table("Counters")
            increment(table)
            return table

        class TestCounters:
            @pytest.mark.parametrize("name", ["b c"])
            @pytest.mark.azimuth_explore(faults=["lost-response"])
            def test_put(self, table, name):
                table.put_item(Item={"id": name})
                assert table.get_item(Key={"id": "a"}, ConsistentRead=True)["Item"]["n"] == 1

        @pytest.mark.azimuth_explore(budgett="1s")
        def test_invalid_marker():
            pass

        @pytest.mark.azimuth_explore
        def test_failing():
            assert False, "not searched"
    """)
    result = project.runpytest_subprocess("-m", "azimuth_explore", "-rP")
    result.assert_outcomes(passed=1, failed=2)
    result.stdout.fnmatch_lines(["*takes only the keyword arguments*", "*not searched*", "*PutItem on Counters*"])
    result.stdout.no_fnmatch_line("*UpdateItem on Counters*")
