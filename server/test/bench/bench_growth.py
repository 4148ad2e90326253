# SPDX-License-Identifier: Apache-2.0
"""The processor time of jobs of size n and 10 n, in bin/etcd and in libraft.

Ten times the work should cost at most fifteen times the time. Each job gets a new server. A row
that may be above this factor by noise is measured five times, and shows the medians.
WORDs choose the rows whose names contain one of them.
"""

import argparse
import signal
import statistics
import subprocess
import tempfile

from server.test.bench.compare import PUT, ROOT, Server, wait_until_idle
from server.test.bench.growth_client import Client
from server.test.bench.growth_rows import ROWS, Row

FACTOR_MAX = 15
FACTOR_CERTAIN = 50  # noise does not explain this factor
ROUNDS = 5
FLAGS = ["--bcrypt-cost=4", "--max-txn-ops=100000"]


def seconds_of(row: Row, n: int, args: argparse.Namespace) -> float:
    with tempfile.TemporaryDirectory(prefix="bench.") as scratch:
        server = Server(args.etcd, scratch).start(flags=[*FLAGS, *row.flags])
        try:
            server.wait(PUT)
            client = Client(server, args.load)
            with client.connection:
                for step in row.setup:
                    step(client, n)
                wait_until_idle([server])
                before = server.cpu()
                row.job(client, n)
                return server.cpu() - before
        finally:
            server.stop(signal.SIGKILL)


def print_row(name: str, n: int, small: float, large: float) -> None:
    factor = large / small
    line = f"{name:68} {n:7,} {small * 1e3:9.1f} {large * 1e3:10.1f} {factor:6.1f}"
    if factor > FACTOR_MAX:
        line += f"  above {FACTOR_MAX}"
    print(line, flush=True)


def measure(row: Row, args: argparse.Namespace) -> None:
    n = max(1, round(row.n * args.scale))
    small = [seconds_of(row, n, args)]
    large = [seconds_of(row, 10 * n, args)]
    if FACTOR_MAX < large[0] / small[0] < FACTOR_CERTAIN:
        for _ in range(ROUNDS - 1):
            small.append(seconds_of(row, n, args))
            large.append(seconds_of(row, 10 * n, args))
    print_row(row.name, n, statistics.median(small), statistics.median(large))


def is_chosen(name: str, words: list[str]) -> bool:
    return not words or any(word.lower() in name.lower() for word in words)


def measure_libraft(program: str, words: list[str]) -> int:
    """Returns: the number of rows shown."""
    shown = 0
    for line in subprocess.check_output([program], text=True).splitlines():
        queue, n, small, large = line.split("\t")
        name = f"libraft: {queue}"
        if is_chosen(name, words):
            print_row(name, int(n), float(small), float(large))
            shown += 1
    return shown


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--etcd", default=str(ROOT / "bin/etcd"))
    parser.add_argument("--load", default=str(ROOT / "build/load"))
    parser.add_argument("--raft", help="build/raft_growth, for the rows of libraft")
    parser.add_argument("--scale", type=float, default=1, help="multiplies n in the server's rows")
    parser.add_argument("--list", action="store_true", help="names the server's rows")
    parser.add_argument("words", nargs="*", metavar="WORD")
    args = parser.parse_args()

    rows = [row for row in ROWS if is_chosen(row.name, args.words)]
    if args.list:
        print("\n".join(row.name for row in rows))
        return

    print(f"{'job':68} {'n':>7} {'ms at n':>9} {'ms at 10 n':>10} factor")
    for row in rows:
        measure(row, args)
    shown = len(rows)
    if args.raft:
        shown += measure_libraft(args.raft, args.words)
    if not shown:
        parser.error("no row has one of these words in its name: see --list")


if __name__ == "__main__":
    main()
