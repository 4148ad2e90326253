# SPDX-License-Identifier: Apache-2.0
"""Scenarios for watches that are far behind, or that lose their leader."""

import contextlib
import re
import time

from server.test.faults.api.json_api import Message, NoAnswer, WatchStream, encode, revision
from server.test.faults.inject import inject
from server.test.faults.machines.cluster import DEAD_PEER_SECONDS, until
from server.test.faults.model.promises import COMPACT, PEERS, STREAM, WAKES, WATCH
from server.test.faults.scenarios.context import (
    LARGE_BYTES,
    LONG_LOG,
    NO_KEY,
    OWN_KEYS,
    TIMEOUT_SECONDS,
    Broken,
    Change,
    Context,
    Stream,
    ask,
    expect,
)

PEER_STATE = re.compile(r'peer became (\w+).*"peer-id":"(\w+)"')


def watch(c: Context, request: Message, token: str | None = None) -> Stream:
    stream = c.open("Watch", token=token)
    stream.send({"create_request": request})
    expect(STREAM, c.member, "the refusal of a watch", stream.next().get("cancel_reason"), None)
    return stream


def expect_events(stream: Stream, wanted: list[Change]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while wanted:
        result = stream.next()
        if "canceled" in result or time.monotonic() > deadline:
            raise Broken(WAKES, stream.member, f"never sends revision {wanted[0][0]} to a watch")
        pairs = [event["kv"] for event in result.get("events", [])]
        found = [(int(each["mod_revision"]), each["key"]) for each in pairs]
        reached = found[-1][0] if found else revision(result)
        due = [change for change in wanted if change[0] <= reached]
        if found != due:
            what = f"sends {len(found)} events up to revision {reached}, for {len(due)} changes"
            raise Broken(WATCH, stream.member, what)
        wanted = wanted[len(due) :]


def watch_backlog(c: Context) -> None:
    """A watch begins far behind, in changes or in bytes. Its client reads only at the end."""
    wanted = c.inflate(c.rng.choice((1, 10, 10)))
    for _ in range(c.rng.randint(1, 2)):
        wanted += c.write_many()
    c.settle()

    request = {**OWN_KEYS, "start_revision": str(wanted[0][0]), "prev_kv": True}
    stream = watch(c, {**request, "progress_notify": c.rng.random() < 0.5})
    with c.outage():
        wanted += c.write_many()
    expect_events(stream, wanted)


def watch_quiet_key(c: Context) -> None:
    """The first slice of the history has no event for the watch. A pause makes its progress notice
    due just as it begins to catch up."""
    first, _ = c.write_many()[0]
    key = encode("q/quiet")
    wanted = [(c.put("q/quiet"), key)]
    c.settle()
    request = {"key": key, "start_revision": str(first), "progress_notify": True}
    for _ in range(10):
        stream = watch(c, NO_KEY)
        with inject.pause(c.cluster, c.member):
            stream.send({"create_request": request})
            if c.rng.random() < 0.3:
                stream.send({"progress_request": {}})
            time.sleep(1.2 * c.member.options.progress_ms / 1000)
        stream.next()
        expect_events(stream, wanted)
        stream.close()

    stream = watch(c, request)
    expect_events(stream, wanted)
    last = c.put("q/other")
    until(lambda: revision(stream.next()) >= last, lambda: "an idle watch makes no progress")


def watch_across_compaction(c: Context) -> None:
    """A snapshot brings a compaction at, before or after the next revision of a watch."""
    c.put("q/gone")
    c.settle()
    first = c.put("q/other") + 1
    streams = {at: watch(c, {**OWN_KEYS, "start_revision": str(at)}) for at in (first, first + 1)}
    compacted = first + c.rng.randint(0, 2)
    gone = encode("q/gone")
    with c.outage():
        changes = c.write(2)
        changes.append((revision(ask(c.other, "kv/deleterange", {"key": gone})), gone))
        changes += c.write(2)
        ask(c.other, "kv/compaction", {"revision": str(compacted), "physical": True})

    for start, stream in streams.items():
        if start >= compacted:
            expect_events(stream, [change for change in changes if change[0] >= start])
            continue
        answer = stream.next()
        if "events" in answer:  # it has read them before the compaction
            found = int(answer["events"][0]["kv"]["mod_revision"])
            expect(WATCH, c.member, "the first revision of a watch", found, start)
        else:
            found = int(answer.get("compact_revision", 0))
            expect(COMPACT, c.member, "the compaction that ends a watch", found, compacted)


def overflow_feed(c: Context) -> None:
    """A member applies more bytes at once than it can pass to the watch thread. Its database then
    needs several transactions for a defragmentation."""
    c.configure(LONG_LOG)
    c.lead(c.other)
    key = encode("q/small")
    stream = watch(c, {"key": key})
    with inject.refuse(c.cluster, c.member):
        wanted = [(c.put("q/small"), key)]
        c.inflate(35, 5 * LARGE_BYTES)
        wanted.append((c.put("q/small"), key))
    c.settle()
    wanted.append((c.put("q/small"), key))
    expect_events(stream, wanted)
    ask(c.member, "maintenance/defragment", {})


def lose_leader(c: Context) -> None:
    """A silent partition ends the streams that require a leader, and no others."""
    plain_stream = watch(c, OWN_KEYS)
    fields = "Grpc-Metadata-Hasleader: true\r\n"
    strict = WatchStream(c.member.host.address, TIMEOUT_SECONDS, fields=fields)
    strict.send({"create_request": OWN_KEYS})
    if "result" not in strict.next():
        raise NoAnswer("a watch was refused")
    with contextlib.closing(strict), inject.cut(c.cluster, c.member):
        time.sleep(DEAD_PEER_SECONDS)
        states = PEER_STATE.findall(c.member.output(c.member.log_offset))
        latest = {peer: state for state, peer in states}
        if "active" in latest.values():
            raise Broken(PEERS, c.member, f"is cut off, and its peers are {latest}")
        answer = {}
        with contextlib.suppress(TimeoutError):
            answer = strict.next()
        if "no leader" not in str(answer):
            raise Broken(WAKES, c.member, f"has no leader, and tells a watch {answer}")
        c.settle(c.peers)
        wanted = c.write(1)
    c.settle()
    expect_events(plain_stream, wanted)
