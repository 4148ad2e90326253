# SPDX-License-Identifier: Apache-2.0
"""Runs the same benchmarks on a real etcd and on ours, in turn, and prints their tables."""

import argparse
import contextlib
import inspect
import json
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections import deque
from collections.abc import Generator, Iterator, Mapping, Sequence
from typing import Any

from server.test.bench.rounds import Metrics, Round, alternate, summarise, table
from server.test.command_line import etcd_flags
from server.test.ports import free_port

ROOT = pathlib.Path(__file__).resolve().parents[3]

PUT = ("/v3/kv/put", '{"key":"Zm9v","value":"YmFy"}')
COUNT = ("/v3/kv/range", '{"key":"AA==","range_end":"AA==","count_only":true}')

RUN_SECONDS = 0.5
PAUSE_SECONDS = 0.1  # after a run: etcd commits its last batch in this time
RUN_MAX_REQUESTS = 10**7  # more than any server answers in a run
COST_RUNS = 10
WARMUP_MIN_REQUESTS = 50
UPDATED_KEYS = WARMUP_MIN_REQUESTS  # the warm-up of a run creates all of them


class Overloaded(Exception):
    """A server refused requests because it had too many, or a cluster lost its leader."""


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

    def remove(self) -> None:
        """Kills it if it runs, and deletes its data."""
        if self.process:
            self.stop(signal.SIGKILL)
        shutil.rmtree(self.dir)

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
    """The load program (load_main.c), and a directory for the servers that it asks.

    In a subclass, each method bench_x is a benchmark. Its argument comes from started(). It either
    returns the Metrics of one run, and gets new servers in each round. Or it is an endless
    generator of Metrics, and keeps its servers; then its first run is only a warm-up."""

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

    def short_runs(
        self, server: Server, op: str, members: Sequence[Server], clients: int, **options: float
    ) -> Iterator[Metrics]:
        """Yields the results of load(), and the members' "cpu" and "written" for each request.

        These costs cover the last COST_RUNS runs and the time between them. Our database can commit
        less than once in a run, so a median of single runs would leave its commits out."""
        warmup = max(WARMUP_MIN_REQUESTS, 2 * clients)  # each run opens new connections
        options |= {"requests": RUN_MAX_REQUESTS, "seconds": RUN_SECONDS, "warmup": warmup}
        sent = 0
        history = deque([(sent, costs(members))], maxlen=COST_RUNS)
        while True:
            result = self.load(server, op, clients=clients, first=sent, **options)
            time.sleep(PAUSE_SECONDS)
            sent += warmup + int(result["requests"])
            sent_before, before = history[0]
            after = costs(members)
            history.append((sent, after))
            for cost in after:
                result[cost] = (after[cost] - before[cost]) / (sent - sent_before)
            yield result

    @contextlib.contextmanager
    def started(self, _name: str, program: str, /) -> Iterator[Any]:
        """The servers for the benchmark of that name. By default, it gets one."""
        kind = Limit if program == self.limit else Server
        server = kind(program, self.scratch)
        try:
            server.start().wait(PUT)
            yield server
        finally:
            server.remove()

    def runs(self, name: str, program: str) -> Generator[Metrics, None, None]:
        """Yields runs until you close it. An overloaded server is replaced."""
        benchmark = getattr(self, "bench_" + name)
        while True:
            try:
                with self.started(name, program) as servers:
                    measured = benchmark(servers)
                    while inspect.isgenerator(measured):
                        yield next(measured)
            except Overloaded as error:
                print(f"{name}: a run of {program} has no figures: {error}", file=sys.stderr)
                measured = {}
            yield measured

    def measure(self, name: str, programs: Mapping[str, str], count: int | None) -> list[Round]:
        with contextlib.ExitStack() as stack:
            runs = {who: self.runs(name, program) for who, program in programs.items()}
            for generator in runs.values():
                stack.callback(generator.close)
            if inspect.isgeneratorfunction(getattr(self, "bench_" + name)):
                alternate(runs, 1)  # starts the servers, and warms them up
            rounds = alternate(runs, count)
        return rounds


def costs(members: Sequence[Server]) -> Metrics:
    """Their processor time in microseconds, and the bytes that they have written."""
    return {
        "cpu": 1e6 * sum(member.cpu() for member in members),
        "written": sum(member.written() for member in members),
    }


