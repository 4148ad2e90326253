# SPDX-License-Identifier: Apache-2.0
"""Checks that a member relies only on what it has synced.

A power cut shows a missing sync only if it comes at the right moment. These rules hold at every
moment, and are checked on the journals of the simulated disks:

1. A file or directory is durable before it is renamed, and a segment before the next one is named.
2. The pages of a transaction, and the last commit, are durable before the database commits.
3. A vote, a term and an entry are durable before the member acknowledges them, or asks for votes.
4. The WAL that a process has found is durable before that process sends a Raft message.
5. A leader announces a commit only if the entry is durable on its own disk, or on two others.
6. An entry is durable in the WAL before the database has it.
7. A database is durable up to a snapshot before the WAL has its record, and it stays.
8. That record is durable before the segments in front of it are removed.

bin/raftstore has other messages and another database, so only rules 1, 2 and 8 apply to it.
check_duties.py checks rule 3 for each of its groups."""

import os
import pathlib
import re
from typing import Iterator, Mapping, NamedTuple

from server.simulation import power_cut
from server.simulation.power_cut import Record
from server.simulation.simulation import Host, Observer
from server.test.faults.clock import now
from server.test.faults.model.promises import SYNCED, Violation
from server.test.faults.storage import durable, wal
from server.test.faults.storage.durable import Facts, Inode
from server.test.faults.storage.recorder_notes import NoteReader

ETCD_DATABASE = "data/member/snap/db"
STORE_DATABASE = "data/db"

# A short message in a stream of rafthttp: its length, and then its type, receiver and sender.
VARINT = rb"[\x80-\xff]*[\x00-\x7f]"
FRAME = re.compile(rb"\0{7}(.)(?=\x08(.)\x10%b\x18%b\x20)" % (VARINT, VARINT), re.S)
# Types and fields of raftpb.Message.
MSG_APP_RESP = 4
MSG_VOTE = 5
MSG_VOTE_RESP = 6
MSG_HEARTBEAT = 8
CHECKED_TYPES = (MSG_APP_RESP, MSG_VOTE, MSG_VOTE_RESP, MSG_HEARTBEAT)
TO = 2
FROM = 3
TERM = 4
INDEX = 6
COMMIT = 8
REJECT = 10


class TimedIndex(NamedTuple):
    """An index of the log, at a time of the simulation."""

    now_ns: int
    entry: int


def time_of(now_ns: int) -> int:
    """Converts a time of the simulation to one of the run."""
    return now() - (Observer(".").now_ns() - now_ns) // 1000


def first_index(segment: str) -> int:
    return int(segment.removesuffix(".wal").partition("-")[2], 16)


