# SPDX-License-Identifier: Apache-2.0
"""Clients that write, read and hold leases while all goes wrong, and note what they are told."""

import contextlib
from typing import Any

from server.test.faults.api import Message, NoAnswer, NotSent, encode, revision
from server.test.faults.client import Client, pair_in
from server.test.faults.clock import now
from server.test.faults.cluster import Cluster, Member
from server.test.faults.history import Lease, Listing, Op, Watch, twin
from server.test.faults.watching import Lister, Watcher

KEYS = ("k1", "k2", "k3")
SWAPPED = ("s1", "s2")  # nobody else writes there, so that most swaps find what they need


class Writer(Client):
    """Writes and reads a few keys."""

    def __init__(self, number: int, member: Member, seed: int) -> None:
        super().__init__(f"{member.name}{number}", member, seed)
        self.ops: list[Op] = []
        self.last = (ord(member.name) - ord("a") + 1) * 10_000_000 + number * 1_000_000  # value that was written
        self.known = dict.fromkeys(SWAPPED, 0)
        self.revision = 2  # the latest that it has heard of

    def step(self) -> None:
        kind = self.rng.choices(("put", "get", "swap", "stale", "old", "delete"), (40, 30, 15, 8, 5, 2))[0]
        keys = SWAPPED if kind == "swap" else KEYS if kind in ("put", "delete") else KEYS + SWAPPED
        op = Op(self.name, self.member.name, kind, self.rng.choice(keys), now())
        if kind in ("put", "swap"):
            self.last += 1
            op.value = self.last
        try:
            getattr(self, kind)(op)
            op.ret = now()
            if op.key in self.known and op.kind != "old":
                self.known[op.key] = op.value or op.seen
        except NotSent:
            self.ends.wait(0.2)
            return
        except NoAnswer as err:
            op.error = str(err)
            self.ends.wait(0.05)
        self.ops.append(op)
        self.ends.wait(self.rng.uniform(0, self.member.options.think_ms / 1000))

    def ask(self, op: Op, path: str, message: Message) -> Message:
        op.call = now()
        answer = self.connection.ask(path, message)
        op.revision = revision(answer)
        self.revision = max(self.revision, op.revision)
        return answer

    def text_of(self, value: int) -> str:
        """As it is stored: some are long, so that disks fill and messages take their time."""
        padding = 100_000 if value % 32 == 0 else 10_000 if value % 8 == 0 else 0
        return str(value) + " " * (padding if self.member.options.large_values else 0)

    def put_request(self, key: str, value: int) -> Message:
        return {"key": encode(key), "value": encode(self.text_of(value))}

    def put(self, op: Op) -> None:
        answer = self.ask(op, "/v3/kv/put", {**self.put_request(op.key, op.value), "prev_kv": True})
        op.pair = pair_in([answer["prev_kv"]] if "prev_kv" in answer else [])

    def delete(self, op: Op) -> None:
        answer = self.ask(op, "/v3/kv/deleterange", {"key": encode(op.key), "prev_kv": True})
        op.seen = int(answer.get("deleted", 0))
        op.pair = pair_in(answer.get("prev_kvs", []))

    def get(self, op: Op, **more: Any) -> None:
        op.pair = pair_in(self.ask(op, "/v3/kv/range", {"key": encode(op.key), **more}).get("kvs", []))
        op.seen = op.pair.value

    def stale(self, op: Op) -> None:
        self.get(op, serializable=True)

    def old(self, op: Op) -> None:
        op.at = max(2, self.revision - self.rng.randint(0, 50))
        self.get(op, revision=str(op.at))

    def swap(self, op: Op) -> None:
        """If the key has still the value that this client knows of, writes another one, and the same to the
        key's twin. Else it reads, and is a get."""
        op.seen = self.known[op.key]
        compare: Message = {"key": encode(op.key), "result": "EQUAL"}
        compare |= ({"target": "VALUE", "value": encode(self.text_of(op.seen))} if op.seen else
                    {"target": "CREATE", "create_revision": "0"})
        answer = self.ask(op, "/v3/kv/txn", {
            "compare": [compare],
            "success": [{"request_put": self.put_request(key, op.value)} for key in (op.key, twin(op.key))],
            "failure": [{"request_range": {"key": encode(op.key)}}]})
        if not answer.get("succeeded"):
            op.kind, op.value = "get", 0
            op.pair = pair_in(answer["responses"][0]["response_range"].get("kvs", []))
            op.seen = op.pair.value


