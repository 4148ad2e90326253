# SPDX-License-Identifier: Apache-2.0
"""Who leads, what members say of themselves and of each other, and alarms."""

import json
import subprocess
import tempfile
import threading
from typing import Any, Dict

from clusters.members import BIN, Cluster, Member
from clusters.watching import Watch
from testlib import b64, equal, until


def check_all_name_one_leader(c: Cluster) -> None:
    leader = c.leader()
    until(lambda: len({m.status()["raftTerm"] for m in c.members}) == 1, "terms differ")
    equal(c.kinds[0], leader.kind)


def check_members_are_listed_alike(c: Cluster) -> None:
    want = sorted((m.name, [m.peer], [m.client]) for m in c.members)
    for m in c.members:
        listed = m.call("cluster/member/list")["members"]
        equal(want, sorted((one["name"], one["peerURLs"], one["clientURLs"]) for one in listed))


def check_version_of_the_cluster(c: Cluster) -> None:
    """It is the lowest of its members'."""
    oldest = min(c.kinds)
    want = {"ours": "3.6.0"}.get(oldest, oldest + ".0")
    for m in c.members:
        until(
            lambda m=m: json.loads(m.http("/version")[1])["etcdcluster"] == want,
            "%r has another version" % m,
        )


def check_all_are_healthy(c: Cluster) -> None:
    for m in c.members:
        until(lambda m=m: m.http("/health")[0] == 200, "%r is not" % m)


def check_metrics_know_who_leads(c: Cluster) -> None:
    def counted(m: Member) -> Dict[str, float]:
        lines = m.http("/metrics")[1].split("\n")
        return {
            name: float(value)
            for name, _, value in (line.partition(" ") for line in lines)
            if name in ("etcd_server_has_leader", "etcd_server_is_leader")
        }

    until(
        lambda: [counted(m).get("etcd_server_has_leader") for m in c.members] == [1, 1, 1],
        "not all have one",
    )
    until(lambda: sum(counted(m)["etcd_server_is_leader"] for m in c.members) == 1, "not one leads")


def check_lead_goes_round(c: Cluster) -> None:
    for m in c.members:
        c.make_lead(m)
        for asked in c.members:
            asked.put("led-by", m.name)
            equal(m.name, asked.get("led-by"))


def check_lead_goes_only_where_it_can(c: Cluster) -> None:
    follower = c.followers()[0]
    equal(
        "etcdserver: not leader",
        follower.refuses("maintenance/transfer-leadership", targetID=follower.id),
    )
    leader = c.leader()
    equal(
        "etcdserver: bad leader transferee",
        leader.refuses("maintenance/transfer-leadership", targetID="5"),
    )


def check_nothing_is_lost_while_the_lead_moves(c: Cluster) -> None:
    acked = {m.name: 0 for m in c.members}
    ends = threading.Event()

    def write(m: Member) -> None:
        while not ends.is_set():
            m.put("moving/" + m.name, str(acked[m.name] + 1))
            acked[m.name] += 1

    threads = [threading.Thread(target=write, args=(m,)) for m in c.members]
    for t in threads:
        t.start()
    try:
        for m in c.members * 2:
            c.make_lead(m)
            goal = {name: n + 3 for name, n in acked.items()}
            until(
                lambda goal=goal: all(acked[name] >= n for name, n in goal.items()), "writes hang"
            )
    finally:
        ends.set()
        for t in threads:
            t.join()
    for m in c.members:
        equal(sorted(("moving/" + name, str(n)) for name, n in acked.items()), m.range("moving/"))


def check_watch_goes_on_while_the_lead_moves(c: Cluster) -> None:
    watches = [Watch(m, "while", {"Grpc-Metadata-hasleader": "true"}) for m in c.members]
    for m in c.members:
        c.make_lead(m)
        m.put("while", m.name)
    for w in watches:
        with w:
            w.sees("a", "b", "c")


