# SPDX-License-Identifier: Apache-2.0
"""Clients that write while members fail, and remember what was acknowledged."""

import abc
import http.client
import itertools
import threading
from collections.abc import Callable
from typing import Any

from server.test.clusters.members import Cluster, Refused, b64
from server.test.testlib import until

# Tests inject a fault right after go_on(), so clients then write this many keys each at full speed.
# Later they pause between writes, because a test may wait for seconds and the processors have other
# work.
BURST = 30
PAUSE = 0.05  # seconds


class BaseWriters(abc.ABC):
    """Clients that each write at one member until it fails, and then at the next one.

    Each write has a new key below key/, so an abandoned write that arrives late does no harm. At
    the end of the `with` block, each running member must have all acknowledged keys."""

    def __init__(self, key: str, clients: int) -> None:
        self.key = key
        self.ends = threading.Event()
        self.acked: list[list[str]] = [[] for _ in range(clients)]
        self.burst = [BURST] * clients  # the writes that each has left at full speed
        self.threads = [threading.Thread(target=self.write, args=(n,)) for n in range(clients)]

    @abc.abstractmethod
    def put(self, turn: int, key: str) -> None:
        """Writes at the member whose turn it is."""

    @abc.abstractmethod
    def check(self) -> None:
        """Fails if an acknowledged key is lost."""

    def until(self, condition: Callable[[], object], what: str) -> None:
        until(condition, what)

    def write(self, client: int) -> None:
        turn = client
        n = 0
        while not self.ends.is_set():
            n += 1
            key = f"{self.key}/{client}-{n}"
            try:
                self.put(turn, key)
                self.acked[client].append(key)
                self.burst[client] -= 1
                self.ends.wait(PAUSE if self.burst[client] < 0 else 0)
            except (OSError, http.client.HTTPException, ValueError, Refused):
                turn += 1
                self.ends.wait(PAUSE)

    def go_on(self) -> None:
        """Waits until each client has five more acknowledged writes."""
        goals = [len(acked) + 5 for acked in self.acked]

        def have_progressed() -> bool:
            return all(len(acked) >= goal for acked, goal in zip(self.acked, goals, strict=True))

        self.until(have_progressed, "a client cannot write")
        self.burst = [BURST] * len(self.acked)

    def __enter__(self) -> "BaseWriters":
        for thread in self.threads:
            thread.start()
        self.go_on()
        return self

    def __exit__(self, *exc: Any) -> None:
        self.ends.set()
        for thread in self.threads:
            thread.join()
        if not exc[0]:
            self.check()


class Writers(BaseWriters):
    """For a cluster of etcd's members."""

    def __init__(self, cluster: Cluster, key: str, clients: int = 3) -> None:
        super().__init__(key, clients)
        self.cluster = cluster

    def put(self, turn: int, key: str) -> None:
        members = self.cluster.members
        members[turn % len(members)].ask("kv/put", timeout=2, key=b64(key), value=b64("x"))

    def check(self) -> None:
        acked = list(itertools.chain.from_iterable(self.acked))
        for member in self.cluster.members:
            if member.runs() and not member.paused:
                there = {key for key, _ in member.range(self.key + "/", keys_only=True)}
                missing = [key for key in acked if key not in there]
                assert not missing, f"{member!r} lacks {missing[:20]}, of {len(acked)} keys"
