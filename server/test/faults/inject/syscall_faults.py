# SPDX-License-Identifier: Apache-2.0
"""Power cuts and failures that aim at a sync, a rename or an unlink. kinds.py describes them."""

import contextlib
import os
import signal
import time
from typing import Callable, Iterator, Sequence

from server.test.faults.api.json_api import NoAnswer, NotSent, encode
from server.test.faults.inject import inject
from server.test.faults.inject.inject import Busy, Injection, held
from server.test.faults.machines.cluster import CRASH_POINT_SECONDS, Cluster, Member, until
from server.test.faults.plan.kinds import EVENTS

LOCK_SECONDS = 2  # a cut waits this long for another fault to release the member
FALL_BEHIND_SECONDS = 2
# If an event needs more of the log than this, it is left to chance.
MOST_ENTRIES = 140
MOST_BYTES = 300_000


def wait_for_aim(member: Member, event: str) -> None:
    """Returns when the member has reached the aim of its host, or has not done so in time."""
    host = member.host.simulated
    end = time.monotonic() + CRASH_POINT_SECONDS
    while member.runs() and not host.has_reached_aim() and time.monotonic() < end:
        time.sleep(0.01)

    if host.has_reached_aim():
        member.died_at.append(event)
        if host.status == -signal.SIGKILL:
            member.note_end(-signal.SIGKILL)
    host.aim("")


def grow_log(member: Member, entries: int, total_bytes: int = 0) -> None:
    """Appends entries that change nothing. bin/raftstore's clients write enough by themselves."""
    if not member.is_ours or not 0 < entries <= MOST_ENTRIES or total_bytes > MOST_BYTES:
        return
    request = {"key": encode("~" * (1 + total_bytes // entries))}
    with contextlib.suppress(NotSent, NoAnswer):
        for _ in range(entries):
            member.ask("/v3/kv/deleterange", request, seconds=0.5)


def run_to(cluster: Cluster, member: Member, event: str, step: int, fails: bool = False) -> None:
    """Causes the event if the clients do not, and waits for it. Host.aim() describes the rest."""
    options = member.options
    pattern = EVENTS[event]
    if fails and "sync" not in pattern:
        pattern += ";sync */"

    with contextlib.ExitStack() as stack:
        if event == "start":
            member.kill()
            cluster.start(member)
        elif event.startswith("snapshot"):
            with inject.refuse(cluster, member):
                time.sleep(FALL_BEHIND_SECONDS)
                entries = options.snapshot_count + options.catchup_entries + 1
                grow_log(cluster.leader() or member, entries)
        elif event == "election":
            stack.enter_context(inject.cut(cluster, cluster.leader() or member))
            time.sleep(options.heartbeat_ms / 1000)  # the last entries get synced

        member.host.simulated.aim(pattern, step, fails)
        if event.startswith("defrag"):
            with contextlib.suppress(NotSent, NoAnswer):
                member.ask("/v3/maintenance/defragment", {}, seconds=0.1)
        elif event.startswith("segment"):
            grow_log(member, entries=1, total_bytes=options.segment_bytes)
            if event == "segment-unlink":
                grow_log(member, options.snapshot_count)
        elif event.startswith("db"):
            grow_log(member, options.snapshot_count)
        wait_for_aim(member, event)


def run_tool(member: Member, command: Sequence[str]) -> str:
    """Runs a program on the host of a stopped member, and cuts the power as soon as it has ended.

    Returns: "", or what went wrong. Raises Stuck."""
    host = member.host.simulated
    offset = os.path.getsize(host.log)
    host.start(command)
    until(lambda: not host.runs(), lambda: f"{command[0]} does not end")
    if host.status:
        return f"status {host.status}: {member.output(offset).strip()}"
    if host.journal:
        host.lose_power()
    return ""


@contextlib.contextmanager
def power_at(cluster: Cluster, member: Member, event: str, later: str) -> Iterator[None]:
    with held(member.lock, LOCK_SECONDS):
        run_to(cluster, member, event, step=1 + int(later))
        member.lose_power()
        yield
        cluster.start(member)


@contextlib.contextmanager
def kill_at(cluster: Cluster, member: Member, event: str) -> Iterator[None]:
    with held(member.lock, LOCK_SECONDS):
        run_to(cluster, member, event, step=2, fails=True)
        member.kill()
        yield
        cluster.start(member)


@contextlib.contextmanager
def fail_at(cluster: Cluster, member: Member, event: str) -> Iterator[None]:
    with inject.bad_disk(cluster, member):
        with contextlib.suppress(Busy), held(member.lock, LOCK_SECONDS):
            run_to(cluster, member, event, step=0, fails=True)
            grow_log(member, member.options.snapshot_count)  # a snapshot record relies on all syncs
        yield


@contextlib.contextmanager
def blackout_after(
    cluster: Cluster, member: Member, event: str, milliseconds: str
) -> Iterator[None]:
    """A missing sync does harm only when the member has gone on, and has relied on it."""
    with held(member.lock, LOCK_SECONDS), contextlib.ExitStack() as stack:
        run_to(cluster, member, event, step=0)
        time.sleep(int(milliseconds) / 1000)
        member.lose_power()
        for peer in cluster.peers_of(member):
            with contextlib.suppress(Busy):
                stack.enter_context(inject.power(cluster, peer))
        yield
        cluster.start(member)


MAKES: dict[str, Callable[..., Injection]] = {
    "power-at": power_at,
    "blackout-after": blackout_after,
    "fail-at": fail_at,
    "kill-at": kill_at,
}
