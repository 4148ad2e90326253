# SPDX-License-Identifier: Apache-2.0
"""One run: starts a cluster and its clients, plays the faults, and collects the history."""

import dataclasses
import itertools
import json
import random
import signal
import time
from functools import partial
from typing import Mapping

from server.test.faults.api.json_api import NoAnswer, NotSent, decode, encode, revision
from server.test.faults.check.check_disks import DiskChecks
from server.test.faults.check.check_duties import Duties
from server.test.faults.check.check_members import check_outputs
from server.test.faults.check.check_membership import check_membership, check_promotions
from server.test.faults.check.judge import judge
from server.test.faults.clients.client import pair_of
from server.test.faults.clients.watch_clients import Watcher
from server.test.faults.clients.workload import Load
from server.test.faults.clock import SECOND_US, now, sleep_until
from server.test.faults.inject import inject, operator_actions, syscall_faults, torn_writes
from server.test.faults.inject.inject import Played, Player
from server.test.faults.inject.maintenance import Maintenance
from server.test.faults.inject.member_changes import Resizer
from server.test.faults.inject.recovery import EVERYTHING, WRITE, recover
from server.test.faults.inject.rounds import Operator, Rounds
from server.test.faults.machines.cluster import Cluster, Member, until
from server.test.faults.machines.machine import Machine
from server.test.faults.model.history import History, State, Watch
from server.test.faults.model.promises import ALIVE, READABLE, RUNS, WAKES, Violation
from server.test.faults.plan import combinations, draw_rounds, kinds, schedule
from server.test.faults.plan.options import Options, draw
from server.test.faults.plan.schedule import Fault
from server.test.faults.scenarios.play import play_scenarios
from server.test.faults.storage import wal
from server.test.waiting import Stuck

LEASED = {"key": encode("lease/"), "range_end": encode("lock0")}  # and the keys of the lock
TICK_SECONDS = 0.1


def fastest_clock_rate(faults: list[Fault]) -> float:
    percents = [int(fault.words[1]) for fault in faults if fault.kind == "fast-clock"]
    return 1 + max(percents, default=0) / 100


