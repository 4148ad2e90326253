# SPDX-License-Identifier: Apache-2.0
"""KV.RangeStream: a range in pieces."""

from server.test import testlib
from server.test.clients.apiserver_test import KV, Apiserver, RangeField, one, pairs_of, parts_of
from server.test.h2 import field, message
from server.test.testlib import Server, equal

RANGE_STREAM = KV + "RangeStream"
ALL = field(1, "\0") + field(2, "\0")

# Field numbers of a RangeRequest.
LIMIT = 3
REVISION = 4
SORT_ORDER = 5
SERIALIZABLE = 7
KEYS_ONLY = 8
COUNT_ONLY = 9
MIN_MOD_REVISION = 10


def count_pairs(stream):
    return len(pairs_of(*parts_of(stream)))


def begin(c, request):
    """Starts a call that collects its data in a bytearray, since appending to bytes is slow."""
    number = c.open(RANGE_STREAM, message(request))
    c.streams[number].data = bytearray()
    return number


def fill(s, n, size):
    for i in range(n):
        equal(200, s.put(f"{i:04d}", "x" * size)[0])


def test_pieces_are_small():
    with Server() as s, Apiserver(s.port) as c:
        fill(s, 12, 300000)
        number = begin(c, ALL)
        while not c.streams[number].data:
            c.step()

        # The stream must not contain these later writes.
        c.ask(KV + "Put", field(1, "0011") + field(2, "later"))
        c.ask(KV + "Put", field(1, "0012") + field(2, "later"))
        parts = parts_of(c.wait(number))
        pairs = pairs_of(*parts)
        equal([f"{i:04d}" for i in range(12)], [kv.key for kv in pairs])
        equal({"x" * 300000}, {kv.value for kv in pairs})

        assert len(parts) == 4, len(parts)
        equal([False, False, False, True], [RangeField.HEADER in part for part in parts])
        equal(13, c.revision(parts[-1]))
        equal(12, one(parts[-1], RangeField.COUNT))
        equal(0, one(parts[-1], RangeField.MORE))


def test_many_small_keys():
    with Server() as s, Apiserver(s.port) as c:
        put = [{"request_put": {"key": testlib.b64(f"{i:05d}")}} for i in range(4500)]
        for at in range(0, len(put), 100):
            equal(200, s.post("/v3/kv/txn", {"success": put[at : at + 100]})[0])

        for limit, want in (
            (0, 4500),
            (2000, 2000),
            (2001, 2001),
            (4500, 4500),
            (9999, 4500),
            (1, 1),
        ):
            parts = parts_of(c.call(RANGE_STREAM, ALL + field(LIMIT, limit)))
            equal([f"{i:05d}" for i in range(want)], [kv.key for kv in pairs_of(*parts)], limit)
            equal(4500, one(parts[-1], RangeField.COUNT), limit)
            has_more = one(parts[-1], RangeField.MORE) == 1
            equal(want < 4500, has_more, limit)


def test_options():
    with Server() as s, Apiserver(s.port) as c:
        fill(s, 3, 10)
        parts = parts_of(c.call(RANGE_STREAM, ALL + field(KEYS_ONLY, 1)))
        pairs = [(kv.key, kv.value) for kv in pairs_of(*parts)]
        equal([("0000", ""), ("0001", ""), ("0002", "")], pairs)

        (count,) = parts_of(c.call(RANGE_STREAM, ALL + field(COUNT_ONLY, 1)))
        equal((3, []), (one(count, RangeField.COUNT), pairs_of(count)))

        old = c.call(RANGE_STREAM, ALL + field(REVISION, 2) + field(SERIALIZABLE, 1))
        equal(1, count_pairs(old))

        (empty,) = parts_of(c.call(RANGE_STREAM, field(1, "nosuch")))
        equal((4, 0), (c.revision(empty), one(empty, RangeField.COUNT)))

        for option, status, error in (
            (field(SORT_ORDER, 2), "12", "RangeStream does not support custom sort orders"),
            (field(MIN_MOD_REVISION, 1), "12", "RangeStream does not support revision filters"),
            (field(REVISION, 99), "11", "etcdserver: mvcc: required revision is a future revision"),
        ):
            equal((status, error), c.call(RANGE_STREAM, ALL + option).result)
        equal(("3", "etcdserver: key is not provided"), c.call(RANGE_STREAM, b"").result)


@testlib.slow
def test_clients_that_cancel_or_read_slowly():
    with Server() as s, Apiserver(s.port) as c:
        fill(s, 30, 300000)
        with Apiserver(s.port) as other:
            for _ in range(5):
                other.reset(other.open(RANGE_STREAM, message(ALL)))
            other.open(RANGE_STREAM, message(ALL))
            # While that client reads nothing, others are served.
            equal(1, one(c.range("0000"), RangeField.COUNT))
        equal(30, count_pairs(c.wait(begin(c, ALL))))
        equal(0, s.stop()[0])


def test_users():
    with Server() as s, Apiserver(s.port) as c:
        fill(s, 2, 1)
        s.post("/v3/auth/user/add", {"name": "root", "password": "x"})
        s.post("/v3/auth/user/grant", {"user": "root", "role": "root"})
        equal(200, s.post("/v3/auth/enable", {})[0])
        equal(("3", "etcdserver: user name is empty"), c.call(RANGE_STREAM, ALL).result)

        token = s.post("/v3/auth/authenticate", {"name": "root", "password": "x"})[1]["token"]
        equal(2, count_pairs(c.call(RANGE_STREAM, ALL, extra=[("token", token)])))


if __name__ == "__main__":
    testlib.main(globals())
