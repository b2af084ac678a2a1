"""A pytest plugin that gives tests an Azimuth cluster. This module exports the types for annotations."""

from .cluster import Cluster
from .errors import AzimuthError
from .faults import Fault
from .request_log import Request
from .snapshots import Snapshot
from .verdict import Finding, Verdict

__all__ = ["AzimuthError", "Cluster", "Fault", "Finding", "Request", "Snapshot", "Verdict"]
