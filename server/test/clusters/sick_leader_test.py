# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: simulation
# exclusive: clusters
"""Our leader can't save, and its followers are real etcds. replication/sick_member_test.py has all
other cases.

    python3 -B -m server.test.clusters.sick_leader_test"""

import os
from unittest import mock

from server.test import simulated, testlib
from server.test.clusters import leases
from server.test.clusters.members import PROGRAMS, Cluster
from server.test.crash_points import HANG, CrashPoints
from server.test.releases import NO_REAL
from server.test.testlib import equal


def start_with_crash_points(cluster):
    """Starts all members. Returns: the crash points of the first one, which must be ours."""
    first, *others = cluster.members
    points = CrashPoints(f"{cluster.dir}/points")
    with mock.patch.dict(os.environ, points.env), mock.patch.dict(PROGRAMS, ours=simulated.ETCD):
        first.start(others=others)
    for member in others:
        member.start(others=cluster.members)
    cluster.settle()
    return points


def check_hand_over(real):
    with Cluster(("ours", real, real), begins=False) as c:
        ours, *followers = c.members
        points = start_with_crash_points(c)
        lease = leases.grant(ours, 300)

        points.stall("raft_before_save", HANG)
        followers[0].put("k", "v")
        c.leader(among=followers)
        assert "transferring leadership" in ours.log()
        for follower in followers:
            equal("300", leases.renew(follower, lease))

        points.stall("raft_before_save", 0)
        equal("v", ours.get("k"))


def test_a_real_member_takes_over():
    reals = sorted(set(PROGRAMS) - {"ours"})
    if not reals:
        testlib.skip(NO_REAL)
    for real in reals:
        check_hand_over(real)


if __name__ == "__main__":
    testlib.main(globals())
