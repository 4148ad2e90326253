# SPDX-License-Identifier: Apache-2.0
"""Scenarios for the KV service: unusual keys, long ranges, compactions and invalid requests."""

import contextlib
import random
import time

from server.test.faults import inject
from server.test.faults.api import Message, encode, revision
from server.test.faults.check_calls import shorten
from server.test.faults.client import PATHS, plain
from server.test.faults.history import Event
from server.test.faults.maintenance import is_compacted
from server.test.faults.model import Model, keys_of
from server.test.faults.promises import COMPACT, ONCE, TRUE, VALID
from server.test.faults.random_requests import KEY_COUNT, RandomRequests
from server.test.faults.scenarios.context import (
    LARGE_BYTES,
    NO_KEY,
    OWN_KEYS,
    Broken,
    Context,
    ask,
    expect,
    own_keys,
    pair,
    refusal_of,
)
from server.test.faults.scenarios.watches import expect_events, watch
from server.test.faults.truth import Truth
from server.test.faults.watching import span

KEY_PARTS = ("\0", "\1", "a", "b", "/", "é", "12345678", "x" * 270)
LAST_KEYS = ("~", "\0")
REVISION_INTERVAL_SECONDS = 300  # etcdserver/compactor.c


class UnusualRequests(RandomRequests):
    """Its keys are long, binary, or prefixes of each other."""

    def __init__(self, rng: random.Random) -> None:
        super().__init__(rng, value_base=10_000_000)
        keys: set[str] = set()
        while len(keys) < 2 * KEY_COUNT:
            keys.add("~" + "".join(rng.choices(KEY_PARTS, k=rng.randint(0, 4))))
        self.names = sorted(keys)

    def key(self, number: int) -> str:
        return encode(self.names[number])


def use_unusual_keys(c: Context) -> None:
    """Each answer fits the model, also after a compaction and a restart. Ranges may have no end."""
    ask(c.other, "kv/deleterange", span(LAST_KEYS))
    requests = UnusualRequests(c.rng)
    requests.lease = c.grant()
    compacted = c.compact()
    requests.revision = compacted
    events: list[Event] = []

    def send(kind: str, request: Message) -> None:
        model = Model(Truth(events), requests.revision, compacted)
        wanted = model.execute(kind, plain(request))
        path = PATHS[kind].removeprefix("/v3/")
        subject = f"{kind} {shorten(plain(request))}"
        if model.errors:
            if refusal_of(c.member, path, request) not in model.errors:
                raise Broken(VALID, c.member, f"does not refuse {subject} with {model.errors}")
            return
        expect(TRUE, c.member, subject, plain(ask(c.member, path, request)), wanted)
        requests.revision = wanted["revision"]
        if model.changes:
            events.append(Event(requests.revision, at=0, changes=model.changes))

    for _ in range(2):
        first = requests.revision + 1
        starts = c.rng.sample(requests.names[:KEY_COUNT], 3)
        ranges = [(start, c.rng.choice(("\0", start + "é"))) for start in starts]
        streams = {keys: watch(c, span(keys)) for keys in ranges}
        for _ in range(25):
            send(*requests.draw())
        send("delete_range", span((max(starts), "\0")))
        for keys, stream in streams.items():
            changes = Truth(events).changes(keys_of(plain(span(keys))), first)
            expect_events(stream, [(at, encode(key)) for at, state in changes for key in state])
            stream.close()

        send("txn", requests.fill(0))
        compacted = c.rng.randint(first, requests.revision)
        ask(c.member, "kv/compaction", {"revision": str(compacted)})
        c.restart([c.member])
        c.settle()
        send("range", {**span(LAST_KEYS), "revision": str(compacted)})
    send("delete_range", span(LAST_KEYS))


def stream_range(c: Context) -> None:
    """All pages of a RangeStream are of one revision, though a writer overtakes the reader."""
    count, size = c.rng.choice(((128, 1), (1, LARGE_BYTES)))
    for batch in range(17):
        [(written, _), *_] = c.write(count, size, first=batch * count)
    total = 17 * count
    request = {**OWN_KEYS, "limit": c.rng.choice((0, total - 1, total))}
    request["revision"] = c.rng.choice((0, 0, written - 1))

    with c.preemption():
        stream = c.call("RangeStream", request)
        for _ in range(3):
            c.write(2, first=total - 1)
        page: Message = {}
        pairs = []
        while "header" not in page and len(pairs) <= 2 * total:
            page = stream.next().get("range_response", {})
            pairs += page.get("kvs", [])
    if "header" not in page:
        raise Broken(TRUE, c.member, "streams a range without an end")

    request["revision"] = request["revision"] or revision(page)
    whole = ask(c.member, "kv/range", request)
    page["kvs"] = pairs
    for field in "count", "more", "kvs":
        expect(TRUE, c.member, f"{field} of a RangeStream", page.get(field), whole.get(field))


