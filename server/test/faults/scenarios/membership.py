# SPDX-License-Identifier: Apache-2.0
"""Scenarios for members that move, leave or learn."""

import contextlib
import os
import shutil
import time

from server.test.faults.api.json_api import Message, NoAnswer, NotSent
from server.test.faults.inject import inject, operator_actions
from server.test.faults.inject.recovery import crash, crash_all
from server.test.faults.machines.cluster import DEAD_PEER_SECONDS, Member, until
from server.test.faults.model.promises import DURABLE, MEMBERS, SAME
from server.test.faults.scenarios.context import (
    LONG_LOG,
    NO_KEY,
    OWN_KEYS,
    Broken,
    Context,
    ask,
    expect,
    own_keys,
    pair,
    refusal_of,
)

FOR_VOTERS = "etcdserver: rpc not supported for learner"


def set_urls(c: Context, member: Member, urls: list[str]) -> None:
    ask(c.other, "cluster/member/update", {"ID": member.member_id(), "peerURLs": urls})
    time.sleep(1)
    c.settle()


def change_urls(c: Context) -> None:
    """For a while, a running member also has peer URLs at which nobody listens."""
    ports = c.rng.sample((2001, 2002, 2999), c.rng.randint(1, 3))
    dead = [f"http://{c.member.host.address}:{port}" for port in ports]
    set_urls(c, c.member, [*dead, c.member.peer_url])
    with c.outage():  # only a snapshot needs a connection to the member
        pass
    set_urls(c, c.member, [c.member.peer_url])


def miss_move(c: Context) -> None:
    """A member learns its leader's new URL from the log or a snapshot, and forwards a call."""
    lease = {"ID": c.grant()}
    with c.outage() if c.rng.random() < 0.5 else contextlib.nullcontext():
        c.other.peer_port += 1
        request = {"ID": c.other.member_id(), "peerURLs": [c.other.peer_url]}
        ask(c.other, "cluster/member/update", request)
    c.settle()
    c.restart([c.other])
    c.lead(c.other)
    c.cluster.ask_one_of([c.member], "/v3/lease/timetolive", lease)


