# SPDX-License-Identifier: Apache-2.0
"""The clients of bin/raftstore. Some write and read keys, and some watch the ranges of a node."""

import dataclasses
from typing import NamedTuple

from server.test.differential import protobuf
from server.test.faults.api.grpc_api import GrpcConnection
from server.test.faults.api.json_api import Message, NoAnswer, NotSent, Transport, decode, encode
from server.test.faults.clients.client import Client, pair_of, value_base
from server.test.faults.clock import now
from server.test.faults.machines.cluster import STUCK_SECONDS
from server.test.faults.model.history import Op, Pair
from server.test.faults.raftstore.nodes import (
    AFTER_ALL_KEYS,
    Node,
    Pages,
    Range,
    StoreCluster,
    key_of,
    newest_key,
)

AFTER_DIGITS = ":"
MAX_KEYS = 100  # a key has two digits
RECENT_KEYS = 5  # most requests are for this many of the newest keys
BULK_BYTES = 70_000  # nodes send a message of this size on a connection of its own
DEADLINE_EXCEEDED = 4  # a write that ends with this code has no effect
STREAM = "KV.RangeStream"
# How often a request is drawn, by its kind and by whether it is for several keys.
WEIGHTS = {
    ("put", False): 60,
    ("get", False): 20,
    ("get", True): 11,
    ("stream", True): 4,
    ("delete", False): 3,
    ("delete", True): 2,
}


@dataclasses.dataclass
class Request(Op):
    """A put, delete, get or stream (KV.RangeStream) for the keys in [key, end)."""

    end: str = ""  # "": only for `key`
    limit: int = 0
    # The result of a read, or the pairs that a write has replaced.
    pairs: list[tuple[str, Pair]] = dataclasses.field(default_factory=list)
    count: int = 0
    more: bool = False

    def covers(self, key: str) -> bool:
        if self.end:
            return self.key <= key < self.end
        return key == self.key


class Sighting(NamedTuple):
    """A node has listed a gap or an overlap between two of its ranges."""

    member: str
    node: str
    start: str  # start < end is a gap, and start > end is an overlap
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

        pairs = []
        while True:
            piece = protobuf.decode(response, self.receive(), as_json=True)["range_response"]
            pairs += piece.get("kvs", [])
            if not self.data:
                return {**piece, "kvs": pairs}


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
        timeout_seconds = self.node.options.request_timeout_ms / 1000
        self.connection = self.TRANSPORT(self.node.host.address, timeout_seconds)

    def step(self) -> None:
        raise NotImplementedError


class Writer(NodeClient):
    """Writes, deletes and reads keys, one or many at a time."""

    def __init__(self, number: int, node: Node, cluster: StoreCluster, seed: int) -> None:
        super().__init__(f"{node.name}{number}", node, cluster, seed)
        self.requests: list[Request] = []
        self.last = value_base(node, number)  # the latest value that it wrote

    def step(self) -> None:
        request = self.draw()
        if not self.ask(request):
            self.ends.wait(0.1)
        self.ends.wait(self.rng.uniform(0, self.node.options.think_ms / 1000))

    def draw(self) -> Request:
        kind, many = self.rng.choices(list(WEIGHTS), list(WEIGHTS.values()))[0]
        newest = newest_key(self.node.options)
        is_recent = self.rng.random() < 0.85
        oldest = max(0, newest + 1 - RECENT_KEYS) if is_recent else 0
        first = self.rng.randint(oldest, newest)

        request = Request(self.name, self.node.name, kind, key_of(first), now())
        if kind == "put":
            self.last += 1
            request.value = self.last
        if many:
            most_keys = 4 if kind == "delete" else 12
            end = first + self.rng.randint(2, most_keys)
            request.end = key_of(end) if end < MAX_KEYS else AFTER_DIGITS
            if kind != "delete":
                request.limit = self.rng.choice((0, 0, 1, 3))
        return request

    def read_all(self) -> bool:
        self.use_current_node()
        self.connection.seconds = STUCK_SECONDS
        request = Request(self.name, self.node.name, "get", key_of(0), now(), end=AFTER_DIGITS)
        return self.ask(request)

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
        keys = {"key": encode(request.key)}
        if request.end:
            keys["range_end"] = encode(request.end)

        if request.kind == "put":
            value = self.text_of(request.value)
            answer = self.connection.ask("/v3/kv/put", {**keys, "value": value, "prev_kv": True})
            previous = [answer["prev_kv"]] if "prev_kv" in answer else []
            return answer, previous
        if request.kind == "delete":
            answer = self.connection.ask("/v3/kv/deleterange", {**keys, "prev_kv": True})
            return answer, answer.get("prev_kvs", [])

        path = STREAM if request.kind == "stream" else "/v3/kv/range"
        answer = self.connection.ask(path, {**keys, "limit": str(request.limit)})
        return answer, answer.get("kvs", [])

    def text_of(self, value: int) -> str:
        options = self.node.options
        if options.large_values and value % 32 == 0:
            size = BULK_BYTES
        else:
            size = self.rng.randint(1, options.raftstore.value_bytes)
        return encode(str(value).ljust(size))


class RangeWatcher(NodeClient):
    """Polls a node's list of ranges. It polls faster while any node has a gap in its list."""

    TRANSPORT = Pages

    def __init__(self, node: Node, cluster: StoreCluster, seed: int) -> None:
        super().__init__(f"{node.name}-ranges", node, cluster, seed)
        self.sightings: list[Sighting] = []

    def step(self) -> None:
        has_gap = any(node.has_gap for node in self.cluster.nodes)
        ticks = 0.5 if has_gap else self.rng.uniform(1, 4)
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

        found = []
        for start, end in mismatches(view.ranges):
            is_overlap = start > end
            if is_overlap or self.node.should_have_all_ranges():
                found.append(Sighting(self.node.name, name, start, end, call=call, ret=now()))
        self.node.has_gap = bool(found)
        self.sightings += found


def mismatches(ranges: list[Range]) -> list[tuple[str, str]]:
    """The end of a range and the start of the next one, wherever they differ."""
    ends = [""] + [each.end or AFTER_ALL_KEYS for each in ranges]
    starts = [each.start for each in ranges] + [AFTER_ALL_KEYS]
    return [(end, start) for end, start in zip(ends, starts, strict=True) if end != start]
