# SPDX-License-Identifier: Apache-2.0
"""The operator of rounds.py for bin/raftstore: it replaces nodes, and the ranges move."""

import contextlib
import threading
import time
from typing import Iterator

from server.test.faults.api.json_api import encode
from server.test.faults.clock import now
from server.test.faults.inject.inject import Busy, stall
from server.test.faults.inject.rounds import Operator
from server.test.faults.machines.cluster import Member, until
from server.test.faults.raftstore import nodes
from server.test.faults.raftstore.clients import mismatches
from server.test.faults.raftstore.nodes import Node, StoreCluster

CHANGE_POINT = "store_before_conf_change"
POLL_MS = 5


@contextlib.contextmanager
def slow_changes(cluster: StoreCluster, node: Node, milliseconds: str) -> Iterator[None]:
    """A disk that is slow all the time would stop the move before its last change."""
    ends = threading.Event()

    def delay_syncs() -> None:
        seen = node.points.passed()[CHANGE_POINT]
        while not ends.wait(POLL_MS / 1000):
            passes = node.points.passed()[CHANGE_POINT]
            if passes > seen:
                seen = passes
                with stall(cluster, node, "wal_before_sync", milliseconds):
                    time.sleep(int(milliseconds) / 1000)

    thread = threading.Thread(target=delay_syncs, daemon=True)
    with stall(cluster, node, CHANGE_POINT, str(2 * POLL_MS)):
        thread.start()
        yield
        ends.set()
        thread.join()


class Mover(Operator):
    """server/raftstore/move.h shows the configurations that a range goes through."""

    cluster: StoreCluster

    def __init__(self, cluster: StoreCluster) -> None:
        super().__init__(cluster)
        self.makes = {"replace": self.replace, "retire": self.retire}
        self.lost: set[Member] = set()  # in this round; the successor is the same object

    def voters(self) -> list[Member]:
        return list(self.cluster.nodes)

    def joining(self) -> set[Member]:
        return self.lost | {node for node in self.cluster.nodes if not node.view.id}

    def writes(self, member: Member) -> bool:
        """Deletes a key that does not exist in each range."""
        assert isinstance(member, Node)
        view = member.fetch_view()
        if not view:
            return False
        starts = [each.start for each in view.ranges]
        starts += [start for start, _ in mismatches(view.ranges)]
        requests = [{"key": encode(f"{start}!")} for start in starts]
        return all(member.try_to_ask("/v3/kv/deleterange", each, 5) for each in requests)

    def check_can_replace(self, node: Node) -> None:
        """Raises Busy."""
        if not self.may_change or node not in self.cluster.nodes:
            raise Busy

    @contextlib.contextmanager
    def replace(self, cluster: StoreCluster, node: Node) -> Iterator[None]:
        self.check_can_replace(node)
        with nodes.replace(cluster, node):
            self.lost.add(node)
            yield

    @contextlib.contextmanager
    def retire(self, cluster: StoreCluster, old: Node) -> Iterator[None]:
        self.check_can_replace(old)
        with nodes.retire(cluster, old):
            self.leaving[old] = now()
            after = set(self.voters())
            staying = after - {cluster.members[old.name]}
            self.configurations += [after | {old}, after]
            if staying:
                self.configurations.append(staying)
            yield

    def settle(self) -> None:
        for node in self.cluster.nodes:
            self.wait_for(node)
        self.lost = set()

    def wait_for(self, node: Node) -> None:
        def has_caught_up() -> bool:
            view = node.fetch_view()
            if not view or mismatches(view.ranges):
                return False
            return self.cluster.has_moved(view) and self.writes(node)

        until(has_caught_up, lambda: f"member {node.name} does not catch up: {node.view}")

    def finish(self) -> None:
        """Each place has a node at all times."""
