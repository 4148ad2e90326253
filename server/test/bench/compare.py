# SPDX-License-Identifier: Apache-2.0
"""Runs the same benchmarks on a real etcd and on ours, in turn, and prints a table."""

import argparse
import itertools
import json
import pathlib
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import Any

from server.test.command_line import etcd_flags
from server.test.ports import free_port

ROOT = pathlib.Path(__file__).resolve().parents[3]

PUT = ("/v3/kv/put", '{"key":"Zm9v","value":"YmFy"}')
COUNT = ("/v3/kv/range", '{"key":"AA==","range_end":"AA==","count_only":true}')

Metrics = dict[str, float]
Series = dict[str, list[float]]  # from a benchmark that measures more than once in a round
# By benchmark, metric and program: a summary().
Results = dict[str, dict[str, dict[str, Any]]]
# By benchmark and metric: the upper (<) or lower (>) bound for the ratio of ours to the other one.
Goals = Mapping[tuple[str, str], tuple[str, float]]


class Overloaded(Exception):
    """A server refused requests because it had too many."""


def http_post(request: tuple[str, str]) -> bytes:
    path, body = request
    head = f"POST {path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: {len(body)}"
    return f"{head}\r\n\r\n{body}".encode()


def cpu_seconds(pid: int) -> float:
    """The processor time of all threads of a process."""
    clock = ~pid << 3 | 2  # as Linux's clock_getcpuclockid() computes it
    return time.clock_gettime(clock)


class Server:
    """A member on a directory of its own, in scratch."""

    def __init__(self, program: str, scratch: str, name: str = "bench"):
        self.program = program
        self.name = name
        self.dir = tempfile.mkdtemp(dir=scratch)
        self.port = free_port()
        self.address = f"127.0.0.1:{self.port}"
        self.peer_url = f"http://127.0.0.1:{free_port()}"
        self.process: Any = None

    def start(self, members: Sequence["Server"] = (), flags: Sequence[str] = ()) -> "Server":
        """Starts it alone, or as one of members."""
        member_flags = etcd_flags(
            name=self.name,
            data_dir=f"{self.dir}/data",
            client_url=f"http://{self.address}",
            peer_url=self.peer_url,
            cluster={member.name: member.peer_url for member in members or [self]},
        )
        command = [
            self.program,
            *member_flags,
            "--logger=zap",
            "--log-level=error",
            f"--quota-backend-bytes={8 << 30}",
            *flags,
        ]
        self.process = subprocess.Popen(
            command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        )
        return self

    def wait(self, request: tuple[str, str]) -> bytes:
        """Repeats a request until it succeeds. Returns: the body of the answer."""
        while True:
            if self.process.poll() is not None:
                raise SystemExit(f"{self.program} has ended with status {self.process.returncode}")
            try:
                return self.gateway(request)
            except (OSError, ValueError):
                time.sleep(0.0005)

    def gateway(self, request: tuple[str, str], /, timeout: float = 10) -> bytes:
        with socket.create_connection(("127.0.0.1", self.port), timeout=timeout) as sock:
            sock.sendall(http_post(request))
            answer = b""
            while piece := sock.recv(65536):
                answer += piece

        head, _, rest = answer.partition(b"\r\n\r\n")
        if b" 200 " not in head.split(b"\r\n")[0]:
            raise ValueError(answer[:200])
        return rest

    def stop(self, sig: signal.Signals = signal.SIGTERM) -> None:
        self.process.send_signal(sig)
        self.process.wait()

    def cpu(self) -> float:
        return cpu_seconds(self.process.pid)

    def written(self) -> int:
        return self.proc("io", "write_bytes:")

    def rss_anon(self) -> int:
        return self.proc("status", "RssAnon:") * 1024

    def proc(self, file: str, field: str) -> int:
        path = pathlib.Path(f"/proc/{self.process.pid}/{file}")
        for line in path.read_text(encoding="utf-8").splitlines():
            if line.startswith(field):
                return int(line.split()[1])
        raise ValueError(f"no {field} in {file}")


class Limit(Server):
    """The server that only syncs and answers (limit_main.c)."""

    def start(self, members: Sequence[Server] = (), flags: Sequence[str] = ()) -> Server:
        assert not members
        assert not flags
        self.process = subprocess.Popen([self.program, str(self.port), f"{self.dir}/wal"])
        return self

    def gateway(self, _request: tuple[str, str], /, timeout: float = 10) -> bytes:
        """It has no gateway, and is ready when it accepts a connection."""
        socket.create_connection(("127.0.0.1", self.port), timeout=timeout).close()
        return b""


class Load:
    """The load program (load_main.c), and a directory for the servers that it asks."""

    def __init__(self, program: str, scratch: str):
        self.program = program
        self.scratch = scratch
        self.limit: str | None = None  # the program of Limit, if it takes part

    def load(self, server: Server, op: str, **options: float) -> Metrics:
        argv = [self.program]
        for name, value in options.items():
            argv += [f"--{name}", str(value)]
        done = subprocess.run(
            [*argv, op, server.address], capture_output=True, check=False, text=True
        )
        if "too many requests" in done.stderr:
            raise Overloaded(done.stderr.strip())
        sys.stderr.write(done.stderr)
        if done.returncode:
            raise SystemExit(f"{server.program}: {op}: wrong answers, see above")
        return json.loads(done.stdout)


