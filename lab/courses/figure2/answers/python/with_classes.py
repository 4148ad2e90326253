# SPDX-License-Identifier: Apache-2.0
"""A right answer in another style: enum, dataclasses, logging, random, and a log with entry 0."""

from __future__ import annotations

import copy
import logging
import random
from collections import Counter
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Any, NamedTuple

import raftlab as rl

logger = logging.getLogger(__name__)
ELECTIONS: Counter[int] = Counter()


class Role(Enum):
    FOLLOWER = auto()
    CANDIDATE = auto()
    LEADER = auto()


class Position(NamedTuple):
    term: int
    number: int


@dataclass(eq=False)
class Progress:
    peer: int
    next: int
    match: int = 0


@dataclass
class Log:
    base: int = 0
    entries: list[rl.Entry] = field(default_factory=list)

    def __getitem__(self, index: int) -> rl.Entry:
        return self.entries[index - self.base]

    @property
    def last(self) -> int:
        return self.base + len(self.entries) - 1

    @property
    def end(self) -> Position:
        return Position(self.entries[-1].term, self.last)

    def matches(self, index: int, term: int) -> bool:
        return index < self.base or (index <= self.last and self[index].term == term)

    def after(self, index: int) -> list[rl.Entry]:
        return self.entries[index + 1 - self.base :]


