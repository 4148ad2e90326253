# SPDX-License-Identifier: Apache-2.0
"""The nodes of bin/raftstore, and how one is replaced.

A member keeps its letter for the whole run. The nodes that take its place one after the other are
a, a2, a3, ..."""

import contextlib
import json
from typing import Callable, Iterator, Mapping, NamedTuple, Sequence

from server.simulation.simulation import HOSTS, faults_of
from server.test import crash_points
from server.test.faults.api.grpc_api import GrpcConnection
from server.test.faults.api.json_api import PORT, Connection, Message, NoAnswer, NotSent, decode
from server.test.faults.clock import SECOND_US, now
from server.test.faults.inject.inject import MS_NS, Busy, held
from server.test.faults.machines.cluster import Cluster, Member
from server.test.faults.machines.machine import Machine
from server.test.faults.machines.simulated_machine import SimulatedMachine
from server.test.faults.plan.options import Options
from server.test.faults.plan.schedule import SECONDS
from server.test.faults.storage.recorder_notes import RECORDING

OWN_POINTS = crash_points.names(raftstore=True)
AFTER_ALL_KEYS = "~"


class Range(NamedTuple):
    """A range, as a node lists it. The end "" stands for no limit."""

    start: str
    end: str
    id: str
    voters: tuple[int, ...]
    learner: int
    size: int
    leader: int
    asleep: bool

    @classmethod
    def from_json(cls, entry: Message) -> "Range":
        return cls(
            start=decode(entry["start"]),
            end=decode(entry["end"]),
            id=entry["id"],
            voters=tuple(entry["members"]),
            learner=entry["learner"],
            size=entry["bytes"],
            leader=entry["leader"],
            asleep=entry["asleep"],
        )

    def covers(self, key: str) -> bool:
        return self.start <= key < (self.end or AFTER_ALL_KEYS)

    def is_at_rest(self) -> bool:
        return self.asleep and bool(self.leader) and not self.learner


class View(NamedTuple):
    """A node's /ranges.json."""

    id: int
    states: dict[str, str]  # of all nodes that the cluster has had, by their names
    ranges: list[Range]


class Pages(Connection):
    """Gets the pages of a node: each answer is {"text": the page}."""

    def exchange(self, path: str, message: Message) -> Message:
        self.sock.sendall(f"GET {path} HTTP/1.1\r\nHost: {self.address}\r\n\r\n".encode())
        _, body = self.read_response()
        return {"text": body.decode()}

    def view(self) -> View:
        """Raises NotSent, NoAnswer."""
        text = self.ask("/ranges.json", {})["text"]
        if not text.startswith("{"):
            raise NoAnswer(text)
        page = json.loads(text)
        return View(
            id=page["self"],
            states={node["name"]: node["state"] for node in page["nodes"]},
            ranges=[Range.from_json(entry) for entry in page["ranges"]],
        )


def key_of(number: int) -> str:
    """--initial-ranges cuts at digits."""
    return f"{number:02}"


def newest_key(options: Options) -> int:
    """Ranges never merge. So clients begin with few keys and use more and more, and ranges split
    all the time."""
    keys = options.raftstore.keys
    reached = int(keys * now() / SECOND_US / SECONDS)
    return min(reached, keys - 1)


class Node(Member):
    """A member of bin/raftstore."""

    TRANSPORT = GrpcConnection
    REMOVED = "this node has been replaced"

    def __init__(self, name: str, host: Machine, program: str, options: Options) -> None:
        super().__init__(name, host, program, options)
        self.points = crash_points.CrashPoints(self.points.path, OWN_POINTS)
        self.node_name = name
        self.cluster_flags: list[str] = []  # stay as they were at the node's first start
        self.view = View(0, {}, [])  # the latest one
        self.has_gap = False  # in that view

    def environment(self) -> dict[str, str]:
        return super().environment() | {"small_limits": str(self.options.raftstore.small_limits)}

    def go_to(self, point: str) -> None:
        """The clients' writes reach all crash points."""

    def should_have_all_ranges(self) -> bool:
        """A new node lacks ranges until they have moved to it."""
        if self.node_name == self.name:
            return True
        predecessor = self.cluster_flags[-1]  # the value of --replaces
        return self.view.states.get(predecessor) == "removed"

    def page(self, path: str) -> str:
        """Raises NotSent, NoAnswer."""
        with contextlib.closing(Pages(self.host.address, 5)) as pages:
            return str(pages.ask(path, {})["text"])

    def fetch_view(self, seconds: float = 5) -> View | None:
        with (
            contextlib.closing(Pages(self.host.address, seconds)) as pages,
            contextlib.suppress(NotSent, NoAnswer),
        ):
            return pages.view()
        return None


