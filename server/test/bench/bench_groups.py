# SPDX-License-Identifier: Apache-2.0
"""The cost of many Raft groups: three nodes of bin/raftstore with 1, 100 and 10,000 ranges.

    python3 -B -m server.test.bench.bench_groups [OPTION...] [RANGES...]

Each node has a fresh directory, fsync on. The table has medians of --rounds, with the least and the
greatest value behind them. Processor time and memory are the maximum of the three nodes."""

import argparse
import functools
import json
import math
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time

from server.test import http1
from server.test.bench.compare import ROOT, cpu_seconds, free_port
from server.test.bench.rounds import Metrics, summary
from server.test.waiting import until

NODES = "abc"
LINKS = 6  # one from each node to each other node
REST = 10  # seconds without requests
STEP = 0.01  # seconds between two polls

Results = dict[str, dict[int, list[float]]]  # by metric and by the number of ranges


class Node:
    """One process, and its metrics."""

    def __init__(self, command: list[str], port: int):
        self.port = port
        self.process = subprocess.Popen(
            command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        )

    def reports(self, name: str, value: int) -> bool:
        """Whether the node answers, and a metric has this value."""
        try:
            return self.count(name) == value
        except OSError:
            if self.process.poll() is not None:
                raise SystemExit("a node of bin/raftstore has ended") from None
            return False

    def count(self, name: str) -> int:
        page = http1.request(f"http://127.0.0.1:{self.port}/metrics", timeout=10)
        found = re.search(rf"^raftstore_{name} (\d+)$", page.text, re.M)
        if not found:
            raise ValueError(f"/metrics has no {name}")
        return int(found[1])

    def cpu(self) -> float:
        return cpu_seconds(self.process.pid)

    def memory(self) -> int:
        """The resident bytes, including mapped files."""
        status = pathlib.Path(f"/proc/{self.process.pid}/status").read_text(encoding="ascii")
        return int(re.findall(r"VmRSS:\s*(\d+)", status)[0]) * 1024

    def kill(self) -> None:
        self.process.send_signal(signal.SIGKILL)
        self.process.wait()


class Cluster:
    """Three nodes."""

    def __init__(self, program: str, load: str, ranges: int, scratch: str):
        self.load = load
        self.ranges = ranges
        self.keys = max(ranges, 1000)
        urls = ",".join(f"{name}=http://127.0.0.1:{free_port()}" for name in NODES)
        self.nodes = []
        for name in NODES:
            port = free_port()
            command = [
                program,
                f"--name={name}",
                f"--data-dir={scratch}/{name}",
                f"--initial-cluster={urls}",
                f"--initial-ranges={ranges}",
                f"--listen-client-urls=http://127.0.0.1:{port}",
            ]
            self.nodes.append(Node(command, port))

    def wait_for(self, count: str, value: int) -> None:
        """Waits until a metric has this value at all nodes."""
        for node in self.nodes:
            until(functools.partial(node.reports, count, value), seconds=math.inf, pause=STEP)

    def total(self, count: str) -> int:
        return sum(node.count(count) for node in self.nodes)

    def put(self, requests: int, clients: int, node: int = 0) -> Metrics:
        """Puts to all ranges in turn, by one node."""
        command = [self.load, f"--requests={requests}", f"--clients={clients}"]
        command += [f"--keys={self.keys}", "spread", f"127.0.0.1:{self.nodes[node].port}"]
        done = subprocess.run(command, capture_output=True, check=False, text=True)
        if done.returncode:
            raise SystemExit(f"wrong answers: {done.stderr}")
        return json.loads(done.stdout)


def measure_at_rest(cluster: Cluster) -> Metrics:
    cluster.wait_for("awake", 0)
    cpu_before = {node: node.cpu() for node in cluster.nodes}
    batches_before = cluster.total("batches_sent_total")
    messages_before = cluster.total("messages_sent_total")
    time.sleep(REST)

    cpu = max(node.cpu() - cpu_before[node] for node in cluster.nodes)
    memory = max(node.memory() for node in cluster.nodes)
    batches = cluster.total("batches_sent_total") - batches_before
    messages = cluster.total("messages_sent_total") - messages_before
    return {
        "at rest: % of a core": 100 * cpu / REST,
        "at rest: MB of memory": memory / 1e6,
        "at rest: messages/s between two nodes": batches / REST / LINKS,
        "at rest: words of groups/s": messages / REST,
    }


def measure_puts(cluster: Cluster, requests: int, clients: int) -> Metrics:
    syncs_before = cluster.total("log_syncs_total")
    result = cluster.put(requests, clients)
    syncs = cluster.total("log_syncs_total") - syncs_before
    return {
        f"{clients} clients: puts/s": result["ops"],
        f"{clients} clients: syncs of a node for a put": syncs / len(NODES) / requests,
    }


def measure(cluster: Cluster) -> Metrics:
    """All metrics, from the start of the cluster to the loss of a node."""
    began = time.monotonic()
    cluster.wait_for("ranges", cluster.ranges)
    cluster.wait_for("leaderless", 0)
    found = {"s until all have leaders": time.monotonic() - began}

    found |= measure_at_rest(cluster)
    found |= measure_puts(cluster, requests=500, clients=1)
    found |= measure_puts(cluster, requests=20000, clients=64)

    cluster.wait_for("awake", 0)
    cluster.nodes[-1].kill()
    began = time.monotonic()
    cluster.put(requests=cluster.keys, clients=256)
    found["killed: s until each range was written to"] = time.monotonic() - began
    return found


def measure_new_cluster(args: argparse.Namespace, ranges: int) -> Metrics:
    with tempfile.TemporaryDirectory(prefix="bench.") as scratch:
        cluster = Cluster(args.raftstore, args.load, ranges, scratch)
        try:
            return measure(cluster)
        finally:
            for node in cluster.nodes:
                node.kill()


def shown(values: list[float], digits: int) -> str:
    figures = summary(values)
    form = f",.{digits}f"
    return f"{figures['median']:{form}} ({figures['least']:{form}}-{figures['greatest']:{form}})"


def print_row(title: str, cells: list[str]) -> None:
    print(title.ljust(42) + "".join(cell.rjust(26) for cell in cells))


def print_table(results: Results, columns: list[int]) -> None:
    print_row("ranges", [f"{ranges:,}" for ranges in columns])
    for name, row in results.items():
        least = min(min(values) for values in row.values())
        digits = 0 if least >= 100 else 2
        print_row(name, [shown(row[ranges], digits) for ranges in columns])


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--raftstore", default=str(ROOT / "bin/raftstore"))
    parser.add_argument("--load", default=str(ROOT / "build/load"))
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--json")
    parser.add_argument("ranges", nargs="*", type=int, default=[1, 100, 10000])
    args = parser.parse_args()

    raw: Results = {}
    for number in range(1, args.rounds + 1):
        for ranges in args.ranges:
            print(f"round {number}: {ranges} ranges", file=sys.stderr)
            for name, value in measure_new_cluster(args, ranges).items():
                row = raw.setdefault(name, {})
                row.setdefault(ranges, []).append(value)

    print_table(raw, args.ranges)
    if args.json:
        pathlib.Path(args.json).write_text(json.dumps(raw, indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main()
