# SPDX-License-Identifier: Apache-2.0
"""Leadership, the status and the metrics of members, and alarms."""

import json
import math
import subprocess
import tempfile
import threading
from typing import Any

from server.test.clusters.members import BIN, Cluster, Member, until_each
from server.test.clusters.watching import Watch
from server.test.testlib import b64, equal, until


def check_all_name_one_leader(cluster: Cluster) -> None:
    leader = cluster.leader()

    def terms() -> set[str]:
        return {member.status()["raftTerm"] for member in cluster.members}

    until(lambda: len(terms()) == 1, "terms differ")
    equal(cluster.kinds[0], leader.kind)


def check_members_are_listed_alike(cluster: Cluster) -> None:
    want = sorted((member.name, [member.peer], [member.client]) for member in cluster.members)
    for member in cluster.members:
        listed = member.member_list()
        equal(
            want,
            sorted((entry["name"], entry["peerURLs"], entry["clientURLs"]) for entry in listed),
        )


def check_version_of_the_cluster(cluster: Cluster) -> None:
    """The cluster has the version of its oldest member."""

    def version_at(member: Member) -> str:
        _, body = member.http("/version")
        return json.loads(body)["etcdcluster"]

    oldest = min("3.6" if kind == "ours" else kind for kind in cluster.kinds)
    want = f"{oldest}.0"
    until_each(cluster.members, lambda member: version_at(member) == want, "has another version")


def check_all_are_healthy(cluster: Cluster) -> None:
    until_each(cluster.members, lambda member: member.http("/health")[0] == 200, "is not healthy")


def check_metrics_know_who_leads(cluster: Cluster) -> None:
    def values(name: str) -> list[float]:
        return [member.metric(name, missing=math.nan) for member in cluster.members]

    until(lambda: values("etcd_server_has_leader") == [1, 1, 1], "a member has no leader")
    until(lambda: sum(values("etcd_server_is_leader")) == 1, "not exactly one member leads")


def check_lead_goes_round(cluster: Cluster) -> None:
    for member in cluster.members:
        cluster.make_lead(member)
        for asked in cluster.members:
            asked.put("led-by", member.name)
            equal(member.name, asked.get("led-by"))


def check_lead_goes_only_where_it_can(cluster: Cluster) -> None:
    follower = cluster.followers()[0]
    refusal = follower.refuses("maintenance/transfer-leadership", targetID=follower.id)
    equal("etcdserver: not leader", refusal)
    leader = cluster.leader()
    refusal = leader.refuses("maintenance/transfer-leadership", targetID="5")
    equal("etcdserver: bad leader transferee", refusal)


def check_nothing_is_lost_while_the_lead_moves(cluster: Cluster) -> None:
    acked = {member.name: 0 for member in cluster.members}
    ends = threading.Event()

    def write(member: Member) -> None:
        while not ends.is_set():
            member.put("moving/" + member.name, str(acked[member.name] + 1))
            acked[member.name] += 1

    def wait_for_writes() -> None:
        goals = {name: count + 3 for name, count in acked.items()}
        until(lambda: all(acked[name] >= goal for name, goal in goals.items()), "writes hang")

    threads = [threading.Thread(target=write, args=(member,)) for member in cluster.members]
    for thread in threads:
        thread.start()
    try:
        for member in cluster.members * 2:
            cluster.make_lead(member)
            wait_for_writes()
    finally:
        ends.set()
        for thread in threads:
            thread.join()

    want = sorted((f"moving/{name}", str(count)) for name, count in acked.items())
    for member in cluster.members:
        equal(want, member.range("moving/"))


def check_watch_goes_on_while_the_lead_moves(cluster: Cluster) -> None:
    watches = [
        Watch(member, "while", {"Grpc-Metadata-hasleader": "true"}) for member in cluster.members
    ]
    for member in cluster.members:
        cluster.make_lead(member)
        member.put("while", member.name)
    for watch in watches:
        with watch:
            watch.sees("a", "b", "c")


