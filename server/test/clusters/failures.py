# SPDX-License-Identifier: Apache-2.0
"""Members that are killed, stopped, or hang, and come back."""

import concurrent.futures
import contextlib
from typing import Any, Iterator

from server.test import http1
from server.test.clusters.leases import grant, renew, time_of
from server.test.clusters.members import Cluster, Member, Refused, b64, revision_of, until_each
from server.test.clusters.watching import Watch
from server.test.clusters.writing import Writers
from server.test.testlib import equal, until

HAS_LEADER = {"Grpc-Metadata-hasleader": "true"}


def error(member: Member, path: str, **body: Any) -> str:
    """Sends a request once. Returns: its error, or "" if it succeeds."""
    try:
        member.ask(path, **body)
    except Refused as e:
        return str(e)
    return ""


@contextlib.contextmanager
def killed(cluster: Cluster, *members: Member) -> Iterator[list[Member]]:
    for member in members:
        member.kill()
    yield [member for member in cluster.members if member not in members]
    for member in members:
        member.start()


def check_each_is_killed_and_comes_back(cluster: Cluster) -> None:
    for member in cluster.members:
        with Writers(cluster, "killed/" + member.name) as writers:
            with killed(cluster, member):
                writers.go_on()
            member.put("back", member.name)
            writers.go_on()


def check_each_is_killed_as_leader(cluster: Cluster) -> None:
    for member in cluster.members:
        cluster.make_lead(member)
        with Writers(cluster, "led/" + member.name) as writers:
            with killed(cluster, member) as others:
                assert cluster.leader(others) in others
                writers.go_on()
            member.put("back", member.name)


def check_each_ends_in_good_order(cluster: Cluster) -> None:
    """The leader transfers its leadership before it exits, so no election timeout passes."""
    for member in cluster.members:
        cluster.make_lead(member)
        with Writers(cluster, "ended/" + member.name) as writers:
            member.stop()
            writers.go_on()
            member.start()
            member.put("back", member.name)


def check_all_are_killed_at_once(cluster: Cluster) -> None:
    lease = grant(cluster.members[0], 800)
    cluster.members[0].put("survives", "x", lease=lease)
    with Writers(cluster, "all"), killed(cluster, *cluster.members):
        pass
    for member in cluster.members:
        equal("x", member.get("survives"))
        equal("800", time_of(member, lease)["grantedTTL"])
        equal("800", renew(member, lease))


def check_what_was_missed_comes_by_the_log(cluster: Cluster) -> None:
    for away in cluster.members:
        with killed(cluster, away) as others:
            for n in range(20):
                others[n % 2].put(f"missed/{n}", away.name)
            others[0].delete("missed/3")
        equal(19, len(away.range("missed/")))
        cluster.same()


def check_watch_goes_on_while_others_are_killed(cluster: Cluster) -> None:
    for stays in cluster.members:
        with Watch(stays, "meanwhile") as watch:
            others = cluster.others(stays)
            for other in others:
                with killed(cluster, other):
                    stays.put("meanwhile", other.name)
            watch.sees(*[other.name for other in others])


def check_watch_begins_again_where_it_was(cluster: Cluster) -> None:
    """The client resumes at another member, from the next revision on."""
    a, b, last = cluster.members
    seen = revision_of(a.put("again", "1"))
    b.put("again", "2")
    with killed(cluster, a):
        last.put("again", "3")
        for member in (b, last):
            with Watch(member, "again", start_revision=str(seen + 1)) as watch:
                watch.sees("2", "3")


def expect_no_leader(lone: Member) -> None:
    no_leader = "etcdserver: no leader"
    until(lambda: lone.ask("maintenance/status").get("leader", "0") == "0", "it still has a leader")
    assert no_leader in lone.ask("maintenance/status")["errors"]
    equal("before", lone.get("alone", serializable=True))
    equal(no_leader, error(lone, "kv/range", key=b64("x"), headers=HAS_LEADER))
    equal(no_leader, error(lone, "kv/put", key=b64("x"), value=b64("x"), headers=HAS_LEADER))
    status, _ = lone.http("/health")
    equal(503, status)


