# SPDX-License-Identifier: Apache-2.0
"""Clients that write, read and hold leases while all goes wrong, and note what they are told."""

import contextlib
import threading
from typing import Any, Sequence

from server.test.faults.api import Message, NoAnswer, NotSent, decode, encode, revision
from server.test.faults.client import Client, pair_in
from server.test.faults.clock import now
from server.test.faults.cluster import Cluster, Member
from server.test.faults.history import Compaction, Lease, Listing, Op, Watch, twin
from server.test.faults.watching import Lister, Watcher

KEYS = ("k1", "k2", "k3")
SWAPPED = ("s1", "s2")  # nobody else writes there, so that most swaps find what they need
WRITES = {"put": 45, "swap": 20, "delete": 5}  # how often each kind is drawn
READS = {"get": 20, "stale": 4, "old": 6}
NOT_FOUND = 5  # gRPC's code
# A request that fails with one of these codes, or with this text, has no effect
# (server/api/rpctypes.h).
REFUSALS = (4, 9, 11, "raft proposal dropped")
READER = 9  # its number among the clients of its member


class Writer(Client):
    """Writes and reads a few keys."""

    def __init__(
        self, number: int, member: Member, seed: int, readers: Sequence["Reader"] = ()
    ) -> None:
        super().__init__(f"{member.name}{number}", member, seed)
        self.readers = readers
        self.weights = WRITES | READS if member.options.writers_read else WRITES
        self.ops: list[Op] = []
        # value that was written
        self.last = (ord(member.name) - ord("a") + 1) * 10_000_000 + number * 1_000_000
        self.known = dict.fromkeys(SWAPPED, 0)
        self.revision = 2  # the latest that it has heard of

    def step(self) -> None:
        kind = self.rng.choices(list(self.weights), list(self.weights.values()))[0]
        keys = SWAPPED if kind == "swap" else KEYS if kind == "put" else KEYS + SWAPPED
        op = Op(self.name, self.member.name, kind, self.rng.choice(keys), now())
        if kind in ("put", "swap"):
            self.last += 1
            op.value = self.last
        try:
            getattr(self, kind)(op)
            op.ret = now()
            if op.key in self.known and op.kind != "old":
                self.known[op.key] = 0 if op.kind == "delete" else op.value or op.seen
            for reader in self.readers if op.value else ():
                reader.written.set()
        except NotSent:
            self.wait_for_member()
            return
        except NoAnswer as err:
            op.error = str(err)
            if self.member.is_ours and (err.code in REFUSALS or op.error in REFUSALS):
                op.refused = now()
            self.ends.wait(0.05)
        self.ops.append(op)
        self.think()

    def think(self) -> None:
        """Requests come in bursts, so that members get batches: often a writer goes on at once, or
        waits for the same moment as the others."""
        most = self.member.options.think_ms / 1000
        together = -now() / 1e6 % most if most else 0
        self.ends.wait(self.rng.choice((0, together, together, self.rng.uniform(0, most))))

    def ask(self, op: Op, path: str, message: Message) -> Message:
        op.call = now()
        answer = self.connection.ask(path, message)
        op.revision = revision(answer)
        self.revision = max(self.revision, op.revision)
        return answer

    def text_of(self, value: int) -> str:
        """As it is stored: some are long, so that disks fill and messages take their time."""
        options = self.member.options
        large = 100_000 if value % 32 == 0 else 10_000 if value % 8 == 0 else 0
        return str(value) + " " * (
            large * options.large_values or options.padding_bytes * (value % 5) // 4
        )

    def put_request(self, key: str, value: int) -> Message:
        return {"key": encode(key), "value": encode(self.text_of(value))}

    def put(self, op: Op) -> None:
        answer = self.ask(op, "/v3/kv/put", {**self.put_request(op.key, op.value), "prev_kv": True})
        op.pair = pair_in([answer["prev_kv"]] if "prev_kv" in answer else [])

    def delete(self, op: Op) -> None:
        """Deletes a swapped key together with its twin."""
        end = {"range_end": encode(twin(op.key) + "\0")} if op.key in SWAPPED else {}
        answer = self.ask(op, "/v3/kv/deleterange", {"key": encode(op.key), **end, "prev_kv": True})
        op.seen = int(answer.get("deleted", 0))
        op.pair = pair_in(answer.get("prev_kvs", []))

    def get(self, op: Op, **more: Any) -> None:
        op.pair = pair_in(
            self.ask(op, "/v3/kv/range", {"key": encode(op.key), **more}).get("kvs", [])
        )
        op.seen = op.pair.value

    def stale(self, op: Op) -> None:
        self.get(op, serializable=True)

    def old(self, op: Op) -> None:
        op.at = max(2, self.revision - self.rng.randint(0, self.rng.choice((3, 50))))
        self.get(op, revision=str(op.at))

    def swap(self, op: Op) -> None:
        """If the key has still the value that this client knows of, writes another one, and the
        same to the key's twin. Else it reads, and is a get."""
        op.seen = self.known[op.key]
        compare: Message = {"key": encode(op.key), "result": "EQUAL"}
        compare |= (
            {"target": "VALUE", "value": encode(self.text_of(op.seen))}
            if op.seen
            else {"target": "CREATE", "create_revision": "0"}
        )
        puts = [{"request_put": self.put_request(key, op.value)} for key in (op.key, twin(op.key))]
        answer = self.ask(
            op,
            "/v3/kv/txn",
            {
                "compare": [compare],
                "success": puts
                if self.rng.random() < 0.7
                else [puts[0], {"request_txn": {"success": puts[1:]}}],
                "failure": [{"request_range": {"key": encode(op.key)}}],
            },
        )
        if not answer.get("succeeded"):
            op.kind = "get"
            op.value = 0
            op.pair = pair_in(answer["responses"][0]["response_range"].get("kvs", []))
            op.seen = op.pair.value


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


