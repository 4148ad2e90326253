# SPDX-License-Identifier: Apache-2.0
"""Combinations of the options of a Range: filters, limits and sort orders."""

import functools
import itertools
from base64 import b64decode

from server.test import h2, testlib
from server.test.differential import protobuf
from server.test.testlib import Beside, Server, b64, equal

TARGETS = ("KEY", "VERSION", "CREATE", "MOD", "VALUE")
ORDERS = ("NONE", "ASCEND", "DESCEND")
LIMITS = (0, 1, 3, 7, 8, 2**63 - 1)  # of eight keys
# Each key has its own place in each order, and some share a version or a value.
PUTS = "h3 c1 f5 a4 g2 c6 x1 e1 d7 a4 b2 f1 g8 a9 x2 d7 c5"
LATER_PUTS = "a1 h4 b3"  # a read at revision 19 does not see these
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
    for key, value in PUTS.split():
        equal(200, server.put(key, value)[0])
    equal(200, server.post("/v3/kv/deleterange", {"key": b64("x")})[0])
    for key, value in LATER_PUTS.split():
        equal(200, server.put(key, value)[0])


def summary(answer):
    """Keys with their values, a + where there are more, and the count."""
    text = ""
    for kv in answer.get("kvs", []):
        text += b64decode(kv.get("key", "")).decode()
        text += b64decode(kv.get("value", "")).decode()
    if answer.get("more"):
        text += "+"
    count = answer.get("count", 0)
    return f"{text} {count}"


def in_one_txn(server, requests):
    """Sends the requests through the gateway, in one transaction. Returns their summaries."""
    operations = [{"request_range": request} for request in requests]
    status, answer = server.post("/v3/kv/txn", {"success": operations})
    equal(200, status, answer)
    return [summary(response["response_range"]) for response in answer["responses"]]


def one_by_one(connection, method, requests):
    """Sends each request in a gRPC call of its own. Yields their summaries."""
    path, request_type, response_type = protobuf.METHODS[method]
    for request in requests:
        stream = connection.call(path, protobuf.encode(request_type, request))
        equal(("0", ""), stream.result, request)
        answer = protobuf.decode(response_type, stream.data[5:])  # after gRPC's flag and length
        answer = answer.get("range_response", answer)
        for kv in answer.get("kvs", []):
            kv.update({name: b64(kv[name]) for name in ("key", "value") if name in kv})
        yield summary(answer)


def requests_of(target, order, options):
    request = {
        "key": b64("a"),
        "range_end": b64("z"),
        "sort_target": target,
        "sort_order": order,
        **options,
    }
    return [{**request, "limit": limit} for limit in LIMITS]


def ask_both_ways(requests, server):
    with h2.Connection(server.port) as c:
        separately = list(one_by_one(c, "Range", requests))
    equal(separately, in_one_txn(server, requests), requests[0])
    return separately


def test_all_options_together():
    with Beside() as both:
        for server in both.servers:
            fill(server)
        for options, order, target in itertools.product(OPTIONS, ORDERS, TARGETS):
            requests = requests_of(target, order, options)
            both.same(f"{target} {order} {options}", functools.partial(ask_both_ways, requests))


def test_a_stream_gives_the_same():
    with Server() as server, h2.Connection(server.port) as c:
        fill(server)
        for options in OPTIONS[:4]:  # a stream supports no revision filters
            for target in TARGETS:
                requests = requests_of(target, "NONE", options)
                want = list(one_by_one(c, "Range", requests))
                got = list(one_by_one(c, "RangeStream", requests))
                equal(want, got, requests[0])


if __name__ == "__main__":
    testlib.main(globals())
