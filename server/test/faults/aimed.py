# SPDX-License-Identifier: Apache-2.0
"""Power cuts that aim at a sync, a rename or an unlink. kinds.py describes them."""

import contextlib
import signal
import time
from typing import Callable, Iterator

from server.test.faults import inject, wal
from server.test.faults.api import NoAnswer, NotSent
from server.test.faults.check_members import check_sent_votes
from server.test.faults.clock import now
from server.test.faults.cluster import CRASH_POINT_SECONDS, Cluster, Member
from server.test.faults.inject import Busy, Injection, held
from server.test.faults.kinds import EVENTS

LOCK_SECONDS = 2  # a cut waits this long for another fault to release the member
FALL_BEHIND_SECONDS = 2


def wait_for_aim(member: Member, event: str) -> None:
    """Returns when the member has reached the aim of its host, or has not done so in time."""
    host = member.host.simulated
    end = time.monotonic() + CRASH_POINT_SECONDS
    while member.runs() and not host.has_reached_aim() and time.monotonic() < end:
        time.sleep(0.01)

    if host.has_reached_aim():
        member.died_at.append(event)
        if not member.runs():
            member.note_end(-signal.SIGKILL)
    host.aim("")


def run_to(cluster: Cluster, member: Member, event: str, step: int) -> None:
    """Causes the event if the clients do not, and waits for it. Host.aim() describes `step`."""
    with contextlib.ExitStack() as stack:
        if event == "start":
            member.kill()
            cluster.start(member)
        elif event.startswith("snapshot"):
            with inject.refuse(cluster, member):
                time.sleep(FALL_BEHIND_SECONDS)
        elif event == "election":
            stack.enter_context(inject.cut(cluster, cluster.leader() or member))
            time.sleep(member.options.heartbeat_ms / 1000)  # the last entries get synced

        member.host.simulated.aim(EVENTS[event], step)
        if event.startswith("defrag"):
            with contextlib.suppress(NotSent, NoAnswer):
                member.ask("/v3/maintenance/defragment", {}, seconds=0.1)
        wait_for_aim(member, event)


def check_vote(cluster: Cluster, member: Member, member_id: int) -> None:
    try:
        log = wal.read(f"{member.host.disk}/data/member/wal")
    except (IndexError, ValueError, AssertionError):  # a record is torn; only the server repairs it
        return
    output = "".join(each.output() for each in cluster.members.values())
    for violation in check_sent_votes(member.name, member_id, log, output):
        cluster.violations.append(violation._replace(at=now()))


@contextlib.contextmanager
def power_at(cluster: Cluster, member: Member, event: str, later: str) -> Iterator[None]:
    with held(member.lock, LOCK_SECONDS):
        voter = 0
        if event == "election":
            with contextlib.suppress(NotSent, NoAnswer):
                voter = int(member.member_id())

        run_to(cluster, member, event, step=1 + int(later))
        member.lose_power()
        if voter:
            check_vote(cluster, member, voter)
        yield
        cluster.start(member)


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
}
