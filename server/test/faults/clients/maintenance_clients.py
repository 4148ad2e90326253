# SPDX-License-Identifier: Apache-2.0
"""Clients of the Maintenance service. Each of them uses all members."""

import time

from server.test.faults.api.json_api import Message, encode
from server.test.faults.clients.client import Client
from server.test.faults.machines.cluster import Member

MAX_ALARM_ID = 10_000  # the IDs of real members are random numbers of 64 bits
CLEAR_ATTEMPTS = 50
TIMEOUT_SECONDS = 0.5  # short, so that the alarms change while a member is away
LAST_TIMEOUT_SECONDS = 10
READ = {"key": encode("none")}


def own_alarms(answer: Message) -> set[int]:
    """A member with a full disk also reports an alarm with its own ID."""
    ids = {alarm.get("memberID", 0) for alarm in answer.get("alarms", [])}
    return {each for each in ids if 0 < each < MAX_ALARM_ID}


class Auditor(Client):
    """Asks each member for its leases, and for its hash of one revision."""

    def __init__(self, members: list[Member], seed: int) -> None:
        super().__init__("auditor", members[0], seed)
        self.members = members

    def step(self) -> None:
        self.ends.wait(self.rng.uniform(0, 4))
        at = 0
        for member in self.rng.sample(self.members, len(self.members)):
            self.move_to(member)
            listed = self.attempt("lease_list", {})
            if listed:
                at = at or max(1, listed["revision"] - self.rng.randint(0, 5))
                self.attempt("hash", {"revision": str(at)})


class AlarmRaiser(Client):
    """Raises NOSPACE for a few seconds. Each alarm has an invented member ID of its own, so a late
    request cannot affect another alarm."""

    def __init__(self, members: list[Member], seed: int) -> None:
        super().__init__("alarm-raiser", members[0], seed)
        self.members = members
        self.last_id = 0

    def step(self) -> None:
        self.connection.set_timeout(TIMEOUT_SECONDS)
        self.poll(self.rng.uniform(1, 5))
        self.clear_all()  # also finds a member that answers
        if self.ends.is_set():
            return

        for _ in range(self.rng.randint(1, 2)):
            self.last_id += 1
            self.send("ACTIVATE", self.last_id)
        self.poll(self.rng.uniform(0, 3))
        self.clear_all()

    def clear_all(self) -> None:
        while not self.clear_one() and not self.ends.is_set():
            self.ends.wait(0.3)
            self.connection.set_timeout(self.connection.seconds + 0.1)  # the cluster may be slow

    def poll(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end and not self.ends.wait(0.3):
            self.list_alarms()

    def finish(self) -> None:
        self.connection.set_timeout(LAST_TIMEOUT_SECONDS)
        for _ in range(CLEAR_ATTEMPTS):
            if self.clear_one():
                return
            time.sleep(0.1)

    def send(self, action: str, alarm: int) -> None:
        self.attempt("alarm", {"action": action, "memberID": str(alarm), "alarm": "NOSPACE"})

    def list_alarms(self) -> Message:
        """Asks the next member. With a full disk it answers from its own state, so a linearizable
        read comes first."""
        self.move_to(self.members[self.members.index(self.member) - 1])
        if not self.attempt("range", READ):
            return {}
        return self.attempt("alarm", {})

    def clear_one(self) -> bool:
        """Returns: whether no alarm was left."""
        answer = self.list_alarms()
        alarms = own_alarms(answer)
        if alarms:
            self.send("DEACTIVATE", self.rng.choice(sorted(alarms)))
        return bool(answer) and not alarms
