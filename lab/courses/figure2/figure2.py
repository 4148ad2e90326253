# SPDX-License-Identifier: Apache-2.0
"""Figure 2 of the Raft paper, as code.

Keep the figure next to you while you read. Each of its rules appears here once, in the order in
which a new cluster needs them. A mark names the rule's box and number: [RequestVote 2] is the
second rule for the receiver of that call, and [Leaders 4] is the fourth rule for leaders.
[InstallSnapshot] refers to Figure 13. Code without a mark does things that the figure leaves to
you.

The classes of raftlab.py connect this server to its service and to the other servers."""

from raftlab import (
    AppendEntriesArgs,
    AppendEntriesReply,
    ApplyChannel,
    Command,
    Entry,
    InstallSnapshotArgs,
    InstallSnapshotReply,
    Peers,
    PersistentState,
    Persister,
    RequestVoteArgs,
    RequestVoteReply,
    Server,
    Snapshot,
    random_between,
)

# In ticks of 10 ms. A leader sends ten heartbeats a second. A follower starts an election after it
# has missed two or three. Its timeout is random, or the servers would split the vote forever.
HEARTBEAT = 10
SHORTEST_TIMEOUT = 30
LONGEST_TIMEOUT = 60

FOLLOWER = "follower"
CANDIDATE = "candidate"
LEADER = "leader"


