# SPDX-License-Identifier: Apache-2.0
"""The contents of a member's WAL and database after the worst power cut that POSIX allows.

Data is durable after a sync of its file, and a name after a sync of its directory. Where the model
is inexact, it takes too much for durable. So it may miss a fault, but does not invent one."""

import contextlib
import dataclasses
import os
import pathlib
import re
import struct
from typing import Iterator

from server.simulation.power_cut import SYNC, Record
from server.test.faults.storage import wal

SEGMENT = re.compile(r".*\.wal|0\.tmp")
DATABASE = re.compile(r"(.*\.)?db(\.\w+)*")  # also db.rescued.new
BATCH = b"\x08\x13\x10\x00\x18\x00"  # a MsgStorageAppend without receiver and sender

# LMDB's format. A write to one of the first two pages commits a transaction.
PAGE_BYTES = min(os.sysconf("SC_PAGE_SIZE"), 32768)
META_BYTES = 2 * PAGE_BYTES
PAGE_HEADER = struct.Struct("@P2xH2xH")  # its number, its flags, and the end of its free space
LEAF = 2
INDEX_NODE = re.compile(rb"consistent_index(.{8})", re.S)


@dataclasses.dataclass(slots=True)
class Facts:
    """The highest numbers in some data, and its votes."""

    index: int = 0  # of an entry or a snapshot record
    term: int = 0
    commit: int = 0
    snapshot: int = 0
    applied: int = 0  # the consistent index of a database
    votes: set[tuple[int, int]] = dataclasses.field(default_factory=set)  # term and candidate
    batches: list[bytes] = dataclasses.field(default_factory=list)  # the entries of bin/raftstore

    def add(self, other: "Facts") -> None:
        self.index = max(self.index, other.index)
        self.term = max(self.term, other.term)
        self.commit = max(self.commit, other.commit)
        self.snapshot = max(self.snapshot, other.snapshot)
        self.applied = max(self.applied, other.applied)
        self.votes |= other.votes
        self.batches += other.batches

    def add_record(self, kind: int, fields: wal.Message) -> None:
        if kind == wal.STATE:
            term = wal.number(fields, 1)
            self.votes.add((term, wal.number(fields, 2)))
            self.commit = max(self.commit, wal.number(fields, 3))
        elif kind == wal.ENTRY:
            term = wal.number(fields, 2)
            self.index = max(self.index, wal.number(fields, 3))
            data = fields.get(4)
            if isinstance(data, bytes) and data.startswith(BATCH):
                self.batches.append(data)
        else:
            term = wal.number(fields, 2)
            self.snapshot = max(self.snapshot, wal.number(fields, 1))
            self.index = max(self.index, self.snapshot)
            self.commit = max(self.commit, self.snapshot)
        self.term = max(self.term, term)


def facts_of_wal(data: bytes) -> Facts:
    facts = Facts()
    with contextlib.suppress(IndexError, ValueError, AssertionError):  # a record is torn
        for record in wal.records(data):
            kind = wal.number(record, 1)
            fields = record.get(3)
            if kind in (wal.ENTRY, wal.STATE, wal.SNAPSHOT) and isinstance(fields, bytes):
                facts.add_record(kind, wal.decode(fields))
    return facts


def consistent_indexes(pages: bytes | memoryview, offset: int = 0) -> Iterator[int]:
    """offset: of the pages in their file. Free space and overflow pages may have stale copies."""
    for found in INDEX_NODE.finditer(pages):
        place = found.start() % PAGE_BYTES
        start = found.start() - place
        number, flags, free_end = PAGE_HEADER.unpack_from(pages, start)
        if number * PAGE_BYTES == offset + start and flags == LEAF and place >= free_end:
            yield int.from_bytes(found[1], "big")


@dataclasses.dataclass(slots=True)
class Write:
    """A write that is not durable."""

    position: int  # in the journal
    start: int
    end: int
    facts: Facts | None


class Inode:
    """A file or a directory. Its first name tells its format."""

    def __init__(self, name: str) -> None:
        self.is_segment = bool(SEGMENT.fullmatch(name))
        self.is_database = bool(DATABASE.fullmatch(name))
        self.durable = Facts()
        self.unsynced: list[Write] = []
        self.dropped: list[Write] = []  # by failed syncs; no later sync writes them
        self.written_index = 0  # the consistent index in the last pages that had one
        self.committed_index = 0

        self.names: dict[str, Inode] = {}
        self.durable_names: dict[str, Inode] = {}
        self.unsynced_names: list[tuple[int, dict[str, Inode]]] = []  # `names` after each change

    def write(self, record: Record) -> Write:
        facts = None
        if self.is_segment:
            facts = facts_of_wal(bytes(record.payload))
        elif self.is_commit(record):
            self.committed_index = self.written_index
            facts = Facts(applied=self.committed_index)
        elif self.is_database and record.offset == 0:  # the meta pages are written again
            facts = Facts(applied=self.committed_index)
        elif self.is_database:
            indexes = consistent_indexes(record.payload, record.offset)
            self.written_index = max(indexes, default=self.written_index)

        write = Write(record.position, record.offset, record.offset + len(record.payload), facts)
        self.unsynced.append(write)
        return write

    def is_commit(self, record: Record) -> bool:
        return self.is_database and 0 < record.offset < META_BYTES

    def resize(self, size: int) -> None:
        self.unsynced = [write for write in self.unsynced if write.start < size]
        self.dropped = [write for write in self.dropped if write.start < size]

    def sync(self, record: Record) -> None:
        covered = [write for write in self.unsynced if write.position < record.offset]
        del self.unsynced[: len(covered)]
        if record.kind != SYNC:
            self.dropped += covered
            return

        for write in covered:
            if write.facts:
                self.durable.add(write.facts)
            if self.dropped:
                self.forget_dropped(write)
        while self.unsynced_names and self.unsynced_names[0][0] < record.offset:
            _, self.durable_names = self.unsynced_names.pop(0)

    def forget_dropped(self, write: Write) -> None:
        if self.is_database:  # LMDB may repeat a transaction in other pages
            self.dropped = [old for old in self.dropped if old.start < META_BYTES]
        self.dropped = [old for old in self.dropped if not write.start <= old.start < write.end]

    def set_name(self, name: str, inode: "Inode | None", position: int) -> None:
        if inode:
            self.names[name] = inode
        else:
            self.names.pop(name, None)
        self.unsynced_names.append((position, dict(self.names)))

    def is_synced(self) -> bool:
        """For a directory, this includes all that is below it."""
        if self.unsynced or self.dropped or self.unsynced_names:
            return False
        return all(inode.is_synced() for inode in self.names.values())

    def below(self, durable: bool) -> Iterator[tuple[str, "Inode"]]:
        """All that is below a directory, or all that has a durable path."""
        names = self.durable_names if durable else self.names
        for name, inode in names.items():
            yield name, inode
            if inode.names or inode.durable_names:
                yield from inode.below(durable)


def load(path: pathlib.Path, inodes: dict[int, Inode]) -> Inode:
    """Takes all that is at the path for durable, and adds it to `inodes`."""
    inode = Inode(path.name)
    inodes[path.stat().st_ino] = inode
    if path.is_dir():
        inode.names = {each.name: load(each, inodes) for each in sorted(path.iterdir())}
        inode.durable_names = dict(inode.names)
    elif inode.is_segment:
        inode.durable = facts_of_wal(path.read_bytes())
    elif inode.is_database:
        inode.durable.applied = max(consistent_indexes(path.read_bytes()), default=0)
    return inode
