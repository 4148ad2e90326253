# SPDX-License-Identifier: Apache-2.0
"""Plays a schedule in which the members change, and demands progress while faults go on.

A line `progress` ends a round. The faults that are due by then end. The others stay, as far as they
leave a majority of each configuration of that round. The cluster must now provide each service.
Then all faults end, all members catch up, and the schedule goes on."""

import abc
import contextlib
import threading
import time
from typing import Callable, Iterator

from server.test import waiting
from server.test.faults.clients.services import reads
from server.test.faults.clock import SECOND_US, now, sleep_until
from server.test.faults.inject.inject import Injection, Played, Player
from server.test.faults.machines.cluster import Cluster, Member
from server.test.faults.model.promises import AVAILABLE, Violation
from server.test.faults.plan.kinds import LASTING, OUTAGES
from server.test.faults.plan.schedule import Fault

Makes = dict[str, Callable[..., Injection]]
PROGRESS_SECONDS = 60
JOIN_SECONDS = 3  # a new member that has not joined after this time counts as broken


class Operator(abc.ABC):
    """Changes the members of one program, and knows which of them may count in a quorum."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.makes: Makes = {}  # its changes
        self.may_change = True  # False: no further change begins in this round
        # All sets of voters since the round began, also those of a change in progress.
        self.configurations: list[set[Member]] = []
        self.leaving: dict[Member, int] = {}  # with the time at which the removal began

    def begin_round(self) -> None:
        self.may_change = True
        self.configurations = [set(self.voters())]
        self.leaving = {}

    @abc.abstractmethod
    def voters(self) -> list[Member]:
        """The voters after the changes that are complete."""

    @abc.abstractmethod
    def joining(self) -> set[Member]:
        """The new members that can't vote yet."""

    @abc.abstractmethod
    def writes(self, member: Member) -> bool:
        """Tries once to commit an entry in each Raft group."""

    def missing_service(self, healthy: list[Member]) -> str:
        """Requires: one of them accepts writes. Returns: what else they fail to do, or ""."""
        return ""

    @abc.abstractmethod
    def settle(self) -> None:
        """Waits until all members have applied all changes. Raises Stuck."""

    @abc.abstractmethod
    def finish(self) -> None:
        """Leaves a voter in each place, as the last checks require. Raises Stuck."""


class LastingFault(Player):
    """A fault that stays until release()."""

    def __init__(
        self, cluster: Cluster, fault: Fault, begins: int, make: Callable[..., Injection]
    ) -> None:
        self.released = threading.Event()
        self.has_begun = threading.Event()
        self.victims: set[Member] = set()  # empty if it has not taken place
        self.since = 0
        super().__init__(cluster, fault, begins, make)

    def run(self) -> None:
        super().run()
        self.has_begun.set()

    def wait_for_end(self, members: list[Member]) -> None:
        self.victims = set(members or self.cluster.members.values())
        self.since = now()
        self.has_begun.set()
        self.released.wait()

    def release(self) -> None:
        self.released.set()


def split(faults: list[Fault]) -> Iterator[tuple[list[Fault], float]]:
    """The faults of each round, and the second at which it ends."""
    gathered: list[Fault] = []
    for fault in sorted(faults):
        if fault.kind == "progress":
            yield gathered, fault.at
            gathered = []
        else:
            gathered.append(fault)
    if gathered:
        yield gathered, max(fault.at + fault.lasts for fault in gathered)