class Holder(Client):
    """Holds a lease for a while, with a key on it and perhaps a lock that all want, lets it end or revokes it,
    and takes another."""

    def __init__(self, member: Member, seed: int) -> None:
        super().__init__(f"{member.name}-holder", member, seed)
        self.leases: list[Lease] = []

    def step(self) -> None:
        asked = now()
        try:
            granted = self.connection.ask("/v3/lease/grant", {"TTL": str(self.rng.randint(2, 4))})
            lease = Lease(self.name, self.member.name, granted["ID"], f"lease/{granted['ID']}")
            lease.renewed.append((asked, int(granted["TTL"])))
            self.leases.append(lease)
            lease.attached = revision(self.connection.ask(
                "/v3/kv/put", {"key": encode(lease.key), "value": encode("1"), "lease": lease.id}))
            if self.rng.random() < 0.5:
                self.connection.ask("/v3/lock/lock", {"name": encode("lock"), "lease": lease.id})
                lease.locked = now()
        except (NotSent, NoAnswer):
            self.ends.wait(0.2)
            return
        for _ in range(self.rng.randint(0, 8)):
            if self.ends.wait(self.rng.uniform(0.2, 0.8)) or not self.renew(lease):
                return
        if self.rng.random() < 0.3:
            lease.revoked = now()
            try:
                self.connection.ask("/v3/lease/revoke", {"ID": lease.id})
            except (NotSent, NoAnswer):
                pass

    def renew(self, lease: Lease) -> bool:
        """Returns: whether it may still be there."""
        asked = now()
        try:
            answer = self.connection.ask("/v3/lease/keepalive", {"ID": lease.id})
        except (NotSent, NoAnswer):
            return True
        left = int(answer.get("result", {}).get("TTL", 0))
        if left > 0:
            lease.renewed.append((asked, left))
        else:
            lease.missed = now()
        return left > 0


class Compactor(Client):
    """Throws away the history that all watches have seen."""

    def __init__(self, member: Member, watchers: list[Watcher], seed: int) -> None:
        super().__init__(f"{member.name}-compactor", member, seed)
        self.watchers = watchers
        self.asked = 1  # up to which revision

    def step(self) -> None:
        self.ends.wait(self.rng.uniform(0.5, 5))
        to = min(w.next for w in self.watchers) - 1
        if to > self.asked:
            self.asked = to
            with contextlib.suppress(NotSent, NoAnswer):
                self.connection.ask("/v3/kv/compaction", {"revision": str(to), "physical": self.rng.random() < 0.3})


class Load:
    """All clients."""

    def __init__(self, cluster: Cluster, seed: int) -> None:
        members = cluster.members.values()
        self.writers = [Writer(n, m, seed) for m in members for n in range(m.options.writers)]
        self.holders = [Holder(m, seed) for m in members]
        self.watchers = [Watcher(m, 2, seed=seed) for m in members]
        self.compactors = [Compactor(m, self.watchers, seed) for m in members]
        self.listers = [Lister(m, seed) for m in members]
        for client in (*self.watchers, *self.writers, *self.holders, *self.compactors, *self.listers):
            client.start()

    def stop_writing(self) -> None:
        """Watchers go on."""
        clients = (*self.writers, *self.holders, *self.compactors, *self.listers)
        for client in clients:
            client.ends.set()
        for client in clients:
            client.join()

    def stop(self) -> None:
        """Ends all."""
        self.stop_writing()
        for watcher in self.watchers:
            watcher.ends.set()
        for watcher in self.watchers:
            watcher.join()

    def ops(self) -> list[Op]:
        return sorted((op for w in self.writers for op in w.ops), key=lambda op: op.call)

    def history_begins(self) -> int:
        """The first revision that is certainly still there."""
        return max(c.asked for c in self.compactors) + 1

    def watches(self) -> list[Watch]:
        """Those of the listers."""
        return [watch for lister in self.listers for watch in lister.watches]

    def listings(self) -> list[Listing]:
        return [listing for lister in self.listers for listing in lister.listings]

    def leases(self) -> list[Lease]:
        return [lease for h in self.holders for lease in h.leases]
