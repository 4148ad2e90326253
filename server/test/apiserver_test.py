#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What a Kubernetes apiserver asks of its etcd, call by call: its storage layer (etcd3's store,
watcher, compact and lease_manager), and what kubeadm looks at before.

    apiserver_test.py [WORD...]        ETCD=/usr/bin/etcd asks a real one, of 3.5 or later"""

import json
import os

import testlib
from grpc_test import Authority, TlsServer
from h2 import DATA, Connection, field, frame, message
from testlib import OURS, Server, equal, until
from tls_test import ask, context

BINARY = os.environ.get("ETCD", OURS)
KV = "/etcdserverpb.KV/"
MAINTENANCE = "/etcdserverpb.Maintenance/"
WATCH = "/etcdserverpb.Watch/Watch"
PODS = "/registry/pods/"
PODS_END = "/registry/pods0"
EQUAL = 0
VERSION = 0
MOD = 2


def fields(data):
    """A protobuf message: the values of each field by its number, integers or bytes."""
    out = {}
    at = 0

    def varint():
        nonlocal at
        value = shift = 0
        while True:
            value |= (data[at] & 0x7F) << shift
            at = at + 1
            shift = shift + 7
            if data[at - 1] < 0x80:
                return value

    while at < len(data):
        number, kind = divmod(varint(), 8)
        value = varint()
        if kind == 2:
            value, at = data[at : at + value], at + value
        out.setdefault(number, []).append(value)
    return out


def one(message_, number, default=0):
    return message_.get(number, [default])[0]


def messages(stream):
    """Takes the whole messages out of what has come."""
    out = []
    while len(stream.data) >= 5 and len(stream.data) >= 5 + int.from_bytes(stream.data[1:5], "big"):
        end = 5 + int.from_bytes(stream.data[1:5], "big")
        out.append(fields(stream.data[5:end]))
        stream.data = stream.data[end:]
    return out


def pair(data):
    """A KeyValue: (key, value, mod_revision, lease)."""
    kv = fields(data)
    return one(kv, 1, b"").decode(), one(kv, 5, b"").decode(), one(kv, 3), one(kv, 6)


class Apiserver(Connection):
    def ask(self, path, request=b""):
        """The answer's fields; or what is wrong."""
        stream = self.call(path, request)
        return messages(stream)[0] if stream.result[0] == "0" else stream.result

    def revision(self, answer):
        return one(fields(one(answer, 1, b"")), 3)

    def range(self, key, end="", limit=0, revision=0, **flags):
        request = (
            field(1, key) + (field(2, end) if end else b"") + field(3, limit) + field(4, revision)
        )
        return self.ask(
            KV + "Range",
            request + b"".join(field({"keys_only": 8, "count_only": 9}[f], 1) for f in flags),
        )

    def txn(self, key, target, value, then, get=True):
        """If the key's version or mod_revision is this one. Gives (succeeded, revision, pairs);
        with get, these are what stands there otherwise."""
        compare = (
            field(1, EQUAL)
            + field(2, target)
            + field(3, key)
            + field({VERSION: 4, MOD: 6}[target], value)
        )
        otherwise = field(3, field(1, field(1, key))) if get else b""
        answer = self.ask(KV + "Txn", field(1, compare) + field(2, then) + otherwise)
        if isinstance(answer, tuple):
            return answer
        got = fields(one(answer, 3, b""))
        return (
            one(answer, 2),
            self.revision(answer),
            [pair(kv) for kv in fields(one(got, 1, b"")).get(2, [])],
        )

    def put(self, key, value, revision, lease=0):
        """Creates (revision 0), when it does not ask what is there, or updates."""
        return self.txn(
            key,
            MOD,
            revision,
            field(2, field(1, key) + field(2, value) + field(3, lease)),
            revision > 0,
        )


def test_versions():
    """kubeadm wants 3.5.24; from 3.5.13 on the apiserver asks watches how far they are."""
    with Server(BINARY) as s, Apiserver(s.port) as c:
        status = c.ask(MAINTENANCE + "Status")
        version = one(status, 2).decode()
        equal(version, json.loads(s.http("GET", "/version")[2])["etcdserver"])
        assert tuple(map(int, version.split("."))) >= ((3, 5, 24) if BINARY == OURS else (3, 5)), (
            version
        )
        assert one(status, 3) > 0, "the size of the database"