class Raft:
    def __init__(self, peers: rl.Peers, me: int, disk: rl.Persister, out: rl.ApplyChannel) -> None:
        assert not ELECTIONS
        self.peers = peers
        self.me = me
        self.disk = disk
        self.out = out
        state = disk.read()
        self.term = state.current_term
        self.vote = state.voted_for
        self.log = Log(state.last_included_index, [rl.Entry(state.last_included_term)] + state.log)
        self.image: Any = copy.deepcopy(state.snapshot)
        self.applied = self.log.base
        self.others = set(range(1, peers.count + 1)) - {me}
        self.followers: set[Progress] = set()
        self.votes = 0
        self._become(Role.FOLLOWER)

    def _become(self, role: Role) -> None:
        self.role = role
        self.timer = random.randint(25, 50)

    def _save(self) -> None:
        first, *rest = self.log.entries
        self.disk.save(
            rl.PersistentState(self.term, self.vote, rest, self.log.base, first.term, self.image)
        )
        rest.clear()

    def _is_current(self, term: int) -> bool:
        if term > self.term:
            logger.debug("%d enters term %d", self.me, term)
            self.term = term
            self.vote = None
            if self.role is Role.LEADER:
                self._become(Role.FOLLOWER)
            self.role = Role.FOLLOWER
            self._save()
        return term == self.term

    def _counts(self, args: Any, reply: Any, role: Role) -> bool:
        return self._is_current(reply.term) and args.term == self.term and self.role is role

    def _apply(self, last: int) -> None:
        for index in range(self.applied + 1, last + 1):
            self.out.apply_command(index=index, command=self.log[index].command)
            self.applied = index

    def _send(self, to: Progress) -> None:
        prev = max(to.next - 1, self.log.base)
        head = (self.term, self.me, prev, self.log[prev].term)
        if to.next <= self.log.base:
            self.peers.call_install_snapshot(to.peer, rl.InstallSnapshotArgs(*head, self.image))
            return
        entries = self.log.after(prev)
        self.peers.call_append_entries(to.peer, rl.AppendEntriesArgs(*head, entries, self.applied))
        entries.clear()

    def _broadcast(self) -> None:
        self.timer = 10
        for follower in self.followers:
            self._send(follower)

    def _progress(self, peer: int) -> Progress:
        return next(follower for follower in self.followers if follower.peer == peer)

    def _acknowledge(self, follower: Progress, index: int) -> None:
        follower.match = max(follower.match, index)
        follower.next = follower.match + 1
        for n in range(follower.match, self.applied, -1):
            copies = 1 + sum(other.match >= n for other in self.followers)
            if copies > self.peers.count / 2 and self.log[n].term == self.term:
                self._apply(n)
                return

    def _compact(self, index: int, term: int, image: rl.Snapshot) -> None:
        kept = self.log.after(index) if self.log.matches(index, term) else []
        self.log = Log(index, [rl.Entry(term), *kept])
        self.image = image
        self._save()

    def get_state(self) -> list[int]:
        return [self.term, self.role is Role.LEADER]

    def tick(self) -> None:
        self.timer -= 1
        if self.timer > 0:
            return
        if self.role is Role.LEADER:
            self._broadcast()
            return
        ELECTIONS[self.me] += 1
        self._become(Role.CANDIDATE)
        self.term += 1
        self.vote = self.me
        self.votes = 1
        self._save()
        for peer in self.others:
            args = rl.RequestVoteArgs(self.term, self.me, self.log.last, self.log.end.term)
            self.peers.call_request_vote(peer=peer, args=args)

    def start(self, command: rl.Command) -> list[int] | None:
        if self.role is not Role.LEADER:
            return None
        self.log.entries.append(rl.Entry(self.term, command))
        self._save()
        self._broadcast()
        return [self.log.last, self.term]

    def snapshot(self, index: int, snapshot: rl.Snapshot) -> None:
        if index > self.log.base:
            self._compact(index, self.log[index].term, snapshot)

    def request_vote(self, args: rl.RequestVoteArgs) -> rl.RequestVoteReply:
        is_current = self._is_current(args.term)
        is_ahead = Position(args.last_log_term, args.last_log_index) >= self.log.end
        grants = is_current and is_ahead and self.vote in {None, args.candidate_id}
        if grants:
            self.vote = args.candidate_id
            self._save()
            self._become(Role.FOLLOWER)
        return rl.RequestVoteReply(self.term, grants)

    def request_vote_answered(self, _peer: int, args: Any, reply: Any) -> None:
        if not self._counts(args, reply, Role.CANDIDATE):
            return
        self.votes += reply.vote_granted
        if self.votes > self.peers.count / 2:
            self.role = Role.LEADER
            self.followers = {Progress(peer, self.log.last + 1) for peer in self.others}
            self._broadcast()

    def append_entries(self, args: rl.AppendEntriesArgs) -> rl.AppendEntriesReply:
        if not self._is_current(args.term):
            return rl.AppendEntriesReply(self.term, False)
        self._become(Role.FOLLOWER)
        index = args.prev_log_index
        if not self.log.matches(index, args.prev_log_term):
            return rl.AppendEntriesReply(self.term, False, xlen=self.applied)
        for entry in args.entries:
            index += 1
            if not self.log.matches(index, entry.term):
                self.log.entries[index - self.log.base :] = [entry]
        self._save()
        self._apply(min(args.leader_commit, index))
        return rl.AppendEntriesReply(self.term, True)

    def append_entries_answered(self, peer: int, args: Any, reply: Any) -> None:
        if not self._counts(args, reply, Role.LEADER):
            return
        follower = self._progress(peer)
        if reply.success:
            self._acknowledge(follower, args.prev_log_index + len(args.entries))
        elif follower.next == args.prev_log_index + 1:
            follower.next = max(reply.xlen, follower.match) + 1
            self._send(follower)

    def install_snapshot(self, args: rl.InstallSnapshotArgs) -> rl.InstallSnapshotReply:
        if self._is_current(args.term):
            self._become(Role.FOLLOWER)
            if args.last_included_index > self.applied:
                self.applied = args.last_included_index
                self._compact(self.applied, args.last_included_term, args.snapshot)
                self.out.apply_snapshot(self.applied, args.last_included_term, args.snapshot)
        return rl.InstallSnapshotReply(self.term)

    def install_snapshot_answered(self, peer: int, args: Any, reply: Any) -> None:
        if self._counts(args, reply, Role.LEADER):
            self._acknowledge(self._progress(peer), args.last_included_index)
