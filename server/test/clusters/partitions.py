# SPDX-License-Identifier: Apache-2.0
"""Network partitions between members, made by the proxies of links.py."""

import contextlib
import time
from typing import Iterator

from server.test.clusters.failures import error
from server.test.clusters.leases import grant, renew
from server.test.clusters.links import Links
from server.test.clusters.members import Cluster, b64, until_each
from server.test.clusters.watching import Watch
from server.test.clusters.writing import Writers
from server.test.testlib import equal, until

LEASE_SECONDS = 4
RENEWALS = 25
RENEWALS_IN_PARTITION = 20


@contextlib.contextmanager
def faults(cluster: Cluster) -> Iterator[Links]:
    """Yields the links. Afterwards it mends them, and waits until all members accept writes."""
    assert cluster.links
    cluster.ids()
    try:
        yield cluster.links
    finally:
        cluster.links.mend()
    for member in cluster.members:
        member.put("mended", member.name)


def check_follower_is_cut_off(cluster: Cluster) -> None:
    """The follower refuses linearizable reads, and catches up after the partition."""
    for isolated in cluster.followers():
        key = "cut-off/" + isolated.name  # a new key, because an abandoned write may arrive late
        cluster.members[0].put(key, "before")
        equal("before", isolated.get(key))
        with Writers(cluster, "off/" + isolated.name), faults(cluster) as links:
            links.isolate(isolated, cluster.members)
            cluster.others(isolated)[0].put(key, "after")
            assert error(isolated, "kv/range", key=b64(key))
            equal("before", isolated.get(key, serializable=True))
            links.mend()
            equal("after", isolated.get(key))


def check_leader_is_cut_off(cluster: Cluster) -> None:
    """The others elect a leader. The old one accepts no write, and returns no stale value."""
    old = cluster.leader()
    old.put("led", "before")
    with faults(cluster) as links:
        links.isolate(old, cluster.members)
        others = cluster.others(old)
        assert cluster.leader(others) in others
        others[0].put("led", "after")
        assert error(old, "kv/range", key=b64("led"))
        assert error(old, "kv/put", key=b64("lost"), value=b64("x"))
        equal("after", others[1].get("led"))
        links.mend()
        equal("after", old.get("led"))


def check_two_do_not_reach_each_other(cluster: Cluster) -> None:
    """Writes go on, because each of the two has a majority with the third member."""
    for n, third in enumerate(cluster.members):
        with Writers(cluster, "third/" + third.name) as writers, faults(cluster) as links:
            links.cut(cluster.members[n - 1], cluster.members[n - 2])
            writers.go_on()


def check_nobody_reaches_anybody(cluster: Cluster) -> None:
    with faults(cluster) as links:
        for member in cluster.members:
            links.isolate(member, cluster.members)
        until_each(cluster.members, lambda member: member.leader_id() == "0", "has a leader")
        links.mend()
        cluster.members[0].put("together", "x")


def check_leader_does_not_hear(cluster: Cluster) -> None:
    """A leader that receives nothing steps down."""
    deaf = cluster.leader()
    with Writers(cluster, "deaf") as writers, faults(cluster) as links:
        for member in cluster.others(deaf):
            links.cut_way(member, deaf)
        until(lambda: deaf.leader_id() != deaf.id, "it goes on leading")
        writers.go_on()


def check_leader_is_not_heard(cluster: Cluster) -> None:
    mute = cluster.leader()
    with Writers(cluster, "mute") as writers, faults(cluster) as links:
        for member in cluster.others(mute):
            links.cut_way(mute, member)
        assert cluster.leader(cluster.others(mute)) is not mute
        writers.go_on()


def check_follower_is_heard_but_does_not_hear(cluster: Cluster) -> None:
    deaf = cluster.followers()[0]
    with Writers(cluster, "half") as writers, faults(cluster) as links:
        for member in cluster.others(deaf):
            links.cut_way(member, deaf)
        writers.go_on()
        time.sleep(2)  # the follower campaigns meanwhile
        writers.go_on()


def check_links_are_slow(cluster: Cluster) -> None:
    with Writers(cluster, "slow") as writers, faults(cluster) as links:
        links.delay = 0.02
        writers.go_on()
        cluster.make_lead(cluster.followers()[0])
        writers.go_on()


def check_links_come_and_go(cluster: Cluster) -> None:
    with Writers(cluster, "flapping") as writers, faults(cluster) as links:
        for n in range(9):
            links.cut(cluster.members[n % 3], cluster.members[n // 3 - 1])
            time.sleep(0.3)
            links.mend()
        writers.go_on()


def check_lease_is_kept_by_the_others(cluster: Cluster) -> None:
    """An isolated leader does not revoke a lease that is renewed at the other members.
    races_test.py has the same test on a simulated clock."""
    old = cluster.leader()
    others = cluster.others(old)
    with faults(cluster) as links:
        lease = grant(old, LEASE_SECONDS)
        old.put("kept", "x", lease=lease)
        links.isolate(old, cluster.members)
        cluster.leader(others)

        for n in range(RENEWALS):
            if n == RENEWALS_IN_PARTITION:
                links.mend()
            time.sleep(0.3)
            equal(str(LEASE_SECONDS), renew(others[n % 2], lease))

        equal("x", old.get("kept"))


def check_watch_at_one_that_is_cut_off(cluster: Cluster) -> None:
    """After the partition, the watch receives all events in order."""
    isolated = cluster.followers()[0]
    others = cluster.others(isolated)
    with faults(cluster) as links, Watch(isolated, "told") as watch:
        links.isolate(isolated, cluster.members)
        for n in range(10):
            others[n % 2].put("told", str(n))
        equal([], watch.events)
        links.mend()
        watch.sees(*map(str, range(10)))