class OfKubeadm(TlsServer):
    """A member with the flags that kubeadm gives it."""

    def __init__(self, authority):
        self.authority = authority
        self.probes = testlib.free_port()
        super().__init__(authority.give("server", "server"))

    def start(self, wait=True):
        cert, key = self.authority.give("peer", "peer")
        peer = "https://127.0.0.1:%d" % self.peer_port
        self.args += [
            "--name=node",
            "--listen-peer-urls=" + peer,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=node=" + peer,
            "--trusted-ca-file=" + self.authority.ca,
            "--client-cert-auth=true",
            "--peer-cert-file=" + cert,
            "--peer-key-file=" + key,
            "--peer-trusted-ca-file=" + self.authority.ca,
            "--peer-client-cert-auth=true",
            "--snapshot-count=10000",
            "--listen-metrics-urls=http://127.0.0.1:%d" % self.probes,
            "--feature-gates=InitialCorruptCheck=true",
            "--watch-progress-notify-interval=5s",
        ]
        super().start(wait)


def test_kubeadm():
    """It probes the port for metrics, and reads the version with the apiserver's certificate."""
    if BINARY != OURS:
        return  # 3.5 calls some flags by other names
    with Authority() as authority, OfKubeadm(authority) as s:
        for page in "/livez", "/readyz":
            until(lambda: s.http("GET", page, port=s.probes)[0] == 200, page)
        client = context(authority.ca, authority.give("client", "kube-apiserver-etcd-client", None))
        equal((200, testlib.VERSION_PAGE), ask(s, client))


def test_objects():
    with Server(BINARY) as s, Apiserver(s.port) as c:
        equal([], c.range("/registry/health").get(2, []))
        made, first, _ = c.put(PODS + "a", "1", 0)
        equal((1, 2), (made, first))
        equal((0, first, []), c.put(PODS + "a", "2", 0))  # it is there already
        changed, second, _ = c.put(PODS + "a", "2", first)
        equal((1, first + 1), (changed, second))
        # somebody was quicker
        equal((0, second, [(PODS + "a", "2", second, 0)]), c.put(PODS + "a", "3", first))
        delete = field(3, field(1, PODS + "a"))
        equal(0, c.txn(PODS + "a", MOD, first, delete)[0])
        equal((1, second + 1, []), c.txn(PODS + "a", MOD, second, delete))
        equal([], c.range(PODS + "a").get(2, []))


def test_lists():
    with Server(BINARY) as s, Apiserver(s.port) as c:
        for i in range(25):
            c.put(PODS + "%02d" % i, str(i), 0)
        found = []
        start = PODS
        revision = 0
        while start:
            page = c.range(start, PODS_END, limit=10, revision=revision)
            revision = revision or c.revision(page)
            found += [pair(kv)[0][-2:] for kv in page[2]]
            equal(25 - len(found) + len(page[2]), one(page, 4))
            start = pair(page[2][-1])[0] + "\0" if one(page, 3) else None
            c.put("/registry/other/%d" % len(found), "x", 0)
        equal(["%02d" % i for i in range(25)], found)
        count = c.range(PODS, PODS_END, count_only=True)
        equal((25, []), (one(count, 4), count.get(2, [])))
        equal({""}, {pair(kv)[1] for kv in c.range(PODS, PODS_END, keys_only=True)[2]})
        equal(
            ("11", "etcdserver: mvcc: required revision is a future revision"),
            c.range(PODS, PODS_END, revision=999),
        )


def test_events_with_leases():
    with Server(BINARY) as s, Apiserver(s.port) as c:
        lease = one(c.ask("/etcdserverpb.Lease/LeaseGrant", field(1, 3600)), 2)
        equal(1, c.put("/registry/events/a", "1", 0, lease)[0])
        equal(lease, pair(c.range("/registry/events/a")[2][0])[3])
        equal(
            ("5", "etcdserver: requested lease not found"),
            c.put("/registry/events/b", "1", 0, 12345),
        )


