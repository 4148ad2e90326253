# SPDX-License-Identifier: Apache-2.0
"""One simulated run of bin/raftstore: its faults, its clients, and the state that it must reach in the end."""

import random
import signal
from typing import Mapping

from server.test.faults import inject, schedule
from server.test.faults.check_requests import check_order
from server.test.faults.cluster import Member, until
from server.test.faults.machine import Machine
from server.test.faults.options import Options, StoreOptions
from server.test.faults.promises import Violation
from server.test.faults.raftstore import checks, database, nodes
from server.test.faults.raftstore.clients import RangeWatcher, Writer, mismatches
from server.test.faults.raftstore.nodes import Range, StoreCluster
from server.test.faults.schedule import Fault, Kind
from server.test.faults.trial import Trial

# The crash points of the code that it shares with bin/etcd. The frequent ones come several times.
POINTS = 3 * ("wal_before_sync", "before_commit", "after_commit") + (
    "wal_before_cut", "wal_after_cut", "wal_after_purge", "wal_before_repair", "wal_before_save_again")
# Most of raftstore's own code runs when a node has missed messages. TCP loses them only with the connection.
WEIGHTS = {"refuse": 15, "refuse-between": 8, "refuse-one-way": 8, "kill": 10, "power": 10, "slow-link": 10,
           "slow-streams": 8, "crash": 4, "crash-power": 6, "crash-back": 4}
SHARED_OPTIONS = ("heartbeat_ms", "election_ms", "segment_bytes", "writers", "think_ms", "request_timeout_ms",
                  "large_values", "preempt_per_mille", "preempt_max_ms")


class StoreTrial(Trial):
    """A Trial of bin/raftstore."""

    CLUSTER = StoreCluster
    KINDS = {name: kind._replace(weight=WEIGHTS.get(name, kind.weight))
             for name, kind in schedule.KINDS.items() if name not in ("lead", "relearn", "defragment")} | {
        "replace": Kind("m", 8, (0.1, 3), "it loses its disk, and a new node replaces it at the same address"),
        "retire": Kind("m", 5, (0, 0), "a new node on another machine replaces it while it runs")}
    MAKES = inject.MAKES | {"replace": nodes.replace, "retire": nodes.retire}
    cluster: StoreCluster

    @classmethod
    def draw_options(cls, seed: int) -> Options:
        rng = random.Random(f"raftstore options {seed}")
        options = super().draw_options(seed)
        tick_ms, writers = options.heartbeat_ms, rng.choice((2, 5, 9))  # many of them wait for a range most of the time
        return options._replace(
            members=3,
            writers=writers,
            think_ms=tick_ms * writers * rng.choice((1, 2, 4)) // 2,
            request_timeout_ms=tick_ms * rng.choice((3, 20, 200, 200)),
            store=StoreOptions(
                initial_ranges=rng.choice((1, 1, 3, 10)),
                range_bytes=rng.choice((1024, 1024, 4096)),
                log_bytes=rng.choice((1024, 1024, 1024, 8000, 100_000)),
                move_bytes=rng.choice((1 << 20, 4 << 20, 64 << 20)),
                keys=rng.choice((10, 40, 100)),
                value_bytes=rng.choice((400, 1500)),
                latency_ms=tick_ms * rng.choice((0, 1, 2, 4)) // 10,
                sync_ms=tick_ms * rng.choice((0, 0, 1, 3)) // 10))

    @classmethod
    def draw_faults(cls, seed: int, options: Options) -> list[Fault]:
        rng = random.Random(f"raftstore points {seed}")
        return [fault._replace(words=tuple(rng.choice(POINTS) if word in schedule.POINTS else word
                                           for word in fault.words)) for fault in super().draw_faults(seed, options)]

    @classmethod
    def describe(cls, options: Options) -> str:
        shared = {name: value for name, value in options._asdict().items() if name in SHARED_OPTIONS}
        return " ".join(f"{name}={value}" for name, value in (shared | options.store._asdict()).items())

    def __init__(self, machines: Mapping[str, Machine], programs: dict[str, str], options: Options, seed: int) -> None:
        super().__init__(machines, programs, options, seed)
        self.writers: list[Writer] = []
        self.watchers: list[RangeWatcher] = []
        self.ranges: list[Range] = []  # in the end
        self.databases: dict[str, dict[str, bytes]] = {}

    def run(self, faults: list[Fault], seconds: float = 0) -> str:
        return f"{super().run(faults, seconds)}; ranges: {len(self.ranges)}; replaced: {len(self.cluster.replaced)}"

    def start_clients(self) -> None:
        for node in self.cluster.nodes:
            self.writers += [Writer(n, node, self.cluster, self.seed) for n in range(node.options.writers)]
            self.watchers.append(RangeWatcher(node, self.cluster, self.seed))
        for client in (*self.writers, *self.watchers):
            client.start()

    def stop_clients(self, faults: list[Fault]) -> None:
        for client in (*self.writers, *self.watchers):
            client.ends.set()
        for client in (*self.writers, *self.watchers):
            client.join()
            if client.error:
                raise client.error
        self.history.ops = sorted((each for writer in self.writers for each in writer.requests), key=lambda r: r.call)

    def collect_history(self) -> None:
        """Each node must serve all keys, and all must come to rest with the same ranges. Raises Stuck."""
        self.stop_clients([])
        for writer in {writer.member.name: writer for writer in self.writers}.values():
            until(writer.read_all, lambda: "a member does not serve all keys")
        until(lambda: not self.unrest(), self.unrest)
        for node in self.cluster.nodes:
            node.signal(signal.SIGTERM)
        for node in self.cluster.nodes:
            node.stop()
            self.databases[node.name] = database.read(f"{node.host.disk}/data/db")

    def unrest(self) -> str:
        """Returns: why the cluster is not at rest yet, or ""."""
        if running := [old.node_name for old in self.cluster.retired if old.runs()]:
            return f"replaced nodes do not stop: {running}"
        for place, node in enumerate(self.cluster.nodes):
            if not (view := node.fetch_view()):
                return f"member {node.name} does not list its ranges"
            if not self.cluster.has_moved(view):
                return f"the ranges have not moved: member {node.name} has the nodes {view.states}"
            if wrong := mismatches(view.ranges):
                return f"the ranges of member {node.name} have gaps or overlaps: {wrong}"
            if busy := [each for each in view.ranges if not each.asleep or not each.leader or each.learner]:
                return f"member {node.name} has ranges that do not sleep under a leader: {busy}"
            if place and (different := set(view.ranges) ^ set(self.ranges)):
                return f"member {node.name} and the one before it have different ranges: {sorted(different)}"
            self.ranges = view.ranges
        return ""

    def read_disk(self, member: Member) -> None:
        """collect_history() has read it."""

    def end(self, member: Member) -> None:
        for old in self.cluster.retired:
            if old.name == member.name:
                old.note_end(0)
                super().end(old)
        super().end(member)

    def judge(self) -> tuple[str, list[Violation]]:
        requests = sorted((each for writer in self.writers for each in writer.requests), key=lambda r: r.call)
        word, order = check_order(checks.per_key(requests))
        return word, [*checks.check_once(requests), *(found for each in requests for found in checks.check_scan(each)),
                      *order, *checks.check_ranges(each for watcher in self.watchers for each in watcher.sightings),
                      *checks.check_databases(self.databases, self.ranges)]
