#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""KV.RangeStream: a range in pieces."""

import testlib
from apiserver_test import KV, Apiserver, fields, messages, one, pair
from h2 import field, message
from testlib import Server, equal

ALL = field(1, "\0") + field(2, "\0")


def parts_of(stream):
    equal(("0", ""), stream.result)
    return [fields(part[1][0]) for part in messages(stream)]


def pairs_of(parts):
    return [pair(kv) for part in parts for kv in part.get(2, [])]


def begin(c, request):
    """Starts a call. What comes is appended, which takes Python long with bytes."""
    number = c.open(KV + "RangeStream", message(request))
    c.streams[number].data = bytearray()
    return number


def fill(s, n, size):
    for i in range(n):
        equal(200, s.put("%04d" % i, "x" * size)[0])


def test_pieces_are_small():
    with Server() as s, Apiserver(s.port) as c:
        fill(s, 12, 300000)
        number = begin(c, ALL)
        while not c.streams[number].data:
            c.step()
        # what is written meanwhile is not in it
        c.ask(KV + "Put", field(1, "0011") + field(2, "later"))
        c.ask(KV + "Put", field(1, "0012") + field(2, "later"))
        parts = parts_of(c.wait(number))
        equal(["%04d" % i for i in range(12)], [key for key, *_ in pairs_of(parts)])
        equal({"x" * 300000}, {value for _, value, *_ in pairs_of(parts)})
        assert len(parts) == 4, len(parts)
        equal([False] * 3 + [True], [1 in part for part in parts])  # the last one has the header
        equal((13, 12, 0), (one(fields(parts[-1][1][0]), 3), one(parts[-1], 4), one(parts[-1], 3)))


def test_many_small_keys():
    with Server() as s, Apiserver(s.port) as c:
        put = [{"request_put": {"key": testlib.b64("%05d" % i)}} for i in range(4500)]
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
            parts = parts_of(c.call(KV + "RangeStream", ALL + field(3, limit)))
            equal(["%05d" % i for i in range(want)], [key for key, *_ in pairs_of(parts)], limit)
            equal((4500, want < 4500), (one(parts[-1], 4), one(parts[-1], 3) == 1), limit)


def test_options():
    with Server() as s, Apiserver(s.port) as c:
        fill(s, 3, 10)
        ask = KV + "RangeStream"
        parts = parts_of(c.call(ask, ALL + field(8, 1)))
        equal([("0000", ""), ("0001", ""), ("0002", "")], [p[:2] for p in pairs_of(parts)])
        (count,) = parts_of(c.call(ask, ALL + field(9, 1)))
        equal((3, []), (one(count, 4), count.get(2, [])))
        equal(1, len(pairs_of(parts_of(c.call(ask, ALL + field(4, 2) + field(7, 1))))))
        (empty,) = parts_of(c.call(ask, field(1, "nosuch")))
        equal((4, 0), (one(fields(empty[1][0]), 3), one(empty, 4)))
        for more, want in (
            (field(5, 2), ("12", "RangeStream does not support custom sort orders")),
            (field(10, 1), ("12", "RangeStream does not support revision filters")),
            (field(4, 99), ("11", "etcdserver: mvcc: required revision is a future revision")),
        ):
            equal(want, c.call(ask, ALL + more).result)
        equal(("3", "etcdserver: key is not provided"), c.call(ask, b"").result)


def test_who_leaves_or_reads_slowly():
    with Server() as s, Apiserver(s.port) as c:
        fill(s, 30, 300000)
        with Apiserver(s.port) as other:
            for _ in range(5):
                other.reset(other.open(KV + "RangeStream", message(ALL)))
            other.open(KV + "RangeStream", message(ALL))
            # it reads nothing; others are served
            equal(1, one(c.range("0000"), 4))
        equal(30, len(pairs_of(parts_of(c.wait(begin(c, ALL))))))
        equal(0, s.stop()[0])


def test_users():
    with Server() as s, Apiserver(s.port) as c:
        fill(s, 2, 1)
        s.post("/v3/auth/user/add", {"name": "root", "password": "x"})
        s.post("/v3/auth/user/grant", {"user": "root", "role": "root"})
        equal(200, s.post("/v3/auth/enable", {})[0])
        equal(("3", "etcdserver: user name is empty"), c.call(KV + "RangeStream", ALL).result)
        token = s.post("/v3/auth/authenticate", {"name": "root", "password": "x"})[1]["token"]
        equal(2, len(pairs_of(parts_of(c.call(KV + "RangeStream", ALL, extra=[("token", token)])))))


if __name__ == "__main__":
    testlib.main(globals())
