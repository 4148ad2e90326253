# SPDX-License-Identifier: Apache-2.0
"""After a simulated run, an operator works on the quiet cluster, in a few random rounds.

A round changes the members or the data, and then members restart or catch up. No request is in
doubt here, so each member must match a plain model after each round. Without clients, thousands of
keys are cheap, too. They reach the code that works in slices."""

import contextlib
import random
import time
from typing import Iterator

from server.test.faults.api.json_api import Message, NoAnswer, decode, encode, revision
from server.test.faults.check.check_membership import check_membership
from server.test.faults.clients.client import (
    FAILED_PRECONDITION,
    INVALID_ARGUMENT,
    NOT_FOUND,
    OUT_OF_RANGE,
)
from server.test.faults.clock import now
from server.test.faults.inject import inject, operator_actions
from server.test.faults.inject.recovery import WRITE, crash
from server.test.faults.machines.cluster import DEAD_PEER_SECONDS, Cluster, Member, until
from server.test.faults.model.promises import COMPACT, DURABLE, MEMBERS, SAME, Violation
from server.test.faults.plan.combinations import SNAPSHOT_POINTS

KEYS = {"key": encode("m/"), "range_end": encode("m0")}
MAX_TXN_OPS = 128
UNKNOWN_ID = "12345"
REFUSALS = (FAILED_PRECONDITION, INVALID_ARGUMENT, NOT_FOUND, OUT_OF_RANGE)
QUORUM_REFUSALS = ("unhealthy cluster", "not enough started members")
RETENTION_SECONDS = 3
Data = dict[str, tuple[str, int]]  # by key: the value, and its revision


def key_name(number: int) -> str:
    return f"m/{number:05}"


