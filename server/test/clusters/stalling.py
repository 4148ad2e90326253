# SPDX-License-Identifier: Apache-2.0
"""A cluster in which a test can stall the first member at its crash points."""

import os
from unittest import mock

from server.test import simulated
from server.test.clusters.members import PROGRAMS, Cluster
from server.test.crash_points import CrashPoints


def start_with_crash_points(cluster: Cluster) -> CrashPoints:
    """Starts all members. Returns: the crash points of the first one, which must be ours."""
    first, *others = cluster.members
    points = CrashPoints(f"{cluster.dir}/points")
    with mock.patch.dict(os.environ, points.env), mock.patch.dict(PROGRAMS, ours=simulated.ETCD):
        first.start(others=others)
    for member in others:
        member.start(others=cluster.members)
    cluster.settle()
    return points
