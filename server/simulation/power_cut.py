# SPDX-License-Identifier: Apache-2.0
"""A power cut: it undoes changes to files that were not synced, by the journal that disk.c writes.

- Each sector of 512 bytes keeps one of the contents that it has had since the last sync of its file.
- The changes of a file's size survive up to some point. So do the changes of names, on the whole disk.
- A sync of a directory makes its names durable, and all earlier changes of names.
- After a failed sync, Linux marks the pages as clean. So no later sync writes them, unless they change again."""

import os
import random
import shutil
import struct
from collections import defaultdict
from collections.abc import Callable, Iterator
from typing import BinaryIO, NamedTuple

SECTOR = 512
PAGE = 4096
HEAD = struct.Struct("6Q")  # struct record

# `length` bytes were written at `offset` of a file that had `size`; the payload was there before
(
    WRITE,
    CUT_OFF,  # the payload was at `offset`, and the next RESIZE cuts it off
    RESIZE,  # from `size` to `offset`
    SYNC,  # of the records before position `offset`
    FAILED_SYNC,
    CREATE,  # a file or a directory
    MOVE,  # a rename or an unlink
    REMOVE_DIRECTORY,
) = range(8)


class Record(NamedTuple):
    """One change, or a sync."""

    position: int  # in the journal
    kind: int
    inode: int
    offset: int
    length: int
    size: int
    payload: memoryview

    def pieces(self, unit: int) -> Iterator[tuple[int, int, bytes]]:
        """For each sector or page that the change touches: its number, and the offset and old bytes
        of the part."""
        at = self.offset
        end = self.offset + self.length
        while at < end:
            stop = min(end, (at // unit + 1) * unit)
            yield (
                at // unit,
                at,
                bytes(self.payload[at - self.offset : stop - self.offset]).ljust(stop - at, b"\0"),
            )
            at = stop


class File:
    """The changes of a file that are not on the disk."""

    def __init__(self) -> None:
        self.unsynced: list[Record] = []
        # by failed syncs: the offsets and old bytes, by page
        self.dropped: dict[int, list[tuple[int, bytes]]] = {}

    def sync(self, record: Record) -> None:
        covered = [r for r in self.unsynced if r.position < record.offset]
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
        all_lost = min(
            (r.position for r in self.unsynced if r.kind == CUT_OFF and r.position >= sizes_lost),
            default=1 << 64,
        )
        sector_lost: dict[int, int] = defaultdict(first_lost)
        for change in reversed(self.unsynced):
            for sector, offset, old in change.pieces(SECTOR):
                if (
                    change.position >= all_lost
                    or change.kind == WRITE
                    and change.position >= sector_lost[sector]
                ):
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
        *fields, payload_length = HEAD.unpack_from(journal, position)
        start = position + HEAD.size
        yield Record._make((position, *fields, view[start : start + payload_length]))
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


def chooser(changes: list[Record], rng: random.Random) -> Callable[[], int]:
    """How a file or the names lose their changes: all of them, all from one point on, or each
    sector differently."""
    # A truncation is one change, however many records the holes of the real file have made of it.
    positions = [
        change.position
        for before, change in zip([None, *changes], changes)
        if not (before and before.kind == CUT_OFF)
    ] + [1 << 64]
    choices = rng.choice(([0], [rng.choice(positions)], positions))
    return lambda: rng.choice(choices)


def cut_power(disk: str, journal_folder: str, rng: random.Random) -> None:
    """Requires: no process uses the files below `disk`. Afterwards the journal is empty."""
    files: dict[int, File] = defaultdict(File)
    names: list[Record] = []
    with open(f"{journal_folder}/journal", "rb") as journal:
        for record in records(journal.read()):
            if record.kind in (SYNC, FAILED_SYNC):
                if record.inode in files:
                    files[record.inode].sync(record)
                elif record.kind == SYNC:
                    del names[
                        : max(
                            (
                                i + 1
                                for i, name in enumerate(names)
                                if name.inode == record.inode and name.position < record.offset
                            ),
                            default=0,
                        )
                    ]
            elif record.kind in (WRITE, CUT_OFF, RESIZE):
                files[record.inode].unsynced.append(record)
            else:
                names.append(record)
    names_lost = chooser(names, rng)()
    for change in reversed(names):
        if change.position >= names_lost:
            undo_name(change)
    for path in sorted(
        os.path.join(folder, name) for folder, _, found in os.walk(disk) for name in found
    ):
        changes = files[os.stat(path).st_ino]
        with open(path, "r+b", buffering=0) as file:
            changes.undo(file, chooser(changes.unsynced, rng))
    shutil.rmtree(journal_folder)
    os.mkdir(journal_folder)
