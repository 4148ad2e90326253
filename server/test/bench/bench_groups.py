#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What many Raft groups on a node cost: three nodes of bin/raftstore with 1, 100 and 10,000 ranges.

    server/test/bench/bench_groups.py [--raftstore FILE] [--load FILE] [--rounds N] [--json FILE] [RANGES...]

Each node has a fresh directory, fsync on. The table has medians of --rounds, with the least and the
greatest value behind them. Figures of a node are those of the one that has most."""

import argparse
import json
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request

from compare import ROOT, Metrics, cpu_seconds, free_port, shown, summary

NODES = "abc"
REST = 10  # seconds in which nothing is asked
STEP = 0.01


class Node:
    """One process, and what it says of itself."""

    def __init__(self, command: list[str], port: int):
        self.port = port
        self.process = subprocess.Popen(
            command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        )

    def count(self, name: str) -> int:
        with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/metrics", timeout=10) as page:
            found = re.search(rf"^raftstore_{name} (\d+)$", page.read().decode(), re.M)
        if not found:
            raise ValueError(f"/metrics has no {name}")
        return int(found[1])

    def cpu(self) -> float:
        return cpu_seconds(self.process.pid)

    def memory(self) -> int:
        """Bytes, with the parts of files that are mapped."""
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
        urls = ",".join(f"{n}=http://127.0.0.1:{free_port()}" for n in NODES)
        self.nodes = []
        for name in NODES:
            port = free_port()
            self.nodes.append(
                Node(
                    [
                        program,
                        f"--name={name}",
                        f"--data-dir={scratch}/{name}",
                        f"--initial-cluster={urls}",
                        f"--initial-ranges={ranges}",
                        f"--listen-client-urls=http://127.0.0.1:{port}",
                    ],
                    port,
                )
            )

    def until(self, count: str, least: int, most: int) -> None:
        """Waits until that count is within these bounds, at all nodes."""
        for node in self.nodes:
            while True:
                try:
                    if least <= node.count(count) <= most:
                        break
                except OSError:
                    if node.process.poll() is not None:
                        raise SystemExit("a node of bin/raftstore has ended") from None
                time.sleep(STEP)

    def total(self, count: str) -> int:
        return sum(node.count(count) for node in self.nodes)

    def put(self, requests: int, clients: int, node: int = 0) -> Metrics:
        """Puts to all ranges in turn, by one node."""
        done = subprocess.run(
            [
                self.load,
                f"--requests={requests}",
                f"--clients={clients}",
                f"--keys={max(self.ranges, 1000)}",
                "spread",
                f"127.0.0.1:{self.nodes[node].port}",
            ],
            capture_output=True,
            check=False,
            text=True,
        )
        if done.returncode:
            raise SystemExit(f"wrong answers: {done.stderr}")
        return json.loads(done.stdout)


def measure(c: Cluster) -> Metrics:
    """Everything, from the start to the death of a node."""
    began = time.monotonic()
    c.until("ranges", c.ranges, c.ranges)
    c.until("leaderless", 0, 0)
    found = {"s until all have leaders": time.monotonic() - began}
    c.until("awake", 0, 0)
    cpu = [n.cpu() for n in c.nodes]
    batches = c.total("parcels_sent_total")
    messages = c.total("messages_sent_total")
    time.sleep(REST)
    found["at rest: % of a core"] = (
        100 * max(n.cpu() - before for n, before in zip(c.nodes, cpu)) / REST
    )
    found["at rest: MB of memory"] = max(n.memory() for n in c.nodes) / 1e6
    found["at rest: messages/s between two nodes"] = (
        (c.total("parcels_sent_total") - batches) / REST / 6
    )
    found["at rest: words of groups/s"] = (c.total("messages_sent_total") - messages) / REST
    for clients, requests in (1, 500), (64, 20000):
        syncs = c.total("log_syncs_total")
        result = c.put(requests, clients)
        found[f"{clients} clients: puts/s"] = result["ops"]
        found[f"{clients} clients: syncs of a node for a put"] = (
            (c.total("log_syncs_total") - syncs) / 3 / requests
        )
    c.until("awake", 0, 0)
    c.nodes[2].kill()
    began = time.monotonic()
    c.put(max(c.ranges, 1000), 256)
    found["killed: s until each range was written to"] = time.monotonic() - began
    return found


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
    raw: dict[str, dict[int, list[float]]] = {}
    for r in range(args.rounds):
        for ranges in args.ranges:
            print(f"round {r + 1}: {ranges} ranges", file=sys.stderr)
            with tempfile.TemporaryDirectory(prefix="bench.") as scratch:
                cluster = Cluster(args.raftstore, args.load, ranges, scratch)
                try:
                    for name, value in measure(cluster).items():
                        raw.setdefault(name, {}).setdefault(ranges, []).append(value)
                finally:
                    for node in cluster.nodes:
                        node.kill()
    print(f"{'ranges':42}" + "".join(f"{n:>26,}" for n in args.ranges))
    for name, values in raw.items():
        digits = 0 if min(least for measured in values.values() for least in measured) >= 100 else 2
        cells = (shown(summary(values[n]), digits) for n in args.ranges)
        print(f"{name:42}" + "".join(f"{cell:>26}" for cell in cells))
    if args.json:
        pathlib.Path(args.json).write_text(json.dumps(raw, indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main()