def page_through_changes(c: Context) -> None:
    """Counts and pages of a deep index stay right while keys come and go."""
    numbers = set()
    for first in c.rng.sample(range(0, 4480, 128), 35):
        c.write(128, first=first)
        numbers.update(range(first, first + 128))
    for _ in range(8):
        low = c.rng.randrange(4480)
        high = low + c.rng.choice((2, 70, 1500))
        before = sorted(numbers)
        deleted = ask(c.other, "kv/deleterange", span((f"q/{low:05}", f"q/{high:05}")))
        numbers.difference_update(range(low, high))
        if "deleted" in deleted:
            check_pages(c, revision(deleted) - 1, before)
        if c.rng.random() < 0.5:
            c.compact()
        check_pages(c, 0, sorted(numbers))


def check_pages(c: Context, at: int, numbers: list[int]) -> None:
    keys = [f"q/{number:05}" for number in numbers]
    start = c.rng.choice(("q/", "q/02"))
    for end in "q0", "q0", "q/04":
        request = {**span((start, end)), "limit": 2, "revision": at}
        page = plain(ask(c.member, "kv/range", request))
        wanted = [key for key in keys if start <= key < end]
        found = [key for key, _ in page.get("kvs", [])]
        expect(TRUE, c.member, f"the count of {start, end}", page.get("count", 0), len(wanted))
        expect(TRUE, c.member, f"a page of {start, end}", found, wanted[:2])
        start = max(found, default=start) + "\0"


def draw_overlap(rng: random.Random) -> Message:
    """A transaction that writes one key twice, at any depth."""
    put = {"request_put": pair("q/b")}
    keys = rng.choice((("q/b", "q/b\0"), ("q/a", "q/c"), ("q/b", "q/c")))
    writes = [put, rng.choice((put, {"request_delete_range": span(keys)}))]
    rng.shuffle(writes)
    for _ in range(rng.randint(0, 2)):
        writes[0] = {"request_txn": {rng.choice(("success", "failure")): [writes[0]]}}
    writes += [{"request_put": pair(key)} for key in rng.sample(("q/0", "q/c", "q/d"), 2)]
    rng.shuffle(writes)
    return {rng.choice(("success", "failure")): writes}


def send_invalid_requests(c: Context) -> None:
    """They are refused, and change nothing."""
    lease = c.grant()
    c.put("q/a", "", lease)
    last = c.compact()
    put = {"request_put": pair("q/b")}
    bad_puts = [
        pair(""),
        {**pair("q/a"), "ignore_value": True},
        {**pair("q/a"), "ignore_lease": True, "lease": lease},
        {**pair("q/a"), "lease": "77"},
        {**NO_KEY, "ignore_value": True},
    ]
    invalid: list[tuple[str, Message]] = [
        ("kv/range", {}),
        ("kv/deleterange", {"range_end": encode("\0")}),
        ("kv/txn", {"failure": [{"request_range": NO_KEY}] * 129}),
        ("kv/put", pair("q/a", "1" * 16 * LARGE_BYTES)),
        ("kv/compaction", {"revision": last}),
        ("kv/compaction", {"revision": last + 1}),
        ("maintenance/hashkv", {"revision": last + 1}),
        ("lease/grant", {"TTL": "9000000001"}),
        ("lease/grant", {"TTL": "5", "ID": lease}),
        ("cluster/member/update", {"ID": c.member.member_id(), "peerURLs": ["no URL"]}),
        *[("kv/put", each) for each in bad_puts],
        *[("kv/txn", draw_overlap(c.rng)) for _ in range(12)],
    ]
    parts = [{"request_put": each} for each in bad_puts]
    parts += [{"request_range": {**NO_KEY, "revision": at}} for at in (last - 1, last + 2)]
    for part in parts:
        nested = {"request_txn": {"success": [part]}}
        invalid.append(("kv/txn", {"success": [put, c.rng.choice((part, nested))]}))

    for path, request in invalid:
        if not refusal_of(c.member, path, request):
            raise Broken(VALID, c.member, f"accepts {path} {shorten(request)}")
    reached = revision(ask(c.member, "kv/range", NO_KEY))
    expect(ONCE, c.member, "the revision after invalid requests", reached, last)

    either = {"request_txn": {"success": [put], "failure": [put]}}
    deletion = {"request_delete_range": span(("q/a", "q/b"))}
    ask(c.member, "kv/txn", {"success": [either, deletion, deletion]})
    expect(TRUE, c.member, "the keys", own_keys(c.member), ["q/b"])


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
    if not is_compacted(c.member, third - 1):
        raise Broken(COMPACT, c.member, f"has lost the compaction at {third}")
    ask(c.member, "maintenance/hash", {})  # waits for a commit of the database
    expect_freed(c, before)


def expect_freed(c: Context, size_before: int) -> None:
    growth = defragmented_size(c) - size_before
    if growth > 4 * LARGE_BYTES:
        raise Broken(COMPACT, c.member, f"keeps {growth} bytes of compacted revisions")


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
