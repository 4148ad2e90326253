# SPDX-License-Identifier: Apache-2.0
"""Replays the calls of a Kubernetes apiserver (its store, watcher, compactor and lease manager),
and the checks that kubeadm makes first.

    python3 -B -m server.test.clients.apiserver_test [NAME...]

ETCD=/usr/bin/etcd asks a real one, of 3.5 or later"""

import json
import os
from enum import IntEnum
from typing import NamedTuple

from server.test import testlib
from server.test.grpc_test import Authority, TlsServer
from server.test.h2 import DATA, Connection, field, frame, message
from server.test.testlib import OURS, Server, equal, until
from server.test.tls_test import ask, context
from server.test.wire import varint

BINARY = os.environ.get("ETCD", OURS)
KV = "/etcdserverpb.KV/"
MAINTENANCE = "/etcdserverpb.Maintenance/"
WATCH = "/etcdserverpb.Watch/Watch"
PODS = "/registry/pods/"
PODS_END = "/registry/pods0"
POD_A = PODS + "a"
ALL_PODS = field(1, PODS) + field(2, PODS_END)

# The result and the targets of a Compare.
EQUAL = 0
VERSION = 0
MOD = 2

LENGTH_DELIMITED = 2  # a wire type of protobuf
GRPC_PREFIX_BYTES = 5  # a flag and a length
ALL_WATCHES = (1 << 64) - 1  # the watch ID -1


# The field numbers of the responses.
class RangeField(IntEnum):
    HEADER = 1
    KVS = 2
    MORE = 3
    COUNT = 4


class WatchField(IntEnum):
    WATCH_ID = 2
    CREATED = 3
    CANCELED = 4
    COMPACT_REVISION = 5
    EVENTS = 11


class EventField(IntEnum):
    TYPE = 1
    KV = 2
    PREV_KV = 3


class KeyValue(NamedTuple):
    key: str
    value: str
    mod_revision: int
    lease: int = 0


class TxnResult(NamedTuple):
    succeeded: int
    revision: int
    pairs: list[KeyValue]


def fields(data):
    """Decodes a protobuf message: maps each field number to its values, integers or bytes."""
    out = {}
    at = 0
    while at < len(data):
        tag, at = varint(data, at)
        number, wire_type = divmod(tag, 8)
        if wire_type == LENGTH_DELIMITED:
            length, at = varint(data, at)
            value = data[at : at + length]
            at += length
        else:
            value, at = varint(data, at)
        out.setdefault(number, []).append(value)
    return out


def one(decoded, number, default=0):
    """The value of a field that is not repeated."""
    return decoded.get(number, [default])[0]


def messages(stream):
    """Removes the complete messages from a stream's data, and decodes them."""
    out = []
    while len(stream.data) >= GRPC_PREFIX_BYTES:
        length = int.from_bytes(stream.data[1:GRPC_PREFIX_BYTES], "big")
        end = GRPC_PREFIX_BYTES + length
        if len(stream.data) < end:
            break
        out.append(fields(stream.data[GRPC_PREFIX_BYTES:end]))
        stream.data = stream.data[end:]
    return out


def pair(data):
    kv = fields(data)
    return KeyValue(
        key=one(kv, 1, b"").decode(),
        value=one(kv, 5, b"").decode(),
        mod_revision=one(kv, 3),
        lease=one(kv, 6),
    )


def pairs_of(*range_responses):
    pairs = []
    for response in range_responses:
        pairs += [pair(kv) for kv in response.get(RangeField.KVS, [])]
    return pairs


def parts_of(stream):
    """The range responses of a RangeStream call, which must have succeeded."""
    equal(("0", ""), stream.result)
    return [fields(part[1][0]) for part in messages(stream)]


def range_request(key, end="", limit=0, revision=0, keys_only=False, count_only=False):
    request = field(1, key)
    if end:
        request += field(2, end)
    request += field(3, limit) + field(4, revision)
    if keys_only:
        request += field(8, 1)
    if count_only:
        request += field(9, 1)
    return request


class Apiserver(Connection):
    def ask(self, path, request=b""):
        """Returns the fields of the response, or (status, message) if the call fails."""
        stream = self.call(path, request)
        return messages(stream)[0] if stream.result[0] == "0" else stream.result

    def revision(self, answer):
        header = fields(one(answer, 1, b""))
        return one(header, 3)

    def range(self, key, end="", **options):
        return self.ask(KV + "Range", range_request(key, end, **options))

    def txn(self, key, target, value, then, get=True):
        """Runs `then` if the key's version or mod_revision has this value. Otherwise, with `get`,
        reads the key."""
        value_field = {VERSION: 4, MOD: 6}[target]
        compare = field(1, EQUAL) + field(2, target) + field(3, key) + field(value_field, value)
        otherwise = field(3, field(1, field(1, key))) if get else b""
        answer = self.ask(KV + "Txn", field(1, compare) + field(2, then) + otherwise)
        if isinstance(answer, tuple):  # an error
            return answer

        first_response = fields(one(answer, 3, b""))
        range_response = fields(one(first_response, 1, b""))
        return TxnResult(
            succeeded=one(answer, 2), revision=self.revision(answer), pairs=pairs_of(range_response)
        )

    def put(self, key, value, revision, lease=0):
        """Updates the key if it has this mod_revision. Revision 0 creates it."""
        put = field(2, field(1, key) + field(2, value) + field(3, lease))
        return self.txn(key, MOD, revision, put, get=revision > 0)

    def delete(self, key, revision):
        """Deletes the key if it has this mod_revision."""
        return self.txn(key, MOD, revision, field(3, field(1, key)))


