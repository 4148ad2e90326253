# SPDX-License-Identifier: Apache-2.0
"""Clients that write, read and hold leases during the faults, and record the answers."""

import contextlib
import threading
from itertools import chain
from typing import Any, Sequence

from server.test.faults.api.json_api import Message, NoAnswer, NotSent, encode, root_tokens
from server.test.faults.clients.auth_clients import Administrator, User
from server.test.faults.clients.client import Client, value_base
from server.test.faults.clients.lease_client import LeaseClient
from server.test.faults.clients.maintenance_clients import AlarmRaiser, Auditor
from server.test.faults.clients.random_requests import KEY_COUNT, RandomRequests, key_name
from server.test.faults.clients.watch_clients import Lister, Watcher
from server.test.faults.clients.watch_fuzzer import WatchFuzzer
from server.test.faults.clock import SECOND_US, now
from server.test.faults.machines.cluster import Cluster, Member
from server.test.faults.model.history import (
    ALL,
    FIRST_REVISION,
    Call,
    Compaction,
    Lease,
    Op,
    Watch,
    twin,
)

KEYS = ("k1", "k2", "k3")
SWAPPED = ("s1", "s2")  # puts avoid these keys, so that most swaps succeed
WRITES = {"put": 45, "swap": 20, "delete": 5}  # how often each kind is drawn
READS = {"get": 20, "stale": 4, "old": 6}
READER = 9  # the reader's number among the clients of its member
FUZZER = 8
# With their previous values, these writes overflow the socket and the server's queue for a watch.
FLOOD_WRITES = 5
FLOOD_BYTES = 130_000


def value_in(response: Message) -> int:
    """The value in the response to a read of one key, or 0."""
    if "kvs" not in response:
        return 0
    _, pair = response["kvs"][0]
    return pair.value


class Writer(Client):
    """Writes and reads a few keys."""

    def __init__(
        self, number: int, member: Member, seed: int, readers: Sequence["Reader"] = ()
    ) -> None:
        super().__init__(f"{member.name}{number}", member, seed)
        self.readers = readers
        self.weights = WRITES | READS if member.options.writers_read else WRITES
        self.ops: list[Op] = []
        self.last = value_base(member, number)  # the latest value that it wrote
        self.known = dict.fromkeys(SWAPPED, 0)  # the values that its swaps expect
        self.revision = FIRST_REVISION  # the highest revision that it has seen

    def step(self) -> None:
        op = self.draw()
        send = getattr(self, op.kind)
        try:
            send(op)
        except NotSent:
            self.wait_for_member()
            return
        except NoAnswer as err:
            op.error = str(err)
            if self.is_refusal(err):
                op.refused = now()
            self.ends.wait(0.05)
        else:
            self.note_answer(op)

        self.ops.append(op)
        self.think()

    def draw(self) -> Op:
        [kind] = self.rng.choices(list(self.weights), list(self.weights.values()))
        if kind == "swap":
            key = self.rng.choice(SWAPPED)
        elif kind == "put":
            key = self.rng.choice(KEYS)
        else:
            key = self.rng.choice(KEYS + SWAPPED)

        op = Op(client=self.name, member=self.member.name, kind=kind, key=key, call=now())
        if kind in ("put", "swap"):
            self.last += 1
            op.value = self.last
        return op

    def note_answer(self, op: Op) -> None:
        op.ret = now()
        if op.key in self.known:
            if op.kind == "delete":
                self.known[op.key] = 0
            elif op.kind != "old":
                self.known[op.key] = op.value or op.seen
        if op.value:
            for reader in self.readers:
                reader.written.set()

    def think(self) -> None:
        """Requests come in bursts, so that members get batches: often a writer goes on at once, or
        waits for the same moment as the others."""
        period = self.member.options.think_ms / 1000
        second = now() / SECOND_US
        until_next_period = -second % period if period else 0
        random_delay = self.rng.uniform(0, period)
        delay = self.rng.choice((0, until_next_period, until_next_period, random_delay))
        self.ends.wait(delay)

    def ask(self, op: Op, kind: str, message: Message) -> Message:
        op.call = now()
        answer = self.call(kind, message, op)
        op.revision = answer["revision"]
        self.revision = max(self.revision, op.revision)
        return answer

    def text_of(self, value: int) -> str:
        """The value as it is stored. Some are padded, so that disks fill and messages are slow."""
        options = self.member.options
        if options.large_values and value % 32 == 0:
            padding = 100_000
        elif options.large_values and value % 8 == 0:
            padding = 10_000
        else:
            quarters = value % 5
            padding = options.padding_bytes * quarters // 4
        return str(value) + " " * padding

    def put_request(self, key: str, value: int) -> Message:
        return {"key": encode(key), "value": encode(self.text_of(value))}

    def put(self, op: Op) -> None:
        request = {**self.put_request(op.key, op.value), "prev_kv": True}
        self.ask(op, "put", request)

    def delete(self, op: Op) -> None:
        """Deletes a swapped key together with its twin."""
        keys = {"key": encode(op.key)}
        if op.key in SWAPPED:
            keys["range_end"] = encode(twin(op.key) + "\0")
        answer = self.ask(op, "delete_range", {**keys, "prev_kv": True})
        op.seen = answer.get("deleted", 0)

    def get(self, op: Op, **more: Any) -> None:
        answer = self.ask(op, "range", {"key": encode(op.key), **more})
        op.seen = value_in(answer)

    def stale(self, op: Op) -> None:
        self.get(op, serializable=True)

    def old(self, op: Op) -> None:
        max_age = self.rng.choice((3, 50))
        age = self.rng.randint(0, max_age)
        op.at = max(FIRST_REVISION, self.revision - age)
        self.get(op, revision=str(op.at))

    def swap(self, op: Op) -> None:
        """Writes the key and its twin if the key still has the value that this client saw last.
        Otherwise the transaction reads the key, and is recorded as a get."""
        op.seen = self.known[op.key]
        compare: Message = {"key": encode(op.key), "result": "EQUAL"}
        if op.seen:
            compare |= {"target": "VALUE", "value": encode(self.text_of(op.seen))}
        else:
            compare |= {"target": "CREATE", "create_revision": "0"}

        put_key = {"request_put": self.put_request(op.key, op.value)}
        put_twin = {"request_put": self.put_request(twin(op.key), op.value)}
        is_nested = self.rng.random() >= 0.7
        if is_nested:
            put_twin = {"request_txn": {"success": [put_twin]}}

        transaction = {
            "compare": [compare],
            "success": [put_key, put_twin],
            "failure": [{"request_range": {"key": encode(op.key)}}],
        }
        answer = self.ask(op, "txn", transaction)
        if not answer.get("succeeded"):
            op.kind = "get"
            op.value = 0
            op.seen = value_in(answer["responses"][0]["response_range"])


