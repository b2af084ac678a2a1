"""A second file, which shows whether it was loaded and makes a request without an SDK."""

import os
import unittest
from pathlib import Path
from urllib.request import Request, urlopen

Path("loaded").touch()


class Other(unittest.TestCase):
    def test_raw(self) -> None:
        headers = {"X-Amz-Target": "DynamoDB_20120810.GetItem"}
        urlopen(Request(os.environ["AWS_ENDPOINT_URL"], b'{"TableName":"raw"}', headers)).close()
