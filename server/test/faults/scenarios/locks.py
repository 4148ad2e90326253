# SPDX-License-Identifier: Apache-2.0
"""Scenarios for locks and elections."""

import contextlib
import time
from concurrent.futures import ThreadPoolExecutor

from server.test import waiting
from server.test.faults.api.json_api import decode, encode, revision
from server.test.faults.machines.cluster import Member
from server.test.faults.model.promises import LOCK
from server.test.faults.scenarios.context import (
    TIMEOUT_SECONDS,
    Broken,
    Context,
    Stream,
    ask,
    expect,
    own_keys,
)

NAME = {"name": encode("q/lock")}


def contend_for_lock(c: Context) -> None:
    """Each owner leaves at once, so it often leaves while the next one begins to wait."""

    def take_turns(member: Member) -> None:
        request = {**NAME, "lease": c.grant()}
        for _ in range(20):
            key = ask(member, "lock/lock", request)["key"]
            time.sleep(c.rng.choice((0, c.rng.uniform(0, 0.003))))
            ask(member, "lock/unlock", {"key": key})

    members = [c.member, *c.rng.choices(c.members, k=c.rng.randint(1, 2))]
    # Each thread has its own pool. A pool joins its threads in the order of their addresses, and
    # then a seed would not repeat.
    with c.preemption(), contextlib.ExitStack() as pools:
        turns = []
        for member in members:
            pool = pools.enter_context(ThreadPoolExecutor(1))
            turns.append(pool.submit(take_turns, member))
    # A request in doubt comes first, because its key may block the others.
    for turn in sorted(turns, key=lambda turn: isinstance(turn.exception(), Broken)):
        turn.result()


def wait_for_keys(c: Context, count: int) -> None:
    what = f"member {c.member.name} does not have {count} keys for the owners and waiters"
    waiting.until(lambda: len(own_keys(c.member)) == count, what, TIMEOUT_SECONDS, pause=0.05)


def queue_for_lock(c: Context) -> None:
    """Waiters get the lock in their order, though some leave, and a snapshot hides an unlock."""
    for name in "q/lock0", "q/loc", "q/lock-":  # other locks, with sessions of the server
        ask(c.member, "lock/lock", {"name": encode(name)})
    queue = []
    for number in c.rng.sample((-5, 1, 2, 16, 17, 1 << 40), 6):
        lease = c.grant(lease=number)
        queue.append((lease, c.call("Lock", {**NAME, "lease": lease})))
        wait_for_keys(c, 3 + len(queue))

    _, stream = queue.pop(c.rng.randrange(1, len(queue)))
    stream.close()
    lease, stream = queue.pop(c.rng.randrange(1, len(queue)))
    ask(c.other, "lease/revoke", {"ID": lease})
    if not stream.error():
        raise Broken(LOCK, c.member, "grants a lock to a lease that has ended")
    wait_for_keys(c, 3 + len(queue))

    freed = 0
    for place, (lease, stream) in enumerate(queue):
        answer = stream.next()
        key = decode(answer["key"])
        expect(LOCK, c.member, "the owner's key", key, f"q/lock/{int(lease):x}")
        if revision(answer) < freed:
            raise Broken(LOCK, c.member, f"grants a lock before its release at revision {freed}")
        time.sleep(0.1)
        with c.outage() if place == 1 else contextlib.nullcontext():
            freed = revision(ask(c.other, "lock/unlock", {"key": answer["key"]}))
            c.compact()


def observe_election(c: Context) -> None:
    """Observers see each leader and its proclamations, and no candidate that waits."""
    leases = [c.grant() for _ in range(2)]

    def campaign(value: str) -> Stream:
        lease = leases[int(value) % 2]
        return c.call("Campaign", {**NAME, "lease": lease, "value": encode(value)}, c.other)

    def expect_value(value: str) -> None:
        for observer in observers:
            found = decode(observer.next()["kv"].get("value", ""))
            expect(LOCK, c.member, "the value of an election", found, value)

    with c.busy_applying():
        observers = [c.call("Observe", NAME)]
        time.sleep(0.02)
        candidate = campaign("0")
    with c.preemption():
        for number in range(8):
            leader = candidate.next()["leader"]
            if number == 1:
                observers.append(c.call("Observe", NAME))
            expect_value(str(number))
            has_successor = c.rng.random() < 0.5
            if has_successor:
                candidate = campaign(str(number + 1))
            values = c.rng.sample(("red", "green", "blue"), c.rng.randint(0, 3))
            for value in values:
                ask(c.other, "election/proclaim", {"leader": leader, "value": encode(value)})
            ask(c.other, "election/resign", {"leader": leader})
            if not has_successor:
                candidate = campaign(str(number + 1))
            for value in values:
                expect_value(value)
        candidate.next()
