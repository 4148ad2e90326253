# SPDX-License-Identifier: Apache-2.0
"""Members that are killed, stopped, or hang, and come back."""

import concurrent.futures
import contextlib
import http.client
import re
from typing import Any, Iterator, List

from clusters.leases import grant, renew, time_of
from clusters.members import Cluster, Member, Refused, b64
from clusters.watching import Watch
from clusters.writing import Writers
from testlib import PATIENCE, equal, until

HAS_LEADER = {"Grpc-Metadata-hasleader": "true"}


def error(m: Member, path: str, **body: Any) -> str:
    """What one request gets that nobody can answer; "" if it is answered."""
    try:
        m.ask(path, **body)
    except Refused as e:
        return str(e)
    return ""


@contextlib.contextmanager
def killed(c: Cluster, *members: Member) -> Iterator[List[Member]]:
    for m in members:
        m.kill()
    yield [m for m in c.members if m not in members]
    for m in members:
        m.start()


def check_each_is_killed_and_comes_back(c: Cluster) -> None:
    for m in c.members:
        with Writers(c, "killed/" + m.name) as w:
            with killed(c, m):
                w.go_on()
            m.put("back", m.name)
            w.go_on()


def check_each_is_killed_as_leader(c: Cluster) -> None:
    for m in c.members:
        c.make_lead(m)
        with Writers(c, "led/" + m.name) as w:
            with killed(c, m) as others:
                assert c.leader(others) in others
                w.go_on()
            m.put("back", m.name)


def check_each_ends_in_good_order(c: Cluster) -> None:
    """The others need no election timeout: somebody else leads before the leader is gone."""
    for m in c.members:
        c.make_lead(m)
        with Writers(c, "ended/" + m.name) as w:
            m.stop()
            w.go_on()
            m.start()
            m.put("back", m.name)


def check_all_are_killed_at_once(c: Cluster) -> None:
    lease = grant(c.members[0], 800)
    c.members[0].put("survives", "x", lease=lease)
    with Writers(c, "all"):
        with killed(c, *c.members):
            pass
    for m in c.members:
        equal("x", m.get("survives"))
        equal("800", time_of(m, lease)["grantedTTL"])
        equal("800", renew(m, lease))


def check_what_was_missed_comes_by_the_log(c: Cluster) -> None:
    for away in c.members:
        with killed(c, away) as others:
            for n in range(20):
                others[n % 2].put("missed/%d" % n, away.name)
            others[0].delete("missed/3")
        equal(19, len(away.range("missed/")))
        c.same()


def check_watch_goes_on_while_others_are_killed(c: Cluster) -> None:
    for stays in c.members:
        with Watch(stays, "meanwhile") as w:
            for other in c.members:
                if other is not stays:
                    with killed(c, other):
                        stays.put("meanwhile", other.name)
            w.sees(*[m.name for m in c.members if m is not stays])


def check_watch_begins_again_where_it_was(c: Cluster) -> None:
    """At another member, from the next revision on."""
    a, b, last = c.members
    seen = int(a.put("again", "1")["header"]["revision"])
    b.put("again", "2")
    with killed(c, a):
        last.put("again", "3")
        for m in (b, last):
            with Watch(m, "again", start_revision=str(seen + 1)) as w:
                w.sees("2", "3")


def check_lone_member_reports_no_leader(c: Cluster) -> None:
    """The words of etcd, by which clients know what to do. It waits seven seconds for a leader."""
    for lone in {m.kind: m for m in [*c.followers(), c.leader()]}.values():
        lone.put("alone", "before")
        watch = Watch(lone, "alone", HAS_LEADER)
        indifferent = Watch(lone, "alone")
        with killed(c, *[m for m in c.members if m is not lone]):
            until(
                lambda m=lone: m.ask("maintenance/status").get("leader", "0") == "0",
                "it still has a leader",
            )
            assert "etcdserver: no leader" in lone.ask("maintenance/status")["errors"]
            equal("before", lone.get("alone", serializable=True))
            equal("etcdserver: no leader", error(lone, "kv/range", key="eA==", headers=HAS_LEADER))
            equal(
                "etcdserver: no leader",
                error(lone, "kv/put", key="eA==", value="eA==", headers=HAS_LEADER),
            )
            equal(503, lone.http("/health")[0])
            until(lambda w=watch: w.end, "the watch goes on")
            assert "no leader" in watch.end, watch.end
            assert not indifferent.end, indifferent.end
            requests = (
                ("kv/put", {"key": "eA==", "value": "eA=="}),
                ("lease/grant", {"TTL": "100"}),
                ("kv/deleterange", {"key": "eA=="}),
                ("kv/range", {"key": "eA=="}),
            )
            with concurrent.futures.ThreadPoolExecutor(4) as pool:
                errors = list(pool.map(lambda r, m=lone: error(m, r[0], **r[1]), requests))
            equal(3 * ["context deadline exceeded"] + ["etcdserver: request timed out"], errors)
        c.leader()
        c.members[0].put("alone", "after")
        with indifferent:
            indifferent.sees("after")


