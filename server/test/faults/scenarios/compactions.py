# SPDX-License-Identifier: Apache-2.0
"""Scenarios for compactions."""

import contextlib
import time

from server.test.faults.api.json_api import NoAnswer, revision
from server.test.faults.inject import inject
from server.test.faults.inject.maintenance import is_compacted
from server.test.faults.model.promises import COMPACT, TRUE
from server.test.faults.scenarios.context import (
    LARGE_BYTES,
    OWN_KEYS,
    Broken,
    Context,
    Stream,
    ask,
    expect,
)

REVISION_INTERVAL_SECONDS = 300  # etcdserver/compactor.c


def defragmented_size(c: Context) -> int:
    c.settle()
    ask(c.member, "maintenance/defragment", {})
    return int(ask(c.member, "maintenance/status", {})["dbSize"])


def interrupt_compaction(c: Context) -> None:
    """A compaction frees its revisions, even if it meets another one, or a restart."""
    before = defragmented_size(c)
    first, _ = c.write_many()[-1]
    c.inflate(6)
    [(second, _)] = c.write(1)
    with inject.stall(c.cluster, c.member, "compact_before_commit_batch", "20"):
        ask(c.other, "kv/compaction", {"revision": str(first)})
        time.sleep(c.rng.uniform(0, 0.02))
        ask(c.member, "kv/compaction", {"revision": str(second), "physical": True})
    expect_freed(c, before)

    c.restart([c.member], "--compaction-batch-limit=10", "--backend-batch-interval=1ms")
    c.settle()
    c.write(100)
    c.inflate(6)
    third = revision(ask(c.other, "kv/deleterange", OWN_KEYS))
    with inject.stall(c.cluster, c.member, "compact_before_commit_batch", "20"):
        ask(c.member, "kv/compaction", {"revision": str(third)})
        time.sleep(c.rng.uniform(0, 0.2))
        c.restart([c.member])
    time.sleep(1)
    expect_compaction(c, third)
    ask(c.member, "maintenance/hash", {})  # waits for a commit of the database
    expect_freed(c, before)


def expect_compaction(c: Context, at: int) -> None:
    if not is_compacted(c.member, at - 1):
        raise Broken(COMPACT, c.member, f"has lost the compaction at {at}")


def expect_freed(c: Context, size_before: int) -> None:
    growth = defragmented_size(c) - size_before
    if growth > 4 * LARGE_BYTES:
        raise Broken(COMPACT, c.member, f"keeps {growth} bytes of compacted revisions")


def install_during_compaction(c: Context) -> None:
    """A snapshot includes a compaction that its sender has not finished."""
    c.set_options({"compaction_batch": 1})
    with contextlib.ExitStack() as stalls, c.outage():
        c.write(100)
        at = revision(ask(c.other, "kv/deleterange", OWN_KEYS))
        for peer in c.peers:
            stalls.enter_context(inject.stall(c.cluster, peer, "compact_before_commit_batch", "50"))
        ask(c.other, "kv/compaction", {"revision": str(at)})
    expect_compaction(c, at)
    c.configure({"compaction_batch": 0})


def compact_by_revision(c: Context) -> None:
    """The members are paused between the automatic compactions, which saves their heartbeats."""
    kept = c.rng.randint(1, 5)
    c.restart_all("--auto-compaction-mode=revision", f"--auto-compaction-retention={kept}")
    for _ in range(2):
        oldest, *_ = [c.put("q/a") for _ in range(kept + 1)]
        for _ in range(5):  # an election may lose a compaction
            with contextlib.ExitStack() as stack:
                for member in c.members:
                    stack.enter_context(inject.pause(c.cluster, member))
                time.sleep(REVISION_INTERVAL_SECONDS)
            time.sleep(1)
            c.settle()
            if is_compacted(c.member, oldest - 1):
                break
        found = [is_compacted(c.member, at) for at in (oldest - 1, oldest)]
        expect(COMPACT, c.member, f"the compaction before and at {oldest}", found, [True, False])
    c.restart_all()


def read_during_compaction(c: Context) -> None:
    """A long read or a hash is right or refused, while its revision and its file are replaced."""
    for _ in range(4):
        [(at, _), *_] = c.write(70, c.rng.randint(1, 9))
        read = {**OWN_KEYS, "revision": at}
        pairs = ask(c.member, "kv/range", read)["kvs"]
        hashed = ask(c.member, "maintenance/hashkv", {"revision": at})
        later = revision(ask(c.other, "kv/deleterange", OWN_KEYS))
        with c.preemption():
            jobs = [c.call("Compact", {"revision": later}), c.call("Defragment", {})]
            calls: list[tuple[Stream, str, object]] = []
            for _ in range(2):
                calls.append((c.call("Range", read), "kvs", pairs))
                calls.append((c.call("HashKV", {"revision": at}), "hash", hashed.get("hash")))
            for call, field, wanted in calls:
                with contextlib.suppress(NoAnswer):
                    found = call.receive().get(field)
                    expect(TRUE, c.member, f"{field} during a compaction", found, wanted)
            for job in jobs:
                job.next()
