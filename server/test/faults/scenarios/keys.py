# SPDX-License-Identifier: Apache-2.0
"""Scenarios for the KV service: unusual keys, long ranges and invalid requests."""

import random
import time

from server.test.faults.api.json_api import Message, encode, revision
from server.test.faults.check.check_calls import shorten
from server.test.faults.clients.client import PATHS, plain
from server.test.faults.clients.random_requests import KEY_COUNT, RandomRequests
from server.test.faults.clients.watch_clients import span
from server.test.faults.inject import inject
from server.test.faults.model.history import Event
from server.test.faults.model.kv_model import Model, keys_of
from server.test.faults.model.promises import ONCE, TRUE, VALID
from server.test.faults.model.store_history import StoreHistory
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

KEY_PARTS = ("\0", "\1", "a", "b", "/", "é", "12345678", "x" * 270)
LAST_KEYS = ("~", "\0")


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

    def guarded_read(self) -> Message:
        """The server reads an operand that is left out as 0."""
        compare = {name: value for name, value in self.compare().items() if value != "0"}
        return {"compare": [compare], "success": [{"request_range": self.keys((1,))}]}


def use_unusual_keys(c: Context) -> None:
    """Each answer fits the model, also after a compaction and a restart. Ranges may have no end."""
    ask(c.other, "kv/deleterange", span(LAST_KEYS))
    requests = UnusualRequests(c.rng)
    requests.lease = c.grant()
    compacted = c.compact()
    requests.revision = compacted
    events: list[Event] = []

    def send(kind: str, request: Message) -> None:
        model = Model(StoreHistory(events), requests.revision, compacted)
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
        send("txn", {"success": [{"request_txn": requests.guarded_read()} for _ in range(70)]})
        send("txn", {"success": [{"request_delete_range": span((max(starts), "\0"))}]})
        for keys, stream in streams.items():
            changes = StoreHistory(events).changes(keys_of(plain(span(keys))), first)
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
    request["keys_only"] = c.rng.random() < 0.2

    with c.busy_applying():
        stream = c.call("RangeStream", request)
        time.sleep(0.02)
        write = c.call("Put", pair(f"q/{total - 2:05}"))
    write.next()
    with c.preemption():
        page: Message = {}
        pairs: list[Message] = []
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
    numbers: dict[int, int] = {}  # of the keys, with their revisions
    for first in c.rng.sample(range(0, 4480, 128), 35):
        [(written, _), *_] = c.write(128, first=first)
        numbers.update(dict.fromkeys(range(first, first + 128), written))
    for _ in range(8):
        low = c.rng.randrange(4480)
        high = low + c.rng.choice((2, 70, 1500))
        before = sorted(numbers)
        deleted = ask(c.other, "kv/deleterange", span((f"q/{low:05}", f"q/{high:05}")))
        numbers = {number: at for number, at in numbers.items() if not low <= number < high}
        if "deleted" in deleted:
            check_pages(c, revision(deleted) - 1, before)
        if c.rng.random() < 0.5:
            c.compact()
        numbers[low] = c.put(f"q/{low:05}")
        check_pages(c, 0, sorted(numbers))
        check_extremes(c, sorted(numbers.values()))


def check_extremes(c: Context, revisions: list[int]) -> None:
    """Asks for the oldest and the newest keys up to a revision, as a lock does."""
    target = c.rng.choice(("create", "mod"))
    highest = c.rng.choice((revisions[-1], c.rng.choice(revisions)))
    request = {**OWN_KEYS, "limit": 3, "sort_target": target.upper()}
    request[f"max_{target}_revision"] = highest
    passed = [at for at in revisions if at <= highest]
    for order, wanted in ("ASCEND", passed), ("DESCEND", passed[::-1]):
        answer = ask(c.member, "kv/range", {**request, "sort_order": order})
        found = [int(entry["mod_revision"]) for entry in answer.get("kvs", [])]
        expect(TRUE, c.member, f"the first revisions in the order {order}", found, wanted[:3])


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
        ("auth/role/add", {}),
        ("maintenance/downgrade", {"action": "ENABLE", "version": "2.0.0"}),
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


def load_long_history(c: Context) -> None:
    """A start reads more revisions than fit into one chunk (mvcc/kvstore_restore.c)."""
    count = 6000
    c.restart([c.other], f"--max-txn-ops={count}")
    for _ in range(11):
        [(old, _), *_] = c.write(count)
        ask(c.other, "kv/deleterange", OWN_KEYS)
    c.write(3)
    c.settle()
    with inject.stop(c.cluster, c.member):
        pass
    c.settle()
    check_pages(c, old, list(range(count)))
    check_pages(c, 0, list(range(3)))
    c.restart([c.other])