def check_leader_hangs(c: Cluster) -> None:
    """The others do not wait for it; and it learns that it leads no more."""
    hangs = c.leader()
    others = c.followers()
    with Writers(c, "hangs") as w:
        hangs.pause()
        assert c.leader(others) is not hangs
        w.go_on()
        hangs.go_on()
        hangs.put("woken", "x")
    c.same()


def check_each_follower_hangs(c: Cluster) -> None:
    for hangs in c.followers():
        with Writers(c, "hung/" + hangs.name) as w:
            hangs.pause()
            w.go_on()
            hangs.go_on()
            hangs.put("woken", "x")


def counted(m: Member, name: str) -> float:
    """The sum of a metric, whatever its labels."""
    return sum(
        map(float, re.findall(r"(?m)^etcd_network_%s\{.*\} (\S+)$" % name, m.http("/metrics")[1]))
    )


def check_lost_ones_are_counted(c: Cluster) -> None:
    away = c.followers()[0]
    c.ids()
    before = {m: counted(m, "disconnected_peers_total") for m in c.members}
    with killed(c, away) as others:
        for m in others:
            until(
                lambda m=m: counted(m, "disconnected_peers_total") > before[m],
                "%r misses nobody" % m,
            )


def check_rubbish_is_counted(c: Cluster) -> None:
    sender = {
        "X-Etcd-Cluster-ID": "%x" % int(c.members[0].status()["header"]["cluster_id"]),
        "X-Server-Version": "3.5.0",
        "X-Min-Cluster-Version": "3.0.0",
    }
    c.ids()
    for n, m in enumerate(c.members):
        sender["X-Server-From"] = "%x" % int(c.members[n - 1].id)
        before = counted(m, "peer_received_failures_total")
        conn = http.client.HTTPConnection(m.listens.split("/")[2], timeout=PATIENCE)
        with contextlib.closing(conn):
            conn.request("POST", "/raft", b"\xff", sender)
            equal(400, conn.getresponse().status)
        equal(before + 1, counted(m, "peer_received_failures_total"))


def check_two_hang(c: Cluster) -> None:
    """Nothing is acknowledged that they have not."""
    lone, *others = c.members
    before = lone.revision()
    for m in others:
        m.pause()
    assert error(lone, "kv/put", key=b64("hung"), value="eA==")
    equal(before, int(lone.call("kv/range", key="eA==", serializable=True)["header"]["revision"]))
    for m in others:
        m.go_on()
    for m in c.members:
        m.put("woken", m.name)


def check_lease_outlives_its_leader(c: Cluster) -> None:
    """Nobody looks after its time meanwhile, and the next leader gives it all of it again."""
    lease = grant(c.members[0], 4)
    c.members[0].put("outlives", "x", lease=lease)
    with killed(c, c.leader()) as others:
        c.leader(others)
        equal("4", renew(others[0], lease))
        equal("x", others[1].get("outlives"))
        until(lambda: others[0].get("outlives") is None, "it stays")


def check_restart_of_one_after_the_other(c: Cluster) -> None:
    """As when they are given a new release: clients notice little."""
    with Writers(c, "round") as w:
        for m in c.members:
            m.stop()
            m.start()
            m.put("back", m.name)
            w.go_on()
    c.same()


def check_restarted_ones_have_the_same(c: Cluster) -> None:
    for m in c.members:
        m.kill()
        m.start()
        m.put("restarted", m.name)
    c.same()
