# SPDX-License-Identifier: Apache-2.0
"""A power cut: it undoes changes to files that were not synced, by the journal that disk.c writes.

- Each sector of 512 bytes keeps one of the contents it has had since its file was last synced.
- The changes of a file's size survive up to some point. So do the changes of names, on the whole
  disk.
- A sync of a directory makes its names durable, and all earlier changes of names.
- After a failed sync, Linux marks the pages as clean. So no later sync writes them, unless they
  change again."""

import dataclasses
import os
import random
import shutil
import struct
from collections import defaultdict
from collections.abc import Callable, Iterator
from typing import BinaryIO

SECTOR = 512
PAGE = 4096
HEAD = struct.Struct("7Q")  # struct record
NEVER = 1 << 64  # a position after all records

# The kinds of records.
WRITE = 0  # of `length` bytes at `offset`, in a file that had `size`; the payload is the old data
CUT_OFF = 1  # the payload was at `offset`, and the next RESIZE cuts it off
RESIZE = 2  # from `size` to `offset`
SYNC = 3  # of the records before position `offset`
FAILED_SYNC = 4
CREATE = 5  # of the inode `offset`; `size` is 1 for a directory
MOVE = 6  # a rename or an unlink
REMOVE_DIRECTORY = 7
# A power cut needs none of these.
DATA = 8  # follows a WRITE; the payload is the new data at `offset`
SEND = 9  # the payload went to another host
START = 10  # of a process
NOTE = 11  # the payload is from simulation_note()


@dataclasses.dataclass(slots=True)
class Record:
    """One change, or a sync."""

    position: int  # in the journal
    kind: int
    inode: int
    offset: int
    length: int
    size: int
    payload: memoryview
    now_ns: int = 0

    def pieces(self, unit: int) -> Iterator[tuple[int, int, bytes]]:
        """For each sector or page that the change touches: its number, and the offset and old bytes
        of the part."""
        at = self.offset
        end = self.offset + self.length
        while at < end:
            number = at // unit
            stop = min(end, (number + 1) * unit)
            old = bytes(self.payload[at - self.offset : stop - self.offset])
            yield number, at, old.ljust(stop - at, b"\0")
            at = stop


class File:
    """The changes of a file that are not on the disk."""

    def __init__(self) -> None:
        self.unsynced: list[Record] = []
        # The writes that failed syncs have dropped: their offsets and old bytes, by page.
        self.dropped: dict[int, list[tuple[int, bytes]]] = {}

    def sync(self, record: Record) -> None:
        covered = [change for change in self.unsynced if change.position < record.offset]
        del self.unsynced[: len(covered)]
        if record.kind == SYNC and not self.dropped:
            return

        for change in covered:
            for page, offset, old in change.pieces(PAGE):
                if record.kind == FAILED_SYNC and change.kind == WRITE:
                    self.dropped.setdefault(page, []).append((offset, old))
                else:
                    self.dropped.pop(page, None)

    def undo(self, file: BinaryIO, first_lost: Callable[[], int]) -> None:
        """first_lost() chooses a position in the journal: the changes from there on are lost."""
        size = file.seek(0, os.SEEK_END)
        sizes_lost = first_lost()

        # Nothing that was written after a lost truncation survives.
        truncations = [change.position for change in self.unsynced if change.kind == CUT_OFF]
        lost_truncations = [position for position in truncations if position >= sizes_lost]
        all_lost = min(lost_truncations, default=NEVER)
        sector_lost: dict[int, int] = defaultdict(first_lost)

        def is_lost(change: Record, sector: int) -> bool:
            if change.position >= all_lost:
                return True
            return change.kind == WRITE and change.position >= sector_lost[sector]

        for change in reversed(self.unsynced):
            for sector, offset, old in change.pieces(SECTOR):
                if is_lost(change, sector):
                    os.pwrite(file.fileno(), old, offset)
            if change.position >= sizes_lost:
                size = change.size

        for pieces in self.dropped.values():
            for offset, old in reversed(pieces):
                os.pwrite(file.fileno(), old, offset)
        file.truncate(size)


def records(journal: bytes) -> Iterator[Record]:
    view = memoryview(journal)
    position = 0
    while position < len(journal):
        head = HEAD.unpack_from(journal, position)
        kind, inode, offset, length, size, payload_length, now_ns = head
        start = position + HEAD.size
        payload = view[start : start + payload_length]
        yield Record(position, kind, inode, offset, length, size, payload, now_ns)
        position = start + payload_length


def undo_name(change: Record) -> None:
    path, source, kept = bytes(change.payload).split(b"\0")
    if change.kind == REMOVE_DIRECTORY:
        os.mkdir(path)
    elif change.kind == CREATE and os.path.isdir(path):
        shutil.rmtree(path)
    elif change.kind == CREATE:
        os.unlink(path)
    if source:
        os.rename(path, source)
    if kept:
        os.rename(kept, path)


def chooser(changes: list[Record], rng: random.Random | None) -> Callable[[], int]:
    """How a file or the names lose their changes: all of them, all from one point on, or each
    sector differently."""
    if not rng:
        return lambda: 0

    # A truncation is one change, however many records the holes of the real file have made of it.
    positions = []
    in_truncation = False
    for change in changes:
        if not in_truncation:
            positions.append(change.position)
        in_truncation = change.kind == CUT_OFF
    positions.append(NEVER)

    everything = [0]
    one_point = [rng.choice(positions)]
    choices = rng.choice((everything, one_point, positions))
    choose = rng.choice
    return lambda: choose(choices)


def sync_names(names: list[Record], sync: Record) -> None:
    """Removes the changes that the sync of a directory has made durable."""
    durable = 0
    for count, change in enumerate(names, 1):
        if change.inode == sync.inode and change.position < sync.offset:
            durable = count
    del names[:durable]


def files_below(disk: str) -> Iterator[str]:
    for folder, _, names in os.walk(disk):
        for name in names:
            yield os.path.join(folder, name)


def unsynced_changes(journal_folder: str) -> tuple[dict[int, File], list[Record]]:
    """Returns: the changes of each file by its inode, and the changes of names."""
    files: dict[int, File] = defaultdict(File)
    names: list[Record] = []
    with open(f"{journal_folder}/journal", "rb") as journal:
        for record in records(journal.read()):
            if record.kind in (SYNC, FAILED_SYNC):
                if record.inode in files:
                    files[record.inode].sync(record)
                elif record.kind == SYNC:
                    sync_names(names, record)
            elif record.kind in (WRITE, CUT_OFF, RESIZE):
                files[record.inode].unsynced.append(record)
            elif record.kind in (CREATE, MOVE, REMOVE_DIRECTORY):
                names.append(record)
    return files, names


def cut_power(disk: str, journal_folder: str, rng: random.Random | None) -> None:
    """Without rng, all unsynced changes are lost.

    Requires: no process uses the files below `disk`. Afterwards the journal is empty."""
    files, names = unsynced_changes(journal_folder)

    first_lost = chooser(names, rng)
    names_lost = first_lost()
    for change in reversed(names):
        if change.position >= names_lost:
            undo_name(change)

    for path in sorted(files_below(disk)):
        changes = files[os.stat(path).st_ino]
        with open(path, "r+b", buffering=0) as file:
            changes.undo(file, chooser(changes.unsynced, rng))

    shutil.rmtree(journal_folder)
    os.mkdir(journal_folder)
