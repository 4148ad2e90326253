# SPDX-License-Identifier: Apache-2.0
"""Three members of ours beside three of a real etcd: the same load on both clusters, in turn, on
the same machine.

    python3 -B -m server.test.bench.bench_cluster [OPTION...] [NAME...]

Each cluster is started on fresh directories for each measurement, fsync on, with the flags that a
lone member gets. The table is bench_server.py's: medians of --rounds, with the least and the
greatest value behind them.
"""

import asyncio
import functools
import itertools
import json
import math
import shutil
import signal
import time
from collections.abc import Callable

from server.test.bench import compare
from server.test.bench.compare import PUT, Metrics, Series, Server
from server.test.waiting import until

BIG = 1_000_000
STATUS = ("/v3/maintenance/status", "{}")
LOCAL_GET = ("/v3/kv/range", '{"key":"Zm9v","serializable":true}')
STEP = 0.005  # between two puts that look for a leader
KILLS = 7  # of leaders, in a round
PUTS_BEFORE_STOP = 100
IDLE_SECONDS = 5
MIB = 1 << 20


def revision(member: Server) -> int:
    """The revision of a member's own store."""
    return int(json.loads(member.wait(LOCAL_GET))["header"]["revision"])


class Cluster:
    """Three or more members. The first one is the leader."""

    def __init__(self, program: str, scratch: str, size: int = 3):
        self.members = [Server(program, scratch, name) for name in "abcdefg"[:size]]
        for member in self.members:
            member.start(self.members)
        for member in self.members:
            member.wait(PUT)
        self.find_leader()

    def find_leader(self) -> None:
        self.members.sort(key=lambda member: not self.leads(member))

    @staticmethod
    def leads(member: Server) -> bool:
        status = json.loads(member.wait(STATUS))
        return status["leader"] == status["header"]["member_id"]

    def sum(self, figure: Callable[[Server], float]) -> float:
        return sum(figure(member) for member in self.members)

    def stop(self) -> None:
        for member in self.members:
            if member.process.poll() is None:
                member.stop(signal.SIGKILL)
            shutil.rmtree(member.dir)


async def put(member: Server, acknowledged: list[float]) -> None:
    """Puts once, and notes when that was acknowledged, if it was."""
    try:
        reader, writer = await asyncio.open_connection("127.0.0.1", member.port)
        writer.write(compare.http_post(PUT))
        if b" 200 " in await reader.readline():
            acknowledged.append(time.monotonic())
        writer.close()
    except OSError:
        pass  # it counts as not acknowledged


async def longest_pause(member: Server, stop_leader: Callable[[], None]) -> float:
    """Sends puts through a member while the leader is stopped, and for a second after the recovery.

    Returns: the longest time between two acknowledgements, in seconds."""
    acknowledged: list[float] = []
    puts = []
    stopped = float("inf")
    for n in itertools.count():
        puts.append(asyncio.create_task(put(member, acknowledged)))
        await asyncio.sleep(STEP)
        if n == PUTS_BEFORE_STOP:
            stop_leader()
            stopped = time.monotonic()
        # An answer just after the stop may still come from the old leader.
        after = [at for at in acknowledged[-200:] if at > stopped + 0.1]
        if after and time.monotonic() - after[0] > 1:
            break

    for task in puts:
        task.cancel()
    await asyncio.gather(*puts, return_exceptions=True)
    times = sorted(acknowledged)
    return max(later - earlier for earlier, later in itertools.pairwise(times))


def pause_ms(member: Server, stop_leader: Callable[[], None]) -> float:
    return 1e3 * asyncio.run(longest_pause(member, stop_leader))


