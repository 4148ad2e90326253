#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The options of a Range together: what is left out of an answer, and in which order the rest
comes."""

from base64 import b64decode

import h2
import testlib
from differential import protobuf
from testlib import Beside, Server, b64, equal

TARGETS = ("KEY", "VERSION", "CREATE", "MOD", "VALUE")
ORDERS = ("NONE", "ASCEND", "DESCEND")
LIMITS = (0, 1, 3, 7, 8, 2**63 - 1)  # of eight keys
# Each key has its own place in each order, and some share a version or a value.
PUTS = "h3 c1 f5 a4 g2 c6 x1 e1 d7 a4 b2 f1 g8 a9 x2 d7 c5"
THEN = "a1 h4 b3"  # what a read of the revision before does not see
OPTIONS = (
    {},
    {"keys_only": True},
    {"count_only": True},
    {"revision": 19},
    {"min_mod_revision": 12},
    {"max_mod_revision": 15},
    {"min_create_revision": 5},
    {"max_create_revision": 9},
    {"min_mod_revision": 9, "max_create_revision": 10, "revision": 17},
)


def fill(server):
    for pair in PUTS.split():
        equal(200, server.put(pair[0], pair[1])[0])
    equal(200, server.post("/v3/kv/deleterange", {"key": b64("x")})[0])
    for pair in THEN.split():
        equal(200, server.put(pair[0], pair[1])[0])


def in_short(answer):
    """Keys with their values, a + where there are more, and the count."""
    pairs = [
        "".join(b64decode(kv.get(name, "")).decode() for name in ("key", "value"))
        for kv in answer.get("kvs", [])
    ]
    return "".join(pairs) + "+" * answer.get("more", False) + " %s" % answer.get("count", 0)


def in_one_txn(server, requests):
    """The answers in short, through the gateway."""
    status, answer = server.post(
        "/v3/kv/txn", {"success": [{"request_range": r} for r in requests]}
    )
    equal(200, status, answer)
    return [in_short(response["response_range"]) for response in answer["responses"]]


def one_by_one(connection, method, requests):
    """The same by gRPC, each in a call of its own."""
    path, takes, gives = protobuf.METHODS[method]
    for request in requests:
        stream = connection.call(path, protobuf.encode(takes, request))
        equal(("0", ""), stream.result, request)
        answer = protobuf.decode(gives, stream.data[5:])
        answer = answer.get("range_response", answer)
        for kv in answer.get("kvs", []):
            kv.update({name: b64(kv[name]) for name in ("key", "value") if name in kv})
        yield in_short(answer)


def requests_of(target, order, options):
    request = {
        "key": b64("a"),
        "range_end": b64("z"),
        "sort_target": target,
        "sort_order": order,
        **options,
    }
    return [{**request, "limit": limit} for limit in LIMITS]


def test_all_options_together():
    with Beside() as both:
        for server in both.servers:
            fill(server)
        for options in OPTIONS:
            for order in ORDERS:
                for target in TARGETS:
                    requests = requests_of(target, order, options)

                    def ask(server, requests=requests):
                        with h2.Connection(server.port) as c:
                            separately = list(one_by_one(c, "Range", requests))
                        equal(separately, in_one_txn(server, requests), requests[0])
                        return separately

                    both.same("%s %s %s" % (target, order, options), ask)


def test_a_stream_gives_the_same():
    with Server() as server, h2.Connection(server.port) as c:
        fill(server)
        for options in OPTIONS[:4]:
            for target in TARGETS:
                requests = requests_of(target, "NONE", options)
                want, got = (
                    list(one_by_one(c, method, requests)) for method in ("Range", "RangeStream")
                )
                equal(want, got, requests[0])


if __name__ == "__main__":
    testlib.main(globals())