def summary(values: list[float]) -> dict[str, Any]:
    return {
        "median": statistics.median(values),
        "least": min(values),
        "greatest": max(values),
        "values": values,
    }


def shown(figures: Mapping[str, Any], digits: int = 0) -> str:
    form = f",.{digits}f"
    median = format(figures["median"], form)
    least = format(figures["least"], form)
    greatest = format(figures["greatest"], form)
    return f"{median} ({least}-{greatest})"


def verdict(goal: tuple[str, float] | None, ratio: float) -> str:
    if not goal:
        return ""
    sign, limit = goal
    met = ratio <= limit if sign == "<" else ratio >= limit
    outcome = "reached" if met else "missed"
    bound = "at most" if sign == "<" else "at least"
    return f"{outcome} ({bound} {limit:.2g})"


def ratio_cell(figures: Mapping[str, Any], other: str, goal: tuple[str, float] | None) -> str:
    """Ours divided by the other program's figure, and whether that reaches the goal."""
    if "ours" not in figures or other not in figures or not figures[other]["median"]:
        return ""
    ratio = figures["ours"]["median"] / figures[other]["median"]
    return f"{ratio:5.2f} {verdict(goal, ratio)}"


def table(results: Results, programs: list[str], goals: Mapping[str, Goals]) -> None:
    """goals: by the program that ours is compared with."""
    others = [who for who in programs if who != "ours"]
    rows = [["benchmark", "", *programs, *(f"ours / {other}" for other in others)]]
    for name, metrics in results.items():
        title = name
        for metric, figures in metrics.items():
            row = [title, metric]
            row += [shown(figures[who]) if who in figures else "-" for who in programs]
            row += [ratio_cell(figures, who, goals[who].get((name, metric))) for who in others]
            rows.append(row)
            title = ""

    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    for row in rows:
        print("  ".join(map(str.ljust, row, widths)).rstrip())


def arguments(doc: str | None, has_limit: bool) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=doc, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--etcd", default=str(ROOT / "bin/etcd"))
    parser.add_argument("--real", default="/usr/bin/etcd")
    parser.add_argument("--load", default=str(ROOT / "build/load"))
    parser.set_defaults(limit=None)
    if has_limit:
        parser.add_argument("--limit", help="also run the puts on build/limit")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--json")
    parser.add_argument("--list", action="store_true")
    parser.add_argument("names", nargs="*")
    return parser.parse_args()


def measure(bench: Any, name: str, program: str) -> Series:
    try:
        measured = bench.run(name, program)
    except Overloaded as error:
        print(f"no figures of this one: {error}", file=sys.stderr)
        return {}
    return {
        metric: value if isinstance(value, list) else [value] for metric, value in measured.items()
    }


def run_rounds(bench: Any, names: list[str], programs: dict[str, str], rounds: int) -> Results:
    samples = defaultdict(list)
    order = sorted(programs)
    for number in range(1, rounds + 1):
        for name, who in itertools.product(names, order):
            print(f"round {number}: {name}: {who}", file=sys.stderr)
            for metric, values in measure(bench, name, programs[who]).items():
                samples[name, metric, who].extend(values)
        order.reverse()  # so that neither program always runs first

    results: Results = {}
    for (name, metric, who), values in samples.items():
        metrics = results.setdefault(name, {})
        pair = metrics.setdefault(metric, {})
        pair[who] = summary(values)
    return results


def main(bench_class: Any, goals: Goals, doc: str | None, limit_goals: Goals | None = None) -> None:
    """Runs each method bench_x of bench_class on all programs, and prints the table.

    bench_class(load program, scratch).run(x, program) returns Metrics or Series."""
    names = [name.removeprefix("bench_") for name in vars(bench_class) if name.startswith("bench_")]
    args = arguments(doc, has_limit=bool(limit_goals))
    if args.list:
        print("\n".join(names))
        return
    if args.names:
        names = [name for name in names if any(part in name for part in args.names)]

    programs = {
        "etcd": str(pathlib.Path(args.real).absolute()),
        "ours": str(pathlib.Path(args.etcd).absolute()),
    }
    if args.limit:
        programs["limit"] = str(pathlib.Path(args.limit).absolute())
    with tempfile.TemporaryDirectory(prefix="bench.") as scratch:
        bench = bench_class(str(pathlib.Path(args.load).absolute()), scratch)
        bench.limit = programs.get("limit")
        results = run_rounds(bench, names, programs, args.rounds)

    table(results, list(programs), {"etcd": goals, "limit": limit_goals or {}})
    if args.json:
        pathlib.Path(args.json).write_text(json.dumps(results, indent=1) + "\n", encoding="utf-8")