class Holder(Client):
    """Holds a lease for a while, with keys on it and perhaps a lock that all want, lets it end or
    revokes it, and takes another."""

    def __init__(self, member: Member, seed: int) -> None:
        super().__init__(f"{member.name}-holder", member, seed)
        self.leases: list[Lease] = []

    def step(self) -> None:
        try:
            lease = self.grant()
            if self.rng.random() < 0.5:
                key = f"moved/{self.member.name}"
                lease.moved = key, self.attach(lease, key)
                if self.rng.random() < 0.4:
                    lease.detached = revision(
                        self.connection.ask(
                            "/v3/kv/put", {"key": encode(key), "value": encode("1")}
                        )
                    )
            if self.rng.random() < 0.3:
                self.connection.ask("/v3/lock/lock", {"name": encode("lock"), "lease": lease.id})
                lease.locked = now()
        except (NotSent, NoAnswer):
            self.ends.wait(0.2)
            return
        for _ in range(self.rng.randint(0, self.rng.choice((4, 20)))):
            if self.ends.wait(self.rng.uniform(0.2, 0.8)) or lease.missed is not None:
                return
            with contextlib.suppress(NotSent, NoAnswer):
                (self.list_keys if self.member.is_ours and self.rng.random() < 0.2 else self.renew)(
                    lease
                )
        if self.rng.random() < 0.3:
            lease.revoked = now()
            with contextlib.suppress(NotSent, NoAnswer):
                lease.gone = revision(self.connection.ask("/v3/lease/revoke", {"ID": lease.id}))

    def grant(self) -> Lease:
        asked = now()
        granted = self.connection.ask("/v3/lease/grant", {"TTL": str(self.rng.randint(1, 4))})
        lease = Lease(self.name, self.member.name, granted["ID"], f"lease/{granted['ID']}")
        lease.renewed.append((asked, int(granted["TTL"])))
        self.leases.append(lease)
        lease.attached = self.attach(lease, lease.key)
        return lease

    def attach(self, lease: Lease, key: str) -> int:
        """Returns: the revision."""
        try:
            return revision(
                self.connection.ask(
                    "/v3/kv/put", {"key": encode(key), "value": encode("1"), "lease": lease.id}
                )
            )
        except NoAnswer as err:
            if err.code == NOT_FOUND:
                lease.missed = now()
            raise

    def renew(self, lease: Lease) -> None:
        asked = now()
        left = int(
            self.connection.ask("/v3/lease/keepalive", {"ID": lease.id})
            .get("result", {})
            .get("TTL", 0)
        )
        if left > 0:
            lease.renewed.append((asked, left))
        else:
            lease.missed = now()

    def list_keys(self, lease: Lease) -> None:
        answer = self.connection.ask("/v3/lease/timetolive", {"ID": lease.id, "keys": True})
        if "grantedTTL" in answer:
            lease.listed.append([decode(key) for key in answer.get("keys", [])])
        else:
            lease.missed = now()


class Compactor(Client):
    """Discards the history that all watchers have seen, or that one of them has seen."""

    def __init__(self, member: Member, watchers: list[Watcher], seed: int) -> None:
        super().__init__(f"{member.name}-compactor", member, seed)
        self.watchers = watchers
        self.compactions: list[Compaction] = []

    def step(self) -> None:
        self.ends.wait(self.rng.uniform(0.5, 5))
        to = (max if self.member.options.compacts_ahead else min)(w.next for w in self.watchers) - 1
        if to > (self.compactions[-1].revision if self.compactions else 1):
            self.compactions.append(Compaction(to, now()))
            with contextlib.suppress(NotSent, NoAnswer):
                self.connection.ask(
                    "/v3/kv/compaction", {"revision": str(to), "physical": self.rng.random() < 0.3}
                )
                self.compactions[-1].ret = now()


class Load:
    """All clients."""

    def __init__(self, cluster: Cluster, seed: int) -> None:
        members = cluster.members.values()
        readers = [Reader(m, seed) for m in members]
        self.writers = [
            *(Writer(n, m, seed, readers) for m in members for n in range(m.options.writers)),
            *readers,
        ]
        self.holders = [
            Holder(m, seed) for number, m in enumerate(members) if number < m.options.holders
        ]
        self.watchers = [Watcher(m, 2, seed=seed) for m in members]
        self.compactors = [Compactor(m, self.watchers, seed) for m in members]
        self.listers = [Lister(m, seed) for m in members if m.options.listers]
        for client in (
            *self.watchers,
            *self.writers,
            *self.holders,
            *self.compactors,
            *self.listers,
        ):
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
        return max((each.revision for each in self.compactions()), default=1) + 1

    def compactions(self) -> list[Compaction]:
        return [each for compactor in self.compactors for each in compactor.compactions]

    def watches(self) -> list[Watch]:
        """Those of the listers."""
        return [watch for lister in self.listers for watch in lister.watches]

    def listings(self) -> list[Listing]:
        return [listing for lister in self.listers for listing in lister.listings]

    def leases(self) -> list[Lease]:
        return [lease for h in self.holders for lease in h.leases]
