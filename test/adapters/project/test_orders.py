"""The suite of orders.cjs for unittest and pytest."""

import unittest

from store import read


class Orders(unittest.TestCase):
    def setUp(self) -> None:
        read("fixture")

    def tearDown(self) -> None:
        read("fixture")

    def test_fails(self) -> None:
        read("fails")
        self.fail("wrong total")

    def test_passes(self) -> None:
        read("passes")  # caller

    @unittest.skip("always")
    def test_skipped(self) -> None:
        read("skipped")


class Twins(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        read("fixture")

    async def test_twin_1(self) -> None:
        read("first")

    async def test_twin_2(self) -> None:
        read("second")


class Setup(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        raise RuntimeError("broken hook")

    def test_unprepared(self) -> None:
        pass


class Teardown(unittest.TestCase):
    @classmethod
    def tearDownClass(cls) -> None:
        raise RuntimeError("broken hook")

    def test_untidy(self) -> None:
        pass
