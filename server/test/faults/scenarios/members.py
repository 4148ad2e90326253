# SPDX-License-Identifier: Apache-2.0
"""Scenarios for members that lag, are busy, or stop."""

import contextlib
import os
import time

from server.test.faults.api.json_api import Message, NoAnswer, decode, encode, revision
from server.test.faults.clients.client import plain
from server.test.faults.inject import inject
from server.test.faults.inject.recovery import WRITE, crash
from server.test.faults.machines.cluster import DEAD_PEER_SECONDS
from server.test.faults.model.history import EMPTY, Pair
from server.test.faults.model.promises import DURABLE, LEASE, ONCE, ORDER, PEERS, STABLE, VALID
from server.test.faults.scenarios.context import (
    NO_KEY,
    OWN_KEYS,
    Broken,
    Context,
    Stream,
    ask,
    expect,
    pair,
    term_of,
)
from server.test.faults.scenarios.watches import watch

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


def expect_fresh(reads: list[tuple[int, Stream]]) -> None:
    """reads: each with the revision of an earlier write. They may fail."""
    for written, read in reads:
        with contextlib.suppress(NoAnswer):
            if revision(read.receive()) < written:
                raise Broken(ORDER, read.member, f"answers a read without revision {written}")


def confirm_reads_late(c: Context) -> None:
    """Late answers to a repeated ReadIndex confirm no newer read, at a follower or a leader."""

    def write_and_read() -> None:
        reads = []
        for _ in range(12):
            reads.append((c.put("q/a"), c.call("Range", NO_KEY)))
            time.sleep(c.rng.uniform(0, 0.3))
        expect_fresh(reads)

    c.lead(c.other)
    with inject.slow_link(c.cluster, c.other, c.member, "750"):
        write_and_read()
    c.lead(c.member)
    with inject.slow_to(c.cluster, c.member, "3000"):
        c.call("Range", NO_KEY, c.other)
        time.sleep(c.rng.uniform(5, 5.8))
        with inject.cut_from(c.cluster, c.member):
            c.settle(c.peers)
            write_and_read()
    time.sleep(DEAD_PEER_SECONDS)


def read_while_behind(c: Context) -> None:
    """A member that applies slowly shows each acknowledged change, also just after its start."""
    for point in "raft_before_save", "apply_before_index":
        c.lead(c.rng.choice((c.member, c.other)))
        with inject.stall(c.cluster, c.member, point, "100"):
            lease = {"ID": c.grant()}
            renewal = c.call("LeaseKeepAlive", lease)
            lookup = c.call("LeaseTimeToLive", lease)
            reads = [(c.put("q/a"), c.call("Range", OWN_KEYS)) for _ in range(3)]
            expect_fresh(reads)
            if "TTL" not in renewal.next() or "grantedTTL" not in lookup.next():
                raise Broken(LEASE, c.member, "does not know a lease that was just granted")

    c.restart([c.member])  # the next start replays the entry that publishes this one
    c.settle()
    written = c.put("q/a")
    with inject.stall(c.cluster, c.member, "raft_before_save", "1500"):
        crash(c.member)
        if c.peers:
            c.settle(c.peers)
            written = c.put("q/a")
        c.cluster.start(c.member)
        time.sleep(0.5)
    first = c.cluster.ask_one_of([c.member], "/v3/kv/range", {**NO_KEY, "serializable": True})
    if revision(first) < written:
        raise Broken(DURABLE, c.member, f"admits clients before it has revision {written}")
