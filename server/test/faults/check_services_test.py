# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""The models of auth, leases, locks and alarms accept right histories, and refuse wrong ones.

python3 -B -m server.test.faults.check_services_test [NAME...]"""

import dataclasses

from server.test import testlib
from server.test.faults.api.json_api import INVALID_TOKEN, encode
from server.test.faults.check.check_services import check_services
from server.test.faults.check_calls_test import expect, store_history_of
from server.test.faults.clients.auth_clients import ENABLE
from server.test.faults.model.auth_model import DENIED
from server.test.faults.model.history import NOTHING, Call, History, Lease, Pair
from server.test.faults.model.promises import ACCESS, ALARM, KEYS, LEASE, LOCK, SAME, USERS

NINE = Pair(1, lease=9)
STORE_HISTORY = store_history_of(
    {"lease/9": NINE},
    {"x/9": NINE},
    {"x/8": Pair(1, lease=8)},
    {"lease/9": NOTHING, "x/9": NOTHING},
)
K = {"key": "k"}
TOKEN = "token.7"


def call(kind, request, error="", member="a", using=None, **answer):
    answer = {} if error else {"revision": 2, **answer}
    return Call("client", member, kind, request, 0, 0, answer, error, token=using, process=0)


def judged(promises, *calls):
    """The calls follow each other at one time."""
    ordered = []
    for place, each in enumerate(calls):
        ordered.append(dataclasses.replace(each, began_order=2 * place, ended_order=2 * place + 1))
    lease = Lease("client", "a", "9", "lease/9", election_ms=1000, renewed=[(0, 3)])
    expect(promises, check_services(History(calls=ordered, leases=[lease]), STORE_HISTORY))


def status(revision):
    return call("auth_status", {}, enabled=True, authRevision=revision)


ANN_WRITES_K = [
    *[call(kind, request) for kind, request in ENABLE],
    call("user_add", {"name": "ann", "password": "red"}),
    call("role_add", {"name": "dev"}),
    call("user_grant", {"user": "ann", "role": "dev"}),
    call("role_grant", {"name": "dev", "perm": K | {"permType": "WRITE"}}),
    status(7),
    call("authenticate", {"name": "ann", "password": "red"}, token=TOKEN),
    status(7),
]


def test_each_part_of_a_request_needs_its_permission():
    judged([], *ANN_WRITES_K, call("put", K, using=TOKEN))
    for kind, request in (
        ("range", K),
        ("put", K | {"prev_kv": True}),
        ("put", K | {"lease": 9}),
        ("delete_range", K | {"range_end": "l"}),
        ("txn", {"failure": [{"request_txn": {"compare": [K]}}]}),
    ):
        judged([ACCESS], *ANN_WRITES_K, call(kind, request, using=TOKEN, revision=3))
        judged([], *ANN_WRITES_K, call(kind, request, DENIED, using=TOKEN))


def test_only_a_member_that_may_be_behind_refuses_a_permitted_request():
    for error in DENIED, INVALID_TOKEN:
        judged([ACCESS], *ANN_WRITES_K, call("put", K, error, using=TOKEN))
        judged([], *ANN_WRITES_K, call("put", K, error, "b", using=TOKEN))


def test_a_change_without_an_answer_takes_effect_late_or_never():
    calls = [*ANN_WRITES_K, call("user_changepw", {"name": "ann", "password": "x"}, "timed out")]
    put = call("put", K, using=TOKEN)
    judged([], *calls, status(7), put, status(8))
    judged([ACCESS], *calls, status(8), put)
    judged([USERS], *calls, status(8), status(7))
    judged([USERS], *calls, status(9))


def test_answers_about_a_lease_fit_its_keys_and_its_time():
    def at(revision, promises, kind, request, **answer):
        read = call("range", K, revision=revision)
        judged(promises, read, call(kind, request, revision=revision, **answer), read)

    request = {"ID": 9, "keys": True}
    right = {"ID": 9, "TTL": 3, "grantedTTL": 3, "keys": ["x/9", "lease/9"]}
    at(3, [], "lease_ttl", request, **right)
    at(2, [KEYS], "lease_ttl", request, **right)
    for wrong in {"TTL": 2}, {"TTL": 5}, {"grantedTTL": 4}:
        at(3, [LEASE], "lease_ttl", request, **(right | wrong))
    for revision, if_missing, if_found in (4, [KEYS], []), (5, [], [KEYS]):
        at(revision, if_missing, "lease_renew", {"ID": 9}, ID=9)
        at(revision, if_found, "lease_renew", {"ID": 9}, ID=9, TTL=3)
        at(revision, if_missing, "lease_list", {}, leases=[{"ID": 8}])
        at(revision, if_found, "lease_list", {}, leases=[{"ID": 8}, {"ID": 9}])
    at(4, [KEYS], "lease_revoke", {"ID": 9})

    grant = call("lease_grant", {"ID": 9, "TTL": 3}, ID=9, TTL=3)
    judged([LEASE], grant, grant)


def test_the_owner_of_a_lock_has_its_oldest_key():
    for promises, lease, revision in ([], 9, 4), ([], 8, 5), ([LOCK], 8, 4), ([LOCK], 9, 5):
        request = {"name": encode("x"), "lease": lease}
        judged(promises, call("lock", request, key=f"x/{lease}", revision=revision))


def test_a_leader_proclaims_and_resigns_only_with_its_revision():
    for created, if_resigned, if_proclaimed in (3, [LOCK], []), (2, [], [LOCK]):
        request = {"leader": {"key": "x/9", "lease": 9, "rev": created}, "value": 1}
        judged(if_resigned, call("resign", request, revision=4))
        judged(if_proclaimed, call("proclaim", request, revision=4))


def test_an_alarm_lasts_until_it_is_cleared():
    raised = call("alarm", {"action": "ACTIVATE", "memberID": 1})
    cleared = call("alarm", {"action": "DEACTIVATE", "memberID": 1})
    listed = call("alarm", {}, alarms=[{"memberID": 1}])
    judged([], raised, listed, call("delete_range", K), cleared, call("put", K))
    judged([ALARM], raised, call("put", K), cleared)
    judged([ALARM], raised, call("alarm", {}))
    judged([ALARM], raised, cleared, listed)


def test_hashes_are_equal_after_the_same_compaction():
    judged([SAME], call("hash", {}, hash=1), call("hash", {}, hash=2))
    judged([], call("hash", {}, hash=1), call("hash", {}, hash=2, compact_revision=2))


if __name__ == "__main__":
    testlib.main(globals())