def check_a_full_one_stops_all(c: Cluster) -> None:
    """The alarm of one member counts at all, until it is taken back."""
    c.ids()
    for n, m in enumerate(c.members):
        other = c.members[n - 1]
        m.call("maintenance/alarm", action="ACTIVATE", memberID=m.id, alarm="NOSPACE")
        for asked in c.members:
            equal(
                "etcdserver: mvcc: database space exceeded",
                asked.refuses("kv/put", key=b64("full"), value="eA=="),
            )
            equal(None, asked.get("full"))
            listed = asked.call("maintenance/alarm", action="GET").get("alarms")
            equal([{"memberID": m.id, "alarm": "NOSPACE"}], listed)
        other.call("maintenance/alarm", action="DEACTIVATE", memberID=m.id, alarm="NOSPACE")
        for asked in c.members:
            asked.put("emptied", m.name)


def check_a_corrupt_one_stops_all(c: Cluster) -> None:
    c.ids()
    m = c.members[0]
    other = c.members[1]
    m.call("maintenance/alarm", action="ACTIVATE", memberID=m.id, alarm="CORRUPT")
    for asked in c.members:
        equal(
            "etcdserver: corrupt cluster", asked.refuses("kv/put", key=b64("corrupt"), value="eA==")
        )
    other.call("maintenance/alarm", action="DEACTIVATE", memberID=m.id, alarm="CORRUPT")
    for asked in c.members:
        asked.put("mended", "x")


def check_defragmentation_of_each(c: Cluster) -> None:
    for m in c.members:
        m.put("defragmented", m.name)
        m.call("maintenance/defragment")
        for reader in c.members:
            equal(m.name, reader.get("defragmented"))
    c.same()


def check_backup_of_each_has_the_same(c: Cluster) -> None:
    c.members[0].put("saved", "x")
    c.same()
    statuses = set()
    with tempfile.TemporaryDirectory(prefix="raftlab-") as folder:
        for m in c.members:
            path = "%s/%s.db" % (folder, m.name)
            subprocess.run(
                [BIN + "/etcdctl", "--endpoints", m.client, "snapshot", "save", path],
                check=True,
                capture_output=True,
            )
            status = json.loads(
                subprocess.run(
                    [BIN + "/etcdutl", "snapshot", "status", path, "-w", "json"],
                    check=True,
                    capture_output=True,
                    text=True,
                ).stdout
            )
            statuses.add((status["revision"], status["totalKey"] > 0))
    equal(1, len(statuses), statuses)


def check_etcdctl_asks_all(c: Cluster) -> None:
    """Each of its commands for clusters finds all members by one of them."""
    one = ["--endpoints", c.members[1].client]

    def run(*args: Any) -> "subprocess.CompletedProcess[str]":
        return subprocess.run(
            [BIN + "/etcdctl", *one, *args], capture_output=True, text=True, check=False
        )

    until(
        lambda: run("endpoint", "health", "--cluster").returncode == 0,
        "it finds one that is not healthy",
    )
    status = run("endpoint", "status", "--cluster", "-w", "json")
    equal(
        sorted(m.client for m in c.members),
        sorted(one["Endpoint"] for one in json.loads(status.stdout)),
    )


def check_refusal_is_no_refusal_for_ever(c: Cluster) -> None:
    """A promotion of who is none leaves the members as they are."""
    c.ids()
    before = c.members[0].call("cluster/member/list")["members"]
    for m in c.members:
        equal(
            "etcdserver: can only promote a learner member",
            m.refuses("cluster/member/promote", ID=m.id),
        )
        equal("etcdserver: member not found", m.refuses("cluster/member/promote", ID="77"))
        equal("etcdserver: member not found", m.refuses("cluster/member/remove", ID="77"))
        equal(
            "etcdserver: Peer URLs already exists",
            m.refuses("cluster/member/add", peerURLs=[c.members[0].peer]),
        )
    equal(before, c.members[0].call("cluster/member/list")["members"])
