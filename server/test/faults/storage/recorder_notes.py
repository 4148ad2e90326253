# SPDX-License-Identifier: Apache-2.0
"""Reads the notes of recorder/ from the journal of a disk, and adds what was durable at the time.

| event                 | the node                             | fields                  |
|-----------------------|--------------------------------------|-------------------------|
| start, campaign, lead | starts, or enters this role          | all but the members     |
| resume                | has had its first tick or step       | the same                |
| bootstrap             | has made the entries up to `index`   | index, voters           |
| change                | has applied the change at `index`    | index, voters, learners |
| members               | has these members in force           | index, voters, learners |
| snapshot              | steps a MsgSnap                      | index                   |
| vote                  | sends its vote, or asks for votes    | term, vote              |
| acknowledge           | acknowledges entries                 | term, index             |
| stop                  | begins to shut down by itself        |                         |
| ticks                 | has had TICKS_PER_NOTE more ticks    |                         |
"""

import dataclasses
import json
from collections import defaultdict
from typing import NamedTuple, Sequence

from server.simulation.power_cut import Record
from server.test.faults.storage import shared_log
from server.test.faults.storage.durable import Facts

RECORDING = {"RECORD_RAFT": "1"}  # the environment that turns the recorder on
TICKS_PER_NOTE = 10
ETCD_GROUP = 0


class Durable(NamedTuple):
    """The highest numbers that a group has synced to the WAL."""

    term: int
    entry: int
    commit: int
    has_vote: bool  # the one in the note


@dataclasses.dataclass(slots=True)
class Note:
    """One event of one RawNode."""

    now_ns: int
    event: str
    group: int
    node: int
    durable: Durable
    term: int = 0
    vote: int = 0
    index: int = 0  # in a change, 0 means that no unapplied entry has it
    commit: int = 0
    uncommitted_changes: int = 0
    can_campaign: bool = False
    commit_in_votes: bool = False
    step_down_on_removal: bool = False
    voters: Sequence[int] = ()
    learners: Sequence[int] = ()


class NoteReader:
    """Follows one journal."""

    def __init__(self, log: Facts) -> None:
        """log: the caller adds to it whatever becomes durable in the WAL."""
        self.log = log
        self.groups: dict[int, Facts] = defaultdict(Facts, {ETCD_GROUP: log})
        self.notes: list[Note] = []
        # By group and node: the times at which the durable commit index grew, and that index.
        self.commits: dict[tuple[int, int], list[tuple[int, int]]] = defaultdict(list)

    def read(self, record: Record) -> None:
        fields = json.loads(str(record.payload, "ascii"))
        self.read_batches()
        facts = self.groups[fields["group"]]
        vote = fields.get("term"), fields.get("vote")
        durable = Durable(facts.term, facts.index, facts.commit, has_vote=vote in facts.votes)
        note = Note(record.now_ns, durable=durable, **fields)
        self.notes.append(note)
        if note.event == "start":
            self.add_commit(note.group, note.commit, note.now_ns)

    def read_batches(self) -> set[int]:
        """Returns: the groups that have saved something since the last call."""
        changed = set()
        for batch in self.log.batches:
            for group, facts in shared_log.items(batch):
                self.groups[group].add(facts)
                changed.add(group)
        self.log.batches.clear()
        return changed

    def synced(self, now_ns: int) -> None:
        """Call it after each addition to the log."""
        if not self.notes:
            return
        for group in ETCD_GROUP, *self.read_batches():
            self.add_commit(group, self.groups[group].commit, now_ns)

    def add_commit(self, group: int, commit: int, now_ns: int) -> None:
        self.commits[group, self.notes[-1].node].append((now_ns, commit))
