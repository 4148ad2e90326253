# SPDX-License-Identifier: Apache-2.0
"""Three members of ours beside three of a real etcd: the same load on both clusters, in turn, on
the same machine.

    python3 -B -m server.test.bench.bench_cluster [OPTION...] [NAME...]

The clusters take turns in short runs, for about a minute for each benchmark, or for --rounds
rounds. Fsync is on, and the flags are those of a lone member. server/test/README.md has the method.
"""

import asyncio
import contextlib
import functools
import itertools
import json
import math
import signal
import time
from collections.abc import Callable, Iterator

from server.test.bench import backlogs, compare
from server.test.bench.compare import PUT, UPDATED_KEYS, Server
from server.test.bench.rounds import Metrics
from server.test.waiting import until

BIG = 1_000_000
STATUS = ("/v3/maintenance/status", "{}")
LOCAL_GET = ("/v3/kv/range", '{"key":"Zm9v","serializable":true}')
STEP = 0.005  # between two puts that look for a leader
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

    def start(self) -> None:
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

    def remove(self) -> None:
        for member in self.members:
            member.remove()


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
    """A method bench_x_of_5 gets five members, and the others get three."""

    @contextlib.contextmanager
    def started(self, name: str, program: str, /) -> Iterator[Cluster]:
        size = 5 if name.endswith("_of_5") else 3
        cluster = Cluster(program, self.scratch, size)
        try:
            cluster.start()
            yield cluster
        finally:
            cluster.remove()

    def measured(
        self, cluster: Cluster, asked: Server, op: str, clients: int, **options: float
    ) -> Iterator[Metrics]:
        was_leader = cluster.leads(asked)
        for result in self.short_runs(asked, op, cluster.members, clients, **options):
            if cluster.leads(asked) != was_leader:
                raise compare.Overloaded("the leader has changed")
            yield {
                "ops/s": result["ops"],
                "p50 us": result["p50"],
                "p99 us": result["p99"],
                "members' cpu us/op": result["cpu"],
            }

    def bench_put_1(self, cluster: Cluster) -> Iterator[Metrics]:
        yield from self.measured(cluster, cluster.members[0], "put", clients=1)

    def bench_put_64(self, cluster: Cluster) -> Iterator[Metrics]:
        yield from self.measured(cluster, cluster.members[0], "put", clients=64)

    def bench_put_256(self, cluster: Cluster) -> Iterator[Metrics]:
        yield from self.measured(cluster, cluster.members[0], "put", clients=256)

    def bench_put_64_by_follower(self, cluster: Cluster) -> Iterator[Metrics]:
        yield from self.measured(cluster, cluster.members[1], "put", clients=64)

    def bench_txn_1(self, cluster: Cluster) -> Iterator[Metrics]:
        """One client updates small objects as Kubernetes does."""
        leader = cluster.members[0]
        yield from self.measured(cluster, leader, "update", clients=1, keys=UPDATED_KEYS)

    def bench_range_64_by_follower(self, cluster: Cluster) -> Iterator[Metrics]:
        """The reads are linearizable, so the follower asks the leader for a read index."""
        self.load(cluster.members[0], "fill", requests=1000, clients=2)
        yield from self.measured(cluster, cluster.members[1], "range", clients=64)

    def bench_keep_alives_1(self, cluster: Cluster) -> Metrics:
        return backlogs.lone_keep_alives(cluster.members, self.program)

    def bench_keep_alives_2000(self, cluster: Cluster) -> Metrics:
        return backlogs.waiting_keep_alives(cluster.members, self.program, 2000)

    def bench_keep_alives_200000(self, cluster: Cluster) -> Metrics:
        return backlogs.waiting_keep_alives(cluster.members, self.program, 200_000)

    def bench_leader_killed(self, cluster: Cluster) -> Iterator[Metrics]:
        """The outage that a client sees if it keeps retrying at a follower."""
        while True:
            cluster.find_leader()
            leader, other = cluster.members[:2]
            kill_leader = functools.partial(leader.stop, signal.SIGKILL)
            pause = pause_ms(other, kill_leader)
            leader.start(cluster.members)
            leader.wait(PUT)
            yield {"pause ms": pause}

    def bench_leader_killed_of_5(self, cluster: Cluster) -> Iterator[Metrics]:
        yield from self.bench_leader_killed(cluster)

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


if __name__ == "__main__":
    compare.main(Bench, __doc__)
