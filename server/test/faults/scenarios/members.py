# SPDX-License-Identifier: Apache-2.0
"""Scenarios for members that lag, stop, move, leave or learn."""

import contextlib
import os
import time

from server.test.faults import inject, operating
from server.test.faults.api import Message, NoAnswer, decode, encode, revision
from server.test.faults.client import plain
from server.test.faults.cluster import DEAD_PEER_SECONDS, Member, until
from server.test.faults.history import EMPTY, Pair
from server.test.faults.promises import MEMBERS, ONCE, ORDER, PEERS, STABLE, VALID
from server.test.faults.recovery import WRITE
from server.test.faults.scenarios.context import (
    NO_KEY,
    OWN_KEYS,
    Broken,
    Context,
    ask,
    expect,
    pair,
    refusal_of,
    term_of,
)
from server.test.faults.scenarios.watches import watch

FOR_VOTERS = "etcdserver: rpc not supported for learner"
BURST_CALLS = 70  # more than a member forwards at once


def read_without_quorum(c: Context) -> None:
    """A member that is cut off serves serializable reads. It ends all other calls with an error."""
    lease = {"ID": c.grant()}
    c.lead(c.rng.choice((c.member, c.member, c.other)))
    local = {**NO_KEY, "serializable": True}
    mixed = [{"request_range": local}, {"request_range": NO_KEY}]
    c.rng.shuffle(mixed)
    requests: list[tuple[str, Message]] = [
        ("Range", NO_KEY),
        ("Range", {**NO_KEY, "count_only": True}),
        ("RangeStream", NO_KEY),
        ("Txn", {"success": mixed}),
        ("Txn", {"success": mixed[:1], "failure": mixed[1:]}),
        ("Txn", {"success": [{"request_txn": {"success": mixed}}]}),
        ("DeleteRange", NO_KEY),
        ("LeaseKeepAlive", lease),
        ("LeaseTimeToLive", lease),
        ("MemberList", {"linearizable": True}),
    ]
    with inject.cut(c.cluster, c.member):
        calls = []
        for _ in range(2):  # before and after it has noticed the partition
            calls += [c.call(method, request) for method, request in requests]
            time.sleep(2.5)
        for call in calls:
            if not call.error():
                raise Broken(ORDER, c.member, f"answers {call.method} without a quorum")
        expect(VALID, c.member, "the error of a local read", c.call("Range", local).error(), "")
        leader = ask(c.member, "maintenance/status", {}).get("leader")
        expect(PEERS, c.member, "its leader in a partition", leader, None)


def send_burst(c: Context) -> None:
    """Many calls arrive at once. Each gets its own answer, also during maintenance."""
    lease = {"ID": c.grant()}
    c.lead(c.other)
    term = term_of(c.other)
    with inject.pause(c.cluster, c.member):
        lookups = [c.call("LeaseTimeToLive", lease) for _ in range(BURST_CALLS)]
    errors = {call.error() for call in lookups}
    if term_of(c.other) == term:
        expect(VALID, c.member, "the errors of many calls", errors, {""})

    value = "1" * c.rng.choice((1, 1, 40_000))
    puts = [pair(f"q/{number}", value) for number in range(30)]
    move = {"targetID": c.member.member_id()}
    with c.preemption():
        with inject.pause(c.cluster, c.member):
            jobs = [c.call(method, {}) for method in ("Defragment", "HashKV", "Defragment")]
            calls = [c.call("Put", put) for put in puts]
        if c.rng.random() < 0.5:
            jobs.append(c.call("MoveLeader", move, c.other))
        written = {}
        for put, call in zip(puts, calls, strict=True):
            with contextlib.suppress(NoAnswer):
                written[decode(put["key"])] = revision(call.next())
        for job in jobs:
            job.next()
    c.settle()
    if term_of(c.other) == term:
        expect(VALID, c.member, "the number of successful writes", len(written), len(puts))
    stored = dict(plain(ask(c.member, "kv/range", {**OWN_KEYS, "keys_only": True})).get("kvs", []))
    for key, at in written.items():
        expect(ONCE, c.member, key, stored.get(key), Pair(EMPTY, at, at, version=1))


def keep_leader(c: Context) -> None:
    """Idle streams stay open, and a follower that returns does not depose the leader."""
    c.restart_all()
    c.lead(c.other)
    time.sleep(1)
    term = term_of(c.other)
    offset = os.path.getsize(c.member.host.log)
    time.sleep(DEAD_PEER_SECONDS + 1)
    if "peer became inactive" in c.member.output(offset):
        raise Broken(STABLE, c.member, "loses a peer on a healthy network")
    for fault in c.rng.sample((inject.cut, inject.refuse, inject.pause, inject.kill), 2):
        with fault(c.cluster, c.member):
            time.sleep(2.5)
        c.settle()
    expect(STABLE, c.other, "the term after a follower's absence", term_of(c.other), term)


def stop_while_busy(c: Context) -> None:
    """A member shuts down while calls of each kind wait. A healthy leader hands over first."""
    lock = {"name": encode("q/lock")}
    ask(c.other, "lock/lock", {**lock, "lease": c.grant()})
    lease = c.grant()
    faults = (inject.refuse, inject.full_cow_disk)
    for fault in faults:
        c.lead(c.rng.choice((c.member, c.other)))
        at = c.put("q/a")
        watch(c, OWN_KEYS)
        c.call("Observe", lock)
        c.call("Lock", {**lock, "lease": lease})
        time.sleep(0.05)
        with fault(c.cluster, c.member):
            c.call("Put", WRITE)
            c.call("Range", NO_KEY)
            c.call("Compact", {"revision": at, "physical": True})
            c.call("LeaseKeepAlive", {"ID": lease})
            c.call("Snapshot", {})
            time.sleep(c.rng.choice((0.001, 0.1, 0.1)))
            c.member.stop()
            c.cluster.start(c.member)
        c.settle()
        c.cluster.ask_one_of([c.member], "/v3/kv/put", WRITE)

    if c.peers:
        time.sleep(1)
        c.lead(c.member)
        with inject.stop(c.cluster, c.member):
            if "leadership transfer finished" not in c.member.output(c.member.log_offset):
                raise Broken(STABLE, c.member, "shuts down without a transfer of its leadership")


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
    with c.rng.choice((c.outage, contextlib.nullcontext))():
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
        c.cluster.start(member, f"--initial-cluster-state={c.rng.choice(('new', 'existing'))}")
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

    c.cluster.promote(member)
    c.settle()
    for each in c.members:
        ask(each, "maintenance/hash", {})  # waits for a commit of the database
    c.restart([c.other])


def remain_alone(c: Context) -> None:
    """The leader of two voters removes itself, and the other one does not hear of the commit."""
    c.restart_all("--strict-reconfig-check=false")
    for peer in c.peers:
        if peer is not c.other:
            operating.expel(c.cluster, peer)
    c.settle([c.member, c.other])
    operating.leave_as_leader(c.cluster, c.member, c.other)
    operating.expel_last_peer(c.cluster, c.member, c.other)
    for peer in c.peers:
        c.cluster.add(peer, learns=True)
        c.cluster.join(peer)
        c.cluster.promote(peer)
    c.settle()
    c.restart([c.member])
