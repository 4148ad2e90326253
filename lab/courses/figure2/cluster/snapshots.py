# SPDX-License-Identifier: Apache-2.0
"""Snapshots: copies of the service's store, each with a file INDEX.snap.

A thread writes the file, so heartbeats continue. The Raft sees a snapshot only when its file is
durable, so saving a snapshot costs nothing."""

import asyncio
import os
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, Generic, Protocol, TypeVar

from . import records
from .events import Fault

Chunk = dict[str, Any]  # a part of a snapshot


class Snapshot(Protocol):
    index: int  # 0 until it has its last chunk

    def chunks(self) -> Iterator[Chunk]: ...

    def add_chunk(self, chunk: Chunk) -> None: ...


S = TypeVar("S", bound=Snapshot)


class Snapshots(Generic[S]):
    def __init__(self, folder: Path, saved_index: int, new_store: Callable[[], S]) -> None:
        self.folder = folder
        self.new_store = new_store
        self.stores: dict[int, S] = {}  # by index
        if saved_index:
            self._load(saved_index)
        for path in folder.glob("*.snap"):
            if path != self.path(saved_index):
                path.unlink()

    def path(self, index: int) -> Path:
        return self.folder / f"{index}.snap"

    def incomplete_path(self) -> Path:
        return self.folder / f"incomplete-{os.urandom(8).hex()}.snap"

    def add_now(self, store: S) -> None:
        """Adds a snapshot without a thread, for a service that can't wait for a Writer."""
        path = self.incomplete_path()
        for chunk in store.chunks():
            records.append(path, chunk)
        records.rename(path, self.path(store.index))
        self.stores[store.index] = store

    def _load(self, index: int) -> None:
        store = self.new_store()
        for chunk in records.read(self.path(index)):
            store.add_chunk(chunk)
        if store.index != index:
            raise Fault("damaged", self.path(index))
        self.stores[index] = store

    def release(self, index: int) -> list[Path]:
        """Forgets the snapshots before an index. Returns: the files to delete."""
        older = [each for each in self.stores if each < index]
        for each in older:
            del self.stores[each]
        return [self.path(each) for each in older]


class Writer:
    """Turns chunks into snapshots, one snapshot after the other."""

    def __init__(self, snapshots: Snapshots) -> None:
        self.snapshots = snapshots
        self.path = snapshots.incomplete_path()
        self.store = self.snapshots.new_store()

    async def add(self, chunk: Chunk) -> None:
        # Each chunk is synced: one large fsync would stall the fsync of the log.
        await asyncio.to_thread(records.append, self.path, chunk)
        self.store.add_chunk(chunk)
        index = self.store.index
        if index:
            await asyncio.to_thread(records.rename, self.path, self.snapshots.path(index))
            self.snapshots.stores[index] = self.store
            self.store = self.snapshots.new_store()

    def close(self) -> None:
        self.path.unlink(missing_ok=True)
