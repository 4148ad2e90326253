# SPDX-License-Identifier: Apache-2.0
"""Compares the answers of the Lock and Election services with the store.

Each participant has a key below the name of the lock or election. The oldest key is the owner."""

from typing import Iterator

from server.test.faults.api.json_api import decode
from server.test.faults.check.check_calls import Revisions, broken
from server.test.faults.model.history import EMPTY, NOTHING, Call
from server.test.faults.model.kv_model import NO_LEASE, Entry
from server.test.faults.model.promises import LOCK, Violation
from server.test.faults.model.store_history import Truth

ENTERING = ("lock", "campaign")
KINDS = (*ENTERING, "unlock", "proclaim", "resign", "leader")
ERRORS = ("mutex: session is expired", "election: not leader", "election: no leader", NO_LEASE)


def check_locks(calls: list[Call], truth: Truth) -> Iterator[Violation]:
    revisions = Revisions(calls, truth)
    calls = [call for call in calls if call.kind in KINDS]
    for call in calls:
        if call.answer:
            # The answer to a campaign names the revision of its beginning.
            last = revisions.during(call)[-1] if call.kind == "campaign" else call.revision
            possible = range(call.revision, last + 1)
            if not any(is_right_answer(call, revision, truth) for revision in possible):
                yield broken(call, LOCK, f"the keys do not fit its answer {call.answer}")
        elif call.error in ERRORS:
            possible = revisions.during(call)
            if not any(may_fail(call, revision, truth) for revision in possible):
                yield broken(call, LOCK, "the keys do not fit that error")

    for key in sorted({key_of(call) for call in calls if call.kind in ENTERING}):
        own = [call for call in calls if call.kind != "leader" and key_of(call) == key]
        for revision, pair in truth.keys.get(key, []):
            lease = truth.pair(key, revision - 1).lease
            if pair == NOTHING and truth.has_ended(lease, revision):
                continue
            begun = [call for call in own if revisions.during(call).start < revision]
            if not any(can_cause(call, revision, truth) for call in begun):
                yield broken(own[0], LOCK, f"no call explains {key} = {pair} at {revision}")


def key_of(call: Call) -> str:
    """The key of the caller."""
    if call.kind in ENTERING:
        return f"{decode(call.request['name'])}/{call.request['lease']:x}"
    return call.request.get("leader", call.request)["key"]


def owner(call: Call, revision: int, truth: Truth) -> Entry | None:
    name = decode(call.request["name"])
    entries = truth.state((f"{name}/", f"{name}0"), revision)
    entries.sort(key=lambda entry: entry[1].created)
    return entries[0] if entries else None


def names_its_key(call: Call, revision: int, truth: Truth) -> bool:
    """Whether the key of a proclamation or resignation exists, with the right create revision."""
    return truth.pair(key_of(call), revision).created == call.request["leader"]["rev"]


def is_right_answer(call: Call, revision: int, truth: Truth) -> bool:
    if call.kind == "leader":
        return call.answer.get("kv") == owner(call, revision, truth)
    if call.kind == "resign":
        return not names_its_key(call, revision, truth)
    if call.kind == "proclaim":
        return can_cause(call, revision, truth)

    key = key_of(call)
    pair = truth.pair(key, revision)
    if call.kind == "unlock":
        return pair == NOTHING
    if owner(call, revision, truth) != (key, pair):
        return False
    if call.kind == "lock":
        return call.answer.get("key") == key
    leader = {"name": call.request["name"], "key": key, "rev": pair.created, "lease": pair.lease}
    return call.answer.get("leader") == leader and pair.value == call.request["value"]


def may_fail(call: Call, revision: int, truth: Truth) -> bool:
    if call.kind == "leader":
        return owner(call, revision, truth) is None
    if call.kind == "proclaim":
        return not names_its_key(call, revision, truth)
    return call.kind in ENTERING and truth.has_ended(call.request["lease"], revision)


def can_cause(call: Call, revision: int, truth: Truth) -> bool:
    """Whether the call explains what a revision does to the caller's key."""
    if "leader" in call.request and not names_its_key(call, revision - 1, truth):
        return False
    pair = truth.pair(key_of(call), revision)
    if call.kind in ("unlock", "resign"):
        return pair == NOTHING
    if pair == NOTHING:
        return call.kind in ENTERING and not call.answer  # the server withdraws a failed waiter
    lease = call.request.get("leader", call.request)["lease"]
    return pair.lease == lease and pair.value == call.request.get("value", EMPTY)