class Replay:
    """Follows one journal, from the disk as it is now. Its methods yield what is wrong."""

    def __init__(self, disk: str, now_ns: int) -> None:
        self.disk = disk
        self.inodes: dict[int, Inode] = {}
        self.root = durable.load(pathlib.Path(disk), self.inodes)
        self.log = Facts()  # all that has been durable in the WAL
        self.reader = NoteReader(self.log)
        self.segments: set[Inode] = set()  # those with a durable path
        self.growth: list[TimedIndex] = []  # of log.index
        self.early_commits: list[TimedIndex] = []  # announced, but not durable on this disk
        self.inherited: list[Inode] = []  # the segments that rule 4 has yet to check
        self.made: list[tuple[Inode, str]] = []  # the parents and names of new directories
        self.started = 0  # the position at which the last process began
        self.find_segments(now_ns)
        self.first_snapshot = self.log.snapshot  # a repair of the WAL may cut it off
        self.last_snapshot = self.log.snapshot  # written, and perhaps not durable

    def step(self, record: Record) -> Iterator[str]:
        inode = self.inodes.get(record.inode)
        if record.kind == power_cut.SEND:
            yield from self.send(record)
        elif record.kind == power_cut.START:
            self.start(record)
        elif record.kind == power_cut.NOTE:
            self.reader.read(record)
        elif not inode:  # it is not below the disk's folder
            return
        elif record.kind == power_cut.DATA:
            yield from self.write(inode, record)
        elif record.kind == power_cut.RESIZE:
            inode.resize(record.offset)
        elif record.kind in (power_cut.SYNC, power_cut.FAILED_SYNC):
            self.sync(inode, record)
        elif record.kind in (power_cut.CREATE, power_cut.MOVE, power_cut.REMOVE_DIRECTORY):
            yield from self.change_name(inode, record)

    def find(self, path: str) -> Inode | None:
        """path: relative to the disk."""
        inode = self.root
        for name in pathlib.PurePath(path).parts:
            if name not in inode.names:
                return None
            inode = inode.names[name]
        return inode

    def start(self, record: Record) -> None:
        self.started = record.position
        self.excuse_directories(record)
        files = self.root.below(durable=False)
        self.inherited = [inode for name, inode in files if name.endswith(".wal")]

    def excuse_directories(self, record: Record) -> None:
        """dirs_make() syncs a new directory once. Nobody repeats that after a kill or an error."""
        for folder, name in self.made:
            if name in folder.names:
                folder.durable_names[name] = folder.names[name]
        self.find_segments(record.now_ns)

    def sync(self, inode: Inode, record: Record) -> None:
        had_new_names = bool(inode.unsynced_names)
        inode.sync(record)
        if had_new_names and record.kind == power_cut.FAILED_SYNC:
            self.excuse_directories(record)
        elif had_new_names:
            self.find_segments(record.now_ns)
        elif inode in self.segments:
            self.add_to_log(inode, record.now_ns)

    def find_segments(self, now_ns: int) -> None:
        for name, inode in self.root.below(durable=True):
            if name.endswith(".wal") and inode not in self.segments:
                self.segments.add(inode)
                self.add_to_log(inode, now_ns)

    def add_to_log(self, segment: Inode, now_ns: int) -> None:
        self.log.add(segment.durable)
        segment.durable.batches.clear()
        self.reader.synced(now_ns)
        self.growth.append(TimedIndex(now_ns, self.log.index))

    def write(self, inode: Inode, record: Record) -> Iterator[str]:
        facts = inode.write(record).facts
        if inode.is_commit(record) and inode in map(self.find, (ETCD_DATABASE, STORE_DATABASE)):
            if any(write.start >= durable.META_BYTES for write in inode.unsynced):
                yield "committed a transaction of its database before the pages were durable"
            if any(write.start < durable.META_BYTES for write in inode.dropped):
                yield "committed a transaction, though a failed sync had dropped the last commit"
            yield from self.check_applied(inode)
        if facts and facts.snapshot > self.last_snapshot:
            self.last_snapshot = facts.snapshot
            yield from self.check_snapshot(facts.snapshot)

    def check_applied(self, database: Inode) -> Iterator[str]:
        has_wal = bool(self.segments)  # a restore writes the database first
        if has_wal and database.committed_index > self.log.index:
            yield f"had entry {database.committed_index} in its database, {self.durable_end()}"

    def durable_end(self) -> str:
        return f"while its WAL was durable only up to entry {self.log.index}"

    def applied_for(self, snapshot: int, by_durable_names: bool) -> int:
        """The durable index of the database that a start from this snapshot record would use."""
        names = ("db", f"received-{snapshot:016x}.db")
        databases = [inode for name, inode in self.root.below(by_durable_names) if name in names]
        return max((inode.durable.applied for inode in databases), default=0)

    def check_database_stays(self, change: str) -> Iterator[str]:
        index = self.log.snapshot
        is_needed = index > self.first_snapshot and self.find(os.path.dirname(ETCD_DATABASE))
        if is_needed and self.applied_for(index, by_durable_names=False) < index:
            yield f"{change}, and then had no database for the snapshot record of entry {index}"

    def check_snapshot(self, index: int) -> Iterator[str]:
        applied = self.applied_for(index, by_durable_names=True)
        if applied < index and self.find(ETCD_DATABASE):
            yield (
                f"wrote the snapshot record for entry {index} to its WAL, "
                f"while its database was durable only up to entry {applied}"
            )

    def change_name(self, folder: Inode, record: Record) -> Iterator[str]:
        path, source, _ = os.fsdecode(bytes(record.payload)).split("\0")
        name = os.path.basename(path)
        if record.kind == power_cut.CREATE:
            self.inodes[record.offset] = Inode(name)
            folder.set_name(name, self.inodes[record.offset], record.position)
            if record.size:
                self.made.append((folder, name))
        elif source:
            yield from self.rename(os.path.relpath(source, self.disk), folder, name, record)
        else:
            folder.set_name(name, None, record.position)
            if name.endswith(".wal"):
                yield from self.check_purge(folder, name)
            yield from self.check_database_stays(f"removed {name}")

    def rename(self, source: str, folder: Inode, name: str, record: Record) -> Iterator[str]:
        moved = self.find(source)
        old_folder = self.find(os.path.dirname(source))
        if not moved or not old_folder:
            return
        if not moved.is_synced():
            yield f"renamed {source} to {name} before its contents were durable"
        if name.endswith(".wal"):
            for other, segment in folder.names.items():
                if other.endswith(".wal") and not segment.is_synced():
                    yield f"began the segment {name} before {other} was durable"
        if name == "db":
            yield from self.check_applied(moved)
        old_folder.set_name(os.path.basename(source), None, record.position)
        folder.set_name(name, moved, record.position)
        yield from self.check_database_stays(f"renamed {source} to {name}")

    def check_purge(self, folder: Inode, removed: str) -> Iterator[str]:
        firsts = [first_index(name) for name in folder.names if name.endswith(".wal")]
        if firsts and min(firsts) > self.log.snapshot + 1:
            yield (
                f"removed the segment {removed}, with the entries before {min(firsts)}, "
                f"while its last durable snapshot record was for entry {self.log.snapshot}"
            )

    def send(self, record: Record) -> Iterator[str]:
        for frame in FRAME.finditer(record.payload):
            if self.inherited:
                yield from self.check_inherited()
            kind = ord(frame[2])
            end = frame.end() + ord(frame[1])
            if kind in CHECKED_TYPES and end <= len(record.payload):
                message = wal.decode(bytes(record.payload[frame.end() : end]))
                yield from self.check_message(kind, message, record.now_ns)

    def check_inherited(self) -> Iterator[str]:
        """A start removes the remains of a WAL whose creation was interrupted."""
        kept = [inode for _, inode in self.root.below(durable=False) if inode in self.inherited]
        writes = [write for each in kept for write in each.unsynced + each.dropped]
        if any(write.position < self.started for write in writes):
            yield "sent a Raft message before the WAL that it had read at its start was durable"
        self.inherited = []

    def check_message(self, kind: int, message: wal.Message, now_ns: int) -> Iterator[str]:
        if message.get(REJECT):
            return
        term = wal.number(message, TERM)
        if kind == MSG_HEARTBEAT:
            commit = wal.number(message, COMMIT)
            if commit > self.log.index:
                self.early_commits.append(TimedIndex(now_ns, commit))
        elif kind == MSG_VOTE:
            if term >= self.log.term and (term, wal.number(message, FROM)) not in self.log.votes:
                yield f"asked for votes in term {term} before its vote was durable"
        elif kind == MSG_VOTE_RESP:
            candidate = wal.number(message, TO)
            if term >= self.log.term and (term, candidate) not in self.log.votes:
                yield f"sent its vote for {candidate:x} in term {term} before the vote was durable"
        elif wal.number(message, INDEX) > self.log.index:
            yield f"acknowledged entry {wal.number(message, INDEX)}, {self.durable_end()}"
        elif term > self.log.term:
            yield f"acknowledged entries in term {term} before that term was durable"


