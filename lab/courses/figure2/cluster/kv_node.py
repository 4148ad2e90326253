# SPDX-License-Identifier: Apache-2.0
"""The node whose service is the store of store.py. It decides when a snapshot is due."""

from collections.abc import Callable
from pathlib import Path

from lab.local_cluster.member import NAMES

from . import events
from .interface import Missing, Raft
from .node import Node
from .snapshots import Writer
from .store import Request, Result, Store, size_of
from .transport import spawn

# A snapshot is due when the log is as large as the last snapshot, so a put costs the same in any
# store. An entry counts with ENTRY_BYTES more than its size, which keeps the entries few.
ENTRY_BYTES = 16 << 10
SNAPSHOT_MIN_BYTES = 200 * ENTRY_BYTES


class KvNode(Node[Store]):
    def __init__(self, me: int, folder: Path, raft: Raft, foreign_peers: list[int]) -> None:
        super().__init__(me, NAMES, folder, raft, Store)
        self.foreign_peers = foreign_peers
        self.store = self.snapshots.stores.get(self.applied_index, Store()).copy()
        self.on_result: Callable[[int, Result], None] = lambda command, result: None
        self.log_bytes = 0  # applied since the last snapshot
        self.may_snapshot = True  # not while a snapshot is written, or if the Raft takes none
        self.make_raft()

    def execute(self, command: int, request: Request) -> None:
        result = self.store.apply(request)
        self.log_bytes += ENTRY_BYTES + size_of(request)
        self.after_sync(lambda: self.on_result(command, result))

    def restore(self, store: Store) -> None:
        self.store = store.copy()
        self.log_bytes = 0

    def _flush(self) -> None:
        super()._flush()
        if self.may_snapshot and self.log_bytes >= self._log_max_bytes():
            self.may_snapshot = False
            spawn(self._make_snapshot())

    def _log_max_bytes(self) -> int:
        stores = self.snapshots.stores.values()
        size = max([SNAPSHOT_MIN_BYTES, *(store.size_bytes for store in stores)])
        # Snapshots that the Raft ignores can't be released, so each doubles the interval.
        ignored = sum(store.index > self.wal.state.snapshot for store in stores)
        return size << ignored

    async def _make_snapshot(self) -> None:
        store = self.store.copy()
        self.log_bytes = 0
        writer = Writer(self.snapshots)
        for chunk in store.chunks():
            await writer.add(chunk)
        if store.index > self.wal.state.snapshot:  # a leader's snapshot may have arrived meanwhile
            try:
                self.raft.snapshot(store.index)
            except Missing:
                events.report("needs-3d")
                return
        self.may_snapshot = True
        self._after_event()