class Bench(compare.Load):
    """Each method bench_x returns {metric: value}. A method bench_x_of_5 gets five members."""

    def run(self, name: str, program: str) -> Metrics | Series:
        size = 5 if name.endswith("_of_5") else 3
        cluster = Cluster(program, self.scratch, size)
        try:
            return getattr(self, "bench_" + name)(cluster)
        finally:
            cluster.stop()

    def measured(self, cluster: Cluster, asked: Server, op: str, n: int, clients: int) -> Metrics:
        self.load(asked, op, requests=n // 5, clients=clients)
        cpu = cluster.sum(Server.cpu)
        result = self.load(asked, op, requests=n, clients=clients)
        return {
            "ops/s": result["ops"],
            "p50 us": result["p50"],
            "p99 us": result["p99"],
            "members' cpu us/op": (cluster.sum(Server.cpu) - cpu) / n * 1e6,
        }

    def bench_put_1(self, cluster: Cluster) -> Metrics:
        return self.measured(cluster, cluster.members[0], "put", 5000, 1)

    def bench_put_64(self, cluster: Cluster) -> Metrics:
        return self.measured(cluster, cluster.members[0], "put", 60000, 64)

    def bench_put_256(self, cluster: Cluster) -> Metrics:
        return self.measured(cluster, cluster.members[0], "put", 60000, 256)

    def bench_put_64_by_follower(self, cluster: Cluster) -> Metrics:
        return self.measured(cluster, cluster.members[1], "put", 60000, 64)

    def bench_range_64_by_follower(self, cluster: Cluster) -> Metrics:
        """The reads are linearizable, so the follower asks the leader for a read index."""
        self.load(cluster.members[0], "fill", requests=1000, clients=2)
        return self.measured(cluster, cluster.members[1], "range", 60000, 64)

    def bench_leader_killed(self, cluster: Cluster) -> Series:
        """The outage that a client sees if it keeps retrying at a follower."""
        pauses = []
        for _ in range(KILLS):
            cluster.find_leader()
            leader, other = cluster.members[:2]
            kill_leader = functools.partial(leader.stop, signal.SIGKILL)
            pauses.append(pause_ms(other, kill_leader))
            leader.start(cluster.members)
            leader.wait(PUT)
        return {"pause ms": pauses}

    def bench_leader_killed_of_5(self, cluster: Cluster) -> Series:
        return self.bench_leader_killed(cluster)

    def bench_leader_stopped(self, cluster: Cluster) -> Metrics:
        leader, other, _ = cluster.members
        return {"pause ms": pause_ms(other, leader.process.terminate)}

    def bench_leader_stays(self, cluster: Cluster) -> Metrics:
        """The baseline for the benchmarks above: the pauses that the machine itself causes."""
        return {"pause ms": pause_ms(cluster.members[1], lambda: None)}

    def bench_million_behind(self, cluster: Cluster) -> Metrics:
        """A follower that was away while a million keys were written."""
        leader, away, _ = cluster.members
        away.stop()
        self.load(leader, "fill", requests=BIG // 100, clients=4)
        goal = revision(leader)
        away.start(cluster.members)
        began = time.monotonic()
        until(lambda: revision(away) >= goal, seconds=math.inf, pause=STEP)
        took = time.monotonic() - began
        return {
            "catching up ms": took * 1e3,
            "members' RssAnon MiB": cluster.sum(Server.rss_anon) / MIB,
        }

    def bench_idle(self, cluster: Cluster) -> Metrics:
        cpu = cluster.sum(Server.cpu)
        time.sleep(IDLE_SECONDS)
        return {
            "members' cpu ms/s": (cluster.sum(Server.cpu) - cpu) / IDLE_SECONDS * 1e3,
            "members' RssAnon MiB": cluster.sum(Server.rss_anon) / MIB,
        }


GOALS: compare.Goals = {
    ("put_1", "ops/s"): (">", 1.5),
    ("put_64", "ops/s"): (">", 3),
    ("put_256", "ops/s"): (">", 3),
    ("leader_killed", "pause ms"): ("<", 1 / 10),
    ("leader_killed_of_5", "pause ms"): ("<", 1 / 10),
    ("million_behind", "catching up ms"): ("<", 1 / 3),
    ("million_behind", "members' RssAnon MiB"): ("<", 1 / 3),
    ("idle", "members' RssAnon MiB"): ("<", 1 / 3),
}


if __name__ == "__main__":
    compare.main(Bench, GOALS, __doc__)
