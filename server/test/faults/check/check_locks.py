# SPDX-License-Identifier: Apache-2.0
"""Compares the answers of the Lock and Election services with the store.

Each participant has a key below the name of the lock or election. The oldest key is the owner."""

from typing import Iterator

from server.test.faults.api.json_api import decode
from server.test.faults.check.check_calls import Revisions, broken
from server.test.faults.model.history import EMPTY, NOTHING, Call
from server.test.faults.model.kv_model import NO_LEASE, Entry
from server.test.faults.model.promises import LOCK, Violation
from server.test.faults.model.store_history import StoreHistory

ENTERING = ("lock", "campaign")
KINDS = (*ENTERING, "unlock", "proclaim", "resign", "leader")
ERRORS = ("mutex: session is expired", "election: not leader", "election: no leader", NO_LEASE)


def check_locks(calls: list[Call], store_history: StoreHistory) -> Iterator[Violation]:
    revisions = Revisions(calls, store_history)
    calls = [call for call in calls if call.kind in KINDS]
    for call in calls:
        if call.answer:
            # The answer to a campaign names the revision of its beginning.
            last = revisions.during(call)[-1] if call.kind == "campaign" else call.revision
            possible = range(call.revision, last + 1)
            if not any(is_right_answer(call, revision, store_history) for revision in possible):
                yield broken(call, LOCK, f"the keys do not fit its answer {call.answer}")
        elif call.error in ERRORS:
            possible = revisions.during(call)
            if not any(may_fail(call, revision, store_history) for revision in possible):
                yield broken(call, LOCK, "the keys do not fit that error")

    for key in sorted({key_of(call) for call in calls if call.kind in ENTERING}):
        own = [call for call in calls if call.kind != "leader" and key_of(call) == key]
        for revision, pair in store_history.keys.get(key, []):
            lease = store_history.pair(key, revision - 1).lease
            if pair == NOTHING and store_history.has_ended(lease, revision):
                continue
            begun = [call for call in own if revisions.during(call).start < revision]
            if not any(can_cause(call, revision, store_history) for call in begun):
                yield broken(own[0], LOCK, f"no call explains {key} = {pair} at {revision}")


def key_of(call: Call) -> str:
    """The key of the caller."""
    if call.kind in ENTERING:
        return f"{decode(call.request['name'])}/{call.request['lease']:x}"
    return call.request.get("leader", call.request)["key"]


def owner(call: Call, revision: int, store_history: StoreHistory) -> Entry | None:
    name = decode(call.request["name"])
    entries = store_history.state((f"{name}/", f"{name}0"), revision)
    entries.sort(key=lambda entry: entry[1].created)
    return entries[0] if entries else None


def names_its_key(call: Call, revision: int, store_history: StoreHistory) -> bool:
    """Whether the key of a proclamation or resignation exists, with the right create revision."""
    return store_history.pair(key_of(call), revision).created == call.request["leader"]["rev"]


def is_right_answer(call: Call, revision: int, store_history: StoreHistory) -> bool:
    if call.kind == "leader":
        return call.answer.get("kv") == owner(call, revision, store_history)
    if call.kind == "resign":
        return not names_its_key(call, revision, store_history)
    if call.kind == "proclaim":
        return can_cause(call, revision, store_history)

    key = key_of(call)
    pair = store_history.pair(key, revision)
    if call.kind == "unlock":
        return pair == NOTHING
    if owner(call, revision, store_history) != (key, pair):
        return False
    if call.kind == "lock":
        return call.answer.get("key") == key
    leader = {"name": call.request["name"], "key": key, "rev": pair.created, "lease": pair.lease}
    return call.answer.get("leader") == leader and pair.value == call.request["value"]


def may_fail(call: Call, revision: int, store_history: StoreHistory) -> bool:
    if call.kind == "leader":
        return owner(call, revision, store_history) is None
    if call.kind == "proclaim":
        return not names_its_key(call, revision, store_history)
    return call.kind in ENTERING and store_history.has_ended(call.request["lease"], revision)


def can_cause(call: Call, revision: int, store_history: StoreHistory) -> bool:
    """Whether the call explains what a revision does to the caller's key."""
    if "leader" in call.request and not names_its_key(call, revision - 1, store_history):
        return False
    pair = store_history.pair(key_of(call), revision)
    if call.kind in ("unlock", "resign"):
        return pair == NOTHING
    if pair == NOTHING:
        return call.kind in ENTERING and not call.answer  # the server withdraws a failed waiter
    lease = call.request.get("leader", call.request)["lease"]
    return pair.lease == lease and pair.value == call.request.get("value", EMPTY)