def expect_timeouts(lone: Member) -> None:
    """Each request waits seven seconds for a leader, so they are sent at the same time."""
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        writes = [
            pool.submit(error, lone, "kv/put", key=b64("x"), value=b64("x")),
            pool.submit(error, lone, "lease/grant", TTL="100"),
            pool.submit(error, lone, "kv/deleterange", key=b64("x")),
        ]
        read = pool.submit(error, lone, "kv/range", key=b64("x"))
    for write in writes:
        equal("context deadline exceeded", write.result())
    equal("etcdserver: request timed out", read.result())


def check_lone_member_reports_no_leader(cluster: Cluster) -> None:
    """The errors have etcd's texts, because clients depend on them."""
    one_per_kind = {member.kind: member for member in [*cluster.followers(), cluster.leader()]}
    for lone in one_per_kind.values():
        lone.put("alone", "before")
        watch = Watch(lone, "alone", HAS_LEADER)
        indifferent = Watch(lone, "alone")
        with killed(cluster, *cluster.others(lone)):
            expect_no_leader(lone)
            end = watch.wait_for_end()
            assert "no leader" in end, end
            assert not indifferent.end, indifferent.end
            expect_timeouts(lone)

        cluster.leader()
        cluster.members[0].put("alone", "after")
        with indifferent:
            indifferent.sees("after")


def check_leader_hangs(cluster: Cluster) -> None:
    """The others elect a new leader, and the old one follows it when it runs again."""
    hangs = cluster.leader()
    others = cluster.followers()
    with Writers(cluster, "hangs") as writers:
        hangs.pause()
        assert cluster.leader(others) is not hangs
        writers.go_on()
        hangs.go_on()
        hangs.put("woken", "x")
    cluster.same()


def check_each_follower_hangs(cluster: Cluster) -> None:
    for hangs in cluster.followers():
        with Writers(cluster, "hung/" + hangs.name) as writers:
            hangs.pause()
            writers.go_on()
            hangs.go_on()
            hangs.put("woken", "x")


def check_lost_ones_are_counted(cluster: Cluster) -> None:
    away = cluster.followers()[0]
    cluster.ids()
    metric = "etcd_network_disconnected_peers_total"
    before = {member: member.metric(metric) for member in cluster.members}
    with killed(cluster, away) as others:
        until_each(others, lambda member: member.metric(metric) > before[member], "misses nobody")


def check_rubbish_is_counted(cluster: Cluster) -> None:
    cluster_id = int(cluster.members[0].status()["header"]["cluster_id"])
    sender = {
        "X-Etcd-Cluster-ID": f"{cluster_id:x}",
        "X-Server-Version": "3.5.0",
        "X-Min-Cluster-Version": "3.0.0",
    }
    cluster.ids()
    for n, member in enumerate(cluster.members):
        sender_id = int(cluster.members[n - 1].id)
        sender["X-Server-From"] = f"{sender_id:x}"
        before = member.metric("etcd_network_peer_received_failures_total")
        equal(400, http1.request(member.listens + "/raft", b"\xff", sender).status)
        equal(before + 1, member.metric("etcd_network_peer_received_failures_total"))


def check_two_hang(cluster: Cluster) -> None:
    """Without a majority, no write is acknowledged or applied."""
    lone, *others = cluster.members
    before = lone.revision()
    for member in others:
        member.pause()
    assert error(lone, "kv/put", key=b64("hung"), value=b64("x"))
    equal(before, revision_of(lone.call("kv/range", key=b64("x"), serializable=True)))

    for member in others:
        member.go_on()
    for member in cluster.members:
        member.put("woken", member.name)


def check_lease_outlives_its_leader(cluster: Cluster) -> None:
    """A lease cannot expire without a leader, and the next leader restores its full TTL."""
    lease = grant(cluster.members[0], 4)
    cluster.members[0].put("outlives", "x", lease=lease)
    with killed(cluster, cluster.leader()) as others:
        cluster.leader(others)
        equal("4", renew(others[0], lease))
        equal("x", others[1].get("outlives"))
        until(lambda: others[0].get("outlives") is None, "it stays")


def check_restart_of_one_after_the_other(cluster: Cluster) -> None:
    """A rolling restart, as in an upgrade."""
    with Writers(cluster, "round") as writers:
        for member in cluster.members:
            member.stop()
            member.start()
            member.put("back", member.name)
            writers.go_on()
    cluster.same()


def check_restarted_ones_have_the_same(cluster: Cluster) -> None:
    for member in cluster.members:
        member.kill()
        member.start()
        member.put("restarted", member.name)
    cluster.same()
