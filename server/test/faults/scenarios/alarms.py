# SPDX-License-Identifier: Apache-2.0
"""Scenarios that raise NOSPACE and CORRUPT."""

import time

from server.test.faults.api.json_api import Message
from server.test.faults.check.check_services import NO_SPACE
from server.test.faults.inject.recovery import WRITE
from server.test.faults.machines.cluster import until
from server.test.faults.model.promises import ALARM
from server.test.faults.scenarios.compactions import defragmented_size
from server.test.faults.scenarios.context import (
    LARGE_BYTES,
    LONG_LOG,
    OWN_KEYS,
    Broken,
    Context,
    ask,
    expect,
    own_keys,
    pair,
    refusal_of,
)
from server.test.faults.scenarios.disks import MARKER, accept_damage, damaged

CORRUPT = "etcdserver: corrupt cluster"


def exceed_quota(c: Context) -> None:
    """The alarm outlives a restart with a larger quota, and one member misses its end."""
    quota = defragmented_size(c) + 2 * LARGE_BYTES
    c.restart([c.member], f"--quota-backend-bytes={quota}")
    large = pair("q/large", "1" * LARGE_BYTES)
    nested = {"success": [{"request_txn": {"success": [{"request_put": large}]}}]}
    path, request = c.rng.choice((("kv/put", large), ("kv/txn", nested)))
    written = 0
    while not refusal_of(c.member, path, request):
        written += LARGE_BYTES
        if written > 2 * quota:
            raise Broken(ALARM, c.member, f"accepts {written} bytes with a quota of {quota}")
        time.sleep(0.2)
    c.settle()
    until(c.alarms, lambda: "an exceeded quota raises no alarm")
    expect(ALARM, c.member, "a write", refusal_of(c.member, path, request), NO_SPACE)

    c.restart([c.member])
    c.settle()
    for member in c.members:
        expect(ALARM, member, "a write", refusal_of(member, "kv/put", WRITE), NO_SPACE)
    ask(c.member, "kv/deleterange", OWN_KEYS)
    with c.outage():
        c.clear_alarms()
    for member in c.members:
        ask(member, "kv/put", WRITE)


def raise_alarms(c: Context) -> None:
    """Each alarm lasts until it is cleared. A lease that expires meanwhile ends afterwards."""
    c.put("q/leased", lease=c.grant(2))
    kinds = ("NOSPACE", "CORRUPT")
    active = [{"memberID": member, "alarm": kind} for member in ("1", "2") for kind in kinds]
    c.rng.shuffle(active)
    for alarm in *active, active[0]:
        ask(c.other, "maintenance/alarm", {**alarm, "action": "ACTIVATE"})
    writes: dict[str, Message] = {
        "kv/deleterange": OWN_KEYS,
        "kv/txn": {"success": [{"request_delete_range": OWN_KEYS}]},
        "kv/compaction": {"revision": 1},
        "lease/grant": {"TTL": 5},
        "lease/revoke": {"ID": 77},
    }
    for path, request in writes.items():
        expect(ALARM, c.member, path, refusal_of(c.member, path, request), CORRUPT)
    time.sleep(3)

    c.rng.shuffle(active)
    while active:
        expect(ALARM, c.other, "the alarms", sorted(c.alarms(), key=str), sorted(active, key=str))
        error = CORRUPT if any(alarm["alarm"] == "CORRUPT" for alarm in active) else NO_SPACE
        expect(ALARM, c.member, "a write", refusal_of(c.member, "kv/put", WRITE), error)
        ask(c.other, "maintenance/alarm", {**active.pop(), "action": "DEACTIVATE"})
    time.sleep(7)
    until(lambda: not own_keys(c.member), lambda: "a refused revocation is not repeated")


def damage_database(c: Context) -> None:
    """Each comparison of hashes finds a member with a wrong value."""
    by_compaction = c.rng.random() < 0.5
    flags = ["--corrupt-check-time=1s"]
    if by_compaction:
        flags = ["--feature-gates=CompactHashCheck=true", "--compact-hash-check-time=1s"]
    c.configure(LONG_LOG, *flags)
    c.lead(c.other)
    wanted = [{"memberID": c.member.member_id(), "alarm": "CORRUPT"}]
    c.put("q/damaged", MARKER)
    c.settle()

    with damaged(c.member, "snap/db"):
        c.cluster.start(c.member)
        c.expect_exit("a checksum of its database is wrong")
        accept_damage(c.member)
        c.cluster.start(c.member, "--feature-gates=InitialCorruptCheck=true")
        c.expect_exit("its hash differs from that of its peers")
        c.cluster.start(c.member, *flags)
        c.settle()
        if by_compaction:
            c.lead(c.rng.choice((c.member, c.other)))
            c.compact()
        found = until(c.alarms, lambda: f"member {c.member.name} is damaged, and has no alarm")
        if by_compaction or c.cluster.leader() is c.other:
            expect(ALARM, c.other, "the alarms", found, wanted)
    accept_damage(c.member)
    c.cluster.start(c.member)
    c.restart(c.peers)
    c.clear_alarms()