class Maintenance:
    """Its methods raise Stuck. They raise NotSent or NoAnswer if a request is in doubt."""

    def __init__(self, cluster: Cluster, seed: int, violations: list[Violation]) -> None:
        """violations: an empty list, which gets the findings."""
        self.cluster = cluster
        self.rng = random.Random(f"maintenance {seed}")
        self.running = cluster.present()
        self.options = self.running[0].options
        self.is_strict = self.rng.random() < 0.25
        self.spare_port = 3000  # the last one that was used
        self.steps: list[str] = []  # of this round
        self.violations = violations

        self.data: Data = {}
        self.history: dict[int, Data] = {}  # by revision; none is compacted
        self.compacted = 0
        self.downgrade_target = ""

    def run(self) -> None:
        self.cluster.more_flags = [
            *self.cluster.more_flags,
            f"--strict-reconfig-check={str(self.is_strict).lower()}",
            f"--snapshot-count={self.rng.choice((3, 3, 10000))}",
            "--snapshot-catchup-entries=1",
            "--quota-backend-bytes=0",
            "--compaction-batch-limit=1000",
            f"--bootstrap-defrag-threshold-megabytes={self.rng.choice((0, 1))}",
        ]
        self.restart_all()
        self.put_keys(range(self.options.maintenance_keys))

        for _ in range(self.options.maintenance_rounds):
            self.steps = []
            if len(self.running) > 1 and self.rng.random() < 0.5:
                self.change_during_outage()
            else:
                self.change()
                self.restart_all()
            self.check()
            if self.violations:
                return
        if self.rng.random() < 0.2:
            self.compact_automatically()

    def change(self) -> None:
        of_members = (self.add, self.add, self.add, self.update, self.remove, self.promote)
        of_data = (self.put, self.put, self.delete, self.compact, self.compact)
        others = (self.move_leader, self.downgrade, self.defragment, self.back_up)
        for step in self.rng.choices((*of_members, *of_data, *others), k=self.rng.randint(3, 12)):
            if self.violations:
                return
            self.steps.append(step.__name__)
            step()
            self.settle()

    def settle(self) -> None:
        """Waits until each running member has a leader, and has applied all changes."""
        for member in self.running:
            self.cluster.ask_one_of([member], "/v3/kv/put", WRITE)

    def ask(self, path: str, request: Message) -> Message:
        return self.rng.choice(self.running).ask(path, request)

    def report(self, promise: str, member: Member, what: str) -> None:
        text = f"after {self.event()}, member {member.name} {what}"
        self.violations.append(Violation(promise, text, now(), member.name))

    def event(self) -> str:
        return f"maintenance ({', '.join(self.steps)})"

    # --- members ---

    def change_member(self, verb: str, request: Message, is_valid: bool) -> Message:
        """Returns: the answer, or {} after a refusal."""
        member = self.rng.choice(self.running)
        try:
            answer = member.ask(f"/v3/cluster/member/{verb}", request)
        except NoAnswer as error:
            guards_quorum = any(text in str(error) for text in QUORUM_REFUSALS)
            if not guards_quorum and error.code not in REFUSALS:
                raise
            if is_valid and not (guards_quorum and self.is_strict):
                self.report(MEMBERS, member, f"refuses to {verb} {request}: {error}")
            return {}
        if not is_valid:
            self.report(MEMBERS, member, f"agrees to {verb} {request}")
        return answer

    def draw_urls(self) -> tuple[list[str], bool]:
        """Returns: peer URLs, and whether no member has one of them."""
        member = self.rng.choice(self.cluster.present())
        urls = []
        for _ in range(self.rng.randint(1, 2)):
            self.spare_port += 1
            urls.append(f"http://{member.host.address}:{self.spare_port}")
        if self.rng.random() < 0.25:
            return [member.peer_url, *urls], False
        return urls, True

    def draw_id(self) -> tuple[str, bool]:
        """Returns: the id of no voter, and whether it is the spare's."""
        if self.cluster.spare and self.rng.random() < 0.8:
            return self.cluster.spare["ID"], True
        return self.rng.choice((UNKNOWN_ID, *self.cluster.removed_ids)), False

    def add(self) -> None:
        urls, are_free = self.draw_urls()
        request = {"peerURLs": urls, "isLearner": True}
        risks_quorum = self.is_strict and len(self.running) == 2
        is_valid = are_free and not self.cluster.spare and not risks_quorum
        answer = self.change_member("add", request, is_valid)
        if answer:
            self.cluster.spare = {"ID": answer["member"]["ID"], **request}

    def update(self) -> None:
        target, is_spare = self.draw_id()
        urls, are_free = self.draw_urls()
        if self.change_member("update", {"ID": target, "peerURLs": urls}, is_spare and are_free):
            self.cluster.spare["peerURLs"] = urls

    def remove(self) -> None:
        needs_each_voter = len(self.running) == 1 or (self.is_strict and len(self.running) == 2)
        if needs_each_voter:
            self.change_member("remove", {"ID": self.running[0].member_id()}, is_valid=False)
        target, is_spare = self.draw_id()
        if self.change_member("remove", {"ID": target}, is_spare):
            self.cluster.removed_ids.append(target)
            self.cluster.spare = {}

    def promote(self) -> None:
        """The spare has no log, so no promotion is valid."""
        other, _ = self.draw_id()
        target = self.rng.choice((other, other, self.running[0].member_id()))
        self.change_member("promote", {"ID": target}, is_valid=False)

    def move_leader(self) -> None:
        leader = until(self.cluster.leader, lambda: "nobody leads")
        target = self.rng.choice(self.running)
        leader.ask("/v3/maintenance/transfer-leadership", {"targetID": target.member_id()})
        if self.cluster.leader() is not target:
            self.report(MEMBERS, leader, f"has not made {target.name} the leader, but says so")

    def downgrade(self) -> None:
        """The request is refused until the cluster has reached its highest version."""
        if self.downgrade_target:
            self.ask("/v3/maintenance/downgrade", {"action": "CANCEL"})
            self.downgrade_target = ""
            return
        major, minor, _ = self.ask("/v3/maintenance/status", {})["version"].split(".")
        target = f"{major}.{int(minor) - 1}.0"
        try:
            self.ask("/v3/maintenance/downgrade", {"action": "ENABLE", "version": target})
            self.downgrade_target = target
        except NoAnswer as error:
            if error.code not in REFUSALS:
                raise

    # --- data ---

    def draw_numbers(self) -> range:
        count = self.options.maintenance_keys
        start = self.rng.choice((0, self.rng.randint(0, count)))
        last = self.rng.choice((count, self.rng.randint(start, count)))
        return range(start, last + 1)

    def put(self) -> None:
        self.put_keys(self.draw_numbers())

    def put_keys(self, numbers: range) -> None:
        keys = [key_name(number) for number in numbers]
        if self.rng.random() < 0.5:
            self.rng.shuffle(keys)
        value = encode(str(now()))
        written = 0
        for start in range(0, len(keys), MAX_TXN_OPS):
            batch = keys[start : start + MAX_TXN_OPS]
            puts = [{"request_put": {"key": encode(key), "value": value}} for key in batch]
            written = revision(self.ask("/v3/kv/txn", {"success": puts}))
            self.data.update(dict.fromkeys(batch, (value, written)))
        if written:
            self.history[written] = dict(self.data)

    def delete(self) -> None:
        numbers = self.draw_numbers()
        start = key_name(numbers.start)
        end = key_name(numbers.stop)
        answer = self.ask("/v3/kv/deleterange", {"key": encode(start), "range_end": encode(end)})
        self.data = {key: pair for key, pair in self.data.items() if not start <= key < end}
        self.history[revision(answer)] = dict(self.data)

    def compact(self) -> None:
        later = [at for at in self.history if at > self.compacted]
        if not later:
            return
        self.compacted = self.rng.choice(later[-2:])
        request = {"revision": str(self.compacted), "physical": self.rng.random() < 0.5}
        self.ask("/v3/kv/compaction", request)
        self.history = {at: data for at, data in self.history.items() if at >= self.compacted}

    def defragment(self) -> None:
        self.ask("/v3/maintenance/defragment", {})

    def back_up(self) -> None:
        operator_actions.save_backup(self.cluster, self.rng.choice(self.running))

    def compact_automatically(self) -> None:
        self.steps = ["a restart with automatic compaction"]
        self.restart_all(f"--auto-compaction-retention={RETENTION_SECONDS}s")
        member = self.rng.choice(self.running)
        time.sleep(self.rng.uniform(0, RETENTION_SECONDS))
        old = revision(member.ask("/v3/kv/put", WRITE))
        member.ask("/v3/kv/put", WRITE)

        time.sleep(RETENTION_SECONDS * 0.7)
        if is_compacted(member, old):
            self.report(COMPACT, member, f"has compacted revision {old} before its time")
        until(lambda: is_compacted(member, old), lambda: f"revision {old} is not compacted")

    # --- restarts ---

    def end(self, member: Member) -> None:
        if self.rng.random() < 0.4:
            member.stop()
        else:
            crash(member)

    def restart_all(self, *flags: str) -> None:
        self.steps.append("restart")
        for member in self.running:
            self.end(member)
        for member in self.running:
            self.cluster.start(member, *flags)
        self.settle()

    def change_during_outage(self) -> None:
        """The member that misses the changes often needs a snapshot."""
        member = self.rng.choice(self.running)
        self.steps.append(f"outage of {member.name}")
        self.running.remove(member)
        with inject.refuse(self.cluster, member):
            if self.is_strict:  # until then, the others may count the member as connected
                time.sleep(DEAD_PEER_SECONDS)
            self.settle()
            self.change()
        with self.interruption(member):
            time.sleep(0.5)
        self.running.append(member)
        self.settle()

    def interruption(self, member: Member) -> inject.Injection:
        """A fault for a member that is about to catch up."""
        point = self.rng.choice(SNAPSHOT_POINTS)
        crash_at = inject.crash_power if member.host.simulated.journal else inject.crash
        faults: list[inject.Injection] = [
            contextlib.nullcontext(),
            crash_at(self.cluster, member, point),
            inject.full_disk(self.cluster, member),
            self.reset_in_flight(member),
            self.full_disk_at(member, point),
        ]
        return self.rng.choice(faults)

    @contextlib.contextmanager
    def reset_in_flight(self, member: Member) -> Iterator[None]:
        with inject.lose(self.cluster, member, "30"):
            time.sleep(self.rng.uniform(0.1, 1))
        with inject.refuse(self.cluster, member):
            yield

    @contextlib.contextmanager
    def full_disk_at(self, member: Member, point: str) -> Iterator[None]:
        with inject.stall(self.cluster, member, point, "600"):
            time.sleep(0.5)
        with inject.full_cow_disk(self.cluster, member):
            yield

    # --- checks ---

    def check(self) -> None:
        if self.violations:  # the model may no longer fit
            return
        self.violations += check_membership(self.cluster, self.event())
        last = revision(self.ask("/v3/kv/put", WRITE))
        for member in self.running:
            self.check_data(member, last, self.data)
            if self.history:
                old = self.rng.choice(list(self.history))
                self.check_data(member, old, self.history[old])
            if self.compacted and not is_compacted(member, self.compacted - 1):
                self.report(COMPACT, member, f"has lost the compaction at {self.compacted}")

            status = member.ask("/v3/maintenance/status", {})
            target = status["downgradeInfo"].get("targetVersion", "")
            if target != self.downgrade_target:
                self.report(SAME, member, f"has the wrong downgrade target {target!r}")

        hashes = self.cluster.hashes(last)
        if len(set(hashes)) > 1:
            odd = self.cluster.present()[hashes.index(min(hashes, key=hashes.count))]
            self.report(SAME, odd, f"has another hash at revision {last}: {hashes}")

    def check_data(self, member: Member, at: int, wanted: Data) -> None:
        answer = self.cluster.ask_one_of([member], "/v3/kv/range", {**KEYS, "revision": str(at)})
        found = {}
        for entry in answer.get("kvs", []):
            found[decode(entry["key"])] = (entry.get("value"), int(entry["mod_revision"]))
        if found != wanted:
            key = min(key for key in found | wanted if found.get(key) != wanted.get(key))
            what = f"has {key} = {found.get(key)} at revision {at}, in place of {wanted.get(key)}"
            self.report(DURABLE, member, what)


def is_compacted(member: Member, at: int) -> bool:
    """Raises NotSent, NoAnswer."""
    try:
        member.ask("/v3/kv/range", {"key": WRITE["key"], "revision": str(at)})
    except NoAnswer as error:
        if error.code != OUT_OF_RANGE:
            raise
        return True
    return False
