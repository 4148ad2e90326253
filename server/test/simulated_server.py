# SPDX-License-Identifier: Apache-2.0
"""The counterpart of testlib.Server inside a simulated.test: bin/etcd with its default timeouts,
and exact times."""

import contextlib
import functools
import json
import pathlib
import signal
import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from server.simulation import simulation
from server.test import h2, http1, waiting
from server.test.command_line import etcd_flags
from server.test.faults.api.json_api import PORT, Message, decode, encode
from server.test.faults.machines.cluster import PEER_PORT
from server.test.simulated import ETCD

Answer = tuple[int, Message]  # the HTTP status and the body

until = functools.partial(waiting.until, seconds=30)


@contextlib.contextmanager
def takes(least: float, most: float | None = None) -> Iterator[None]:
    """The block must take so many simulated seconds. By default it has 20 ms more for packets,
    syncs and polling."""
    began = time.monotonic()
    most = most or least + 0.02
    yield
    took = time.monotonic() - began
    assert least <= took <= most, f"it took {took:.4f} s, and should take {least} to {most} s"


def ok(answer: Answer) -> Message:
    status, body = answer
    assert status == 200, answer
    return body


def error(answer: Answer) -> tuple[int, str | None]:
    status, body = answer
    return status, body.get("error")


class Server(simulation.Host):
    """Unless the flags change them, a heartbeat comes each 0.1 s, an election after 1 to 2 s, and a
    request may take 7 s. The name is a letter from a to g. `peers` has the names of the initial
    cluster."""

    def __init__(self, *flags: str, name: str = "a", peers: str = "a") -> None:
        super().__init__(name, host_number(name), power_cuts=False)
        self.flags = list(flags)
        self.peers = peers
        self.launch()

    def launch(self) -> None:
        """Starts the process, and gives it 70 ms to listen."""
        flags = etcd_flags(
            name=self.name,
            data_dir=f"{self.disk}/data",
            client_url=f"http://{self.address}:{PORT}",
            peer_url=peer_url(self.name),
            cluster={name: peer_url(name) for name in self.peers},
        )
        self.start([ETCD, *flags, *self.flags], {"wal_segment_size": "1000000"})
        time.sleep(0.07)

    def restart(self) -> None:
        self.kill()
        self.launch()

    def wait(self) -> int | None:
        """Returns: the exit status."""
        until(lambda: not self.runs())
        return self.status

    def stop(self) -> int | None:
        self.signal(signal.SIGTERM)
        return self.wait()

    def log_text(self) -> str:
        time.sleep(1e-6)  # the log's thread runs before the clock moves
        return pathlib.Path(self.log).read_text(encoding="utf-8")

    def http(
        self,
        path: str,
        body: str | None = None,
        headers: Mapping[str, str] | None = None,
        port: int = PORT,
    ) -> tuple[int, str]:
        """A POST, or without a body a GET."""
        response = http1.request(f"http://{self.address}:{port}{path}", body, headers, timeout=60)
        return response.status, response.text

    def post(
        self, path: str, headers: Mapping[str, str] | None = None, **message: object
    ) -> Answer:
        """The path is below /v3/."""
        status, text = self.http("/v3/" + path, json.dumps(message), headers)
        return status, json.loads(text)

    def put(self, key: str, value: str = "", **more: Any) -> Answer:
        return self.post("kv/put", key=encode(key), value=encode(value), **more)

    def range(self, key: str, **more: Any) -> Answer:
        return self.post("kv/range", key=encode(key), **more)

    def get(self, key: str, **more: Any) -> str | None:
        """The value, or None if the key does not exist."""
        kvs = ok(self.range(key, **more)).get("kvs")
        return decode(kvs[0].get("value", "")) if kvs else None

    def grpc(self, hello: bool = True) -> h2.Connection:
        return h2.Connection(PORT, hello, address=self.address)

    def state(self) -> Message:
        return ok(self.post("maintenance/status"))

    @functools.cached_property
    def id(self) -> str:
        return str(self.state()["header"]["member_id"])

    def leader(self) -> str | None:
        return self.state().get("leader")

    def term(self) -> int:
        return int(self.state()["raftTerm"])


def host_number(name: str) -> int:
    return ord(name) - ord("a") + 1


def peer_url(name: str) -> str:
    return f"http://127.99.0.{host_number(name)}:{PEER_PORT}"


def elected(servers: Sequence[Server]) -> list[Server]:
    """Waits until the servers agree that one of them leads. Returns them, the leader first."""

    def all_agree() -> bool:
        leaders = {server.leader() for server in servers}
        ids = {server.id for server in servers}
        return len(leaders) == 1 and leaders <= ids

    until(all_agree)
    leader = servers[0].leader()
    return sorted(servers, key=lambda s: s.id != leader)


def members(*flags: str, names: str = "abc") -> list[Server]:
    """Starts a cluster. Returns: its members, with the leader first. Their ticks are at different
    times, so that election timeouts do not end in a split vote."""
    servers = [Server(*flags, name=name, peers=names) for name in names]
    for server in servers:
        ok(server.put("ready"))
    return elected(servers)
