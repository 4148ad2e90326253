# SPDX-License-Identifier: Apache-2.0
"""Scenarios for the WAL and for snapshots. check_disks.py judges their syncs, too."""

import contextlib
import pathlib
import signal
import time
from typing import Iterator

from server.test import waiting
from server.test.faults.api.json_api import NotSent
from server.test.faults.check.check_members import ELECTED
from server.test.faults.inject import inject, syscall_faults
from server.test.faults.inject.recovery import WRITE, crash
from server.test.faults.machines.cluster import DEAD_PEER_SECONDS, Member, until
from server.test.faults.model.promises import DURABLE, ONCE
from server.test.faults.plan.combinations import SNAPSHOT_POINTS
from server.test.faults.plan.kinds import EVENTS
from server.test.faults.scenarios.context import (
    LARGE_BYTES,
    LONG_LOG,
    SHORT_LOG,
    Broken,
    Context,
    expect,
    own_keys,
    pair,
)
from server.test.waiting import Stuck

MARKER = "a value that is whole"
DAMAGE = "a value that is wrong"
SMALL_SEGMENT_BYTES = 4000


def files_of(member: Member, pattern: str) -> list[pathlib.Path]:
    return sorted(pathlib.Path(member.host.disk, "data/member").glob(pattern))


@contextlib.contextmanager
def damaged(member: Member, pattern: str) -> Iterator[None]:
    """Changes MARKER in some files, and changes it back. Stops the member each time."""

    def replace(old: str, new: str) -> None:
        if member.runs():
            member.stop()
        crash(member)  # ends the journal of the disk
        for path in files_of(member, pattern):
            path.write_bytes(path.read_bytes().replace(old.encode(), new.encode()))

    replace(MARKER, DAMAGE)
    yield
    replace(DAMAGE, MARKER)


def accept_damage(member: Member) -> None:
    """Asks a stopped member to start with its damaged database."""
    crash(member)  # ends the journal of the disk
    pathlib.Path(member.host.disk, "data/member/snap/db.accept-damage").touch()


def damage_wal(c: Context) -> None:
    """A member does not take a damaged record in the middle of its WAL for a torn write."""
    c.configure(LONG_LOG)
    c.put("q/damaged", MARKER)
    for _ in range(3):
        c.write(1, 2000)
    c.settle()
    with damaged(c.member, "wal/*.wal"):
        c.cluster.start(c.member)
        c.expect_exit("an acknowledged entry of its WAL is damaged")
    c.cluster.start(c.member)


def tear_writes(c: Context) -> None:
    """Shorter records follow a torn one, and the next start reads them."""
    wanted = []
    for number in range(4):
        c.lead(c.other)
        c.member.points.arm("wal_before_sync")
        try:
            c.call("Put", pair("torn", "1" * c.rng.randint(600, 20_000)), c.other)
        except (NotSent, OSError):
            # A single member can reach the point earlier, for example with a snapshot record.
            if c.other.runs():
                raise
        time.sleep(0.1)
        c.member.points.arm("wal_before_sync", 0)
        c.member.note_end(-signal.SIGKILL)
        crash(c.member)
        c.cluster.start(c.member)
        c.settle()
        wanted.append(f"q/{number}")
        c.put(wanted[-1])
    expect(DURABLE, c.member, "the keys", own_keys(c.member), wanted)


def purge_wal(c: Context) -> None:
    """Old segments go, and a start needs none of them."""
    c.configure({**SHORT_LOG, "segment_bytes": SMALL_SEGMENT_BYTES, "max_wals": 1})
    for _ in range(3):
        for _ in range(c.rng.randint(8, 14)):
            c.write(1, c.rng.choice((1, SMALL_SEGMENT_BYTES, SMALL_SEGMENT_BYTES)))
            time.sleep(0.02)
        c.restart([c.member])
        c.settle()

    def is_purged() -> bool:
        c.write(1)
        return len(files_of(c.other, "wal/*.wal")) <= 3

    until(is_purged, lambda: f"member {c.other.name} keeps its old segments")


def fail_syncs(c: Context) -> None:
    """Syncs of rare kinds fail, and the member goes on or is killed."""
    c.configure({**SHORT_LOG, "segment_bytes": SMALL_SEGMENT_BYTES})
    others = ("db-sync", "segment-sync", "segment-rename", "directory-sync")
    events = ["defrag-rename", "db-second-sync", "wal-sync", c.rng.choice(others)]
    if c.peers:
        events.insert(0, c.rng.choice([name for name in EVENTS if name.startswith("snapshot")]))
    for event in events:
        c.write(1)
        with syscall_faults.fail_at(c.cluster, c.member, event):
            pass
        c.settle()
        c.cluster.ask_one_of([c.member], "/v3/kv/put", WRITE)

    events = ["wal-sync"]
    if c.peers:
        events.insert(0, "snapshot-record")
        c.restart(c.peers)  # or the leader may keep its log
    for event in events:
        c.lead(c.other)
        c.call("Put", WRITE, c.other)
        with syscall_faults.kill_at(c.cluster, c.member, event):
            pass
        c.settle()


