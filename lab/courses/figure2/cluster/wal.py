# SPDX-License-Identifier: Apache-2.0
"""The write-ahead log: the Raft's saved state, and the requests that its commands stand for.

Each sync appends one record with the changes since the last sync, so it is atomic. A new snapshot
begins a new segment, NUMBER.wal, whose first record has the whole log. That is cheap, because an
entry is two numbers. A request is written once, and its segment stays until a snapshot covers it.
"""

from pathlib import Path
from typing import Any

from . import records
from .events import Fault
from .interface import Entry, State

Request = Any  # plain data, which only the service understands
Commands = dict[int, tuple[int, Request]]  # by id: the index in the log, and the request


class Wal:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.state = State()
        self.log: list[Entry] = []
        self.commands: Commands = {}
        self.segments: dict[int, int] = {}  # by number: the highest index of its commands

        numbers = [int(path.stem) for path in folder.glob("*.wal") if path.stem.isdecimal()]
        if not numbers and any(folder.glob("*.snap")):
            raise Fault("damaged", folder / "*.wal")
        for number in sorted(numbers):
            self._replay(number, may_be_torn=number == max(numbers))

        self.synced_state = self.state
        self.synced_entries = 0  # the disk has this many entries at the start of self.log
        self.unsynced_commands: Commands = {}
        self.is_dirty = False
        # After kill -9, the last record may be only in the page cache.
        self._append(max(numbers, default=1))
        records.sync_folder(folder)

    def _path(self, number: int) -> Path:
        return self.folder / f"{number}.wal"

    def _note_commands(self, number: int, commands: Commands) -> None:
        indexes = [index for index, _ in commands.values()]
        self.segments[number] = max([self.segments.get(number, 0), *indexes])

    def _replay(self, number: int, may_be_torn: bool) -> None:
        for record in records.read(self._path(number), may_be_torn):
            self.state = State(**record["state"])
            self.log[record["kept"] :] = record["entries"]
            self.commands.update(record["commands"])
            self._note_commands(number, record["commands"])

    def _append(self, number: int) -> None:
        record = {
            "state": vars(self.state),
            "kept": self.synced_entries,
            "entries": self.log[self.synced_entries :],
            "commands": self.unsynced_commands,
        }
        if number in self.segments:
            records.append(self._path(number), record)
        else:
            incomplete = self.folder / "incomplete.wal"
            incomplete.unlink(missing_ok=True)
            records.append(incomplete, record)
            records.rename(incomplete, self._path(number))
        self._note_commands(number, self.unsynced_commands)
        self.synced_state = self.state
        self.synced_entries = len(self.log)
        self.unsynced_commands = {}
        self.is_dirty = False

    def add_command(self, command: int, index: int, request: Request) -> None:
        self.commands[command] = (index, request)
        self.unsynced_commands[command] = (index, request)
        self.is_dirty = True

    def save(self, state: State, kept: int, entries: list[Entry]) -> None:
        assert kept <= len(self.log)
        if state == self.state and self.log[kept:] == entries:
            return
        self.state = state
        self.log[kept:] = entries
        self.synced_entries = min(self.synced_entries, kept)
        self.is_dirty = True

    def sync(self) -> None:
        """Makes all changes durable."""
        if self.state.snapshot != self.synced_state.snapshot:
            self.synced_entries = 0
            self._append(max(self.segments) + 1)
        elif self.is_dirty:
            self._append(max(self.segments))

    def release(self, index: int) -> list[Path]:
        """Forgets the commands up to an index. Returns: the files to delete."""
        assert not self.is_dirty and index <= self.state.last_included_index
        self.commands = {key: each for key, each in self.commands.items() if each[0] > index}
        paths = []
        for number in sorted(self.segments)[:-1]:
            if self.segments[number] <= index:
                del self.segments[number]
                paths.append(self._path(number))
        return paths
