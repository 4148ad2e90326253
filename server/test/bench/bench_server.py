#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""bin/etcd beside a real etcd: the same load on both, in turn, on the same machine.

    server/test/bench/bench_server.py [--etcd FILE] [--real FILE] [--load FILE] [--rounds N] [--json FILE] [NAME...]

The servers take turns in short runs, for about a minute for each benchmark, or for --rounds rounds. A table shows
medians, and the median of the rounds' ratios with its quartiles. Fsync is on, and every answer is checked.
server/test/README.md has the method. --list shows the NAMEs.
With --limit FILE, the puts also run on a server that only syncs and answers (limit_main.c).
"""
import json
import os
import signal
import sys
import time

sys.path.append(os.path.abspath(f"{__file__}/../../../.."))

import backlogs
import compare
from compare import COUNT, PUT, UPDATED_KEYS, Server

BIG = 1_000_000
LARGE_PUTS_BYTES = 100_000_000
COMMIT_SECONDS = 1


class Bench(compare.Load):
    """What both servers are measured by."""

    def figures(self, server, r):
        return {"ops/s": r["ops"], "p50 us": r["p50"], "p99 us": r["p99"], "p99.9 us": r["p999"],
                "server cpu us/op": r["cpu"], "written bytes/op": r["written"],
                "RssAnon MiB": server.rss_anon() / (1 << 20)}

    def measured(self, server, op, **options):
        for r in self.short_runs(server, op, [server], **options):
            yield self.figures(server, r)

    def bench_put_1(self, server):
        yield from self.measured(server, "put", clients=1)

    def bench_put_8(self, server):
        yield from self.measured(server, "put", clients=8)

    def bench_put_64(self, server):
        yield from self.measured(server, "put", clients=64)

    def bench_put_256(self, server):
        yield from self.measured(server, "put", clients=256)

    def bench_put_open_10000(self, server):
        yield from self.measured(server, "put", clients=64, rate=10000)

    def bench_put_seldom(self, server):
        """What a small machine's flash has to take."""
        before = compare.costs([server])
        r = self.load(server, "put", requests=60, clients=1, rate=3, value=500)
        for cost, after in compare.costs([server]).items():
            r[cost] = (after - before[cost]) / r["requests"]
        return self.figures(server, r)

    def large_puts(self, server, size):
        """The cost includes the last commit of the database."""
        before = server.cpu()
        r = self.load(server, "put", requests=LARGE_PUTS_BYTES // size, clients=4, value=size)
        time.sleep(COMMIT_SECONDS)
        compare.wait_until_idle([server])
        return {"ops/s": r["ops"], "server cpu us/op": 1e6 * (server.cpu() - before) / r["requests"]}

    def bench_large_put_100kb(self, server):
        return self.large_puts(server, 100_000)

    def bench_large_put_1mb(self, server):
        return self.large_puts(server, 1_000_000)

    def bench_lagging_watchers_100(self, server):
        return backlogs.lagging_watchers(server, self.program, 100)

    def bench_lagging_watchers_1000(self, server):
        return backlogs.lagging_watchers(server, self.program, 1000)

    def bench_txn_1(self, server):
        """One client updates small objects as Kubernetes does."""
        yield from self.measured(server, "update", clients=1, keys=UPDATED_KEYS)

    def ranges(self, server, op):
        return self.measured(server, op, clients=64, keys=10000)

    def fresh(self, server, op):
        """Right after a start: etcd reads slower for long once it has written much."""
        self.load(server, "fill", requests=100, clients=2)
        server.stop()
        server.start().wait(PUT)
        return self.ranges(server, op)

    def burst(self, server, op):
        """After many writes."""
        self.load(server, "fill", requests=100, clients=2)
        self.load(server, "put", requests=50000, clients=64, keys=10000)
        return self.ranges(server, op)

    def bench_range(self, server):
        yield from self.fresh(server, "range")

    def bench_range_serializable(self, server):
        yield from self.fresh(server, "range-serializable")

    def bench_range_burst(self, server):
        yield from self.burst(server, "range")

    def bench_range_serializable_burst(self, server):
        yield from self.burst(server, "range-serializable")

    def bench_json_put_64(self, server):
        yield from self.measured(server, "json-put", clients=64)

    def bench_start(self, server):
        idle = server.rss_anon() / (1 << 20)
        other = Server(server.program, self.scratch)
        began = time.monotonic()
        try:
            other.start().wait(PUT)
            took = time.monotonic() - began
        finally:
            other.remove()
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


if __name__ == "__main__":
    compare.main(Bench, __doc__, has_limit=True)