class Raft(Server):
    """One server of a cluster."""

    # ==== State ===================================================================================

    def __init__(self, peers: Peers, me: int, persister: Persister, apply_ch: ApplyChannel) -> None:
        self.peers = peers
        self.me = me
        self.persister = persister
        self.apply_ch = apply_ch
        self.others = [peer for peer in range(1, peers.count + 1) if peer != me]
        self.role = FOLLOWER

        # Persistent on all servers. After a change, call persist() before you send anything.
        # The log begins after the last entry in the snapshot. Without a snapshot, that is entry 0
        # of term 0, which all logs share.
        saved = persister.read()
        self.current_term = saved.current_term
        self.voted_for = saved.voted_for
        self.log = saved.log
        self.snapshot_index = saved.last_included_index
        self.snapshot_term = saved.last_included_term
        self.last_snapshot = saved.snapshot

        # Volatile on all servers.
        self.commit_index = self.snapshot_index
        self.last_applied = self.snapshot_index

        # Volatile on leaders. For each other server: the next entry to send to it, and the last
        # entry that is known to match our log.
        self.next_index: dict[int, int] = {}
        self.match_index: dict[int, int] = {}

        # On candidates: the servers that have voted for us.
        self.votes: set[int] = set()

        # In ticks.
        self.until_heartbeat = 0
        self.until_election = 0
        self.restart_election_timer()

    def persist(self) -> None:
        state = PersistentState(
            current_term=self.current_term,
            voted_for=self.voted_for,
            log=self.log,
            last_included_index=self.snapshot_index,
            last_included_term=self.snapshot_term,
            snapshot=self.last_snapshot,
        )
        self.persister.save(state)

    # ---- The log ----

    def last_index(self) -> int:
        return self.snapshot_index + len(self.log)

    def entry_at(self, index: int) -> Entry:
        assert index > self.snapshot_index  # a negative position would count from the list's end
        return self.log[index - self.snapshot_index - 1]

    def term_at(self, index: int) -> int:
        if index == self.snapshot_index:
            return self.snapshot_term
        return self.entry_at(index).term

    def entries_after(self, index: int) -> list[Entry]:
        return self.log[index - self.snapshot_index :]

    def truncate_after(self, index: int) -> None:
        del self.log[index - self.snapshot_index :]

    def has_entry(self, index: int, term: int) -> bool:
        """Whether our log matches another log at index. If so, all earlier entries match too (the
        Log Matching Property). Entries in a snapshot are committed, so they always match."""
        if index < self.snapshot_index:
            return True
        return index <= self.last_index() and self.term_at(index) == term

    # ==== Rules for all servers ===================================================================

    def commit(self, index: int) -> None:
        """[All 1] Applies committed entries in order. An old call may carry a lower commit index,
        but ours never decreases."""
        self.commit_index = max(self.commit_index, index)
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            entry = self.entry_at(self.last_applied)
            self.apply_ch.apply_command(self.last_applied, entry.command)

    def see_term(self, term: int) -> None:
        """[All 2] Every call and every answer goes through this method first. A server that sees a
        higher term enters that term, as a follower that has not voted yet."""
        if term > self.current_term:
            self.current_term = term
            self.voted_for = None
            self.role = FOLLOWER
            self.persist()

    def restart_election_timer(self) -> None:
        self.until_election = random_between(SHORTEST_TIMEOUT, LONGEST_TIMEOUT)

    def follow(self) -> None:
        """Runs for every call from the leader of the current term, even if we then refuse it. A
        follower restarts its timer [Followers 2]. A candidate steps down [Candidates 3]."""
        self.role = FOLLOWER
        self.restart_election_timer()

    def is_majority(self, servers: int) -> bool:
        return 2 * servers > self.peers.count

    # ==== RequestVote =============================================================================

    def start_election(self) -> None:
        """[Candidates 1]"""
        self.role = CANDIDATE
        self.current_term += 1
        self.voted_for = self.me
        self.votes = {self.me}
        self.persist()
        self.restart_election_timer()

        args = RequestVoteArgs(
            term=self.current_term,
            candidate_id=self.me,
            last_log_index=self.last_index(),
            last_log_term=self.term_at(self.last_index()),
        )
        for peer in self.others:
            self.peers.call_request_vote(peer, args)

    def is_up_to_date(self, index: int, term: int) -> bool:
        """Compares the last entry of a candidate's log with ours. The higher term wins. If the
        terms are equal, the longer log wins (section 5.4.1). So a candidate that gets a majority
        has all committed entries."""
        our_term = self.term_at(self.last_index())
        if term != our_term:
            return term > our_term
        return index >= self.last_index()

    def request_vote(self, args: RequestVoteArgs) -> RequestVoteReply:
        self.see_term(args.term)

        # [RequestVote 1]
        if args.term < self.current_term:
            return RequestVoteReply(self.current_term, vote_granted=False)

        # [RequestVote 2] Grant one vote per term. The same candidate may ask for it twice.
        can_vote = self.voted_for in (None, args.candidate_id)
        if not can_vote or not self.is_up_to_date(args.last_log_index, args.last_log_term):
            return RequestVoteReply(self.current_term, vote_granted=False)

        self.voted_for = args.candidate_id
        self.persist()
        self.restart_election_timer()  # [Followers 2]
        return RequestVoteReply(self.current_term, vote_granted=True)

    def request_vote_answered(
        self, peer: int, args: RequestVoteArgs, reply: RequestVoteReply
    ) -> None:
        self.see_term(reply.term)

        # The answer may be late, and belong to our election in an earlier term.
        if self.role != CANDIDATE or args.term != self.current_term:
            return

        # [Candidates 2]
        if reply.vote_granted:
            self.votes.add(peer)
            if self.is_majority(len(self.votes)):
                self.become_leader()

    # ==== AppendEntries ===========================================================================

    def become_leader(self) -> None:
        """[Leaders 1] A new leader knows nothing about the followers' logs. next_index guesses that
        they are complete. match_index decides about commits, so it starts at 0."""
        self.role = LEADER
        for peer in self.others:
            self.next_index[peer] = self.last_index() + 1
            self.match_index[peer] = 0
        self.replicate_to_all()

    def replicate_to_all(self) -> None:
        for peer in self.others:
            self.replicate(peer)
        self.until_heartbeat = HEARTBEAT

    def replicate(self, peer: int) -> None:
        """[Leaders 3] Sends a follower all entries that it may lack. If there are none, the call is
        a heartbeat."""
        prev = self.next_index[peer] - 1
        if prev < self.snapshot_index:
            self.send_snapshot(peer)
            return

        args = AppendEntriesArgs(
            term=self.current_term,
            leader_id=self.me,
            prev_log_index=prev,
            prev_log_term=self.term_at(prev),
            entries=self.entries_after(prev),
            leader_commit=self.commit_index,
        )
        self.peers.call_append_entries(peer, args)

    def append_entries(self, args: AppendEntriesArgs) -> AppendEntriesReply:
        self.see_term(args.term)

        # [AppendEntries 1]
        if args.term < self.current_term:
            return AppendEntriesReply(self.current_term, success=False)
        self.follow()

        # [AppendEntries 2]
        if not self.has_entry(args.prev_log_index, args.prev_log_term):
            hint = self.first_to_send(args.prev_log_index)
            return AppendEntriesReply(self.current_term, success=False, xindex=hint)

        # [AppendEntries 3, 4] Truncate the log only at a conflict. A delayed call may end before
        # our log does, and the entries after its end must stay.
        for position, entry in enumerate(args.entries):
            index = args.prev_log_index + 1 + position
            if not self.has_entry(index, entry.term):
                self.truncate_after(index - 1)
                self.log.extend(args.entries[position:])
                break
        if args.entries:
            self.persist()

        # [AppendEntries 5] We know that our log matches the leader's only up to last_new.
        last_new = args.prev_log_index + len(args.entries)
        self.commit(min(args.leader_commit, last_new))
        return AppendEntriesReply(self.current_term, success=True)

    def first_to_send(self, index: int) -> int:
        """The index from which the leader should send, if our log does not match at `index`.

        If the log is too short, that is the index after its end. Otherwise it is the first index of
        the conflicting term. So the leader goes back by terms, not by entries (section 5.3)."""
        if index > self.last_index():
            return self.last_index() + 1
        conflicting_term = self.term_at(index)
        while index > self.snapshot_index + 1 and self.term_at(index - 1) == conflicting_term:
            index -= 1
        return index

    def append_entries_answered(
        self, peer: int, args: AppendEntriesArgs, reply: AppendEntriesReply
    ) -> None:
        self.see_term(reply.term)
        if self.role != LEADER or args.term != self.current_term:
            return

        # [Leaders 3] The follower has the entries of this call. Our log may have grown since.
        if reply.success:
            self.note_match(peer, args.prev_log_index + len(args.entries))
        elif args.prev_log_index == self.next_index[peer] - 1:
            self.next_index[peer] = reply.xindex
            self.replicate(peer)

    def note_match(self, peer: int, index: int) -> None:
        """Records that a follower's log matches ours up to index. Answers can arrive out of order,
        so a later answer may report a lower index."""
        self.match_index[peer] = max(self.match_index[peer], index)
        self.next_index[peer] = self.match_index[peer] + 1
        self.advance_commit_index()

    def advance_commit_index(self) -> None:
        """[Leaders 4] An entry of an earlier term is not safe, however many servers have it (Figure
        8). It is committed only together with a later entry of the current term."""
        matches = sorted([self.last_index(), *self.match_index.values()], reverse=True)
        index = matches[self.peers.count // 2]  # the last entry that a majority has
        if index > self.commit_index and self.term_at(index) == self.current_term:
            self.commit(index)

    # ==== InstallSnapshot =========================================================================

    def begin_log_after(self, index: int, term: int, snapshot: Snapshot) -> None:
        """Drops the entries up to index, which the snapshot replaces."""
        if self.has_entry(index, term):
            self.log = self.entries_after(index)  # [InstallSnapshot 6]
        else:
            self.log = []  # [InstallSnapshot 7]
        self.snapshot_index = index
        self.snapshot_term = term
        self.last_snapshot = snapshot
        self.persist()

    def snapshot(self, index: int, snapshot: Snapshot) -> None:
        if index > self.snapshot_index:
            self.begin_log_after(index, self.term_at(index), snapshot)

    def send_snapshot(self, peer: int) -> None:
        assert self.last_snapshot is not None
        args = InstallSnapshotArgs(
            term=self.current_term,
            leader_id=self.me,
            last_included_index=self.snapshot_index,
            last_included_term=self.snapshot_term,
            snapshot=self.last_snapshot,
        )
        self.peers.call_install_snapshot(peer, args)

    def install_snapshot(self, args: InstallSnapshotArgs) -> InstallSnapshotReply:
        self.see_term(args.term)

        # [InstallSnapshot 1]
        if args.term < self.current_term:
            return InstallSnapshotReply(self.current_term)
        self.follow()

        # The service must not go back to an older state.
        index = args.last_included_index
        if index > self.last_applied:
            self.begin_log_after(index, args.last_included_term, args.snapshot)

            # [InstallSnapshot 8]
            self.commit_index = index
            self.last_applied = index
            self.apply_ch.apply_snapshot(index, args.last_included_term, args.snapshot)
        return InstallSnapshotReply(self.current_term)

    def install_snapshot_answered(
        self, peer: int, args: InstallSnapshotArgs, reply: InstallSnapshotReply
    ) -> None:
        self.see_term(reply.term)
        if self.role == LEADER and args.term == self.current_term:
            self.note_match(peer, args.last_included_index)

    # ==== The clock, the clients, the tester ======================================================

    def tick(self) -> None:
        if self.role == LEADER:
            self.until_heartbeat -= 1
            if self.until_heartbeat <= 0:
                self.replicate_to_all()  # [Leaders 1]
        else:
            self.until_election -= 1
            if self.until_election <= 0:
                self.start_election()  # [Followers 2], [Candidates 4]

    def start(self, command: Command) -> tuple[int, int] | None:
        """[Leaders 2] The service answers the client when the command is applied."""
        if self.role != LEADER:
            return None
        self.log.append(Entry(self.current_term, command))
        self.persist()
        self.replicate_to_all()
        return self.last_index(), self.current_term

    def get_state(self) -> tuple[int, bool]:
        return self.current_term, self.role == LEADER
