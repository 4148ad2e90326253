# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""The replay on the model accepts right histories, and names the promise that a wrong one breaks.

python3 -B -m server.test.faults.check_calls_test [NAME...]"""

from server.test import testlib
from server.test.faults.check import check_calls
from server.test.faults.model import kv_model
from server.test.faults.model.history import NOTHING, Call, Compaction, Event, Pair
from server.test.faults.model.promises import COMPACT, DURABLE, FORWARD, KEYS, ONCE, TRUE
from server.test.faults.model.store_history import StoreHistory
from server.test.testlib import equal


def store_history_of(*changes, compactions=()):
    """changes: of the revisions from 2 on."""
    events = [Event(revision, 0, each) for revision, each in enumerate(changes, 2)]
    return StoreHistory(events, compactions)


FIVE = Pair(5, 2, 2, 1)
SIX = Pair(6, 3, 3, 1)
SEVEN = Pair(7, 2, 4, 2)
CHANGES = [{"k": FIVE}, {"l": SIX}, {"k": SEVEN}, {"k": NOTHING}]
STORE_HISTORY = store_history_of(*CHANGES, compactions=[Compaction(4, call=10, ret=20)])
K = {"key": "k"}
BOTH = {"key": "k", "range_end": "m"}


def call(kind, request, began=1, refusal="", **answer):
    return Call("a1", "a", kind, request, began, began + 1, answer, refusal, bool(refusal))


def put(key, value, lease=0, **outcome):
    request = {"key": key, "value": value}
    if lease:
        request["lease"] = lease
    return call("put", request, **outcome)


def expect(promises, violations):
    found = list(violations)
    equal(promises, [violation.promise for violation in found], found)


def expect_answer(promises, kind, request, **answer):
    expect(promises, check_calls.check_answer(call(kind, request, **answer), STORE_HISTORY))


def test_each_field_of_a_read_counts():
    expect_answer([], "range", K, revision=4, count=1, kvs=[("k", SEVEN)])
    expect_answer([], "range", K | {"revision": 3}, revision=5, count=1, kvs=[("k", FIVE)])
    expect_answer([TRUE], "range", K, revision=4)
    expect_answer([TRUE], "range", K, revision=4, count=2, kvs=[("k", SEVEN)])
    for name in Pair._fields:
        wrong = SEVEN._replace(**{name: 3})
        expect_answer([TRUE], "range", K, revision=4, count=1, kvs=[("k", wrong)])


def test_only_equal_ranks_may_come_in_any_order():
    five = ("k", FIVE)
    six = ("l", SIX)
    for promises, target, kvs in (
        ([], "VERSION", [five, six]),
        ([], "VERSION", [six, five]),
        ([], "MOD", [six, five]),
        ([TRUE], "MOD", [five, six]),
        ([TRUE], "VERSION", [six, six]),
        ([TRUE], "VERSION", [six]),
    ):
        request = BOTH | {"sort_target": target, "sort_order": "DESCEND"}
        expect_answer(promises, "range", request, revision=3, count=2, kvs=kvs)


def test_a_page_reports_whether_more_follows():
    answer = {"revision": 3, "count": 2, "kvs": [("k", FIVE)]}
    expect_answer([], "range", BOTH | {"limit": 1}, more=True, **answer)
    expect_answer([TRUE], "range", BOTH | {"limit": 1}, **answer)
    expect_answer([], "range", BOTH | {"limit": 1, "max_mod_revision": 2}, **answer)


def test_a_write_is_in_its_revision():
    request = K | {"value": 7, "prev_kv": True}
    expect_answer([], "put", request, revision=4, prev_kv=("k", FIVE))
    expect_answer([TRUE], "put", request, revision=4)
    expect_answer([DURABLE], "put", request, revision=6)
    expect_answer([DURABLE], "delete_range", BOTH, revision=5, deleted=2)
    expect_answer([TRUE], "delete_range", K, revision=4)


def test_a_nested_comparison_sees_the_store_before_the_request():
    nested = {"compare": [K | {"target": "VALUE", "result": "EQUAL", "value": 5}]}
    request = {"success": [{"request_put": K | {"value": 7}}, {"request_txn": nested}]}
    for promises, inner in ([], {"succeeded": True}), ([TRUE], {}):
        responses = [{"response_put": {"revision": 4}}, {"response_txn": inner}]
        expect_answer(promises, "txn", request, revision=4, succeeded=True, responses=responses)


def test_an_error_is_right_at_some_revision_of_its_call():
    earlier = call("range", {"key": "none"}, revision=4)
    for promises, at, began, error in (
        ([], 3, 11, kv_model.COMPACTED),
        ([COMPACT], 3, 5, kv_model.COMPACTED),
        ([COMPACT], 4, 30, kv_model.COMPACTED),
        ([], 4, 1, kv_model.FUTURE),
        ([FORWARD], 4, 5, kv_model.FUTURE),
    ):
        refused = call("range", K | {"revision": at}, began, error)
        expect(promises, check_calls.check_calls([earlier, refused], STORE_HISTORY))
    expect_answer([], "range", K | {"revision": 1}, began=19, revision=5)
    expect_answer([COMPACT], "range", K | {"revision": 1}, began=21, revision=5)


def test_revisions_do_not_go_back():
    stale = K | {"serializable": True}
    before = [put("k", 5, revision=7), call("range", stale, 3, revision=9)]
    for promises, later in (
        ([], call("range", K, 2, revision=6)),
        ([], call("delete_range", K, 5, revision=7)),
        ([FORWARD], call("range", K, 3, revision=6)),
        ([FORWARD], call("delete_range", K, 3, revision=7, deleted=1)),
        ([FORWARD], call("range", stale, 5, revision=8)),
    ):
        expect(promises, check_calls.check_revisions([*before, later]))


def test_each_revision_has_a_cause_of_its_own():
    puts = [put("k", 5, revision=2), put("k", 7)]
    calls = [*puts, call("delete_range", K)]
    refused = call("delete_range", K, refusal="dropped")
    expect([], check_calls.check_causes(calls, STORE_HISTORY))
    expect([ONCE], check_calls.check_causes([*puts, refused], STORE_HISTORY))
    expect([DURABLE], check_calls.check_causes([*calls, put("k", 5, revision=2)], STORE_HISTORY))
    for again in FIVE, SEVEN:
        expect([ONCE], check_calls.check_causes(calls, store_history_of(*CHANGES, {"k": again})))


def test_the_first_possible_cause_need_not_be_the_right_one():
    store_history = store_history_of({"k": FIVE}, {"k": NOTHING}, {"l": SIX}, {"l": NOTHING})
    calls = [put("k", 5), put("l", 6), call("delete_range", BOTH), call("delete_range", K)]
    expect([], check_calls.check_causes(calls, store_history))


def test_a_lease_ends_with_exactly_its_keys():
    calls = [put("lease/9", 1, lease=9), put("k", 1, lease=9), put("l", 1)]
    changes = [{"lease/9": Pair(1, lease=9)}, {"k": Pair(1, lease=9)}, {"l": Pair(1)}]
    for promises, keys in ([], "lease/9 k"), ([KEYS], "lease/9"), ([KEYS], "lease/9 k l"):
        store_history = store_history_of(*changes, dict.fromkeys(keys.split(), NOTHING))
        expect(promises, check_calls.check_causes(calls, store_history))
        expect([KEYS], check_calls.check_answer(put("k", 2, lease=9, revision=6), store_history))


if __name__ == "__main__":
    testlib.main(globals())
