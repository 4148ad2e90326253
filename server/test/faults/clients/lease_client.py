# SPDX-License-Identifier: Apache-2.0
"""A client that holds leases, and uses them for keys, for a lock and for an election."""

from server.test.faults.api.json_api import Message, NoAnswer, NotSent, encode
from server.test.faults.clients.client import NOT_FOUND, Client
from server.test.faults.clock import now
from server.test.faults.machines.cluster import Member
from server.test.faults.model.history import EMPTY, Call, Lease, has_found, lease_key

LOCK = {"name": encode("lock")}
ELECTION = {"name": encode("election")}


class LeaseClient(Client):
    """Holds one lease after another. Each is renewed for a while, then expires or is revoked."""

    def __init__(self, member: Member, seed: int, name: str = "holder") -> None:
        super().__init__(f"{member.name}-{name}", member, seed)
        self.leases: list[Lease] = []
        self.proclaimed = EMPTY  # its latest value in the election
        self.ttl_seconds = (1, 4)  # the least and the most

    def step(self) -> None:
        try:
            lease = self.grant()
            if self.rng.random() < 0.5:
                self.move_key(lease)
            # etcd 3.4 grants a lock even if the waiter's lease has ended.
            if self.member.is_ours and self.rng.random() < 0.5:
                compete = self.rng.choice((self.lock, self.campaign))
                compete(lease)
        except (NotSent, NoAnswer):
            self.ends.wait(0.2)
            return

        if self.rng.random() < 0.1:
            self.grant_twice()

        max_rounds = self.rng.choice((4, 20))
        for _ in range(self.rng.randint(0, max_rounds)):
            is_ending = self.ends.wait(self.rng.uniform(0.2, 0.8))
            if is_ending or lease.missed is not None:
                return
            if self.rng.random() < 0.8:
                self.attempt("lease_renew", {"ID": lease.id})
            if self.member.is_ours and self.rng.random() < 0.4:
                self.inspect(self.rng.choice(self.leases[-2:]))

        if self.rng.random() < 0.3:
            self.attempt("lease_revoke", {"ID": lease.id})
        if self.member.is_ours and self.rng.random() < 0.5:
            kind = self.rng.choice(("lease_renew", "lease_revoke"))
            self.attempt(kind, {"ID": self.rng.choice(self.leases[-3:]).id})

    def record(self, call: Call) -> None:
        """Also notes what the call means for the time of its lease."""
        super().record(call)
        if call.kind not in ("lease_renew", "lease_ttl", "lease_revoke"):
            return
        lease = next(each for each in reversed(self.leases) if int(each.id) == call.request["ID"])
        if call.kind == "lease_revoke" and not call.refused:
            lease.revoked = lease.revoked or call.began
        elif call.answer and not has_found(call):
            lease.missed = lease.missed or call.ended
        elif call.answer and call.kind == "lease_renew":
            lease.renewed.append((call.began, call.answer["TTL"]))

    def grant(self) -> Lease:
        asked = now()
        request = {"TTL": str(self.rng.randint(*self.ttl_seconds))}
        if self.rng.random() < 0.3:
            request["ID"] = str(self.rng.randrange(1, 1 << 63))
        granted = self.call("lease_grant", request)

        lease_id = request.get("ID", str(granted["ID"]))
        lease = Lease(self.name, self.member.name, id=lease_id, key=lease_key(lease_id))
        lease.election_ms = self.member.options.election_ms
        lease.renewed.append((asked, granted["TTL"]))
        self.leases.append(lease)
        lease.attached = self.attach(lease, lease.key)
        return lease

    def grant_twice(self) -> None:
        """This lease gets no keys, because a late second grant would bring it back."""
        request = {"ID": str(self.rng.randrange(1, 1 << 63)), "TTL": str(max(self.ttl_seconds))}
        for _ in range(2):
            self.attempt("lease_grant", request)

    def put(self, key: str, **more: str) -> int:
        """Returns: the revision."""
        request = {"key": encode(key), "value": encode("1"), **more}
        return self.call("put", request)["revision"]

    def attach(self, lease: Lease, key: str) -> int:
        """Returns: the revision."""
        try:
            return self.put(key, lease=lease.id)
        except NoAnswer as err:
            if err.code == NOT_FOUND:
                lease.missed = now()
            raise

    def move_key(self, lease: Lease) -> None:
        """Takes a key over from the previous lease. Sometimes deletes it, or detaches it again."""
        key = f"moved/{self.member.name}"
        self.attach(lease, key)
        if self.rng.random() < 0.2:
            self.call("delete_range", {"key": encode(key)})
        if self.rng.random() < 0.4:
            self.put(key)

    def inspect(self, lease: Lease) -> None:
        self.attempt("lease_ttl", {"ID": lease.id, "keys": True})
        self.attempt("lease_list", {})

    def lock(self, lease: Lease) -> None:
        request = {**LOCK, "lease": lease.id}
        key = self.call("lock", request)["key"]
        if self.rng.random() < 0.2:
            self.call("lock", request)
        if self.rng.random() < 0.5:
            self.ends.wait(self.rng.uniform(0, 1))
            self.call("unlock", {"key": encode(key)})

    def campaign(self, lease: Lease) -> None:
        """The winner goes on after it has resigned, and also names a revision that it never had."""
        self.attempt("leader", ELECTION)
        request = {**ELECTION, "lease": lease.id}
        won = self.call("campaign", request | self.next_value())["leader"]
        if self.rng.random() < 0.2:
            self.call("campaign", request | self.next_value())

        for _ in range(self.rng.randint(0, 4)):
            self.ends.wait(self.rng.uniform(0, 0.4))
            created = won["rev"] - self.rng.choice((0, 0, 0, 1))
            leader = {**request, "key": encode(won["key"]), "rev": str(created)}
            if self.rng.random() < 0.5:
                self.attempt("proclaim", {"leader": leader, **self.next_value()})
            else:
                self.attempt("resign", {"leader": leader})
        self.attempt("leader", ELECTION)

    def next_value(self) -> Message:
        self.proclaimed += 1
        return {"value": encode(str(self.proclaimed))}