class Trial:
    """Plays a schedule on bin/etcd, and judges the result. raftstore/trial.py has a subclass."""

    CLUSTER = Cluster
    KINDS = schedule.KINDS  # the faults that its program can go through
    MAKES = inject.MAKES | syscall_faults.MAKES | operator_actions.MAKES | torn_writes.MAKES
    # For a run in rounds: all its kinds, and the weights of its changes.
    ROUND_KINDS = {
        name: kind
        for name, kind in (KINDS | kinds.ROUND_KINDS | kinds.ETCD_ROUND_KINDS).items()
        if name not in ("replace", "relearn", *kinds.OPERATOR_KINDS)
    }
    CHANGES = {"add": 3, "add-learner": 2, "promote": 2, "remove": 5}

    @classmethod
    def draw_options(cls, seed: int) -> Options:
        return draw(seed)

    @classmethod
    def draw_round_options(cls, seed: int) -> Options:
        return draw_rounds.draw_options(seed, draw(seed))

    @classmethod
    def draw_faults(cls, seed: int, options: Options) -> list[Fault]:
        faults = schedule.draw_simulated(seed, options.election_ms, cls.KINDS, options.members)
        return sorted([*faults, *combinations.draw(seed, options)])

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
        self.disk_checks = DiskChecks(machines)
        self.cluster = self.CLUSTER(machines, programs, options)
        self.options = options
        self.outputs: dict[str, str] = {}  # of the members, up to the end of the history
        self.seed = seed
        self.load: Load | None = None
        self.rounds: Rounds | None = None
        self.lacks_notes = False

    def run(self, faults: list[Fault], seconds: float = 0) -> str:
        """The clients work for at least `seconds`. Returns: a summary of one line."""
        if self.options.tears_first_start:
            torn_writes.tear_first_start(self.cluster, random.Random(f"first start {self.seed}"))
        try:
            self.wait_for_writes()
            self.start_clients()
            if self.options.rounds:
                self.rounds = Rounds(self.new_operator(), self.MAKES, self.played)
                self.rounds.play(faults)
            else:
                self.play(faults, seconds)
            self.wait_for_writes()
            self.collect_history()
        except Stuck as stuck:
            self.report_hang(stuck)
        self.stop_clients(faults)

        # Freeze all members first, or two would elect a leader after the first one has ended.
        for member in self.cluster.members.values():
            member.signal(signal.SIGSTOP)
        for member in self.cluster.members.values():
            self.read_disk(member)
        history_ends = now()
        if not self.violations:
            self.try_recovery()
        for member in self.cluster.members.values():
            self.end(member)

        verdict, violations = self.judge()
        violations += self.cluster.violations
        violations += self.disk_checks.finish()
        if self.options.checks_duties:
            violations += self.check_duties(history_ends)
        self.violations = violations + self.violations  # wrong answers come first
        return self.summarize(verdict)

    def new_operator(self) -> Operator:
        return Resizer(self.cluster)

    def check_duties(self, end: int) -> list[Violation]:
        members = self.cluster.with_retired()
        disks = {each: self.disk_checks.of(each.host.simulated) for each in members}
        duties = Duties(disks, end, self.options.heartbeat_ms)
        self.lacks_notes = not duties.notes
        return duties.check()

    def try_recovery(self) -> None:
        """The history is complete by now, because a recovery replaces members and their logs."""
        options = self.options
        ways = (options.ends_with_restart, options.ends_with_new_cluster, self.cluster.backup)
        if not options.scenarios and not options.maintenance_rounds and not any(ways):
            return
        for member in self.cluster.present():
            member.host.simulated.faults.preempt_max_ns = 0
            member.signal(signal.SIGCONT)
        time.sleep(options.preempt_max_ms / 1000)

        try:
            self.violations += check_membership(self.cluster, "the run")
            if options.scenarios and not self.violations:
                self.violations += play_scenarios(self.cluster, self.seed)
            if options.maintenance_rounds and not self.violations:
                Maintenance(self.cluster, self.seed, self.violations).run()
            if not self.violations:
                self.violations += recover(self.cluster, self.seed)
        except Stuck as stuck:
            self.report_hang(stuck)
        except (NotSent, NoAnswer) as error:
            what = f"a request failed after all faults had ended: {error}"
            self.violations.append(Violation(WAKES, what, now()))

    def report_hang(self, stuck: Stuck) -> None:
        self.violations.append(Violation(ALIVE, str(stuck), now()))
        if self.load:  # only bin/etcd has this load
            self.violations += check_promotions(self.cluster)

    def summarize(self, verdict: str) -> str:
        answered = len([op for op in self.history.ops if op.ret is not None])
        unanswered = len(self.history.ops) - answered
        summary = f"{answered} requests answered, {unanswered} not; linearizable: {verdict}"
        for member in self.cluster.members.values():
            for point in member.died_at:
                summary += f"; killed at {point}"
        if self.rounds:
            summary += f"; changes: {self.rounds.changes}"
            summary += f"; progress with broken voters: {self.rounds.demands}"
        if self.lacks_notes:
            summary += "; duties NOT checked: no journal, or no recorder"
        return summary

    def start_clients(self) -> None:
        self.load = Load(self.cluster, self.seed)

    def stop_clients(self, faults: list[Fault]) -> None:
        """Stops the clients, and adds their records to the history."""
        load = self.load
        if not load:
            return
        load.stop()

        self.history.ops = load.ops()
        self.history.leases = load.leases()
        rate = fastest_clock_rate(faults)
        for lease in self.history.leases:
            lease.clock_rate = rate
        self.history.calls = load.calls()
        self.history.compactions = load.compactions()
        if not self.history.watches:
            self.history.aborted = True
            for watcher in load.watchers:
                self.history.watches += [*watcher.canceled, watcher.seen]
        self.history.watches += load.watches()

    def judge(self) -> tuple[str, list[Violation]]:
        verdict, violations = judge(self.history)
        return verdict, [*violations, *check_outputs(self.outputs)]

    def save_history(self, folder: str) -> None:
        with open(f"{folder}/history.json", "w", encoding="utf-8") as file:
            json.dump(dataclasses.asdict(self.history), file, indent=1)

    def play(self, faults: list[Fault], seconds: float) -> None:
        """A fault gets its thread only just before it begins. So in the simulation it has no effect
        on the run before it, and shrink() can remove it. Errors such as Stuck are raised only after
        all faults have ended."""
        begins = now()
        waiting = sorted(faults)
        players: list[Player] = []
        for tick in itertools.count(1):
            tick_end = tick * TICK_SECONDS
            while waiting and waiting[0].at < tick_end:
                fault = waiting.pop(0)
                players.append(Player(self.cluster, fault, begins, self.MAKES[fault.kind]))
            if not waiting and tick_end > seconds:
                break
            sleep_until(begins + tick_end * SECOND_US)

        for player in players:
            player.join()
        self.played = [player.played for player in players if player.played]
        for player in players:
            if player.error:
                raise player.error

    def wait_for_writes(self) -> None:
        """Waits until each member accepts a write. Raises Stuck."""
        errors: dict[str, str] = {}

        def writes(member: Member) -> bool:
            try:
                member.ask("/v3/kv/put", WRITE)
                errors.pop(member.name, "")
                return True
            except (NotSent, NoAnswer) as err:
                errors[member.name] = str(err)
                return False

        for member in self.cluster.present():
            until(partial(writes, member), lambda: f"these members do not write: {errors}")

    def wait_for_expiry(self) -> None:
        """Waits until the leases and their keys are gone. Raises Stuck."""

        def left() -> list[str]:
            time.sleep(0.5)
            leases = self.cluster.ask_any("/v3/lease/leases", {}).get("leases")
            if leases:
                return [lease["ID"] for lease in leases]
            entries = self.cluster.ask_any("/v3/kv/range", LEASED).get("kvs", [])
            return [decode(entry["key"]) for entry in entries]

        until(lambda: not left(), lambda: f"these leases or keys do not expire: {left()}")

    def collect_history(self) -> None:
        """Adds the watches and the final state of the members to the history. Raises Stuck."""
        load = self.load
        members = self.cluster.members.values()
        assert load
        load.stop_writing()
        if load.holders and all(member.options.awaits_expiry for member in members):
            self.wait_for_expiry()

        # This write makes sure that the last revision is not compacted.
        last = revision(self.cluster.ask_any("/v3/kv/put", WRITE))
        self.history.watches = self.finish_watches(load, last)
        for member in members:
            self.history.states[member.name] = self.read_state(member, last)
        self.history.member_lists = self.cluster.member_lists()

        # Before 3.5.18, etcd hashes the deletions in a compacted revision differently.
        if self.cluster.alike:
            self.history.hashes = self.cluster.hashes(last)

    def finish_watches(self, load: Load, last: int) -> list[Watch]:
        """Adds a watcher to each member, and waits until all watchers reach a revision."""
        first = load.history_begins()
        members = self.cluster.members.values()
        late = [Watcher(member, first, "late-watcher", seed=self.seed) for member in members]
        watchers = load.watchers + late
        for watcher in late:
            watcher.start()

        def are_done() -> bool:
            return all(watcher.next > last or watcher.seen.errors for watcher in watchers)

        def progress() -> str:
            reached = [(each.name, each.next - 1) for each in watchers if each.next <= last]
            return f"of {last} revisions, watches have only {reached}"

        until(are_done, progress)
        for watcher in watchers:
            watcher.ends.set()

        watches = []
        for watcher in watchers:
            watches += [*watcher.canceled, watcher.seen]
        # Leases still expire, so there may be later revisions.
        return [watch.until(last) for watch in watches]

    def read_state(self, member: Member, at: int) -> State:
        request = {**EVERYTHING, "revision": str(at)}
        answer = self.cluster.ask_one_of([member], "/v3/kv/range", request)
        return {decode(entry["key"]): pair_of(entry) for entry in answer.get("kvs", [])}

    def read_disk(self, member: Member) -> None:
        self.outputs[member.name] = member.output()
        self.history.logs[member.name] = wal.read(f"{member.host.disk}/data/member/wal")

    def end(self, member: Member) -> None:
        member.kill()
        for at, error in member.bad_answers:
            what = f"an answer of member {member.name} caused {error}"
            self.violations.insert(0, Violation(READABLE, what, at, member.name))
        for started, status in member.ended:
            what = f"member {member.name} exited with status {status}; its log says why"
            self.violations.insert(0, Violation(RUNS, what, started, member.name))
