# SPDX-License-Identifier: Apache-2.0
"""The clients of bin/raftstore: some write and read keys, and some watch which ranges a node
has."""

import dataclasses
from typing import NamedTuple

from server.test.differential import protobuf
from server.test.faults.api import Message, NoAnswer, NotSent, Transport, decode, encode
from server.test.faults.client import Client, pair_of
from server.test.faults.clock import now
from server.test.faults.cluster import STUCK_SECONDS
from server.test.faults.grpc_api import GrpcConnection
from server.test.faults.history import Op, Pair
from server.test.faults.raftstore.nodes import Node, Pages, Range, StoreCluster, key_of, newest_key

AFTER_DIGITS = ":"
RECENT_KEYS = 5  # most requests are for so many of the newest keys
BULK_BYTES = 70_000  # nodes send a message of this size on a connection of its own
DEADLINE_EXCEEDED = 4  # a write that ends with this code has no effect
STREAM = "KV.RangeStream"


@dataclasses.dataclass
class Request(Op):
    """Its kind is put, delete, get, or stream for KV.RangeStream. It is for the keys from `key` on,
    before `end`."""

    end: str = ""  # "": only for `key`
    limit: int = 0
    # of a write: from before it
    pairs: list[tuple[str, Pair]] = dataclasses.field(default_factory=list)
    count: int = 0
    more: bool = False

    def covers(self, key: str) -> bool:
        return self.key <= key < self.end if self.end else key == self.key


class Sighting(NamedTuple):
    """A node has listed a gap or an overlap between two of its ranges."""

    member: str
    node: str
    start: str  # of a gap: before its end; of an overlap: after it
    end: str
    call: int
    ret: int


class StoreConnection(GrpcConnection):
    """Also takes the path STREAM, and joins the pieces of its answer."""

    def exchange(self, path: str, message: Message) -> Message:
        if path != STREAM:
            return super().exchange(path, message)
        grpc_path, request, response = protobuf.METHODS["RangeStream"]
        self.open(grpc_path, self.seconds)
        self.send(protobuf.encode(request, message), last=True)
        self.wait_for_end()
        pieces = [protobuf.decode(response, self.receive(), as_json=True)["range_response"]]
        while self.data:
            pieces.append(protobuf.decode(response, self.receive(), as_json=True)["range_response"])
        return {**pieces[-1], "kvs": [pair for piece in pieces for pair in piece.get("kvs", [])]}


class NodeClient(Client):
    """Stays with a node that is replaced for as long as that node accepts connections."""

    TRANSPORT: type[Transport] = StoreConnection

    def __init__(self, name: str, node: Node, cluster: StoreCluster, seed: int) -> None:
        super().__init__(name, node, seed)
        self.cluster = cluster
        self.use_current_node()

    def use_current_node(self) -> None:
        self.connection.close()
        self.node = next(node for node in self.cluster.nodes if node.name == self.member.name)
        self.connection = self.TRANSPORT(
            self.node.host.address, self.node.options.request_timeout_ms / 1000
        )

    def step(self) -> None:
        raise NotImplementedError