class StoreCluster(Cluster):
    """Its members are Nodes."""

    MEMBER = Node

    def __init__(
        self,
        machines: Mapping[str, Machine],
        programs: dict[str, str],
        options: Options,
        more_flags: Sequence[str] = (),
    ) -> None:
        self.replaced: list[str] = []  # names of nodes
        self.newest: Node | None = None  # the latest successor
        self.retired: list[Node] = []  # nodes that were replaced while they ran
        self.on_new_machine: Callable[[SimulatedMachine], None] = lambda _: None

        for faults in map(faults_of, range(1, HOSTS)):  # of the spare machines, too
            faults.preempt_per_mille = options.preempt_per_mille
            faults.preempt_max_ns = options.preempt_max_ms * MS_NS
            faults.sync_delay_ns = options.raftstore.sync_ms * MS_NS
            for link in faults.links[1:]:
                link.delay_ns = options.raftstore.latency_ms * MS_NS
        super().__init__(machines, programs, options, more_flags)

    @property
    def nodes(self) -> list[Node]:
        return [member for member in self.members.values() if isinstance(member, Node)]

    def with_retired(self) -> list[Member]:
        return [*self.nodes, *self.retired]

    def everybody(self) -> str:
        """The successor of a single node must name that node."""
        nodes = self.nodes
        if len(nodes) == 1:
            nodes += self.retired[-1:]
        return ",".join(f"{node.node_name}={node.peer_url}" for node in nodes)

    def flags(self, member: Member) -> list[str]:
        assert isinstance(member, Node)
        options = member.options
        store = member.options.raftstore
        if not member.cluster_flags:
            member.cluster_flags = ["--initial-cluster", self.everybody()]

        flags = ["--name", member.node_name, "--data-dir", f"{member.host.disk}/data"]
        flags += member.cluster_flags
        flags += ["--listen-client-urls", f"http://{member.host.address}:{PORT}"]
        return flags + [
            f"--heartbeat-interval={options.heartbeat_ms}",
            f"--election-timeout={options.election_ms}",
            f"--initial-ranges={store.initial_ranges}",
            f"--range-bytes={store.range_bytes}",
            f"--log-bytes={store.log_bytes}",
            f"--move-bytes={store.move_bytes}",
        ]

    def leader(self) -> Member | None:
        """The first node that reports that it leads the range of the newest key."""
        for node in self.nodes:
            view = node.fetch_view(0.5)
            key = key_of(newest_key(node.options))
            if view and any(each.covers(key) and each.leader == view.id for each in view.ranges):
                return node
        return None

    def has_moved(self, view: View) -> bool:
        """Reports whether a node sees the ranges on the current nodes, and on no others."""
        return all(view.states.get(name) == "removed" for name in self.replaced)

    def must_stop(self, old: Node) -> bool:
        """Whether a replaced node still runs, although it knows enough nodes that can confirm its
        removal. Otherwise the manual leaves it to the operator."""
        if not old.runs():
            return False
        view = old.fetch_view()
        if not view:
            return True
        known = [node for node in self.nodes if node.node_name in view.states]
        if view.states.get(old.node_name) == "removed":
            return bool(known)
        return 2 * len(known) > len(self.nodes)

    def check_can_lose(self, node: Node) -> None:
        """While ranges move, the manual allows only the loss of the new node. Raises Busy."""
        if node.failing_disks:  # that fault will restart the node
            raise Busy

        has_moved = all(self.has_moved(other.view) for other in self.nodes)
        if has_moved and not any(old.runs() for old in self.retired):
            return

        peers = [other for other in self.nodes if other is not node]
        is_known = all(node.node_name in peer.view.states for peer in peers)
        if node is not self.newest or not is_known or not peers:
            raise Busy

    def name_successor(self, node: Node, old: str) -> None:
        self.replaced.append(old)
        generation = int(old[1:] or 1) + 1
        node.node_name = f"{node.name}{generation}"
        node.cluster_flags = ["--initial-cluster", self.everybody(), "--replaces", old]
        node.view = View(0, {}, [])
        self.newest = node


@contextlib.contextmanager
def replace(cluster: StoreCluster, node: Node) -> Iterator[None]:
    if len(cluster.nodes) < 3:  # the others would have no majority
        raise Busy
    with held(node.lock):
        cluster.check_can_lose(node)
        node.kill()
        node.host.clear_disk()
        cluster.name_successor(node, node.node_name)
        yield
        cluster.start(node)


@contextlib.contextmanager
def retire(cluster: StoreCluster, old: Node) -> Iterator[None]:
    number = len(cluster.members) + len(cluster.retired) + 1
    cluster.check_can_lose(old)
    if number == HOSTS:  # no spare machine is left
        raise Busy
    # The lock is never released, so no later fault ends the old process.
    if not old.lock.acquire(blocking=False):
        raise Busy

    power_cuts = bool(old.host.simulated.journal)
    machine = SimulatedMachine(f"spare{number}", number, power_cuts)
    machine.log = old.host.log
    machine.env = dict(RECORDING) if old.options.checks_duties else {}
    cluster.on_new_machine(machine)
    new = Node(old.name, machine, old.program, old.options)
    new.died_at = old.died_at

    cluster.members[old.name] = new
    cluster.retired.append(old)
    cluster.name_successor(new, old.node_name)
    cluster.start(new)
    yield