class Watching:
    """A watch as the apiserver has it: with a leader, what was there before, and news of
    progress."""

    def __init__(self, c, start, key=field(1, PODS) + field(2, PODS_END)):
        self.c = c
        self.events = []
        create = key + field(3, start) + field(4, 1) + field(6, 1)
        self.number = c.open(
            WATCH, message(field(1, create)), end=False, extra=[("hasleader", "true")]
        )

    def next(self):
        stream = self.c.streams[self.number]
        self.events += messages(stream)  # some may have come with other answers
        while not self.events:
            self.c.step()
            self.events = messages(stream)
        return self.events.pop(0)


def test_compactors():
    """Two agree on who compacts; both watch up to where."""
    with Server(BINARY) as s, Apiserver(s.port) as c:
        first = c.put(PODS + "a", "1", 0)[1]
        second = c.put(PODS + "a", "2", first)[1]
        key = "compact_rev_key"
        watch = Watching(c, c.revision(c.range(key)), field(1, key))
        equal(1, one(watch.next(), 3))
        note = field(2, field(1, key) + field(2, str(second)))
        equal((1, second + 1, []), c.txn(key, VERSION, 0, note))
        equal((0, second + 1, [(key, str(second), second + 1, 0)]), c.txn(key, VERSION, 0, note))
        equal(str(second), pair(fields(watch.next()[11][0])[2][0])[1])
        c.ask(KV + "Compact", field(1, second))
        gone = ("11", "etcdserver: mvcc: required revision has been compacted")
        equal(gone, c.ask(KV + "Compact", field(1, second)))
        equal(gone, c.range(PODS, PODS_END, limit=10, revision=first))


def data_frame(stream, request):
    return frame(DATA, 0, stream, message(request))


def test_watches():
    with Server(BINARY) as s, Apiserver(s.port) as c:
        first = c.put(PODS + "a", "1", 0)[1]
        watch = Watching(c, first + 1)
        equal(1, one(watch.next(), 3))
        second = c.put(PODS + "a", "2", first)[1]
        third = c.txn(PODS + "a", MOD, second, field(3, field(1, PODS + "a")))[1]
        told = []
        while len(told) < 2:
            told += watch.next().get(11, [])
        put, deleted = map(fields, told)
        equal(
            (0, (PODS + "a", "2", second, 0), (PODS + "a", "1", first, 0)),
            (one(put, 1), pair(put[2][0]), pair(put[3][0])),
        )
        equal(
            (1, third, (PODS + "a", "2", second, 0)),
            (one(deleted, 1), pair(deleted[2][0])[2], pair(deleted[3][0])),
        )
        # a list that is to be fresh: how far has the watch come?
        other = c.put("/registry/other", "x", 0)[1]
        c.send(data_frame(watch.number, field(3, b"")))
        progress = watch.next()
        equal(
            ((1 << 64) - 1, other, []),
            (one(progress, 2), c.revision(progress), progress.get(11, [])),
        )
        # what is compacted away is said, and from where on there is more
        c.ask(KV + "Compact", field(1, third))
        late = Watching(c, 1)
        answer = late.next()
        while not one(answer, 4):
            answer = late.next()
        equal(third, one(answer, 5))


def test_lists_as_streams():
    """Newer ones ask for a stream, and go back to pages where there is none."""
    with Server(BINARY) as s, Apiserver(s.port) as c:
        for i in range(5):
            c.put(PODS + str(i), str(i), 0)

        def page(start, limit=0, revision=0):
            """Gives (values, the last piece's revision, its count, whether there is more)."""
            stream = c.call(
                KV + "RangeStream",
                field(1, start) + field(2, PODS_END) + field(3, limit) + field(4, revision),
            )
            if BINARY != OURS and stream.result[0] == "12":
                return None
            equal(("0", ""), stream.result)
            parts = [fields(part[1][0]) for part in messages(stream)]
            values = [pair(kv)[1] for part in parts for kv in part.get(2, [])]
            return values, c.revision(parts[-1]), one(parts[-1], 4), one(parts[-1], 3)

        whole = page(PODS)
        if not whole:
            return
        equal((["0", "1", "2", "3", "4"], 6, 5, 0), whole)
        # the next page is read as things were, but says how far they are
        c.put(PODS + "5", "5", 0)
        equal((["2", "3"], 7, 3, 1), page(PODS + "1\0", 2, 6))


if __name__ == "__main__":
    testlib.main(globals())
