# SPDX-License-Identifier: Apache-2.0
"""The operator of rounds.py for bin/etcd: it adds, promotes and removes members.

Unlike operator_actions.py, it waits for no member to catch up, and protects no member from
faults."""

import contextlib
import http.client
import json
import threading
from typing import Callable, Iterator

from server.test import http1
from server.test.faults.api.json_api import Message
from server.test.faults.clients.services import Services, reads
from server.test.faults.clock import now
from server.test.faults.inject.inject import Busy, Injection, held
from server.test.faults.inject.recovery import WRITE
from server.test.faults.inject.rounds import PROGRESS_SECONDS, Operator
from server.test.faults.machines.cluster import Cluster, Member, until

RESTART_SECONDS = 0.2  # between two attempts to join


def known_to(member: Member) -> dict[str, Message]:
    """The members by their peer URLs. This request needs no quorum. Without an answer: {}."""
    try:
        listed = json.loads(http1.request(f"{member.peer_url}/members", timeout=0.5).text)
    except (OSError, ValueError, http.client.HTTPException):
        return {}
    return {entry["peerURLs"][0]: entry for entry in listed}


class Resizer(Operator):
    """A request in doubt may take effect late. So no member comes and goes in the same round."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster)
        self.makes = {
            "add": self.add,
            "add-learner": self.add_learner,
            "promote": self.promote,
            "remove": self.remove,
        }
        self.lock = threading.Lock()  # one change at a time
        self.ids = {member: member.member_id() for member in cluster.present()}
        self.learners: list[Member] = []
        self.added: list[Member] = []  # in this round
        self.finished = threading.Event()
        threading.Thread(target=self.start_joiners, daemon=True).start()

    def voters(self) -> list[Member]:
        return [member for member in self.cluster.present() if member not in self.learners]

    def joining(self) -> set[Member]:
        return {member for member in self.added if not member.has_started_raft()}

    def writes(self, member: Member) -> bool:
        return member.try_to_ask("/v3/kv/put", WRITE) is not None

    def missing_service(self, healthy: list[Member]) -> str:
        return Services(healthy).first_missing(PROGRESS_SECONDS)

    def start_joiners(self) -> None:
        """A new member exits if it reaches no member that has the same list of members."""
        while not self.finished.wait(RESTART_SECONDS):
            for member in self.added:
                if not member.runs() and not member.has_started_raft():
                    self.start(member)

    def start(self, member: Member) -> None:
        with contextlib.suppress(Busy), held(member.lock):
            member.note_end()
            self.cluster.start(member)

    @contextlib.contextmanager
    def changing(self) -> Iterator[None]:
        with self.lock:
            if not self.may_change:
                raise Busy
            yield

    def request(self, verb: str, message: Message, has_applied: Callable[[Member], bool]) -> None:
        """Repeats a request until a voter has applied it. Raises Stuck."""

        def attempt() -> bool:
            voters = self.voters()
            voters.sort(key=lambda voter: voter.lock.locked())  # the victims of faults come last
            for voter in voters:
                if voter.runs():
                    voter.try_to_ask(f"/v3/cluster/member/{verb}", message)
                    if has_applied(voter):
                        return True
            return False

        until(attempt, lambda: f"nobody applies `member {verb}` with {message}")

    def vacant_place(self) -> Member:
        """Raises Busy."""
        for member in self.cluster.members.values():
            if member.is_vacant and member not in self.leaving:
                return member
        raise Busy

    @contextlib.contextmanager
    def add(self, cluster: Cluster, learns: bool = False) -> Iterator[None]:
        def has_applied(voter: Member) -> bool:
            entry = known_to(voter).get(member.peer_url)
            if not entry or str(entry["id"]) in cluster.removed_ids:
                return False
            self.ids[member] = str(entry["id"])
            return True

        with self.changing():
            if learns and self.learners:  # the server allows only one
                raise Busy
            member = self.vacant_place()
            self.added.append(member)
            if learns:
                self.learners.append(member)
            else:
                self.configurations.append({*self.voters(), member})
            self.request("add", {"peerURLs": [member.peer_url], "isLearner": learns}, has_applied)
            cluster.removed.remove(member.name)
            member.is_vacant = False
            member.joins = True
            member.is_joining = True
            self.start(member)
        yield

    def add_learner(self, cluster: Cluster) -> Injection:
        return self.add(cluster, learns=True)

    @contextlib.contextmanager
    def promote(self, _: Cluster) -> Iterator[None]:
        def has_applied(voter: Member) -> bool:
            entry = known_to(voter).get(member.peer_url, {})
            return str(entry.get("id")) == self.ids[member] and not entry.get("isLearner")

        with self.changing():
            if not self.learners:
                raise Busy
            [member] = self.learners
            self.configurations.append({*self.voters(), member})
            self.request("promote", {"ID": self.ids[member]}, has_applied)
            self.learners.clear()
        yield

    @contextlib.contextmanager
    def remove(self, cluster: Cluster, member: Member) -> Iterator[None]:
        def has_applied(voter: Member) -> bool:
            if voter is member:
                return False
            # A quorum for a read may need a new member, which needs the new list to start.
            if f'"removed-remote-peer-id":"{int(self.ids[member]):x}"' in voter.output():
                return True
            if not reads(voter):
                return False
            known = known_to(voter)
            return bool(known) and member.peer_url not in known

        with self.changing():
            rest = set(self.voters()) - {member}
            if not rest or member in self.added or member.name in cluster.removed:
                raise Busy
            self.configurations.append(rest)
            self.leaving[member] = now()
            member.is_leaving = True
            self.request("remove", {"ID": self.ids[member]}, has_applied)
            cluster.removed.add(member.name)
            cluster.removed_ids.append(self.ids[member])
            if member in self.learners:
                self.learners.clear()
        yield
        member.is_vacant = True
        with contextlib.suppress(Busy), held(member.lock):
            member.kill()

    def settle(self) -> None:
        for member in self.leaving:
            member.kill()
            member.host.clear_disk()
            member.is_leaving = False
        for member in self.voters():
            self.cluster.ask_one_of([member], "/v3/kv/put", WRITE)
        for member in self.learners:
            self.wait_for_learner(member)
        for member in self.added:
            member.is_joining = False
        self.added = []

    def wait_for_learner(self, member: Member) -> None:
        """A learner refuses writes and linearizable reads."""

        def has_caught_up() -> bool:
            known = known_to(member)
            is_published = bool(known.get(member.peer_url, {}).get("clientURLs"))
            return is_published and known == known_to(self.voters()[0])

        until(has_caught_up, lambda: f"member {member.name} does not catch up as a learner")

    def finish(self) -> None:
        while self.learners or self.cluster.removed:
            self.begin_round()
            change = self.makes["promote" if self.learners else "add"]
            with change(self.cluster):
                self.settle()
        self.finished.set()