def wait_until_idle(members: Sequence[Server]) -> None:
    """Waits up to two seconds for the end of their background work."""
    for _ in range(100):
        before = sum(member.cpu() for member in members)
        time.sleep(0.02)
        if sum(member.cpu() for member in members) - before < 0.0005:
            return


def select(names: Sequence[str], words: Sequence[str]) -> list[str]:
    """A word selects the benchmark of that name, or else all whose names contain it."""
    chosen = set()
    for word in words or names:
        matches = [word] if word in names else [name for name in names if word in name]
        if not matches:
            raise SystemExit(
                f"No benchmark has {word!r} in its name. Choose from: {' '.join(names)}"
            )
        chosen.update(matches)
    return [name for name in names if name in chosen]


def find_program(name: str, advice: str) -> str:
    """Returns: the absolute path of a program, given as a path or as a command on PATH."""
    path = pathlib.Path(name).absolute()
    found = shutil.which(path) or shutil.which(os.path.expanduser(name))
    if not found:
        raise SystemExit(f"There is no program {name}. {advice}")
    return str(pathlib.Path(found).absolute())


def find_servers(args: argparse.Namespace) -> dict[str, str]:
    advice = "Install the package etcd-server, or choose an etcd with REAL=/path/of/etcd."
    programs = {
        "etcd": find_program(args.real, advice),
        "ours": find_program(args.etcd, "Run make."),
    }
    if args.limit:
        programs["limit"] = find_program(args.limit, "Run make build/limit.")
    return programs


def arguments(doc: str | None, has_limit: bool, rounds: int | None) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=doc, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--etcd", default=str(ROOT / "bin/etcd"))
    parser.add_argument(
        "--real",
        default=os.environ.get("REAL") or "/usr/bin/etcd",
        help="a real etcd, or another build of ours",
    )
    parser.add_argument("--load", default=str(ROOT / "build/load"))
    parser.set_defaults(limit=None)
    if has_limit:
        parser.add_argument("--limit", help="also run the puts on build/limit")
    parser.add_argument("--rounds", type=int, default=rounds, help="run exactly this many")
    parser.add_argument("--json")
    parser.add_argument("--list", action="store_true")
    parser.add_argument("names", nargs="*", help="exact names, or else parts of names")
    args = parser.parse_args()
    if args.rounds is not None and args.rounds < 1:
        parser.error("the number of rounds must be at least 1")
    return args


def report(
    bench: Load, names: list[str], programs: dict[str, str], args: argparse.Namespace
) -> None:
    """Prints and saves the result of each benchmark before the next one starts."""
    for who, program in programs.items():
        print(f"{who}: {program}")
    print("All figures are medians. The quartiles of each ratio follow it.", flush=True)

    results = {}
    for name in names:
        compared = dict(programs)
        if not name.startswith("put_"):
            compared.pop("limit", None)
        rounds = bench.measure(name, compared, args.rounds)
        results[name] = summarise(rounds)
        unit = "round" if len(rounds) == 1 else "rounds"
        print()
        print(table(f"{name}, {len(rounds)} {unit}", results[name], list(compared)), flush=True)
        if args.json:
            text = json.dumps(results, indent=1) + "\n"
            pathlib.Path(args.json).write_text(text, encoding="utf-8")


def main(
    bench_class: type[Load], doc: str | None, has_limit: bool = False, rounds: int | None = None
) -> None:
    """Runs the benchmarks that the command line selects. rounds: the default of --rounds."""
    names = [name.removeprefix("bench_") for name in vars(bench_class) if name.startswith("bench_")]
    args = arguments(doc, has_limit, rounds)
    if args.list:
        print("\n".join(names))
        return
    names = select(names, args.names)
    programs = find_servers(args)

    with tempfile.TemporaryDirectory(prefix="bench.") as scratch:
        bench = bench_class(find_program(args.load, "Run make build/load."), scratch)
        bench.limit = programs.get("limit")
        try:
            report(bench, names, programs, args)
        except OSError as error:
            raise SystemExit(f"The benchmark cannot continue: {error}") from None
        except KeyboardInterrupt:
            raise SystemExit(128 + signal.SIGINT) from None
