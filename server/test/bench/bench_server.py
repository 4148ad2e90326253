#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""bin/etcd beside a real etcd: the same load on both, in turn, on the same machine.

    server/test/bench/bench_server.py [--etcd FILE] [--real FILE] [--load FILE] [--rounds N] [--json FILE] [NAME...]

Each benchmark runs --rounds times; in each round both servers are asked, one after the other, and who is first
changes. The table shows medians, with the least and the greatest value behind them, and the ratio of the medians.
Each server is started on a fresh directory for each measurement, fsync on, and gets one warm-up. Every answer is
checked (server/test/bench/load.h). NAMEs are parts of the names of the benchmarks to run; --list shows them.
With --limit FILE, the puts also run on a server that only syncs and answers (limit_main.c).
"""
import json
import os
import shutil
import signal
import sys
import time

sys.path.append(os.path.abspath(f"{__file__}/../../../.."))

import compare
from compare import COUNT, PUT, Server

BIG = 1_000_000


class Bench(compare.Load):
    """What both servers are measured by. Each method named bench_x returns {metric: value}."""

    def started(self, program):
        kind = compare.Limit if program == self.limit else Server
        server = kind(program, self.scratch).start()
        server.wait(PUT)
        return server

    def run(self, name, program):
        if program == self.limit and not name.startswith("put_"):
            return {}
        server = self.started(program)
        try:
            return getattr(self, "bench_" + name)(server)
        finally:
            server.stop()
            shutil.rmtree(server.dir)

    def measured(self, server, op, n, **options):
        cpu, written = server.cpu(), server.written()
        r = self.load(server, op, requests=n, **options)
        return {"ops/s": r["ops"], "p50 us": r["p50"], "p99 us": r["p99"], "p99.9 us": r["p999"],
                "server cpu us/op": (server.cpu() - cpu) / n * 1e6,
                "written bytes/op": (server.written() - written) / n, "RssAnon MiB": server.rss_anon() / (1 << 20)}

    def puts(self, server, n, **options):
        self.load(server, "put", requests=n // 5, **{k: v for k, v in options.items() if k != "rate"})
        return self.measured(server, "put", n, **options)

    def bench_put_1(self, server):
        return self.puts(server, 20000, clients=1)

    def bench_put_8(self, server):
        return self.puts(server, 50000, clients=8)

    def bench_put_64(self, server):
        return self.puts(server, 150000, clients=64)

    def bench_put_256(self, server):
        return self.puts(server, 150000, clients=256)

    def bench_put_open_10000(self, server):
        return self.puts(server, 60000, clients=64, rate=10000)

    def bench_put_seldom(self, server):
        """What a small machine's flash has to take."""
        return self.measured(server, "put", 60, clients=1, rate=3, value=500)

    def ranges(self, server, op):
        return self.measured(server, op, 100000, clients=64, warmup=10000, keys=10000)

    def fresh(self, server, op):
        """Right after a start: etcd reads slower for long once it has written much."""
        self.load(server, "fill", requests=100, clients=2)
        server.stop()
        server.start().wait(PUT)
        return self.ranges(server, op)

    def burst(self, server, op):
        """Right after many writes."""
        self.load(server, "fill", requests=100, clients=2)
        self.load(server, "put", requests=50000, clients=64, keys=10000)
        return self.ranges(server, op)

    def bench_range(self, server):
        return self.fresh(server, "range")

    def bench_range_serializable(self, server):
        return self.fresh(server, "range-serializable")

    def bench_range_burst(self, server):
        return self.burst(server, "range")

    def bench_range_serializable_burst(self, server):
        return self.burst(server, "range-serializable")

    def bench_json_put_64(self, server):
        self.load(server, "json-put", requests=5000, clients=64)
        return self.measured(server, "json-put", 60000, clients=64)

    def bench_start(self, server):
        idle = server.rss_anon() / (1 << 20)
        other = Server(server.program, self.scratch)
        began = time.monotonic()
        other.start().wait(PUT)
        took = time.monotonic() - began
        other.stop()
        return {"first put ms": took * 1e3, "idle RssAnon MiB": idle}

    def bench_million(self, server):
        self.load(server, "fill", requests=BIG // 100, clients=4)
        time.sleep(1)
        full = server.rss_anon() / (1 << 20)
        server.stop(signal.SIGKILL)
        began = time.monotonic()
        server.start()
        answer = json.loads(server.wait(COUNT))
        took = time.monotonic() - began
        if int(answer["count"]) != BIG + 1:
            raise SystemExit(f"{server.program}: {answer['count']} keys are left of {BIG + 1}")
        return {"restart ms": took * 1e3, "RssAnon MiB": full, "RssAnon MiB after restart": server.rss_anon() / (1 << 20)}


# What ours must be of the real one's, by benchmark and metric: at most (<), at least (>).
GOALS = {
    ("put_1", "written bytes/op"): ("<", 1),
    ("put_64", "p99 us"): ("<", 1 / 5), ("put_64", "server cpu us/op"): ("<", 1 / 4),
    ("put_64", "written bytes/op"): ("<", 1),
    ("put_256", "ops/s"): (">", 4), ("put_256", "p99 us"): ("<", 1 / 5),
    ("put_open_10000", "p99 us"): ("<", 1 / 6), ("put_open_10000", "written bytes/op"): ("<", 1),
    ("put_seldom", "written bytes/op"): ("<", 1 / 4),
    ("range", "ops/s"): (">", 7), ("range_serializable", "ops/s"): (">", 7),
    ("range_burst", "ops/s"): (">", 15), ("range_serializable_burst", "ops/s"): (">", 15),
    ("json_put_64", "ops/s"): (">", 5),
    ("million", "restart ms"): ("<", 1 / 10), ("million", "RssAnon MiB"): ("<", 1 / 4),
}
# The same, of the server that only syncs and answers.
LIMIT_GOALS = {("put_1", "ops/s"): (">", 0.85), ("put_64", "ops/s"): (">", 0.75)}


if __name__ == "__main__":
    compare.main(Bench, GOALS, __doc__, LIMIT_GOALS)
