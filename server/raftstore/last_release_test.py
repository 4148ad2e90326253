# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: clusters
# needs: bin/raftstore
"""Upgrades a raftstore cluster of our last release node by node, while clients write."""

import itertools
import signal
from functools import partial

from server.raftstore.raftstore_test import NAMES, PROGRAM, PUT, Cluster, page
from server.test import h2, metrics, testlib
from server.test.clusters.last_release_test import build_release
from server.test.clusters.members import Refused
from server.test.clusters.writing import BaseWriters
from server.test.testlib import until

CLIENTS = 6
VALUE_BYTES = 1000
# With these limits, ranges split and the log restarts during the test.
FLAGS = ("--election-timeout=1000", "--range-bytes=50000", "--log-bytes=100000")


def value_of(key):
    return key.ljust(VALUE_BYTES, ".")


class ReleasedCluster(Cluster):
    def __init__(self):
        self.programs = dict.fromkeys(NAMES, build_release("bin/raftstore"))
        super().__init__(*FLAGS)

    def command(self, name):
        _, *flags = super().command(name)
        return [self.programs[name], *flags]

    def count(self, name, metric):
        """Returns: 0 while the node does not listen."""
        return metrics.value(page(self, name, "/metrics"), f"raftstore_{metric}_total")


class StoreWriters(BaseWriters):
    def __init__(self, cluster):
        super().__init__("load", CLIENTS)
        self.cluster = cluster

    def until(self, condition, what):
        """Fails at once if a node ends by itself."""

        def check_nodes_and_condition():
            for name, process in self.cluster.processes.items():
                assert process.poll() is None, f"{name} has ended with {process.returncode}"
            return condition()

        return until(check_nodes_and_condition, what)

    def put(self, turn, key):
        port = self.cluster.ports[NAMES[turn % len(NAMES)]]
        with h2.Connection(port, timeout=2) as client:
            try:
                answer = client.call(PUT, h2.field(1, key) + h2.field(2, value_of(key)))
            except EOFError as error:
                raise ConnectionError from error
        if answer.result != ("0", ""):
            raise Refused(answer.result)

    def outgrow_log(self):
        """Afterwards, a node that is down needs a snapshot. The first checkpoint may have begun
        before that node ended, and the second may keep entries for it."""
        count = self.cluster.count
        goals = {name: count(name, "checkpoints") + 3 for name in self.cluster.processes}

        def have_all_compacted():
            self.go_on()
            return all(count(name, "checkpoints") >= goal for name, goal in goals.items())

        self.until(have_all_compacted, "the logs do not restart")

    def check_at(self, name):
        def read():
            get = "get", f"{self.key}/", "--prefix", "--command-timeout=10s"
            status, output = self.cluster.ctl(name, *get)
            if status:
                print(f"repeat the get at {name}: {output}")
                return None
            return output.splitlines()

        lines = self.until(read, f"{name} does not answer")
        stored = dict(zip(lines[::2], lines[1::2], strict=True))
        acked = list(itertools.chain.from_iterable(self.acked))
        lost = [key for key in acked if stored.get(key) != value_of(key)]
        assert not lost, f"{name} lacks {lost[:20]}, of {len(acked)} keys"

    def check(self):
        """Only a range's leader reads its own copy, so each node stops once."""
        for name, reader in zip(NAMES, NAMES[1:] + NAMES[:1], strict=True):
            self.cluster.end(name)
            self.check_at(reader)
            self.cluster.start(name)


def upgrade(how):
    """The first upgraded node can get its snapshots only from the release."""
    with ReleasedCluster() as cluster, StoreWriters(cluster) as writers:
        writers.outgrow_log()
        for name in NAMES:
            cluster.end(name, how)
            writers.outgrow_log()
            cluster.programs[name] = PROGRAM
            cluster.start(name)
            writers.until(partial(cluster.count, name, "snapshots_installed"), "no snapshot came")
            writers.go_on()


def test_nodes_are_stopped_and_upgraded():
    upgrade(signal.SIGTERM)


def test_nodes_are_killed_and_upgraded():
    upgrade(signal.SIGKILL)


def test_the_release_runs_between_two_runs_of_this_build():
    """A release may leave KEY_LOG_SYNCED as it is, while it replaces the whole log."""
    with ReleasedCluster() as cluster, StoreWriters(cluster) as writers:
        released = cluster.programs["a"]
        for program in PROGRAM, released, PROGRAM:
            for name in NAMES:
                cluster.end(name, signal.SIGKILL)
                cluster.programs[name] = program
                cluster.start(name)
            writers.outgrow_log()


if __name__ == "__main__":
    testlib.main(globals())
