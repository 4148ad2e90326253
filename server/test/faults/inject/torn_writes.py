# SPDX-License-Identifier: Apache-2.0
"""Power cuts that tear a write to the WAL between two records. kinds.py describes them.

Any record can end at the end of a sector, but few do. So a plain power cut seldom keeps the entries
of a write and loses its hard state."""

import contextlib
import os
import pathlib
import random
from typing import Callable, Iterator

from server.simulation import simulation
from server.test.faults.inject.inject import Injection, held
from server.test.faults.inject.syscall_faults import wait_for_aim
from server.test.faults.machines.cluster import Cluster, Member
from server.test.faults.plan.kinds import EVENTS
from server.test.faults.storage import wal

FIRST_START_STEPS = 30  # of Host.aim()


def aim_at_wal(member: Member, passes: int) -> None:
    member.host.simulated.aim(";".join([EVENTS["wal-sync"]] * (passes + 1)), step=1)


def lose_last_records(member: Member) -> None:
    """Cuts the power. Of the unsynced data, only the first records in the WAL survive."""
    host = member.host.simulated
    segment = max(pathlib.Path(host.disk).rglob("*.wal"), default=None)
    written = segment.read_bytes() if segment else b""
    member.note_end()
    host.lose_power(loses_all=True)
    if not segment or not segment.exists():
        return

    synced = segment.read_bytes().rstrip(b"\0")
    ends = [end for _, end in wal.frames(written) if end >= len(synced)]
    if len(ends) < 2 or not written.startswith(synced):
        return
    end = simulation.rng.choice((ends[-2], simulation.rng.choice(ends)))
    with open(segment, "r+b") as file:
        os.pwrite(file.fileno(), written[:end], 0)


def tear_at(member: Member, passes: int) -> None:
    aim_at_wal(member, passes)
    wait_for_aim(member, "torn-write")
    lose_last_records(member)


def tear_first_start(cluster: Cluster, rng: random.Random) -> None:
    """Requires: the members have just been started."""
    founders = cluster.present()
    victims = rng.sample(founders, rng.randint(1, len(founders)))
    for member in victims:
        if rng.random() < 0.7:
            aim_at_wal(member, rng.choice((1, 1, 1, 2)))  # the first sync creates the WAL
        else:
            member.host.simulated.aim("sync *", rng.randint(1, FIRST_START_STEPS))
    for member in victims:
        wait_for_aim(member, "first-start")
        lose_last_records(member)
        cluster.start(member)


@contextlib.contextmanager
def tear(cluster: Cluster, member: Member, passes: str) -> Iterator[None]:
    with held(member.lock):
        tear_at(member, int(passes))
        yield
        cluster.start(member)


@contextlib.contextmanager
def tear_back(cluster: Cluster, member: Member, passes: str) -> Iterator[None]:
    with held(member.lock):
        member.kill()
        yield
        cluster.start(member)
        tear_at(member, int(passes))
        cluster.start(member)


MAKES: dict[str, Callable[..., Injection]] = {"tear": tear, "tear-back": tear_back}
