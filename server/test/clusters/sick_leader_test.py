# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: simulation
# exclusive: clusters
"""Our leader can't save, and its followers are real etcds. replication/sick_member_test.py has all
other cases.

    python3 -B -m server.test.clusters.sick_leader_test"""

from server.test import testlib
from server.test.clusters import leases
from server.test.clusters.members import PROGRAMS, Cluster
from server.test.clusters.stalling import start_with_crash_points
from server.test.crash_points import HANG
from server.test.releases import NO_REAL
from server.test.testlib import equal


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