def append_uncommitted(c: Context, leader: Member, count: int) -> None:
    """Kills the followers, lets the leader append entries, and kills it, too."""
    for follower in c.cluster.peers_of(leader):
        follower.kill()
    for number in range(count):
        c.call("Put", pair(f"q/{leader.name}/{number}"), leader)
    time.sleep(0.05)
    leader.kill()


def overwrite_log(c: Context) -> None:
    """Figure 8 of the Raft paper: entries of an older term replace those of a newer one."""
    c.configure(LONG_LOG)
    c.put("q/committed")
    c.lead(c.member)
    append_uncommitted(c, c.member, c.rng.randint(1, 4))

    with contextlib.ExitStack() as stack:
        for peer in c.peers:
            stack.enter_context(inject.slow_from(c.cluster, peer, "80"))
            c.cluster.start(peer)

        def elected() -> list[Member]:
            return [peer for peer in c.peers if ELECTED.search(peer.output(peer.log_offset))]

        second, *_ = until(elected, lambda: "nobody leads")
        append_uncommitted(c, second, 0)

    rest = c.cluster.peers_of(second)
    for member in rest:
        c.cluster.start(member)
    c.settle(rest)
    c.cluster.start(second)
    c.settle()
    c.restart([second])
    if "q/committed" not in own_keys(second):
        raise Broken(DURABLE, second, "has lost q/committed")


def replace_long_log(c: Context) -> None:
    """A snapshot ends in the middle of a former leader's uncommitted entries."""
    c.configure(SHORT_LOG)
    c.lead(c.member)
    append_uncommitted(c, c.member, 40)
    for peer in c.peers:
        c.cluster.start(peer)
    c.settle(c.peers)
    for _ in range(c.rng.randint(7, 12)):
        c.put("q/committed")
    time.sleep(0.2)
    c.cluster.start(c.member)
    c.member.kill_at(c.rng.choice(SNAPSHOT_POINTS[2:]))
    c.cluster.start(c.member)
    c.settle()
    c.restart([c.member])
    expect(ONCE, c.member, "the keys", own_keys(c.member), ["q/committed"])


def interrupt_snapshot(c: Context) -> None:
    """The connection, the receiver or the sender ends in the middle of a snapshot."""
    with c.falling_behind():
        c.inflate(c.rng.choice((8, 20)))
    seen: list[pathlib.Path] = []

    def is_receiving() -> bool:
        return any(path not in seen for path in files_of(c.member, "snap/incoming-*"))

    faults = [inject.refuse, inject.stop, c.rng.choice((inject.cut, inject.kill, inject.pause))]
    c.rng.shuffle(faults)
    with inject.delay(c.cluster, c.member, "40"):
        for fault in faults:
            with contextlib.suppress(Stuck):  # the last snapshot may have arrived
                waiting.until(is_receiving, seconds=3)
            seen = files_of(c.member, "snap/incoming-*")
            victim = c.member
            if fault is inject.kill:
                victim = c.cluster.leader() or victim
            with fault(c.cluster, victim):
                time.sleep(2 * DEAD_PEER_SECONDS if fault is inject.cut else 0.3)
    c.settle()
    what = f"member {c.member.name} keeps the file of a snapshot"
    until(lambda: not files_of(c.member, "snap/received-*.db"), lambda: what)


def stall_installation(c: Context) -> None:
    """While a member installs a snapshot, entries follow, the leader changes, or the disk fills."""
    for point in "raft_after_save_snap", c.rng.choice(SNAPSHOT_POINTS):
        with c.falling_behind():
            c.write(5)
        with inject.stall(c.cluster, c.member, point, "1500"):
            time.sleep(0.5)
        if point == "raft_after_save_snap" or c.rng.random() < 0.3:
            with inject.full_cow_disk(c.cluster, c.member):
                c.write(6)
                time.sleep(1.5)
                if c.rng.random() < 0.3:
                    c.member.stop()
                    c.cluster.start(c.member)
        else:
            with c.falling_behind():
                c.write(6)
        c.settle()
        c.cluster.ask_one_of([c.member], "/v3/kv/put", WRITE)


def write_large_entries(c: Context) -> None:
    """The entries exceed a message, and together they exceed the buffers of the WAL."""
    c.configure({**LONG_LOG, "segment_bytes": c.rng.choice((SMALL_SEGMENT_BYTES, 8_000_000))})
    c.lead(c.other)
    keys = [f"q/{number}" for number in range(4)]
    with inject.stall(c.cluster, c.member, "raft_after_save", "500"):
        c.put(keys[0])
        for key in keys:
            c.put(key, "1" * 11 * LARGE_BYTES)
    c.settle()
    c.restart_all()
    expect(DURABLE, c.member, "the keys", own_keys(c.member), keys)