class DiskCheck:
    """Replays each journal of a host when it ends."""

    def __init__(self, host: Host) -> None:
        self.host = host
        self.replays: list[Replay] = []
        self.findings: list[tuple[int, str]] = []  # with the time of the simulation
        host.before_journal = self.begin
        host.after_journal = self.replay

    def begin(self) -> None:
        self.replays.append(Replay(self.host.disk, Observer(".").now_ns()))

    def replay(self) -> None:
        journal = pathlib.Path(self.host.journal, "journal").read_bytes()
        for record in power_cut.records(journal):
            for what in self.replays[-1].step(record):
                self.findings.append((record.now_ns, what))

    def had(self, wanted: TimedIndex) -> bool:
        """Whether an entry of that index had been durable by then."""
        growth = (each for replay in self.replays for each in replay.growth)
        return any(each.entry >= wanted.entry and each.now_ns <= wanted.now_ns for each in growth)

    def check_commits(self, checks: list["DiskCheck"]) -> None:
        for replay in self.replays:
            for commit in replay.early_commits:
                if sum(check.had(commit) for check in checks) < 2:
                    what = f"committed entry {commit.entry} before it was durable at a quorum"
                    self.findings.append((commit.now_ns, what))


class DiskChecks:
    """For the simulated machines that have journals. Requires: none has started a process."""

    def __init__(self, machines: Mapping[str, object]) -> None:
        self.checks = [DiskCheck(host) for host in machines.values() if isinstance(host, Host)]

    def add(self, host: Host) -> None:
        self.checks.append(DiskCheck(host))

    def of(self, host: Host) -> DiskCheck:
        return next(check for check in self.checks if check.host is host)

    def finish(self) -> list[Violation]:
        """Returns: the first violation of each member. Requires: all processes have ended."""
        for check in self.checks:
            if check.host.has_records():
                check.replay()

        violations = []
        for check in self.checks:
            check.check_commits(self.checks)
            if check.findings:
                now_ns, what = min(check.findings, key=lambda finding: finding[0])
                at = time_of(now_ns)
                name = check.host.name
                violations.append(Violation(SYNCED, f"member {name} {what}", at, name))
        return sorted(violations, key=lambda violation: violation.at)