def guard_quorum(c: Context) -> None:
    """While only a bare majority runs, no voter can be added, and no running one removed."""
    running = c.rng.sample(c.members, len(c.members) // 2 + 1)
    asked = running[0]
    c.lead(c.rng.choice(running))
    with contextlib.ExitStack() as stack:
        for member in c.members:
            if member not in running:
                stack.enter_context(inject.kill(c.cluster, member))
        time.sleep(DEAD_PEER_SECONDS)
        changes: list[tuple[str, Message]] = [
            ("MemberAdd", {"peerURLs": [f"http://{asked.host.address}:2997"]}),
            *[("MemberRemove", {"ID": member.member_id()}) for member in running],
        ]
        for method, request in changes:
            if not c.call(method, request, asked).error():
                raise Broken(MEMBERS, asked, f"gives up its quorum for {method} {request}")


def return_as_learner(c: Context) -> None:
    """A member ends if it was removed, or has lost its data. A learner has no voter's rights."""
    member = c.member
    c.lead(c.rng.choice((member, c.other)))
    way = c.rng.choice(("running", "stopped", "empty"))
    if way != "running":
        member.kill()
    if way == "empty":
        member.host.clear_disk()
        c.cluster.start(member, "--initial-cluster-state=existing")
        c.expect_exit("it has lost its data")
    time.sleep(DEAD_PEER_SECONDS)  # a change needs peers that have been connected for so long
    c.cluster.remove(member)
    if way == "stopped":
        c.cluster.start(member)
    c.expect_exit("it was removed")

    c.cluster.add(member, learns=True)
    if c.rng.random() < 0.5:  # as for a disk that is mounted there
        os.makedirs(f"{member.host.disk}/data/member/wal", mode=0o700)
    c.cluster.join(member)
    local = {**NO_KEY, "serializable": True}
    c.cluster.ask_one_of([member], "/v3/kv/range", local)
    for path in "kv/put", "kv/range":
        expect(MEMBERS, member, f"a learner's {path}", refusal_of(member, path, NO_KEY), FOR_VOTERS)
    leader = until(c.cluster.leader, lambda: "nobody leads")
    if not refusal_of(leader, "maintenance/transfer-leadership", {"targetID": member.member_id()}):
        raise Broken(MEMBERS, leader, "hands its leadership to a learner")

    if c.rng.random() < 0.5:
        member.stop()
        c.cluster.start(member, "--force-new-cluster")
        c.expect_exit("a learner cannot force a new cluster")
        c.cluster.start(member)
    c.cluster.promote(member)
    c.settle()
    for each in c.members:
        ask(each, "maintenance/hash", {})  # waits for a commit of the database
    c.restart([c.other])


def remove_leader_of_two(c: Context) -> None:
    """The leader of two voters removes itself, and the other one does not hear of the commit."""
    c.restart_all("--strict-reconfig-check=false")
    for peer in c.peers:
        if peer is not c.other:
            operator_actions.expel(c.cluster, peer)
    c.settle([c.member, c.other])
    operator_actions.leave_as_leader(c.cluster, c.member, c.other)
    operator_actions.expel(c.cluster, c.other)
    rejoin_peers(c)


def rejoin_peers(c: Context) -> None:
    for peer in c.peers:
        c.cluster.add(peer, learns=True)
        c.cluster.join(peer)
        c.cluster.promote(peer)
    c.settle()
    c.restart([c.member])


def force_cluster(c: Context) -> None:
    """The survivor keeps a write whose commit it has missed, and none of the pending members."""
    strictness = "--strict-reconfig-check=false"
    c.restart_all(strictness)
    ids = [peer.member_id() for peer in c.peers]
    changes: list[tuple[str, Message]] = [
        ("MemberRemove", {"ID": c.member.member_id()}),
        ("MemberAdd", {"peerURLs": [f"http://{c.member.host.address}:2997"]}),
    ]
    leader = c.rng.choice((c.member, c.member, c.other))
    c.lead(leader)
    ask(c.member, "kv/put", pair("q/last"))
    for peer in c.peers:
        peer.kill()
    if leader is c.member:
        c.call(*c.rng.choice(changes))
        time.sleep(0.05)
    crash(c.member)

    c.cluster.removed_ids += ids
    c.cluster.removed.update(peer.name for peer in c.peers)
    c.cluster.start(c.member, "--force-new-cluster")
    c.settle([c.member])
    c.restart([c.member], strictness)
    expect(DURABLE, c.member, "the keys of a forced cluster", own_keys(c.member), ["q/last"])
    rejoin_peers(c)


def add_at_once(c: Context) -> None:
    """Of several learners that are added at once, only one gets in."""
    time.sleep(DEAD_PEER_SECONDS)
    with inject.stall(c.cluster, c.member, "raft_before_save", "20"):
        calls = []
        for port in range(2990, 2993):
            request = {"peerURLs": [f"http://{c.member.host.address}:{port}"], "isLearner": True}
            calls.append(c.call("MemberAdd", request, c.rng.choice(c.members)))
        successes = [call.error() for call in calls].count("")
    listed = ask(c.member, "cluster/member/list", {"linearizable": True})["members"]
    learners = [entry["ID"] for entry in listed if entry.get("isLearner")]
    if not successes <= len(learners) <= 1:
        raise Broken(MEMBERS, c.member, f"has {len(learners)} learners after {successes} additions")
    for learner in learners:
        with c.outage():
            ask(c.other, "cluster/member/remove", {"ID": learner})
        c.cluster.removed_ids.append(learner)


def set_majority_back(c: Context) -> None:
    """The peers go on from older copies of their disks. The member must not mix the two logs."""
    c.configure(LONG_LOG)
    crash_all(c.cluster)
    for member in c.members:
        shutil.copytree(member.host.disk, f"{member.name}.copy")
        c.cluster.start(member)
    c.settle()
    for _ in range(3):
        ask(c.member, "kv/put", pair("q/lost"))
    crash_all(c.cluster)

    def set_back(member: Member) -> None:
        shutil.rmtree(member.host.disk)
        os.rename(f"{member.name}.copy", member.host.disk)
        c.cluster.start(member)

    for peer in c.peers:
        set_back(peer)
    c.settle(c.peers)
    for _ in range(c.rng.choice((0, 10))):
        c.put("q/new")
    c.cluster.start(c.member)
    time.sleep(2)
    with contextlib.suppress(NotSent, NoAnswer):
        found = c.member.ask("/v3/kv/range", OWN_KEYS, seconds=1).get("kvs")
        wanted = ask(c.other, "kv/range", OWN_KEYS).get("kvs")
        expect(SAME, c.member, "the keys after its peers were set back", found, wanted)
    crash(c.member)
    c.restart(c.peers)  # the leader forgets what the member has acknowledged
    set_back(c.member)
