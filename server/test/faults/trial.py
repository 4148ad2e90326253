# SPDX-License-Identifier: Apache-2.0
"""One run: a cluster, its clients and its faults, and what is known of them afterwards."""

import dataclasses
import itertools
import json
import signal
import time
from functools import partial
from typing import Callable, Mapping

from server.test.faults import inject, schedule, wal
from server.test.faults.api import NoAnswer, NotSent, decode, encode, revision
from server.test.faults.client import pair_of
from server.test.faults.clock import now, sleep_until
from server.test.faults.cluster import Cluster, Member, Stuck, until
from server.test.faults.history import History
from server.test.faults.inject import Played, Player
from server.test.faults.judge import judge
from server.test.faults.load import Load
from server.test.faults.machine import Machine
from server.test.faults.options import Options, draw
from server.test.faults.promises import ALIVE, READABLE, RUNS, Violation
from server.test.faults.schedule import Fault
from server.test.faults.watching import Watcher

EVERYTHING = {"key": encode("\0"), "range_end": encode("\0")}
LEASED = {"key": encode("lease/"), "range_end": encode("lock0")}  # and the keys of the lock
WRITE = {"key": encode("writes"), "value": encode("1")}
TICK_SECONDS = 0.1


class Trial:
    """Lives through a schedule, and is judged. This class is for bin/etcd; raftstore/trial.py
    adapts it."""

    CLUSTER = Cluster
    KINDS = schedule.KINDS  # the faults that its program can go through
    MAKES = inject.MAKES

    @classmethod
    def draw_options(cls, seed: int) -> Options:
        return draw(seed)

    @classmethod
    def draw_faults(cls, seed: int, options: Options) -> list[Fault]:
        return schedule.draw_simulated(seed, options.election_ms, cls.KINDS, options.members)

    @classmethod
    def describe(cls, options: Options) -> str:
        return str(options)

    def __init__(
        self, machines: Mapping[str, Machine], programs: dict[str, str], options: Options, seed: int
    ) -> None:
        """machines, programs: by the members' names."""
        self.played: list[Played] = []
        self.history = History()
        self.violations: list[Violation] = []
        self.cluster = self.CLUSTER(machines, programs, options)
        self.seed = seed
        self.load: Load | None = None
        self.each_tick: Callable[[], None] = lambda: None

    def run(self, faults: list[Fault], seconds: float = 0) -> str:
        """The clients work for at least so many seconds. Returns: how it went, in a few words."""
        try:
            self.wait_for_writes()
            self.start_clients()
            self.play(faults, seconds)
            self.wait_for_writes()
            self.collect_history()
        except Stuck as stuck:
            self.violations.append(Violation(ALIVE, str(stuck), now()))
        self.stop_clients(faults)
        for member in self.cluster.members.values():
            # or the last two would elect a leader after the first has ended
            member.signal(signal.SIGSTOP)
        for member in self.cluster.members.values():
            self.end(member)
        word, violations = self.judge()
        self.violations = violations + self.violations  # what clients noticed comes first
        answered = sum(op.ret is not None for op in self.history.ops)
        died_at = [point for member in self.cluster.members.values() for point in member.died_at]
        return (
            f"{answered} requests answered, {len(self.history.ops) - answered} not; linearizable: {word}"
            + "".join(f"; killed at {point}" for point in died_at)
        )

    def start_clients(self) -> None:
        self.load = Load(self.cluster, self.seed)

    def stop_clients(self, faults: list[Fault]) -> None:
        """Adds what they have noted to the history."""
        if not (load := self.load):
            return
        load.stop()
        self.history.ops = load.ops()
        self.history.leases = load.leases()
        rate = (
            1
            + max(
                (int(fault.words[1]) for fault in faults if fault.kind == "fast-clock"), default=0
            )
            / 100
        )
        for lease in self.history.leases:
            lease.clock_rate = rate
        self.history.listings = load.listings()
        self.history.compactions = load.compactions()
        self.history.watches += load.watches() if self.history.watches else []

    def judge(self) -> tuple[str, list[Violation]]:
        return judge(self.history)

    def save_history(self, folder: str) -> None:
        with open(f"{folder}/history.json", "w", encoding="utf-8") as file:
            json.dump(dataclasses.asdict(self.history), file, indent=1)

    def play(self, faults: list[Fault], seconds: float) -> None:
        """A fault gets its thread only just before it begins. So in the simulation it has no effect
        on the run before it, and shrink() can remove it. Raises Stuck, when all have ended."""
        begins = now()
        waiting = sorted(faults)
        players: list[Player] = []
        for tick in itertools.count(1):
            self.each_tick()
            while waiting and waiting[0].at < tick * TICK_SECONDS:
                fault = waiting.pop(0)
                players.append(Player(self.cluster, fault, begins, self.MAKES[fault.kind]))
            if not waiting and tick * TICK_SECONDS > seconds:
                break
            sleep_until(begins + tick * TICK_SECONDS * 1e6)
        for player in players:
            player.join()
        self.played = [player.played for player in players if player.played]
        for player in players:
            if player.error:
                raise player.error

    def wait_for_writes(self) -> None:
        """Until each member serves. Raises Stuck."""
        errors: dict[str, str] = {}

        def writes(member: Member) -> bool:
            try:
                member.ask("/v3/kv/put", WRITE)
                errors.pop(member.name, "")
                return True
            except (NotSent, NoAnswer) as err:
                errors[member.name] = str(err)
                return False

        for member in self.cluster.members.values():
            until(partial(writes, member), lambda: f"these members do not write: {errors}")

    def wait_for_expiry(self) -> None:
        """Until the leases and their keys are gone. Raises Stuck."""

        def left() -> list[str]:
            time.sleep(0.5)
            return [
                each["ID"]
                for each in self.cluster.ask_any("/v3/lease/leases", {}).get("leases", [])
            ] or [
                decode(each["key"])
                for each in self.cluster.ask_any("/v3/kv/range", LEASED).get("kvs", [])
            ]

        until(lambda: not left(), lambda: f"these leases or keys do not expire: {left()}")

    def collect_history(self) -> None:
        """Fills the history with what watches have seen, others see only now, and members have.
        Raises Stuck."""
        load = self.load
        members = self.cluster.members.values()
        assert load
        load.stop_writing()
        if load.holders and all(member.options.awaits_expiry for member in members):
            self.wait_for_expiry()
        # so there is one that is not compacted
        last = revision(self.cluster.ask_any("/v3/kv/put", WRITE))
        late = [
            Watcher(member, load.history_begins(), "late-watcher", seed=self.seed)
            for member in members
        ]
        watchers = load.watchers + late
        for watcher in late:
            watcher.start()
        until(
            lambda: all(w.next > last or w.seen.errors for w in watchers),
            lambda: (
                f"of {last} revisions, watches have only {[(w.name, w.next - 1) for w in watchers]}"
            ),
        )
        for watcher in watchers:
            watcher.ends.set()
        # Leases still end, so there may be more.
        self.history.watches = [
            watch.until(last) for w in watchers for watch in (*w.canceled, w.seen)
        ]
        for member in members:
            there = self.cluster.ask_one_of(
                [member], "/v3/kv/range", {**EVERYTHING, "revision": str(last)}
            )
            self.history.states[member.name] = {
                decode(each["key"]): pair_of(each) for each in there.get("kvs", [])
            }
        self.history.member_lists = self.cluster.member_lists()
        # Etcds before 3.5.18 count deletions at which was compacted otherwise than later ones.
        self.history.hashes = self.cluster.hashes(last) if self.cluster.alike else []

    def read_disk(self, member: Member) -> None:
        self.history.logs[member.name] = wal.read(f"{member.host.disk}/data/member/wal")

    def end(self, member: Member) -> None:
        member.kill()
        self.read_disk(member)
        for at, error in member.bad_answers:
            what = f"an answer of member {member.name} caused {error}"
            self.violations.insert(0, Violation(READABLE, what, at, member.name))
        for started, status in member.ended:
            what = f"member {member.name} did, with status {status}; its log says why"
            self.violations.insert(0, Violation(RUNS, what, started, member.name))
