# SPDX-License-Identifier: Apache-2.0
"""One simulated run of bin/raftstore: its faults, its clients, and the state that it must reach."""

import signal
from itertools import chain
from typing import Mapping

from server.test.faults.check.check_requests import check_order
from server.test.faults.machines.cluster import Member, until
from server.test.faults.machines.machine import Machine
from server.test.faults.model.promises import Violation
from server.test.faults.plan.options import Options
from server.test.faults.plan.schedule import Fault
from server.test.faults.raftstore import checks, database, draw, nodes
from server.test.faults.raftstore.clients import RangeWatcher, Request, Writer, mismatches
from server.test.faults.raftstore.member_changes import Mover, slow_changes
from server.test.faults.raftstore.nodes import Range, StoreCluster
from server.test.faults.trial import Trial


class StoreTrial(Trial):
    """A Trial of bin/raftstore."""

    CLUSTER = StoreCluster
    KINDS = draw.KINDS
    MAKES = Trial.MAKES | {"replace": nodes.replace, "retire": nodes.retire}
    MAKES["slow-changes"] = slow_changes
    ROUND_KINDS = draw.ROUND_KINDS
    CHANGES = {"replace": 1, "retire": 2}
    cluster: StoreCluster
    draw_round_options = staticmethod(draw.draw_round_options)
    draw_options = staticmethod(draw.draw_options)
    draw_faults = staticmethod(draw.draw_faults)
    describe = staticmethod(draw.describe)

    def __init__(
        self, machines: Mapping[str, Machine], programs: dict[str, str], options: Options, seed: int
    ) -> None:
        super().__init__(machines, programs, options, seed)
        self.cluster.on_new_machine = self.disk_checks.add
        self.writers: list[Writer] = []
        self.watchers: list[RangeWatcher] = []
        self.ranges: list[Range] = []  # in the end
        self.databases: dict[str, dict[str, bytes]] = {}

    def run(self, faults: list[Fault], seconds: float = 0) -> str:
        summary = super().run(faults, seconds)
        return f"{summary}; ranges: {len(self.ranges)}; replaced: {len(self.cluster.replaced)}"

    def new_operator(self) -> Mover:
        return Mover(self.cluster)

    def start_clients(self) -> None:
        for node in self.cluster.nodes:
            for number in range(node.options.writers):
                self.writers.append(Writer(number, node, self.cluster, self.seed))
            self.watchers.append(RangeWatcher(node, self.cluster, self.seed))
        for client in (*self.writers, *self.watchers):
            client.start()

    def stop_clients(self, faults: list[Fault]) -> None:
        for client in (*self.writers, *self.watchers):
            client.ends.set()
        for client in (*self.writers, *self.watchers):
            client.join()
        self.history.ops = list(self.requests())

    def requests(self) -> list[Request]:
        requests = chain.from_iterable(writer.requests for writer in self.writers)
        return sorted(requests, key=lambda request: request.call)

    def collect_history(self) -> None:
        """Each node must serve all keys, and all must settle on the same ranges. Raises Stuck."""
        self.stop_clients([])
        one_per_member = {writer.member.name: writer for writer in self.writers}
        for writer in one_per_member.values():
            until(writer.read_all, lambda: "a member does not serve all keys")
        until(lambda: not self.unrest(), self.unrest)

        for node in self.cluster.nodes:
            node.signal(signal.SIGTERM)
        for node in self.cluster.nodes:
            node.stop()
            self.databases[node.name] = database.read(f"{node.host.disk}/data/db")

    def unrest(self) -> str:
        """Returns: why the cluster is not at rest yet, or ""."""
        running = [old.node_name for old in self.cluster.retired if self.cluster.must_stop(old)]
        if running:
            return f"replaced nodes do not stop: {running}"

        for place, node in enumerate(self.cluster.nodes):
            view = node.fetch_view()
            if not view:
                return f"member {node.name} does not list its ranges"
            if not self.cluster.has_moved(view):
                return f"the ranges have not moved: member {node.name} has the nodes {view.states}"

            wrong = mismatches(view.ranges)
            if wrong:
                return f"the ranges of member {node.name} have gaps or overlaps: {wrong}"

            busy = [each for each in view.ranges if not each.is_at_rest()]
            if busy:
                return f"member {node.name} has ranges that do not sleep under a leader: {busy}"

            odd = sorted(set(view.ranges) ^ set(self.ranges))
            if place > 0 and odd:
                return f"member {node.name} and the one before it have different ranges: {odd}"
            self.ranges = view.ranges
        return ""

    def try_recovery(self) -> None:
        """Only bin/etcd goes through recovery.py."""

    def read_disk(self, member: Member) -> None:
        """collect_history() has read it."""

    def end(self, member: Member) -> None:
        for old in self.cluster.retired:
            if old.name == member.name:
                old.note_end(0)
                super().end(old)
        super().end(member)

    def judge(self) -> tuple[str, list[Violation]]:
        requests = self.requests()
        verdict, wrong_order = check_order(checks.per_key(requests))
        sightings = chain.from_iterable(watcher.sightings for watcher in self.watchers)

        violations = list(checks.check_once(requests))
        for request in requests:
            violations += checks.check_scan(request)
        violations += wrong_order
        violations += checks.check_ranges(sightings, self.options.members)
        violations += checks.check_databases(self.databases, self.ranges)
        return verdict, violations
