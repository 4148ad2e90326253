# SPDX-License-Identifier: Apache-2.0
"""Leases, and the lock that clients hold with them."""

import itertools
from typing import Iterator

from server.test.faults.history import NOTHING, Lease
from server.test.faults.promises import KEYS, LEASE, LOCK, Violation
from server.test.faults.truth import Truth


def good_until(lease: Lease) -> int:
    """Its time begins after its holder has asked for it, so it does not end earlier than is said
    here."""
    return max(
        asked + int(seconds * 1_000_000 / lease.clock_rate) for asked, seconds in lease.renewed
    )


def check_lock(leases: list[Lease]) -> Iterator[Violation]:
    """Nobody gets it while another has it: as long as his lease lasts, and he does not give it
    up."""
    owners = sorted(
        (lease.locked, min(good_until(lease), lease.revoked or good_until(lease)), lease)
        for lease in leases
        if lease.locked is not None
    )
    for (_, until, first), (since, _, second) in itertools.pairwise(
        own for own in owners if own[0] < own[1]
    ):
        if since < until:
            yield Violation(
                LOCK,
                f"{second.client} got it at {since / 1e6:.3f} s, while {first.client} had it until "
                f"{until / 1e6:.3f} s",
                since,
                second.member,
            )


def check_lease(lease: Lease, truth: Truth, seen: dict[int, int]) -> Iterator[Violation]:
    """It does not end before its time. seen: when revisions were first seen, so they are not
    later."""
    until = good_until(lease)
    ends = [
        (seen[revision], f"its key was deleted in revision {revision}")
        for revision, pair in truth.keys.get(lease.key, [])
        if pair == NOTHING and revision in seen
    ]
    if lease.missed is not None:
        ends.append((lease.missed, "it was said to be gone"))
    for at, what in ends:
        if at < until and (lease.revoked is None or at < lease.revoked):
            yield Violation(
                LEASE,
                f"lease {lease.id} at member {lease.member}: {what}, "
                f"{(until - at) / 1e6:.2f} s before its time",
                at,
                lease.member,
            )


def deleted_after(key: str, revision: int, truth: Truth) -> int:
    """Returns: the revision of the key's next change, if that is a deletion; else 0."""
    changed, pair = next(
        (change for change in truth.keys.get(key, []) if change[0] > revision), (0, NOTHING)
    )
    return changed if pair == NOTHING else 0


def check_lease_keys(lease: Lease, truth: Truth) -> Iterator[Violation]:
    """Its keys are deleted in one revision, at the latest when it is revoked. A key that has moved
    to it does not end with its previous lease, and a key that was written without a lease does not
    end at all."""

    def broken(what: str) -> Violation:
        return Violation(
            KEYS, f"lease {lease.id} at member {lease.member}: {what}", member=lease.member
        )

    ended = next(
        (revision for revision, pair in truth.keys.get(lease.key, []) if pair == NOTHING), None
    )
    if lease.gone and truth.pair(lease.key, lease.gone) != NOTHING:
        yield broken(f"it was revoked, but its key is still there at revision {lease.gone}")
    for keys in lease.listed:
        if lease.key not in keys:
            yield broken(f"TimeToLive lists only the keys {keys}")
    if not lease.moved:
        return
    key, moved = lease.moved
    deleted = deleted_after(key, moved, truth)
    if lease.detached and deleted_after(key, lease.detached, truth):
        yield broken(
            f"{key} was deleted, though revision {lease.detached} wrote it without a lease"
        )
    elif deleted and deleted != ended:
        yield broken(
            f"{key} was deleted in revision {deleted}, and {lease.key} in revision {ended}"
        )
    elif ended and truth.pair(key, ended).modified == moved:
        yield broken(f"it ended in revision {ended}, but {key} stayed")
