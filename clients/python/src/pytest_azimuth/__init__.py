"""A pytest plugin that gives tests an Azimuth cluster. This module exports the types for annotations."""

from .cluster import Cluster
from .errors import AzimuthError, AzimuthWarning
from .faults import Fault
from .request_log import Request
from .snapshots import Snapshot
from .verdict import Finding, Verdict

__all__ = ["AzimuthError", "AzimuthWarning", "Cluster", "Fault", "Finding", "Request", "Snapshot", "Verdict"]
