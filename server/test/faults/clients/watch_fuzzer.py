# SPDX-License-Identifier: Apache-2.0
"""A client with many random watches on one stream. It writes their keys, too."""

import contextlib
import time

from server.test.faults.api.json_api import Message, NoAnswer, NotSent, encode
from server.test.faults.clients.client import Client
from server.test.faults.clients.stream_model import Broken, StreamModel
from server.test.faults.clients.watch_clients import SILENCE, TRANSPORTS, span
from server.test.faults.clock import now
from server.test.faults.machines.cluster import Cluster, Member
from server.test.faults.model.history import Watch
from server.test.faults.model.promises import STREAM, Violation

KEY_COUNT = 6
SHARED = (("k1", "k1\0"), ("k2", "k4"), ("s1", "s2"), ("lease/", "lease0"))
# With so many watches, the server reads its history in slices of 1 MB. A flood fills the socket,
# the server's queue, and more than one slice. With previous values, a slice needs fragments.
FLOOD_WATCHES = 16
FLOOD_WRITES = 12
FLOOD_BYTES = 170_000
# In each round, the member applies a write, and empties the stream. So no fault excuses a watch
# that is still behind after so many rounds.
MAX_ROUNDS = 30


class WatchFuzzer(Client):
    """Each step is one stream. Before the stream is closed, all its watches must be complete."""

    def __init__(self, cluster: Cluster, member: Member, seed: int) -> None:
        super().__init__(f"{member.name}-watch-fuzzer", member, seed)
        self.cluster = cluster
        self.watches: list[Watch] = []
        self.value = 1
        self.revision = 1  # of its last write
        self.deletion = 0  # the revision of its last deletion
        self.compacted = 0  # the last one that has ended a watch
        self.floods = member.options.stall_percent > 0  # once in a run

    def step(self) -> None:
        self.model = StreamModel()
        try:
            self.stream = self.rng.choice(TRANSPORTS)(self.member.host.address, SILENCE)
            with contextlib.closing(self.stream):
                self.use_stream()
        except (OSError, ValueError, EOFError):
            self.wait_for_member()
        except Broken as error:
            name = self.member.name
            what = f"a watch stream at member {name}: {error}"
            violation = Violation(STREAM, what, now(), name, since=self.model.since)
            self.cluster.violations.append(violation)
            self.ends.set()
        self.watches += self.model.watches

    def use_stream(self) -> None:
        self.drain()
        for _ in range(self.rng.randint(2, 10)):
            if self.ends.is_set():
                break
            self.act()
            if self.floods and self.rng.random() < self.member.options.stall_percent / 100:
                self.flood()
            self.drain()
            self.ends.wait(self.rng.uniform(0, 1.5))
        self.complete()

    def act(self) -> None:
        actions = (self.create_any, self.cancel, self.ask_progress, self.put_some, self.delete)
        for action in self.rng.choices(actions, (5, 2, 1, 2, 1), k=self.rng.randint(1, 7)):
            action()

    def key(self, number: int) -> str:
        return f"w/{self.member.name}/{number}"

    def create_any(self) -> None:
        low, high = sorted(self.rng.sample(range(KEY_COUNT + 1), 2))
        key = self.key(low)
        keys = self.rng.choice(((key, key + "\0"), (key, self.key(high)), self.rng.choice(SHARED)))
        for earlier in self.model.watches:
            if earlier.compacted:
                self.compacted = max(self.compacted, earlier.compacted.revision)
        near = max(1, self.revision + self.rng.randint(-30, 15))
        starts = (0, 1, near, near, self.revision, self.revision + 1, self.deletion, self.compacted)
        watch = Watch(self.member.name, self.rng.choice(starts), keys, ends=True)
        watch.filter = self.rng.choice(("", "", "NOPUT", "NODELETE"))
        watch.prev_kv = self.rng.random() < 0.5
        self.create(watch, self.rng.choice((0, self.rng.randrange(8))))

    def create(self, watch: Watch, watch_id: int = 0) -> None:
        request = {
            **span(watch.keys),
            "watch_id": str(watch_id),
            "start_revision": str(watch.first),
            "filters": watch.filter.split(),
            "prev_kv": watch.prev_kv,
            "fragment": self.rng.random() < 0.7,
            "progress_notify": self.rng.random() < 0.3,
        }
        self.model.create(request, watch)
        self.stream.send({"create_request": request})

    def cancel(self) -> None:
        watch_id = self.rng.choice([*sorted(self.model.taken), self.rng.randrange(8)])
        self.model.cancel(watch_id)
        self.stream.send({"cancel_request": {"watch_id": str(watch_id)}})

    def ask_progress(self) -> None:
        self.stream.send({"progress_request": {}})

    def write(self, kind: str, request: Message) -> bool:
        """Returns: whether the member has acknowledged it."""
        try:
            self.revision = self.call(kind, request)["revision"]
        except (NotSent, NoAnswer):
            return False
        return True

    def put_request(self, number: int, padding: int = 0) -> Message:
        self.value += 1
        return {"key": encode(self.key(number)), "value": encode(str(self.value) + " " * padding)}

    def put_some(self) -> None:
        numbers = self.rng.sample(range(KEY_COUNT), self.rng.randint(1, 3))
        self.write("txn", {"success": [{"request_put": self.put_request(n)} for n in numbers]})

    def delete(self) -> None:
        low, high = sorted(self.rng.sample(range(KEY_COUNT + 1), 2))
        self.write("delete_range", span((self.key(low), self.key(high))))
        self.deletion = self.revision

    def flood(self) -> None:
        """Stalls the stream, and goes on using it. Only two watches get the large values."""
        number = KEY_COUNT + 1
        if not self.write("put", self.put_request(number)):
            return
        self.floods = False
        for _ in range(FLOOD_WATCHES):
            self.create_any()
        for low in 0, number:
            self.create(Watch(self.member.name, 0, (self.key(low), self.key(number + 1)), True))
        for _ in range(FLOOD_WRITES):
            if not self.write("put", self.put_request(number, FLOOD_BYTES)):
                break
            self.put_some()
        self.write("put", self.put_request(number))
        for _ in range(FLOOD_WATCHES):  # these begin in different slices
            self.create_any()
        self.act()
        self.ends.wait(self.rng.choice((0, 0, 2)))  # a compaction may overtake the watches
        self.complete()

    def drain(self) -> None:
        """Reads all that the server has queued: the refusal of an empty range comes after it."""
        asked = now()
        self.model.refuse()
        self.stream.send({"create_request": span(("b", "a"))})
        while self.model.expected:
            answer = self.stream.next()
            if "error" in answer:
                raise EOFError(answer)
            self.model.receive(answer["result"])
        self.model.since = asked

    def complete(self) -> None:
        """Waits until all watches have reached the last write. Raises Broken."""
        began = self.model.since
        target = 0
        rounds = 0
        while rounds < MAX_ROUNDS:
            if self.write("put", self.put_request(KEY_COUNT)):
                rounds += 1
                target = target or self.revision
                self.ask_progress()
            elif self.ends.is_set():
                return
            time.sleep(0.2)
            self.drain()
            behind = {
                i: each.reached for i, each in self.model.open.items() if each.reached < target
            }
            if target and not behind:
                return
        self.model.since = began
        raise Broken(f"these watches never reach revision {target}, and stay at: {behind}")