def test_versions():
    """kubeadm requires 3.5.24. From 3.5.13 on, the apiserver sends progress requests."""
    with Server(BINARY) as s, Apiserver(s.port) as c:
        status = c.ask(MAINTENANCE + "Status")
        version = one(status, 2).decode()
        equal(version, json.loads(s.http("GET", "/version")[2])["etcdserver"])
        minimum = (3, 5, 24) if BINARY == OURS else (3, 5)
        assert tuple(map(int, version.split("."))) >= minimum, version
        assert one(status, 3) > 0, "the size of the database"


class KubeadmMember(TlsServer):
    """A member with the flags that kubeadm gives it."""

    def __init__(self, authority):
        self.authority = authority
        self.probes = testlib.free_port()
        super().__init__(authority.give("server", "server"))

    @property
    def peer_url(self):
        return f"https://127.0.0.1:{self.peer_port}"

    def start(self, wait=True):
        cert, key = self.authority.give("peer", "peer")
        self.args += [
            "--name=node",
            "--initial-cluster=node=" + self.peer_url,
            "--trusted-ca-file=" + self.authority.ca,
            "--client-cert-auth=true",
            "--peer-cert-file=" + cert,
            "--peer-key-file=" + key,
            "--peer-trusted-ca-file=" + self.authority.ca,
            "--peer-client-cert-auth=true",
            "--snapshot-count=10000",
            f"--listen-metrics-urls=http://127.0.0.1:{self.probes}",
            "--feature-gates=InitialCorruptCheck=true",
            "--watch-progress-notify-interval=5s",
        ]
        super().start(wait)


def test_kubeadm():
    """kubeadm probes the metrics port, and reads the version with the apiserver's certificate."""
    if BINARY != OURS:
        testlib.skip("it tests only our server")  # 3.5 calls some flags by other names
    with Authority() as authority, KubeadmMember(authority) as s:
        for page in "/livez", "/readyz":
            until(lambda page=page: s.http("GET", page, port=s.probes)[0] == 200, page)
        client = context(authority.ca, authority.give("client", "kube-apiserver-etcd-client", None))
        equal((200, testlib.VERSION_PAGE), ask(s, client))


def test_objects():
    with Server(BINARY) as s, Apiserver(s.port) as c:
        equal([], pairs_of(c.range("/registry/health")))
        made, first, _ = c.put(POD_A, "1", 0)
        equal((1, 2), (made, first))
        equal((0, first, []), c.put(POD_A, "2", 0))  # it exists already

        changed, second, _ = c.put(POD_A, "2", first)
        equal((1, first + 1), (changed, second))

        # With an outdated revision, an update and a deletion fail.
        equal((0, second, [KeyValue(POD_A, "2", second)]), c.put(POD_A, "3", first))
        equal(0, c.delete(POD_A, first).succeeded)

        equal((1, second + 1, []), c.delete(POD_A, second))
        equal([], pairs_of(c.range(POD_A)))


def test_lists():
    with Server(BINARY) as s, Apiserver(s.port) as c:
        for i in range(25):
            c.put(PODS + f"{i:02d}", str(i), 0)

        found = []
        start = PODS
        revision = 0
        while start:
            page = c.range(start, PODS_END, limit=10, revision=revision)
            revision = revision or c.revision(page)
            equal(25 - len(found), one(page, RangeField.COUNT))
            pairs = pairs_of(page)
            assert pairs, "the page is empty"
            found += [kv.key.removeprefix(PODS) for kv in pairs]
            start = pairs[-1].key + "\0" if one(page, RangeField.MORE) else None
            c.put(f"/registry/other/{len(found)}", "x", 0)
        equal([f"{i:02d}" for i in range(25)], found)

        count = c.range(PODS, PODS_END, count_only=True)
        equal((25, []), (one(count, RangeField.COUNT), pairs_of(count)))
        keys = c.range(PODS, PODS_END, keys_only=True)
        equal({""}, {kv.value for kv in pairs_of(keys)})
        equal(
            ("11", "etcdserver: mvcc: required revision is a future revision"),
            c.range(PODS, PODS_END, revision=999),
        )