class Reader(Writer):
    """Reads just after a write was acknowledged at any member. It goes on while the writers of its
    own member wait for answers, as they do at a leader that is cut off."""

    def __init__(self, member: Member, seed: int) -> None:
        super().__init__(READER, member, seed)
        self.weights = READS
        self.written = threading.Event()

    def think(self) -> None:
        self.ends.wait(self.rng.uniform(0, self.member.options.think_ms / 1000))
        self.written.clear()
        while not self.written.wait(1) and not self.ends.is_set():
            pass


class Fuzzer(LeaseClient):
    """Sends random requests, and watches some of their keys. It never renews a lease, so requests
    also meet leases that have ended."""

    def __init__(self, member: Member, seed: int) -> None:
        super().__init__(member, seed, "fuzzer")
        self.requests = RandomRequests(self.rng, value_base(member, FUZZER))
        self.watchers: list[Watcher] = []

    def step(self) -> None:
        try:
            lease = self.grant()
        except (NotSent, NoAnswer):
            self.ends.wait(0.2)
            return
        self.requests.lease = lease.id
        self.requests.revision = lease.attached

        number = self.rng.randrange(KEY_COUNT)
        watcher = self.watch(number)
        self.send_some()
        if self.rng.random() < self.member.options.stall_percent / 100:
            watcher.reads.clear()
            for _ in range(FLOOD_WRITES):
                self.send("put", self.requests.write(number, FLOOD_BYTES))
            self.send("put", self.requests.write(number))
        self.send_some()
        watcher.reads.set()
        self.send_some()
        watcher.ends.set()
        self.inspect(lease)

    def run(self) -> None:
        super().run()
        for watcher in self.watchers:
            watcher.ends.set()
            watcher.reads.set()
            watcher.join()

    def watch(self, number: int) -> Watcher:
        """Starts a watcher whose keys include the one with this number."""
        key = key_name(number)
        keys = self.rng.choice((ALL, (key, key + "\0"), (key, key_name(number + 50))))
        first = max(FIRST_REVISION, int(self.requests.near_revision(30)))
        seed = self.rng.getrandbits(32)
        watcher = Watcher(self.member, first, "fuzzer-watcher", keys, ends=True, seed=seed)
        watcher.seen.filter = self.rng.choice(("", "", "NOPUT", "NODELETE"))
        self.watchers.append(watcher)
        watcher.start()
        return watcher

    def send_some(self) -> None:
        for _ in range(self.rng.randint(1, 15)):
            self.send(*self.requests.draw())
            self.ends.wait(self.rng.choice((0, self.rng.uniform(0, 0.6))))

    def send(self, kind: str, request: Message) -> None:
        if self.ends.is_set():
            return
        with contextlib.suppress(NotSent, NoAnswer):
            self.requests.revision = self.call(kind, request)["revision"]


