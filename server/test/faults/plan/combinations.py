# SPDX-License-Identifier: Apache-2.0
"""Faults that reach a rare path of bin/etcd only together, and that seldom meet by chance.

`make sim-coverage` shows which paths need one. The times count from the combination's start."""

import random
from typing import Callable, Iterator

from server.test.faults.plan.kinds import NAMES
from server.test.faults.plan.options import Options
from server.test.faults.plan.schedule import SECONDS, Fault

Combination = Callable[[random.Random, str], Iterator[Fault]]  # the text names the victim
LONGEST_SECONDS = 7
# A member passes these crash points when it gets a leader's snapshot.
SNAPSHOT_POINTS = (
    "received_before_keep",
    "received_after_keep",
    "raft_before_save_snap",
    "raft_after_save_snap",
    "raft_after_apply_snap",
)
ENDINGS = ("kill", "stop", "power")


def fault(at: float, lasts: float, text: str) -> Fault:
    kind, *words = text.split()
    return Fault(at=at, lasts=round(lasts, 2), kind=kind, words=tuple(words))


def bad_disk(rng: random.Random, victim: str) -> str:
    failing = f"failing-disk {victim} {rng.choice((10, 30, 100))}"
    return rng.choice((failing, f"full-disk {victim}", f"full-cow-disk {victim}"))


def torn_writes(rng: random.Random, victim: str) -> Iterator[Fault]:
    """Few power cuts tear a record, so there are several."""
    for second in range(rng.randint(3, 6)):
        yield fault(second, 0.2, f"crash-power {victim} wal_before_sync")


def work_on_a_bad_disk(rng: random.Random, victim: str) -> Iterator[Fault]:
    yield fault(0, 3, bad_disk(rng, victim))
    for kind in rng.sample(("stop", "stop", "kill", "defragment", "backup"), 2):
        yield fault(rng.uniform(0.5, 3), 0.1, f"{kind} {victim}")
    yield fault(rng.uniform(4, 6.5), 0.1, f"power {victim}")


def interrupted_snapshot(rng: random.Random, victim: str) -> Iterator[Fault]:
    point = rng.choice(SNAPSHOT_POINTS)
    yield fault(0, 3, f"refuse {victim}")
    yield fault(2.9, 1.5, f"hang {victim} {point} 1500")
    if rng.random() < 0.5:
        yield fault(rng.uniform(2.5, 4.5), 2.5, bad_disk(rng, victim))
    kind = rng.choice((*ENDINGS, "refuse", "defragment"))
    target = rng.choice((victim, victim, "leader"))
    yield fault(rng.uniform(3.3, 5.5), 0.2, f"{kind} {target}")


def deposed_leader(rng: random.Random, _: str) -> Iterator[Fault]:
    """The leader sleeps through an election, and then only its clients reach it."""
    asleep = rng.uniform(2, 4)
    yield fault(0, asleep + 2, "cut leader")
    yield fault(rng.uniform(0.02, 0.2), asleep, "pause leader")


def restarting_learner(rng: random.Random, victim: str) -> Iterator[Fault]:
    yield fault(0, LONGEST_SECONDS, f"learner {victim}")
    for target in victim, "leader":
        yield fault(rng.uniform(2, 6.5), 0.2, f"{rng.choice(ENDINGS)} {target}")


def draw(seed: int, options: Options) -> Iterator[Fault]:
    """Half of the seeds get a combination."""
    rng = random.Random(f"combination {seed}")
    if rng.random() < 0.5:
        return

    possible: list[Combination] = [torn_writes, work_on_a_bad_disk]
    if options.members > 1:
        possible += [deposed_leader, restarting_learner]
        if options.snapshot_count + options.catchup_entries <= 50:
            possible += [interrupted_snapshot] * 4

    combination = rng.choice(possible)
    victim = rng.choice(NAMES[: options.members])
    start = rng.uniform(0, SECONDS - LONGEST_SECONDS)
    for each in combination(rng, victim):
        yield each._replace(at=round(start + each.at, 2))
