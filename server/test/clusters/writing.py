# SPDX-License-Identifier: Apache-2.0
"""Clients that write while members fail, and remember what was acknowledged."""

import http.client
import threading
from typing import Any, List

from clusters.members import Cluster, Refused, b64
from testlib import until

# Tests inject a fault right after go_on(), so clients then write this many keys each at full speed.
# Later they pause between writes, because a test may wait for seconds and the processors have other
# work.
BURST = 30
PAUSE = 0.05  # seconds


class Writers:
    """Some clients, of which each asks one member until that fails, and then the next one. They
    write new keys below key/, so that what was given up and comes late changes nothing. A context
    manager, which ends with a look whether each member has all that was acknowledged."""

    def __init__(self, c: Cluster, key: str, clients: int = 3) -> None:
        self.c = c
        self.key = key
        self.ends = threading.Event()
        self.acked: List[List[str]] = [[] for _ in range(clients)]
        self.burst = [BURST] * clients  # the writes that each has left at full speed
        self.threads = [threading.Thread(target=self.write, args=(n,)) for n in range(clients)]

    def write(self, client: int) -> None:
        turn = client
        n = 0
        while not self.ends.is_set():
            members = self.c.members
            n += 1
            key = "%s/%d-%d" % (self.key, client, n)
            try:
                members[turn % len(members)].ask("kv/put", timeout=2, key=b64(key), value="eA==")
                self.acked[client].append(key)
                self.burst[client] -= 1
                self.ends.wait(PAUSE if self.burst[client] < 0 else 0)
            except (OSError, http.client.HTTPException, ValueError, Refused):
                turn += 1
                self.ends.wait(PAUSE)

    def go_on(self) -> None:
        """Waits until each has got on."""
        goals = [len(acked) + 5 for acked in self.acked]
        until(
            lambda: all(len(acked) >= goal for acked, goal in zip(self.acked, goals)),
            "somebody cannot write",
        )
        self.burst = [BURST] * len(self.acked)

    def __enter__(self) -> "Writers":
        for t in self.threads:
            t.start()
        self.go_on()
        return self

    def __exit__(self, *exc: Any) -> None:
        self.ends.set()
        for t in self.threads:
            t.join()
        if not exc[0]:
            self.check()

    def check(self) -> None:
        for m in self.c.members:
            if m.runs() and not m.paused:
                there = {key for key, _ in m.range(self.key + "/", keys_only=True)}
                missing = [key for acked in self.acked for key in acked if key not in there]
                assert not missing, "%r has not %s, of %d" % (
                    m,
                    missing[:20],
                    sum(map(len, self.acked)),
                )
