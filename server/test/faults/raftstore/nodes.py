# SPDX-License-Identifier: Apache-2.0
"""Three nodes of bin/raftstore, and how one is replaced.

A member keeps its letter for the whole run. The nodes that take its place one after the other are
a, a2, a3, ..."""

import contextlib
import json
from typing import Iterator, Mapping, NamedTuple, Sequence

from server.simulation.simulation import HOSTS, faults_of
from server.test import crash_points
from server.test.faults.api import PORT, Connection, Message, NoAnswer, NotSent, decode
from server.test.faults.clock import now
from server.test.faults.cluster import Cluster, Member
from server.test.faults.grpc_api import GrpcConnection
from server.test.faults.inject import MS_NS, Busy, held
from server.test.faults.machine import Machine
from server.test.faults.options import Options
from server.test.faults.schedule import SECONDS
from server.test.faults.simulated_machine import SimulatedMachine

OWN_POINTS = crash_points.names(raftstore=True)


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


class View(NamedTuple):
    """A node's /ranges.json."""

    id: int
    states: dict[str, str]  # of all nodes that the cluster has had, by their names
    ranges: list[Range]


class Pages(Connection):
    """Gets the pages of a node: each answer is {"text": the page}."""

    def exchange(self, path: str, message: Message) -> Message:
        self.sock.sendall(f"GET {path} HTTP/1.1\r\nHost: {self.address}\r\n\r\n".encode())
        return {"text": self.read_response()[1].decode()}

    def view(self) -> View:
        """Raises NotSent, NoAnswer."""
        text = self.ask("/ranges.json", {})["text"]
        if not text.startswith("{"):
            raise NoAnswer(text)
        page = json.loads(text)
        return View(
            page["self"],
            {node["name"]: node["state"] for node in page["nodes"]},
            [
                Range(
                    decode(r["start"]),
                    decode(r["end"]),
                    r["id"],
                    tuple(r["members"]),
                    r["learner"],
                    r["bytes"],
                    r["leader"],
                    r["asleep"],
                )
                for r in page["ranges"]
            ],
        )


def key_of(number: int) -> str:
    """--initial-ranges cuts at digits."""
    return f"{number:02}"


def newest_key(options: Options) -> int:
    """Ranges never merge. So clients begin with few keys and use more and more, and ranges split
    all the time."""
    return min(int(options.raftstore.keys * now() / 1e6 / SECONDS), options.raftstore.keys - 1)


class Node(Member):
    """A member of bin/raftstore."""

    TRANSPORT = GrpcConnection

    def __init__(self, name: str, host: Machine, program: str, options: Options) -> None:
        super().__init__(name, host, program, options)
        self.points = crash_points.CrashPoints(self.points.path, OWN_POINTS)
        self.node_name = name
        self.cluster_flags: list[str] = []  # stay as they were at the node's first start
        self.view = View(0, {}, [])  # the latest one
        self.has_gap = False  # in that view

    def go_to(self, point: str) -> None:
        """Writes lead to all places."""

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
        self.newest: Node | None = None  # of those that have replaced another
        self.retired: list[Node] = []  # were replaced while they ran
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

    def everybody(self) -> str:
        return ",".join(f"{node.node_name}={node.peer_url}" for node in self.nodes)

    def flags(self, member: Member) -> list[str]:
        assert isinstance(member, Node)
        options = member.options
        store = member.options.raftstore
        member.cluster_flags = member.cluster_flags or ["--initial-cluster", self.everybody()]
        return [
            "--name",
            member.node_name,
            "--data-dir",
            f"{member.host.disk}/data",
            *member.cluster_flags,
            "--listen-client-urls",
            f"http://{member.host.address}:{PORT}",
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
            if view and any(
                r.start <= key < (r.end or "~") and r.leader == view.id for r in view.ranges
            ):
                return node
        return None

    def has_moved(self, view: View) -> bool:
        """Reports whether a node sees the ranges on the current nodes, and on no others."""
        return all(view.states.get(name) == "removed" for name in self.replaced)

    def check_can_lose(self, node: Node) -> None:
        """While ranges move, the manual allows only the loss of the new node. Raises Busy."""
        moved = all(self.has_moved(other.view) for other in self.nodes)
        known = all(
            node.node_name in other.view.states for other in self.nodes if other is not node
        )
        allowed = (
            moved and not any(old.runs() for old in self.retired) or node is self.newest and known
        )
        if not allowed or node.failing_disks:  # that fault will restart it
            raise Busy

    def name_successor(self, node: Node, old: str) -> None:
        self.replaced.append(old)
        node.node_name = f"{node.name}{int(old[1:] or 1) + 1}"
        node.cluster_flags = ["--initial-cluster", self.everybody(), "--replaces", old]
        node.view, self.newest = View(0, {}, []), node


@contextlib.contextmanager
def replace(cluster: StoreCluster, node: Node) -> Iterator[None]:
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
    # for ever: no later fault ends its process
    if number == HOSTS or not old.lock.acquire(blocking=False):
        raise Busy
    machine = SimulatedMachine(f"spare{number}", number, bool(old.host.simulated.journal))
    machine.log = old.host.log
    new = cluster.members[old.name] = Node(old.name, machine, old.program, old.options)
    new.died_at = old.died_at
    cluster.retired.append(old)
    cluster.name_successor(new, old.node_name)
    cluster.start(new)
    yield
