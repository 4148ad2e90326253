# SPDX-License-Identifier: Apache-2.0
"""The state machine: keys with etcd's revisions, and the latest puts, to detect duplicates."""

import dataclasses
from collections.abc import Iterator, Mapping
from typing import Any, TypedDict

from .snapshots import Chunk

REMEMBERED_PUTS = 10_000
CHUNK_BYTES = 1 << 20
ROW_BYTES = 512  # a row of a snapshot takes as much time as this many bytes of a value

# The "revision", with the "kv" that a get has found. Or an "error", which is a key of words.py.
Result = dict[str, Any]
# A run of the server that has received a request, and the request's number in that run, from 1.
Origin = tuple[int, int]


class Request(TypedDict):
    id: bytes  # the same in each retry
    origin: Origin
    key: bytes
    value: bytes | None  # None in a get


class KeyValue(TypedDict):
    """Never changed, so that snapshots can share it."""

    create_revision: int
    mod_revision: int
    version: int
    value: bytes


def size_of(request: Request) -> int:
    return len(request["key"]) + len(request["value"] or b"")


@dataclasses.dataclass
class Store:
    index: int = 0  # of the last applied entry
    revision: int = 1
    size_bytes: int = 0  # of the keys and values, and ROW_BYTES for each pair
    keys: dict[bytes, KeyValue] = dataclasses.field(default_factory=dict)
    puts: dict[bytes, int] = dataclasses.field(default_factory=dict)  # id: revision; oldest first
    origins: dict[bytes, Origin] = dataclasses.field(default_factory=dict)  # of these puts
    # By run of a server: the highest number of a put that has left `puts`.
    forgotten: dict[int, int] = dataclasses.field(default_factory=dict)

    def apply(self, request: Request) -> Result:
        self.index += 1
        if request["value"] is None:
            return {"revision": self.revision, "kv": self.keys.get(request["key"])}
        if request["id"] in self.puts:
            return {"revision": self.puts[request["id"]]}
        if self._may_be_forgotten(request):
            return {"error": "timed-out"}

        self._put(request["key"], request["value"])
        self.puts[request["id"]] = self.revision
        if "origin" in request:
            self.origins[request["id"]] = request["origin"]
        if len(self.puts) > REMEMBERED_PUTS:
            self._forget(next(iter(self.puts)))
        return {"revision": self.revision}

    def _may_be_forgotten(self, request: Mapping[str, Any]) -> bool:
        """Whether the request may be a duplicate of a put that has left `puts`."""
        if "origin" not in request:
            # An older log has the revision from before the first attempt instead.
            return bool(self.revision - request["since"] > REMEMBERED_PUTS)
        run, number = request["origin"]
        return bool(number <= self.forgotten.get(run, 0))

    def _forget(self, request_id: bytes) -> None:
        del self.puts[request_id]
        if request_id in self.origins:
            run, number = self.origins.pop(request_id)
            self.forgotten[run] = max(number, self.forgotten.get(run, 0))

    def _put(self, key: bytes, value: bytes) -> None:
        self.revision += 1
        old = self.keys.get(key)
        if not old:
            old = KeyValue(create_revision=self.revision, mod_revision=0, version=0, value=b"")
            self.size_bytes += ROW_BYTES + len(key)
        self.size_bytes += len(value) - len(old["value"])
        self.keys[key] = KeyValue(
            create_revision=old["create_revision"],
            mod_revision=self.revision,
            version=old["version"] + 1,
            value=value,
        )

    def copy(self) -> "Store":
        return dataclasses.replace(
            self,
            keys=self.keys.copy(),
            puts=self.puts.copy(),
            origins=self.origins.copy(),
            forgotten=self.forgotten.copy(),
        )

    def chunks(self) -> Iterator[Chunk]:
        """The store in parts that each take little time. Only the last has more than "keys"."""
        keys = {}
        size = 0
        for key, kv in self.keys.items():
            keys[key] = kv
            size += ROW_BYTES + len(key) + len(kv["value"])
            if size >= CHUNK_BYTES:
                yield {"keys": keys}
                keys = {}
                size = 0
        yield vars(self) | {"keys": keys}

    def add_chunk(self, chunk: Chunk) -> None:
        """Fills an empty store. Its index is 0 until the last chunk."""
        self.keys.update(chunk["keys"])
        if "index" in chunk:
            self.index = chunk["index"]
            self.revision = chunk["revision"]
            self.size_bytes = chunk["size_bytes"]
            self.puts = chunk["puts"]
            self.origins = chunk.get("origins", {})  # older snapshots lack both
            self.forgotten = chunk.get("forgotten", {})