def test_events_with_leases():
    with Server(BINARY) as s, Apiserver(s.port) as c:
        lease = one(c.ask("/etcdserverpb.Lease/LeaseGrant", field(1, 3600)), 2)
        equal(1, c.put("/registry/events/a", "1", 0, lease).succeeded)
        equal(lease, pairs_of(c.range("/registry/events/a"))[0].lease)
        equal(
            ("5", "etcdserver: requested lease not found"),
            c.put("/registry/events/b", "1", 0, 12345),
        )


class Watch:
    """A watch like the apiserver's: it requires a leader, and sets progress_notify and prev_kv."""

    def __init__(self, c, start, key=ALL_PODS):
        self.c = c
        self.events = []
        create = key + field(3, start) + field(4, 1) + field(6, 1)
        request = message(field(1, create))
        self.number = c.open(WATCH, request, end=False, extra=[("hasleader", "true")])

    def request_progress(self):
        self.c.send(frame(DATA, 0, self.number, message(field(3, b""))))

    def next(self):
        stream = self.c.streams[self.number]
        self.events += messages(stream)  # some may have come with other answers
        while not self.events:
            self.c.step()
            self.events = messages(stream)
        return self.events.pop(0)


def test_compactors():
    """Of two compactors, only one wins the transaction. Both watch the compacted revision."""
    with Server(BINARY) as s, Apiserver(s.port) as c:
        first = c.put(POD_A, "1", 0).revision
        second = c.put(POD_A, "2", first).revision
        key = "compact_rev_key"
        watch = Watch(c, c.revision(c.range(key)), field(1, key))
        equal(1, one(watch.next(), WatchField.CREATED))

        note = field(2, field(1, key) + field(2, str(second)))
        equal((1, second + 1, []), c.txn(key, VERSION, 0, note))
        stored = KeyValue(key, str(second), second + 1)
        equal((0, second + 1, [stored]), c.txn(key, VERSION, 0, note))
        event = fields(one(watch.next(), WatchField.EVENTS))
        equal(str(second), pair(one(event, EventField.KV)).value)

        c.ask(KV + "Compact", field(1, second))
        gone = ("11", "etcdserver: mvcc: required revision has been compacted")
        equal(gone, c.ask(KV + "Compact", field(1, second)))
        equal(gone, c.range(PODS, PODS_END, limit=10, revision=first))


def test_watches():
    with Server(BINARY) as s, Apiserver(s.port) as c:
        first = c.put(POD_A, "1", 0).revision
        watch = Watch(c, first + 1)
        equal(1, one(watch.next(), WatchField.CREATED))
        second = c.put(POD_A, "2", first).revision
        third = c.delete(POD_A, second).revision

        events = []
        while len(events) < 2:
            events += watch.next().get(WatchField.EVENTS, [])
        put, deleted = map(fields, events)
        equal(0, one(put, EventField.TYPE))
        equal(KeyValue(POD_A, "2", second), pair(one(put, EventField.KV)))
        equal(KeyValue(POD_A, "1", first), pair(one(put, EventField.PREV_KV)))
        equal(1, one(deleted, EventField.TYPE))
        equal(third, pair(one(deleted, EventField.KV)).mod_revision)
        equal(KeyValue(POD_A, "2", second), pair(one(deleted, EventField.PREV_KV)))

        # To serve a consistent list from its cache, the apiserver asks for the watch's progress.
        other = c.put("/registry/other", "x", 0).revision
        watch.request_progress()
        progress = watch.next()
        equal(ALL_WATCHES, one(progress, WatchField.WATCH_ID))
        equal(other, c.revision(progress))
        equal([], progress.get(WatchField.EVENTS, []))

        # A watch from a compacted revision is canceled, and learns the oldest revision.
        c.ask(KV + "Compact", field(1, third))
        late = Watch(c, 1)
        answer = late.next()
        while not one(answer, WatchField.CANCELED):
            answer = late.next()
        equal(third, one(answer, WatchField.COMPACT_REVISION))


def test_lists_as_streams():
    """Newer apiservers call RangeStream, and fall back to pages if it is not implemented."""
    with Server(BINARY) as s, Apiserver(s.port) as c:
        for i in range(5):
            c.put(PODS + str(i), str(i), 0)

        def check_page(stream, values, revision, count, more):
            parts = parts_of(stream)
            equal(values, [kv.value for kv in pairs_of(*parts)])
            equal(revision, c.revision(parts[-1]))
            equal(count, one(parts[-1], RangeField.COUNT))
            equal(more, one(parts[-1], RangeField.MORE))

        whole = c.call(KV + "RangeStream", range_request(PODS, PODS_END))
        is_unimplemented = whole.result[0] == "12"
        if BINARY != OURS and is_unimplemented:
            testlib.skip("this etcd has no RangeStream")
        check_page(whole, ["0", "1", "2", "3", "4"], revision=6, count=5, more=0)

        # The next page is read at the old revision, but its header has the current one.
        c.put(PODS + "5", "5", 0)
        request = range_request(PODS + "1\0", PODS_END, limit=2, revision=6)
        check_page(c.call(KV + "RangeStream", request), ["2", "3"], revision=7, count=3, more=1)


if __name__ == "__main__":
    testlib.main(globals())
