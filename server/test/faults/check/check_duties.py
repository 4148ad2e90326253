# SPDX-License-Identifier: Apache-2.0
"""Checks the notes of the recorder against the duties in Documentation/libraft.md.

These rules hold at every moment, so they need no crash or partition that exploits a mistake.
server/test/README.md says which rule checks which duty."""

import dataclasses
from collections import defaultdict
from typing import Iterator, NamedTuple

from server.test.faults.check.check_disks import DiskCheck, time_of
from server.test.faults.machines.cluster import Member
from server.test.faults.machines.simulated_machine import Process, processes_of
from server.test.faults.model.promises import (
    BOOTSTRAP,
    DURABLE,
    ELECTION,
    LEAVES,
    QUORUM,
    SUCCESSOR,
    SYNCED,
    TICKS,
    Violation,
)
from server.test.faults.storage.recorder_notes import ETCD_GROUP, TICKS_PER_NOTE, Note

# A late tick and a fast clock shorten the time between two notes, but never to this.
MIN_HEARTBEATS_PER_NOTE = 0.7 * TICKS_PER_NOTE


class Finding(NamedTuple):
    """A promise, and the words that follow the member's name."""

    promise: str
    what: str


@dataclasses.dataclass
class Node:
    """The past of one node of a group, in all its processes."""

    sent_term: int = 0  # the highest in a vote or an acknowledgement
    votes: dict[int, int] = dataclasses.field(default_factory=dict)  # that it has sent, by term
    acknowledged: int = 0  # the highest index that it has both applied and acknowledged
    applied: int = 0
    # The other fields are those of its last process.
    safe_commit: int = 0  # the next start would find this commit index again
    bootstrapped: int = 0
    last_change: int = 0
    ticked_ns: int = 0


def describe_members(note: Note) -> str:
    voters = " ".join(f"{node:x}" for node in note.voters)
    learners = " ".join(f"{node:x}" for node in note.learners)
    return f"voters ({voters}) and learners ({learners})"


class Group:
    """Gets the notes of one Raft group in the order of time. Its methods yield what is wrong."""

    def __init__(self, heartbeat_ms: int) -> None:
        self.heartbeat_ms = heartbeat_ms
        self.nodes: dict[int, Node] = defaultdict(Node)
        self.leaders: dict[int, Note] = {}  # by term
        self.configurations: dict[int, Note] = {}  # by index
        self.first_bootstrap: Note | None = None

    def step(self, note: Note) -> Iterator[Finding]:
        check = getattr(self, f"check_{note.event}")
        yield from check(note, self.nodes[note.node])

    def check_start(self, note: Note, node: Node) -> Iterator[Finding]:
        node.safe_commit = note.commit
        node.bootstrapped = 0
        node.last_change = 0
        node.ticked_ns = 0
        if note.term < node.sent_term:
            yield Finding(DURABLE, f"started in term {note.term}, after term {node.sent_term}")
        if node.votes.get(note.term, note.vote) != note.vote:
            yield Finding(DURABLE, f"started without its vote of term {note.term}")
        if note.index < node.acknowledged:
            yield Finding(DURABLE, f"started without the committed entry {node.acknowledged}")

    def check_resume(self, note: Note, node: Node) -> Iterator[Finding]:
        if not note.commit_in_votes:
            yield Finding(SUCCESSOR, "ran without raft_rawnode_enable_commit_in_votes()")
        if not note.step_down_on_removal:
            yield Finding(SUCCESSOR, "ran without step_down_on_removal")
        if note.can_campaign:
            yield from self.check_campaign(note, node)

    def check_bootstrap(self, note: Note, node: Node) -> Iterator[Finding]:
        node.bootstrapped = note.index
        self.first_bootstrap = self.first_bootstrap or note
        if node.sent_term:
            yield Finding(BOOTSTRAP, f"bootstrapped after it took part in term {node.sent_term}")
        if note.voters != self.first_bootstrap.voters:
            first = describe_members(self.first_bootstrap)
            yield Finding(BOOTSTRAP, f"bootstrapped with {describe_members(note)}, not {first}")

    def check_campaign(self, note: Note, _: Node) -> Iterator[Finding]:
        """Quorums that are two changes apart need not overlap."""
        if note.uncommitted_changes > 1:
            behind = f"{note.uncommitted_changes} changes behind its log"
            yield Finding(QUORUM, f"could campaign with members that were {behind}")

    def check_lead(self, note: Note, _: Node) -> Iterator[Finding]:
        first = self.leaders.setdefault(note.term, note)
        if first is not note:
            yield Finding(ELECTION, f"won term {note.term}, which {first.node:x} had won before")

    def check_vote(self, note: Note, node: Node) -> Iterator[Finding]:
        node.sent_term = max(node.sent_term, note.term)
        node.votes[note.term] = note.vote
        if note.term >= note.durable.term and not note.durable.has_vote:
            action = "asked for votes" if note.vote == note.node else "voted"
            yield Finding(SYNCED, f"{action} in term {note.term} before its vote was durable")

    def check_acknowledge(self, note: Note, node: Node) -> Iterator[Finding]:
        node.sent_term = max(node.sent_term, note.term)
        node.acknowledged = max(node.acknowledged, min(note.index, node.applied))
        if note.index > max(note.durable.entry, node.safe_commit):
            yield Finding(SYNCED, f"acknowledged entry {note.index} before it was durable")

    def check_snapshot(self, note: Note, node: Node) -> Iterator[Finding]:
        """bin/raftstore has synced the snapshot to its database, even if raft ignores it."""
        if note.group != ETCD_GROUP:
            node.safe_commit = max(node.safe_commit, note.index)
        yield from ()

    def check_change(self, note: Note, node: Node) -> Iterator[Finding]:
        if not note.index:
            yield Finding(QUORUM, "applied a change of members twice, or on top of a snapshot")
        elif note.index > node.bootstrapped:
            node.last_change = note.index
            yield from self.compare_members(note)
            # bin/raftstore syncs at the end of the round, so check_members() checks it.
            if note.group == ETCD_GROUP:
                yield from self.check_commit_is_durable(note, node)

    def check_members(self, note: Note, node: Node) -> Iterator[Finding]:
        node.applied = note.index
        yield from self.compare_members(note)
        yield from self.check_commit_is_durable(note, node)

    def check_commit_is_durable(self, note: Note, node: Node) -> Iterator[Finding]:
        if node.last_change > max(note.durable.commit, node.safe_commit):
            what = f"used the members of entry {node.last_change} before its commit was durable"
            yield Finding(SYNCED, what)

    def compare_members(self, note: Note) -> Iterator[Finding]:
        """libraft adds the receiver of an old snapshot as a learner."""
        first = self.configurations.setdefault(note.index, note)
        odd_learners = set(note.learners) ^ set(first.learners)
        if note.voters != first.voters or odd_learners - {note.node, first.node}:
            what = f"had {describe_members(note)} at entry {note.index}"
            yield Finding(QUORUM, f"{what}, where {first.node:x} had {describe_members(first)}")

    def check_ticks(self, note: Note, node: Node) -> Iterator[Finding]:
        passed_ms = (note.now_ns - node.ticked_ns) // 1_000_000
        if node.ticked_ns and passed_ms < MIN_HEARTBEATS_PER_NOTE * self.heartbeat_ms:
            yield Finding(TICKS, f"ticked {TICKS_PER_NOTE} times in {passed_ms} ms")
        node.ticked_ns = note.now_ns

    def check_stop(self, *_: object) -> Iterator[Finding]:
        """Duties.check_exit() checks it, for all groups."""
        yield from ()

    def removal_of(self, voter: int) -> Note | None:
        """The first configuration without a node that has been a voter."""
        was_voter = False
        for _, note in sorted(self.configurations.items()):
            if voter in note.voters:
                was_voter = True
            elif was_voter:
                return note
        return None