class Writer(NodeClient):
    """Writes, deletes and reads keys, one or many at a time."""

    def __init__(self, number: int, node: Node, cluster: StoreCluster, seed: int) -> None:
        super().__init__(f"{node.name}{number}", node, cluster, seed)
        self.requests: list[Request] = []
        # value that was written
        self.last = (ord(node.name) - ord("a") + 1) * 10_000_000 + number * 1_000_000

    def step(self) -> None:
        request = self.draw()
        if not self.ask(request):
            self.ends.wait(0.1)
        self.ends.wait(self.rng.uniform(0, self.node.options.think_ms / 1000))

    def draw(self) -> Request:
        kind, many = self.rng.choices(
            (
                ("put", False),
                ("get", False),
                ("get", True),
                ("stream", True),
                ("delete", False),
                ("delete", True),
            ),
            (60, 20, 11, 4, 3, 2),
        )[0]
        newest = newest_key(self.node.options)
        first = self.rng.randint(
            max(0, newest + 1 - RECENT_KEYS) if self.rng.random() < 0.85 else 0, newest
        )
        request = Request(self.name, self.node.name, kind, key_of(first), now())
        if kind == "put":
            self.last += 1
            request.value = self.last
        if many:
            end = first + self.rng.randint(2, 4 if kind == "delete" else 12)
            request.end = key_of(end) if end < 100 else AFTER_DIGITS
            request.limit = 0 if kind == "delete" else self.rng.choice((0, 0, 1, 3))
        return request

    def read_all(self) -> bool:
        self.use_current_node()
        self.connection.seconds = STUCK_SECONDS
        return self.ask(
            Request(self.name, self.node.name, "get", key_of(0), now(), end=AFTER_DIGITS)
        )

    def ask(self, request: Request) -> bool:
        """Returns: whether it was answered."""
        try:
            answer, found = self.exchange(request)
        except NotSent:
            self.use_current_node()
            return False
        except NoAnswer as err:
            request.error = str(err)
            request.refused = now() if err.code == DEADLINE_EXCEEDED else None
        else:
            request.ret = now()
            request.revision = int(answer["header"].get("revision", 0))
            request.pairs = [(decode(each["key"]), pair_of(each)) for each in found]
            request.count = int(answer.get("count", answer.get("deleted", 0)))
            request.more = answer.get("more", False)
        self.requests.append(request)
        return request.ret is not None

    def exchange(self, request: Request) -> tuple[Message, list[Message]]:
        """Returns: the answer, and its pairs."""
        keys: Message = {
            "key": encode(request.key),
            **({"range_end": encode(request.end)} if request.end else {}),
        }
        if request.kind == "put":
            answer = self.connection.ask(
                "/v3/kv/put", {**keys, "value": self.text_of(request.value), "prev_kv": True}
            )
            return answer, [answer["prev_kv"]] if "prev_kv" in answer else []
        if request.kind == "delete":
            answer = self.connection.ask("/v3/kv/deleterange", {**keys, "prev_kv": True})
            return answer, answer.get("prev_kvs", [])
        answer = self.connection.ask(
            STREAM if request.kind == "stream" else "/v3/kv/range",
            {**keys, "limit": str(request.limit)},
        )
        return answer, answer.get("kvs", [])

    def text_of(self, value: int) -> str:
        options = self.node.options
        bulk = options.large_values and value % 32 == 0
        return encode(
            str(value).ljust(
                BULK_BYTES if bulk else self.rng.randint(1, options.raftstore.value_bytes)
            )
        )


class RangeWatcher(NodeClient):
    """Lists a node's ranges again and again, and more often while any node has a gap between
    two."""

    TRANSPORT = Pages

    def __init__(self, node: Node, cluster: StoreCluster, seed: int) -> None:
        super().__init__(f"{node.name}-ranges", node, cluster, seed)
        self.sightings: list[Sighting] = []

    def step(self) -> None:
        ticks = 0.5 if any(node.has_gap for node in self.cluster.nodes) else self.rng.uniform(1, 4)
        self.ends.wait(ticks * self.node.options.heartbeat_ms / 1000)
        if self.node not in self.cluster.nodes:
            self.use_current_node()
        assert isinstance(self.connection, Pages)
        call = now()
        name = self.node.node_name
        try:
            view = self.connection.view()
        except (NotSent, NoAnswer):
            return
        if self.node.node_name != name:
            return
        self.node.view = view
        # A new node lacks ranges until they have moved to it.
        complete = (
            not self.node.node_name[1:] or view.states.get(self.node.cluster_flags[-1]) == "removed"
        )
        found = [
            Sighting(self.node.name, name, start, end, call, now())
            for start, end in mismatches(view.ranges)
            if complete or start > end
        ]
        self.node.has_gap = bool(found)
        self.sightings += found


def mismatches(ranges: list[Range]) -> list[tuple[str, str]]:
    """The end of a range and the start of the next one, wherever they differ. "~" comes after all
    keys."""
    ends = ["", *(r.end or "~" for r in ranges)]
    starts = [*(r.start for r in ranges), "~"]
    return [(end, start) for end, start in zip(ends, starts) if end != start]
