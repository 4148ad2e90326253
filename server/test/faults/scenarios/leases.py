# SPDX-License-Identifier: Apache-2.0
"""Scenarios for the time of leases."""

import contextlib
import signal
import time

from server.test.faults.api.json_api import Connection
from server.test.faults.inject import inject
from server.test.faults.machines.cluster import DEAD_PEER_SECONDS, Member, until
from server.test.faults.model.promises import EXPIRES, KEYS, LEASE, WAKES
from server.test.faults.scenarios.context import (
    LONG_LOG,
    TIMEOUT_SECONDS,
    Broken,
    Context,
    ask,
    expect,
    own_keys,
    refusal_of,
    term_of,
)

TTL_SECONDS = 3
MAX_TTL_SECONDS = 9_000_000_000
LATE_SECONDS = 1  # the leader looks for expired leases twice in this time
MANY_LEASES = 1050  # above LESSOR_REVOKE_RATE


def renew(member: Member, lease: str) -> bool:
    """Returns: whether the lease exists."""
    return "TTL" in ask(member, "lease/keepalive", {"ID": lease})["result"]


def keep_lease(c: Context) -> None:
    """A lease with any ID outlives its TTL, while leaders change and return, and a restart."""
    c.put("q/lasting", lease=c.grant(c.rng.choice((MAX_TTL_SECONDS, 1 << 32))))
    renewed = time.monotonic()
    ids = (-1, -(1 << 63), (1 << 63) - 1, -c.rng.getrandbits(62))
    lease, spare = map(str, c.rng.sample(ids, 2))
    c.grant(TTL_SECONDS, int(lease))
    c.grant(lease=int(spare))
    for key in "q/attached", "q/detached":
        c.put(key, lease=lease)
    c.put("q/detached")

    for leader, seconds in (c.member, 1), (c.other, TTL_SECONDS + 1), (c.member, 1):
        c.lead(leader)
        for _ in range(seconds):
            time.sleep(1)
            asked = time.monotonic()
            if renew(c.member, lease):
                renewed = asked
            elif time.monotonic() < renewed + TTL_SECONDS:
                raise Broken(LEASE, leader, f"has ended lease {lease} despite its renewals")

    ask(c.member, "maintenance/hash", {})  # waits for a commit of the database
    c.restart_all()
    refusal_of(c.member, "lease/revoke", {"ID": lease})
    for member in c.members:
        wanted = ["q/detached", "q/lasting"]
        expect(KEYS, member, "the keys after a lease", own_keys(member), wanted)


def expire_on_time(c: Context) -> None:
    """Leases end neither early nor late, whichever way their leader has learned of them."""
    ttls = {str(lease): c.rng.randint(3, 8) for lease in range(1, 17)}
    earliest = {}
    with c.outage() if c.rng.random() < 0.5 else contextlib.nullcontext():
        for lease, ttl in ttls.items():
            earliest[lease] = time.monotonic() + ttl
            c.put(f"q/{lease}", lease=c.grant(ttl, int(lease)))
    if c.rng.random() < 0.3:
        c.restart_all()
    c.lead(c.member)
    term = term_of(c.member)
    elected = time.monotonic() + c.member.options.election_ms / 1000
    latest = {lease: elected + ttl for lease, ttl in ttls.items()}

    while latest:
        time.sleep(0.5)
        asked = time.monotonic()
        keys = own_keys(c.member)
        for lease in list(latest):
            if f"q/{lease}" not in keys:
                del latest[lease]
                if time.monotonic() < earliest[lease]:
                    raise Broken(LEASE, c.member, f"has ended lease {lease} early")
            elif asked > latest[lease] + LATE_SECONDS and term_of(c.member) == term:
                raise Broken(EXPIRES, c.member, f"keeps lease {lease} after its time")
        if asked > elected + TIMEOUT_SECONDS:
            return
        if asked > elected + TTL_SECONDS or not latest:
            continue
        lease = c.rng.choice(list(latest))
        if c.rng.random() < 0.3:
            refusal_of(c.other, "lease/revoke", {"ID": lease})
            del latest[lease]
        elif renew(c.other, lease):
            earliest[lease] = asked + ttls[lease]
            latest[lease] = time.monotonic() + ttls[lease]


def renew_on_one_stream(c: Context) -> None:
    """Renewals are answered in their order, also those of leases that have ended."""
    ttls = {c.grant(ttl): str(ttl) for ttl in range(100, 105)}
    for member in c.members:
        stream = c.open("LeaseKeepAlive", member)
        for is_last in False, True:
            leases = c.rng.choices([*ttls, "77"], k=8)
            for number, lease in enumerate(leases, 1):
                stream.send({"ID": lease}, last=is_last and number == len(leases))
                time.sleep(c.rng.choice((0, 0, 0.0003)))
            for lease in leases:
                answer = stream.next()
                found = (answer.get("ID"), answer.get("TTL"))
                expect(LEASE, member, "a renewal", found, (lease, ttls.get(lease)))

    # The renewal arrives after the expiry, and before the revocation is applied.
    c.lead(c.member)
    lease = c.grant(2)
    c.put("q/late", lease=lease)
    time.sleep(1.9)
    with contextlib.ExitStack() as stack:
        for member in c.members:
            stack.enter_context(inject.stall(c.cluster, member, "raft_before_save", "400"))
        time.sleep(c.rng.uniform(0.1, 0.4))
        asked = time.monotonic()
        exists = renew(c.rng.choice((c.member, c.other)), lease)
    time.sleep(0.5)
    keys = own_keys(c.member)
    if time.monotonic() < asked + 2:
        expect(LEASE, c.member, "the key's existence after a late renewal", bool(keys), exists)


def depose_expiring_leader(c: Context) -> None:
    """A lease expires at a leader that is paused, and is renewed at the next leader."""
    time.sleep(DEAD_PEER_SECONDS)  # no connection from before a power cut is left
    c.lead(c.member)
    lease = c.grant(TTL_SECONDS)
    c.put("q/kept", lease=lease)
    c.settle()
    c.member.signal(signal.SIGSTOP)
    forwarded = c.call("LeaseKeepAlive", {"ID": lease}, c.other)
    time.sleep(TTL_SECONDS)
    has_leader = c.cluster.leader() is not None
    if "timed out" in forwarded.error() and has_leader:
        raise Broken(WAKES, c.other, "does not pass a renewal on to the next leader")
    c.settle(c.peers)
    asked = time.monotonic()
    exists = renew(c.other, lease)
    with c.preemption():
        c.member.signal(signal.SIGCONT)
        time.sleep(1)
    is_lost = exists and not own_keys(c.other)
    if is_lost and time.monotonic() < asked + TTL_SECONDS:
        raise Broken(LEASE, c.member, "was deposed, and has ended a lease that was renewed")


def expire_many(c: Context) -> None:
    """A new leader has more leases than it revokes in a second."""
    c.configure(LONG_LOG)
    c.lead(c.other)
    ttl = 10
    began = time.monotonic()
    with contextlib.closing(Connection(c.other.host.address, TIMEOUT_SECONDS)) as connection:
        for _ in range(MANY_LEASES):
            connection.ask("/v3/lease/grant", {"TTL": ttl})
    c.lead(c.member)

    def are_gone() -> bool:
        time.sleep(1)
        count = len(ask(c.member, "lease/leases", {}).get("leases", []))
        if time.monotonic() < began + ttl:
            expect(LEASE, c.member, "the number of leases", count, MANY_LEASES)
        return count == 0

    until(are_gone, lambda: f"member {c.member.name} does not expire all leases")