class Rounds:
    """Plays all rounds of a run."""

    def __init__(self, operator: Operator, makes: Makes, played: list[Played]) -> None:
        """played: gets the record of each fault."""
        self.operator = operator
        self.cluster = operator.cluster
        self.makes = makes | operator.makes
        self.played = played
        self.changes = 0  # that have taken place
        self.demands = 0  # that were met while a voter was broken

    def play(self, faults: list[Fault]) -> None:
        """Raises Stuck."""
        start = 0.0
        self.operator.settle()
        for of_round, end in split(faults):
            self.play_round(of_round, now() - round(start * SECOND_US), end)
            self.operator.settle()
            start = end
        self.operator.finish()

    def play_round(self, faults: list[Fault], begins: int, end: float) -> None:
        self.operator.begin_round()
        changes: list[Player] = []
        passing: list[Player] = []
        lasting: list[LastingFault] = []
        for fault in faults:
            sleep_until(begins + fault.at * SECOND_US)
            make = self.makes[fault.kind]
            if fault.kind in self.operator.makes:
                changes.append(Player(self.cluster, fault, begins, make))
            elif fault.kind in LASTING and fault.at + fault.lasts > end:
                lasting.append(LastingFault(self.cluster, fault, begins, make))
            else:
                passing.append(Player(self.cluster, fault, begins, make))

        sleep_until(begins + end * SECOND_US)
        self.operator.may_change = False
        for each in lasting:
            each.has_begun.wait()
        for player in passing:
            player.join()

        if len(lasting) == 1 and not passing and faults[0].kind == "full-disks":
            self.demand_read()
        self.demand_services([each for each in lasting if each.victims])

        for each in lasting:
            each.release()
        self.collect([*lasting, *passing, *changes])
        self.changes += sum(each.played.took_place for each in changes if each.played)

    def collect(self, players: list[Player]) -> None:
        for player in players:
            player.join()
            if player.played:
                self.played.append(player.played)
        for player in players:
            if player.error:
                raise player.error

    def broken(self, lasting: list[LastingFault]) -> set[Member]:
        """A removed member may exit when one voter knows of the removal. If that voter can be a
        victim, the others can't count on the removed member."""
        broken = self.operator.joining()
        for each in lasting:
            broken |= each.victims
            for member, since in self.operator.leaving.items():
                was_away = each.fault.kind in OUTAGES and each.since < since
                if not was_away:
                    broken.add(member)
        return broken

    def has_majorities(self, broken: set[Member]) -> bool:
        return all(2 * len(each - broken) > len(each) for each in self.operator.configurations)

    def demand_services(self, lasting: list[LastingFault]) -> None:
        with contextlib.suppress(waiting.Stuck):
            waiting.until(lambda: not self.operator.joining(), seconds=JOIN_SECONDS, pause=0.2)
        while lasting and not self.has_majorities(self.broken(lasting)):
            lasting.pop().release()
        if not lasting:
            return  # settle() demands more

        broken = self.broken(lasting)
        voters = set().union(*self.operator.configurations)
        healthy = [each for each in self.cluster.members.values() if each in voters - broken]
        faults = []
        for each in lasting:
            faults += [f"{each.fault.kind} {victim.name}" for victim in each.victims]
        if not self.demand(self.operator.writes, healthy, f"accept no write during {faults}"):
            return
        began = now()
        missing = self.operator.missing_service(healthy)
        if missing:
            text = f"the members {[member.name for member in healthy]} {missing} during {faults}"
            self.cluster.violations.append(Violation(AVAILABLE, text, began))
            return
        self.demands += any(each.victims & voters for each in lasting)

    def demand_read(self) -> None:
        """All disks have filled at once under a leader. Reads need no disk while it leads."""
        voters = self.operator.voters()
        time.sleep(3 * voters[0].options.election_ms / 1000)
        if self.demand(reads, voters, "answer no read while all disks are full"):
            self.demands += 1

    def demand(self, works: Callable[[Member], bool], members: list[Member], what: str) -> bool:
        began = now()
        text = f"the members {[member.name for member in members]} {what}"
        try:
            waiting.until(lambda: any(map(works, members)), text, PROGRESS_SECONDS, pause=0.2)
        except waiting.Stuck as stuck:
            self.cluster.violations.append(Violation(AVAILABLE, str(stuck), began))
            return False
        return True