class Duties:
    """The notes of all members up to a time of the run. Requires: DiskChecks.finish()."""

    def __init__(self, disks: dict[Member, DiskCheck], end: int, heartbeat_ms: int) -> None:
        self.heartbeat_ms = heartbeat_ms
        self.end = end
        self.start = time_of(0)
        self.groups: dict[int, Group] = {}
        self.commits: dict[tuple[int, int], list[tuple[int, int]]] = defaultdict(list)
        self.notes: list[tuple[Member, Note]] = []
        self.members = list(disks)
        for member, disk in disks.items():
            for replay in disk.replays:
                self.notes += [(member, note) for note in replay.reader.notes]
                for key, commits in replay.reader.commits.items():
                    self.commits[key] += commits
        self.notes.sort(key=lambda pair: pair[1].now_ns)

    def time_of(self, now_ns: int) -> int:
        return self.start + now_ns // 1000

    def check(self) -> list[Violation]:
        """Returns: the first violation of each promise."""
        first: dict[str, Violation] = {}
        for violation in (*self.check_notes(), *self.check_exits()):
            first.setdefault(violation.promise, violation)
        return list(first.values())

    def check_notes(self) -> Iterator[Violation]:
        for member, note in self.notes:
            at = self.time_of(note.now_ns)
            if at > self.end:
                return
            if note.group not in self.groups:
                self.groups[note.group] = Group(self.heartbeat_ms)
            for finding in self.groups[note.group].step(note):
                yield violation_of(finding, member, note.group, at)

    def check_exits(self) -> Iterator[Violation]:
        for member in self.members:
            for process in processes_of(member.host):
                if not 0 < process.ended <= self.end:
                    continue
                is_own_exit = process.status == 0 and not process.was_signaled
                if is_own_exit and member.REMOVED in member.output_of(process):
                    yield from self.check_exit(member, process)

    def check_exit(self, member: Member, process: Process) -> Iterator[Violation]:
        """The start of the shutdown counts, since nothing can cancel it."""
        at = process.ended
        node = 0
        for owner, note in self.notes:
            if owner is member and self.time_of(note.now_ns) <= at:
                node = note.node
                if note.event == "stop" and self.time_of(note.now_ns) > process.started:
                    at = self.time_of(note.now_ns)

        for number, group in self.groups.items():
            removal = group.removal_of(node)
            if removal and not self.is_known(removal, at):
                what = f"exited before a remaining voter had synced its removal at {removal.index}"
                yield violation_of(Finding(LEAVES, what), member, number, at)

    def is_known(self, change: Note, at: int) -> bool:
        """Whether one of the new voters had the commit of the change on its disk."""
        for voter in change.voters:
            for now_ns, commit in self.commits[change.group, voter]:
                if commit >= change.index and self.time_of(now_ns) <= at:
                    return True
        return False


def violation_of(finding: Finding, member: Member, group: int, at: int) -> Violation:
    what = f"member {member.name} {finding.what}"
    if group != ETCD_GROUP:
        what += f", in range {group:x}"
    return Violation(finding.promise, what, at, member.name)
