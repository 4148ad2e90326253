# SPDX-License-Identifier: Apache-2.0
"""The options and the schedule of a seed that changes the members in rounds (rounds.py)."""

import random
from typing import Iterator, Mapping

from server.test.faults.plan.kinds import LASTING, NAMES, Kind
from server.test.faults.plan.options import Options
from server.test.faults.plan.schedule import Fault, draw_words

FIRST_SEED = 21
ROUNDS = 6
ROUND_TIMEOUTS = 4  # the length of a round, in election timeouts
# The faults that strike during a change, with their weights.
PASSING = {
    "cut": 2,
    "cut-from": 4,
    "cut-to": 2,
    "refuse": 2,
    "slow-from": 2,
    "kill": 1,
    "stop": 1,
    "pause": 1,
    "power": 2,
    "blackout": 1,
    "crash-power": 3,
    "tear": 3,
    "slow-disk": 4,
    "slow-changes": 15,
    "full-disk": 1,
    "full-cow-disk": 3,
    "hang": 2,
    "cut-at": 6,
    "refuse-at": 6,
    "hang-refuse": 6,
    "lead": 1,
}
# These begin before the change, since they wait for it.
WAITING = ("hang", "cut-at", "refuse-at", "hang-refuse", "crash-power", "slow-disk")


def has_rounds(seed: int) -> bool:
    return seed >= FIRST_SEED and seed % 3 == 0


def draw_options(seed: int, drawn: Options) -> Options:
    """Few clients, so that the processor's time goes into changes. The promise of progress needs
    pre-vote, and threads that are not held up for an election timeout."""
    rng = random.Random(f"options of rounds {seed}")
    compacts = rng.random() < 0.6
    return drawn._replace(
        rounds=True,
        members=len(NAMES),
        vacancies=rng.randrange(len(NAMES)),
        tears_first_start=rng.random() < 0.5,
        heartbeat_ms=100,
        election_ms=rng.choice((500, 1000)),
        pre_vote=True,
        preempt_max_ms=min(drawn.preempt_max_ms, 10),
        snapshot_count=5 if compacts else 10000,
        catchup_entries=1 if compacts else 5000,
        segment_bytes=min(drawn.segment_bytes, 300_000),
        peer_latency_ms=rng.choice((0, 10, 20, 20, 40)),
        writers=1,
        think_ms=rng.choice((400, 1000)),
        large_values=False,
        listers=False,
        holders=0,
        fuzzers=0,
        auth=False,
        alarms=False,
        audits=False,
        future_revision=0,
        scenarios=0,
        maintenance_rounds=0,
    )


class Round:
    """Draws one round. Its times count in election timeouts."""

    def __init__(
        self, rng: random.Random, options: Options, kinds: Mapping[str, Kind], number: int
    ) -> None:
        self.rng = rng
        self.kinds = kinds
        self.names = NAMES[: options.members]
        self.unit_seconds = options.election_ms / 1000
        self.start = number * ROUND_TIMEOUTS
        # Rare paths need several faults at one member.
        self.victim = rng.choice(("leader", "leader", rng.choice(self.names)))
        latency_ms = max(options.peer_latency_ms, options.raftstore.latency_ms)
        self.commit_time = (4 * latency_ms + 10) / options.election_ms

    def fault(self, at: float, lasts: float, name: str, focus: float) -> Fault:
        """focus: the chance that it strikes the victim of the round."""
        kind = self.kinds[name]
        words = draw_words(self.rng, kind, self.names)
        if words and self.rng.random() < focus:
            words[0] = self.victim
        if "p" in kind.words:
            points = [point for point in kind.points if "conf_change" in point]
            words[1] = self.rng.choice(self.rng.choice((points, points, points, kind.points)))
        second = round((self.start + at) * self.unit_seconds, 2)
        return Fault(second, round(lasts * self.unit_seconds, 2), name, tuple(words))

    def choose(self, weights: Mapping[str, int]) -> str:
        names = [name for name in weights if name in self.kinds]
        return self.rng.choices(names, [weights[name] for name in names])[0]

    def draw(self, changes: Mapping[str, int]) -> Iterator[Fault]:
        rng = self.rng
        times = [rng.uniform(0.4, 2) for _ in range(rng.randint(1, 4))]
        for at in times:
            yield self.fault(at, rng.choice((0, 1)), self.choose(changes), focus=0.7)

        for _ in range(rng.choice((0, 1, 1, 1, 2))):
            at = rng.choice((0.1, 0.1, rng.uniform(0.1, 3)))
            yield self.fault(at, ROUND_TIMEOUTS, self.choose(LASTING), focus=0)

        for _ in range(rng.choice((0, 1, 2, 2, 3, 4))):
            name = self.choose(PASSING)
            at = rng.choice((min(times), rng.choice(times)))
            # A move takes several changes, and the new node exists only after it has begun.
            if name in WAITING and "retire" not in changes:
                at -= 0.1
            else:
                at += rng.uniform(0, rng.choice((self.commit_time, self.commit_time, 1)))
            left = ROUND_TIMEOUTS - at - 0.1
            yield self.fault(at, rng.choice((left, rng.uniform(0, left))), name, focus=0.7)
        yield self.fault(ROUND_TIMEOUTS, 0, "progress", focus=0)


def draw_faults(
    seed: int, options: Options, kinds: Mapping[str, Kind], changes: Mapping[str, int]
) -> list[Fault]:
    """changes: the weights of the kinds that change the members."""
    rng = random.Random(f"rounds {seed}")
    faults: list[Fault] = []
    for number in range(ROUNDS):
        faults += Round(rng, options, kinds, number).draw(changes)
    return sorted(faults)