def check_a_full_one_stops_all(cluster: Cluster) -> None:
    """The alarm of one member applies to all members, until it is deactivated."""
    cluster.ids()
    for n, member in enumerate(cluster.members):
        other = cluster.members[n - 1]
        member.call("maintenance/alarm", action="ACTIVATE", memberID=member.id, alarm="NOSPACE")
        for asked in cluster.members:
            refusal = asked.refuses("kv/put", key=b64("full"), value=b64("x"))
            equal("etcdserver: mvcc: database space exceeded", refusal)
            equal(None, asked.get("full"))
            listed = asked.call("maintenance/alarm", action="GET").get("alarms")
            equal([{"memberID": member.id, "alarm": "NOSPACE"}], listed)
        other.call("maintenance/alarm", action="DEACTIVATE", memberID=member.id, alarm="NOSPACE")
        for asked in cluster.members:
            asked.put("emptied", member.name)


def check_a_corrupt_one_stops_all(cluster: Cluster) -> None:
    cluster.ids()
    member = cluster.members[0]
    other = cluster.members[1]
    member.call("maintenance/alarm", action="ACTIVATE", memberID=member.id, alarm="CORRUPT")
    for asked in cluster.members:
        refusal = asked.refuses("kv/put", key=b64("corrupt"), value=b64("x"))
        equal("etcdserver: corrupt cluster", refusal)
    other.call("maintenance/alarm", action="DEACTIVATE", memberID=member.id, alarm="CORRUPT")
    for asked in cluster.members:
        asked.put("mended", "x")


def check_defragmentation_of_each(cluster: Cluster) -> None:
    for member in cluster.members:
        member.put("defragmented", member.name)
        member.call("maintenance/defragment")
        for reader in cluster.members:
            equal(member.name, reader.get("defragmented"))
    cluster.same()


def check_backup_of_each_has_the_same(cluster: Cluster) -> None:
    cluster.members[0].put("saved", "x")
    cluster.same()
    statuses = set()
    with tempfile.TemporaryDirectory(prefix="raftlab-") as folder:
        for member in cluster.members:
            path = f"{folder}/{member.name}.db"
            save = [BIN + "/etcdctl", "--endpoints", member.client, "snapshot", "save", path]
            subprocess.run(save, check=True, capture_output=True)

            inspect = [BIN + "/etcdutl", "snapshot", "status", path, "-w", "json"]
            ran = subprocess.run(inspect, check=True, capture_output=True, text=True)
            status = json.loads(ran.stdout)
            statuses.add((status["revision"], status["totalKey"] > 0))
    equal(1, len(statuses), statuses)


def check_etcdctl_asks_all(cluster: Cluster) -> None:
    """With --cluster, etcdctl finds all members through one of them."""
    etcdctl = [BIN + "/etcdctl", "--endpoints", cluster.members[1].client]

    def run(*args: Any) -> "subprocess.CompletedProcess[str]":
        return subprocess.run([*etcdctl, *args], capture_output=True, text=True, check=False)

    until(lambda: run("endpoint", "health", "--cluster").returncode == 0, "a member is not healthy")
    status = run("endpoint", "status", "--cluster", "-w", "json")
    endpoints = [entry["Endpoint"] for entry in json.loads(status.stdout)]
    equal(sorted(member.client for member in cluster.members), sorted(endpoints))


def check_refusal_is_no_refusal_for_ever(cluster: Cluster) -> None:
    """A refused change of the membership leaves the member list as it is."""
    cluster.ids()
    before = cluster.members[0].member_list()
    for member in cluster.members:
        refusal = member.refuses("cluster/member/promote", ID=member.id)
        equal("etcdserver: can only promote a learner member", refusal)
        equal("etcdserver: member not found", member.refuses("cluster/member/promote", ID="77"))
        equal("etcdserver: member not found", member.refuses("cluster/member/remove", ID="77"))
        refusal = member.refuses("cluster/member/add", peerURLs=[cluster.members[0].peer])
        equal("etcdserver: Peer URLs already exists", refusal)
    equal(before, cluster.members[0].member_list())