class Compactor(Client):
    """Discards the history that all watchers have seen, or that one of them has seen. It prefers
    revisions that delete keys, and reads on both sides of the oldest revision."""

    def __init__(self, member: Member, watchers: list[Watcher], seed: int) -> None:
        super().__init__(f"{member.name}-compactor", member, seed)
        self.watchers = watchers
        self.compactions: list[Compaction] = []
        self.writers: Sequence[Writer] = ()

    def last_deletion(self, limit: int) -> int:
        ops = chain.from_iterable(writer.ops for writer in self.writers)
        revisions = [op.revision for op in ops if op.kind == "delete" and op.seen]
        return max((each for each in revisions if each <= limit), default=0)

    def read_oldest(self) -> None:
        if not self.compactions or self.ends.is_set():
            return
        keys = {"key": encode("k"), "range_end": encode("t")}
        at = self.compactions[-1].revision - self.rng.randint(0, 1)
        self.attempt("range", {**keys, "revision": str(at)})

    def step(self) -> None:
        self.ends.wait(self.rng.uniform(0.5, 5))
        self.read_oldest()
        seen = [watcher.next - 1 for watcher in self.watchers]
        target = max(seen) if self.member.options.compacts_ahead else min(seen)
        previous = self.compactions[-1].revision if self.compactions else 1
        if target <= previous:
            return

        deletion = self.last_deletion(target)
        if deletion > previous and self.member.is_ours and self.rng.random() < 0.5:
            target = deletion

        compaction = Compaction(target, now())
        self.compactions.append(compaction)
        request = {"revision": str(target), "physical": self.rng.random() < 0.3}
        with contextlib.suppress(NotSent, NoAnswer):
            self.connection.ask("/v3/kv/compaction", request)
            compaction.ret = now()
            self.read_oldest()


class Load:
    """All clients."""

    def __init__(self, cluster: Cluster, seed: int) -> None:
        members = cluster.members.values()
        readers = [Reader(member, seed) for member in members]
        self.writers: list[Writer] = []
        for member in members:
            for number in range(member.options.writers):
                self.writers.append(Writer(number, member, seed, readers))
        self.writers += readers

        self.holders: list[LeaseClient] = []
        for number, member in enumerate(members):
            if number < member.options.holders:
                self.holders.append(LeaseClient(member, seed))

        # The releases of etcd differ in the corners of the API.
        self.fuzzers: list[Fuzzer] = []
        self.watch_fuzzers: list[WatchFuzzer] = []
        self.future_watchers: list[Watcher] = []
        if all(member.is_ours for member in members):
            for number, member in enumerate(members):
                if number < member.options.fuzzers:
                    self.fuzzers.append(Fuzzer(member, seed))
                    self.watch_fuzzers.append(WatchFuzzer(cluster, member, seed))
                if member.options.future_revision:
                    first = member.options.future_revision
                    watcher = Watcher(member, first, "future-watcher", ends=True, seed=seed)
                    self.future_watchers.append(watcher)
        self.holders += self.fuzzers

        self.administrators: list[Client] = []
        self.add_administrators(list(members), seed)

        self.watchers = [Watcher(member, FIRST_REVISION, seed=seed) for member in members]
        self.compactors = [Compactor(member, self.watchers, seed) for member in members]
        for compactor in self.compactors:
            compactor.writers = self.writers
        self.listers = [Lister(member, seed) for member in members if member.options.listers]
        for client in (*self.watchers, *self.workers()):
            client.start()

    def add_administrators(self, members: list[Member], seed: int) -> None:
        options = members[0].options
        if options.audits:
            self.administrators.append(Auditor(members, seed))
        if options.alarms:
            self.administrators.append(AlarmRaiser(members, seed))
        if options.auth:
            administrator = Administrator(members, seed)
            self.administrators.append(administrator)
            for member in members:
                root_tokens[member.host.address] = ""
                self.holders.append(User(member, seed, administrator))

    def workers(self) -> list[Client]:
        """The clients that end before the last revision."""
        return [
            *self.writers,
            *self.holders,
            *self.administrators,
            *self.compactors,
            *self.listers,
            *self.future_watchers,
            *self.watch_fuzzers,
        ]

    def stop_writing(self) -> None:
        clients = self.workers()
        for client in clients:
            client.ends.set()
        for client in clients:
            client.join()

    def stop(self) -> None:
        self.stop_writing()
        for watcher in self.watchers:
            watcher.ends.set()
        for watcher in self.watchers:
            watcher.join()

    def ops(self) -> list[Op]:
        ops = chain.from_iterable(writer.ops for writer in self.writers)
        return sorted(ops, key=lambda op: op.call)

    def history_begins(self) -> int:
        """The first revision that is certainly not compacted."""
        return max((each.revision for each in self.compactions()), default=1) + 1

    def compactions(self) -> list[Compaction]:
        return list(chain.from_iterable(compactor.compactions for compactor in self.compactors))

    def watches(self) -> list[Watch]:
        """The watches of the workers."""
        watchers = list(self.future_watchers)
        for lister in self.listers:
            watchers += lister.watchers
        for fuzzer in self.fuzzers:
            watchers += fuzzer.watchers
        watches = [watch for watcher in watchers for watch in (*watcher.canceled, watcher.seen)]
        return watches + [watch for each in self.watch_fuzzers for watch in each.watches]

    def calls(self) -> list[Call]:
        calls = chain.from_iterable(client.calls for client in self.workers())
        return sorted(calls, key=lambda call: call.start)

    def leases(self) -> list[Lease]:
        return list(chain.from_iterable(holder.leases for holder in self.holders))
