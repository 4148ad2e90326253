# SPDX-License-Identifier: Apache-2.0
"""Compares the answers of the Lease service with the store and with the clock.

A lease exists while it has keys, and has ended once its first key is deleted."""

import bisect
import math
from typing import Iterator

from server.test.faults.check.check_calls import Revisions, broken
from server.test.faults.clock import SECOND_US
from server.test.faults.model.history import NOTHING, Call, Lease, has_found
from server.test.faults.model.kv_model import NO_LEASE
from server.test.faults.model.promises import KEYS, LEASE, Violation
from server.test.faults.model.store_history import StoreHistory

MIN_TTL_ELECTIONS = 1.5  # the shortest TTL, in election timeouts


class LeaseKeys:
    """The keys of each lease at each revision."""

    def __init__(self, store_history: StoreHistory) -> None:
        self.changes: dict[int, dict[int, set[str]]] = {}  # by lease and ascending revision
        for revision, event in store_history.events.items():
            for key, pair in event.items():
                before = store_history.pair(key, revision - 1)
                if before.lease:
                    self.changed(before.lease, revision).remove(key)
                if pair.lease:
                    self.changed(pair.lease, revision).add(key)

    def changed(self, lease: int, revision: int) -> set[str]:
        changes = self.changes.setdefault(lease, {0: set()})
        latest = next(reversed(changes.values()))
        return changes.setdefault(revision, set(latest))

    def during(self, lease: int, revisions: range) -> list[set[str]]:
        """Each set of keys that the lease had at one of these revisions."""
        changes = self.changes.get(lease, {0: set()})
        order = list(changes)
        first = bisect.bisect_right(order, revisions.start) - 1
        return [changes[revision] for revision in order[first:] if revision < revisions.stop]

    def at(self, lease: int, revision: int) -> set[str]:
        [keys] = self.during(lease, range(revision, revision + 1))
        return keys


def check_lease_calls(
    calls: list[Call], leases: list[Lease], store_history: StoreHistory
) -> Iterator[Violation]:
    revisions = Revisions(calls, store_history)
    keys = LeaseKeys(store_history)
    by_id = {int(lease.id): lease for lease in leases}
    for call in calls:
        if not call.answer and call.error != NO_LEASE:
            continue
        if call.kind == "lease_list":
            yield from check_list(call, keys, store_history)
        if call.kind in ("lease_renew", "lease_ttl", "lease_revoke"):
            yield from check_lookup(call, revisions.during(call), keys, store_history)
        if call.answer.get("ID") in by_id and has_found(call):
            yield from check_ttl(call, by_id[call.answer["ID"]])
    yield from check_ids(calls, max((lease.clock_rate for lease in leases), default=1))


def check_ids(calls: list[Call], clock_rate: float) -> Iterator[Violation]:
    """An ID is not granted again before its lease can have expired."""
    firsts: dict[int, Call] = {}
    for call in calls:
        if call.kind != "lease_grant" or "ID" not in call.answer:
            continue
        first = firsts.setdefault(call.answer["ID"], call)
        seconds = (call.ended - first.began) * clock_rate / SECOND_US
        if first is not call and seconds < first.request["TTL"]:
            yield broken(call, LEASE, "a lease with that ID existed")


def check_list(call: Call, keys: LeaseKeys, store_history: StoreHistory) -> Iterator[Violation]:
    listed = {each["ID"] for each in call.answer.get("leases", [])}
    for lease in keys.changes:
        if lease in listed and store_history.has_ended(lease, call.revision):
            yield broken(call, KEYS, f"it lists lease {lease}, which had ended")
        if lease not in listed and keys.at(lease, call.revision):
            yield broken(call, KEYS, f"it lacks lease {lease}, which had keys")


def check_lookup(
    call: Call, revisions: range, keys: LeaseKeys, store_history: StoreHistory
) -> Iterator[Violation]:
    """The answer about one lease is right at some revision during the call."""
    lease = call.request["ID"]
    possible = [sorted(each) for each in keys.during(lease, revisions)]
    listed = sorted(call.answer.get("keys", []))
    if not has_found(call):
        if [] not in possible:
            yield broken(call, KEYS, "it reports the lease as missing, and the lease had keys")
    elif store_history.has_ended(lease, revisions.start):
        yield broken(call, KEYS, f"the lease had ended by revision {revisions.start}")
    elif call.kind == "lease_revoke" and keys.at(lease, call.revision):
        yield broken(call, KEYS, "the lease still has keys")
    elif "keys" in call.request and listed not in possible:
        yield broken(call, KEYS, f"it lists {listed}, and should list one of {possible}")


def check_ttl(call: Call, lease: Lease) -> Iterator[Violation]:
    """The granted TTL never changes, and the remaining one counts down from the last renewal."""
    first_asked, granted = lease.renewed[0]
    election_seconds = lease.election_ms / 1000
    least = granted
    most = granted
    if call.kind == "lease_grant":
        least = call.request["TTL"]
        most = max(least, math.ceil(MIN_TTL_ELECTIONS * election_seconds))
    elif call.kind == "lease_ttl":
        renewed = max((at for at, _ in lease.renewed if at < call.began), default=first_asked)
        least = math.floor(granted - (call.ended - renewed) * lease.clock_rate / SECOND_US)
        most = math.floor(granted + election_seconds)

    ttl = call.answer.get("TTL", 0)
    if not least <= ttl <= most:
        yield broken(call, LEASE, f"its TTL is {ttl}, and should be from {least} to {most}")
    if call.answer.get("grantedTTL", granted) != granted:
        yield broken(call, LEASE, f"its grantedTTL should be {granted}")


def good_until(lease: Lease) -> int:
    """The earliest time at which the lease may expire. A TTL starts only after the request."""
    return max(asked + int(ttl * SECOND_US / lease.clock_rate) for asked, ttl in lease.renewed)


def lease_violation(promise: str, lease: Lease, what: str, at: int = 0) -> Violation:
    text = f"lease {lease.id} at member {lease.member}: {what}"
    return Violation(promise, text, at, lease.member)


def check_lease(
    lease: Lease, store_history: StoreHistory, seen: dict[int, int]
) -> Iterator[Violation]:
    """A lease does not expire early. seen: the time at which each revision was first seen."""
    ends = []
    for revision in deletions(lease.key, store_history):
        if revision in seen:
            ends.append((seen[revision], f"its key was deleted in revision {revision}"))
    if lease.missed is not None:
        ends.append((lease.missed, "it was reported as missing"))

    until = good_until(lease)
    for at, what in ends:
        was_revoked = lease.revoked is not None and lease.revoked <= at
        if at < until and not was_revoked:
            seconds = (until - at) / SECOND_US
            yield lease_violation(LEASE, lease, f"{what}, {seconds:.2f} s before its time", at)


def deletions(key: str, store_history: StoreHistory) -> list[int]:
    """The revisions that deleted the key."""
    return [revision for revision, pair in store_history.keys.get(key, []) if pair == NOTHING]
