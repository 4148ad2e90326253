# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: linearizable
"""The judge of bin/raftstore accepts right answers, and notices each kind of wrong one."""

import dataclasses

from server.test.faults.check.check_requests import check_order
from server.test.faults.model.history import Pair
from server.test.faults.model.promises import ONCE, ORDER, SAME
from server.test.faults.raftstore import checks
from server.test.faults.raftstore.clients import Request, Sighting, mismatches
from server.test.faults.raftstore.nodes import Range
from server.test.testlib import equal, main

ONE = ("01", Pair(7, 1, 1, 1))
TWO = ("02", Pair(8, 2, 2, 1))
PUTS = [
    Request("a0", "a", "put", "01", 1, value=7, ret=2, revision=1),
    Request("a0", "a", "put", "02", 3, value=8, ret=4, revision=2),
]
SCAN = Request("b0", "b", "get", "00", 5, ret=6, end="05", pairs=[ONE, TWO], count=2)


def promises(violations):
    return {violation.promise for violation in violations}


def broken(puts=PUTS, **changes):
    scan = dataclasses.replace(SCAN, **changes)
    requests = [*puts, scan]
    _, violations = check_order(checks.per_key(requests))
    violations += checks.check_scan(scan)
    violations += checks.check_once(requests)
    return promises(violations)


def test_scans():
    equal(set(), broken())
    equal(set(), broken(limit=1, pairs=[ONE], more=True))
    for changes in (
        {"pairs": [TWO, ONE]},
        {"pairs": [ONE, ONE, TWO], "count": 3},
        {"end": "02"},
        {"count": 3},
        {"limit": 1},
        {"more": True},
    ):
        equal({checks.SCAN}, broken(**changes), changes)


def test_lost_writes():
    equal({ORDER}, broken(pairs=[TWO], count=1))
    equal({ORDER}, broken(limit=1, pairs=[TWO], more=True))
    equal({ORDER}, broken(kind="delete", pairs=[ONE], count=1))


def test_a_put_takes_effect_once():
    equal({ONCE}, broken(pairs=[ONE, ("02", Pair(8, 2, 3, 2))]))
    unanswered = dataclasses.replace(PUTS[1], ret=None)
    equal(set(), broken([PUTS[0], unanswered]))
    equal({ONCE, ORDER}, broken([PUTS[0], dataclasses.replace(unanswered, refused=4)]))


def ranges(*bounds, size=0):
    return [
        Range(start, end, id="1", voters=(1, 2, 3), learner=0, size=size, leader=1, asleep=True)
        for start, end in bounds
    ]


def sighting(name, start, end, call):
    return Sighting(member=name, node=name, start=start, end=end, call=call, ret=call + 1)


def test_gaps_and_overlaps():
    equal([], mismatches(ranges(("", "3"), ("3", ""))))
    equal([("", "1"), ("4", "3"), ("5", "~")], mismatches(ranges(("1", "4"), ("3", "5"))))
    overlap = sighting("a", "4", "3", call=1)
    equal({checks.OWNER}, promises(checks.check_ranges([overlap])))

    long_gap = [sighting("a", "3", "5", call=10), sighting("a", "3", "5", call=20)]
    for start, call, wanted in (
        ("4", 15, {checks.MAJORITY}),
        ("5", 15, set()),
        ("4", 10, set()),
        ("4", 20, set()),
    ):
        other_gap = sighting("b", start, "6", call)
        equal(wanted, promises(checks.check_ranges([*long_gap, other_gap])))


def test_databases():
    for other, size, wanted in ((b"x", 3, set()), (b"y", 3, {SAME}), (b"x", 4, {checks.SIZE})):
        databases = {"a": {"01": b"x"}, "b": {"01": other}}
        equal(wanted, promises(checks.check_databases(databases, ranges(("", ""), size=size))))


if __name__ == "__main__":
    main(globals())
