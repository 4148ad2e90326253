# SPDX-License-Identifier: Apache-2.0
"""Members that do not reach each other, by proxies on loopback (links.py)."""

import contextlib
import time
from typing import Iterator

from clusters.failures import error
from clusters.leases import grant, renew
from clusters.links import Links
from clusters.members import Cluster, b64
from clusters.watching import Watch
from clusters.writing import Writers
from testlib import equal, until


@contextlib.contextmanager
def faults(c: Cluster) -> Iterator[Links]:
    """Gives the links, to be cut; afterwards all are mended, and all members there again."""
    c.ids()
    try:
        yield c.links
    finally:
        c.links.mend()
    for m in c.members:
        m.put("mended", m.name)


def check_follower_is_cut_off(c: Cluster) -> None:
    """It answers nothing that would have to be of now, and has all when it is back."""
    for isolated in c.followers():
        key = "cut-off/" + isolated.name  # what is given up may be written when all is mended
        c.members[0].put(key, "before")
        equal("before", isolated.get(key))
        with Writers(c, "off/" + isolated.name), faults(c) as links:
            links.isolate(isolated, c.members)
            next(m for m in c.members if m is not isolated).put(key, "after")
            assert error(isolated, "kv/range", key=b64(key))
            equal("before", isolated.get(key, serializable=True))
            links.mend()
            equal("after", isolated.get(key))


def check_leader_is_cut_off(c: Cluster) -> None:
    """Others lead, and it neither takes a write nor says what is no more."""
    old = c.leader()
    old.put("led", "before")
    with faults(c) as links:
        links.isolate(old, c.members)
        others = [m for m in c.members if m is not old]
        assert c.leader(others) in others
        others[0].put("led", "after")
        assert error(old, "kv/range", key=b64("led"))
        assert error(old, "kv/put", key=b64("lost"), value="eA==")
        equal("after", others[1].get("led"))
        links.mend()
        equal("after", old.get("led"))


def check_two_do_not_reach_each_other(c: Cluster) -> None:
    """Whichever they are, the third one is enough."""
    for n, third in enumerate(c.members):
        with Writers(c, "third/" + third.name) as w, faults(c) as links:
            links.cut(c.members[n - 1], c.members[n - 2])
            w.go_on()


def check_nobody_reaches_anybody(c: Cluster) -> None:
    with faults(c) as links:
        for m in c.members:
            links.isolate(m, c.members)
        for m in c.members:
            until(lambda m=m: m.leader_id() == "0", "%r has a leader" % m)
        links.mend()
        c.members[0].put("together", "x")


def check_leader_does_not_hear(c: Cluster) -> None:
    """It sees that, and lets another one lead."""
    deaf = c.leader()
    with Writers(c, "deaf") as w, faults(c) as links:
        for m in c.members:
            if m is not deaf:
                links.cut_way(m, deaf)
        until(lambda: deaf.leader_id() != deaf.id, "it goes on leading")
        w.go_on()


def check_leader_is_not_heard(c: Cluster) -> None:
    mute = c.leader()
    with Writers(c, "mute") as w, faults(c) as links:
        for m in c.members:
            if m is not mute:
                links.cut_way(mute, m)
        assert c.leader([m for m in c.members if m is not mute]) is not mute
        w.go_on()


def check_follower_is_heard_but_does_not_hear(c: Cluster) -> None:
    deaf = c.followers()[0]
    with Writers(c, "half") as w, faults(c) as links:
        for m in c.members:
            if m is not deaf:
                links.cut_way(m, deaf)
        w.go_on()
        time.sleep(2)  # it stands for election again and again
        w.go_on()


def check_links_are_slow(c: Cluster) -> None:
    with Writers(c, "slow") as w, faults(c) as links:
        links.delay = 0.02
        w.go_on()
        c.make_lead(c.followers()[0])
        w.go_on()


def check_links_come_and_go(c: Cluster) -> None:
    with Writers(c, "flapping") as w, faults(c) as links:
        for n in range(9):
            links.cut(c.members[n % 3], c.members[n // 3 - 1])
            time.sleep(0.3)
            links.mend()
        w.go_on()


def check_lease_is_kept_by_the_others(c: Cluster) -> None:
    """Who led and is cut off does not end it, however long it hears nothing."""
    old = c.leader()
    lease = grant(old, 4)
    old.put("kept", "x", lease=lease)
    with faults(c) as links:
        links.isolate(old, c.members)
        others = [m for m in c.members if m is not old]
        c.leader(others)
        late = False
        for n in range(20):
            began = time.monotonic()
            equal("4", renew(others[n % 2], lease))
            time.sleep(0.3)
            late = late or time.monotonic() - began > 2
        links.mend()
        if not late:
            equal("x", old.get("kept"))


def check_watch_at_one_that_is_cut_off(c: Cluster) -> None:
    """It is told of everything afterwards, in order."""
    isolated = c.followers()[0]
    others = [m for m in c.members if m is not isolated]
    with faults(c) as links, Watch(isolated, "told") as w:
        links.isolate(isolated, c.members)
        for n in range(10):
            others[n % 2].put("told", str(n))
        equal([], w.events)
        links.mend()
        w.sees(*map(str, range(10)))
