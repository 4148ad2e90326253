# SPDX-License-Identifier: Apache-2.0
"""Replays the calls of all clients on the model, in the order of the revisions.

An answer names its revision, so the model can compute that answer. An error must be right at some
revision during its call. Each remaining revision needs a cause: a call without an answer, or the
end of a lease."""

import textwrap
from collections import deque
from typing import Any, Iterator

from server.test.faults.api.json_api import Message
from server.test.faults.check.revision_bounds import Bounds
from server.test.faults.clock import format_time
from server.test.faults.model import kv_model
from server.test.faults.model.history import NOTHING, Call, lease_key
from server.test.faults.model.kv_model import Model, operations, parts_of
from server.test.faults.model.promises import COMPACT, DURABLE, FORWARD, KEYS, ONCE, TRUE, Violation
from server.test.faults.model.store_history import StoreHistory

ANY_MEMBER = ""
# The header of their answers has the revision of the member, which may be behind.
LOCAL_KINDS = ("lease_renew", "lease_ttl", "lease_list", "alarm", "hash")
MAX_SHOWN_CHARS = 600  # of a message
PROMISE_OF_ERROR = {
    kv_model.COMPACTED: COMPACT,
    kv_model.FUTURE: FORWARD,
    kv_model.NO_KEY: TRUE,
    kv_model.NO_LEASE: KEYS,
}


class Revisions(Bounds):
    """The revisions that a call can have seen, according to the linearizable calls around it."""

    def __init__(self, calls: list[Call], store_history: StoreHistory) -> None:
        answered = [call for call in calls if call.answer and not is_serializable(call)]
        super().__init__({call: call.revision for call in answered}, 1, store_history.last)


def check_calls(calls: list[Call], store_history: StoreHistory) -> Iterator[Violation]:
    """Checks the calls of the KV service."""
    revisions = Revisions(calls, store_history)
    calls = [call for call in calls if call.kind in kv_model.KINDS]
    for call in calls:
        if call.answer:
            yield from check_answer(call, store_history)
        elif call.refused and call.error in kv_model.ERRORS:
            yield from check_error(
                call, revisions.during(call, is_serializable(call)), store_history
            )
    yield from check_causes(calls, store_history)


# --- properties of a call -------------------------------------------------------------------------


def is_serializable(call: Call) -> bool:
    """Whether the member may answer without asking the leader."""
    if call.kind != "txn":
        return "serializable" in call.request or call.kind in LOCAL_KINDS
    return all("serializable" in each.get("request_range", {}) for each in operations(call.request))


def has_written(kind: str, response: Message) -> bool:
    """Whether the response acknowledges a change."""
    for each in response.get("responses", []):
        for name, inner in each.items():
            if has_written(name.removeprefix("response_"), inner):
                return True
    return kind == "put" or "deleted" in response


def put_keys(kind: str, request: Message) -> set[str]:
    """The keys that a request may put."""
    return {part["key"] for name, part in parts_of(kind, request) if name == "put"}


# --- answers and errors ---------------------------------------------------------------------------


def check_answer(call: Call, store_history: StoreHistory) -> Iterator[Violation]:
    """The model gives the same answer, and makes the changes that the store has."""
    writes = has_written(call.kind, call.answer)
    base = call.revision - 1 if writes else call.revision
    compacted = 0 if is_serializable(call) else store_history.surely_compacted(call.began)
    store = Model(store_history, base, compacted)
    wanted = store.execute(call.kind, call.request)
    stored = store_history.events.get(call.revision, {})

    if store.errors:
        error = min(store.errors)
        yield broken(call, PROMISE_OF_ERROR[error], f"it should fail with {error}")
        return
    if wanted != call.answer:
        yield broken(call, TRUE, difference("answer", call.answer, wanted))
    if writes and stored != store.changes:
        yield broken(call, DURABLE, difference("stored", stored, store.changes))


def check_error(call: Call, revisions: range, store_history: StoreHistory) -> Iterator[Violation]:
    is_first_key = call.request.get("key") == lease_key(call.request.get("lease", 0))
    if call.error == kv_model.NO_LEASE and is_first_key:
        return  # a lease without keys ends without a revision; check_lease() judges the time

    compacted = store_history.maybe_compacted(call.ended)
    for base in reversed(revisions):
        store = Model(store_history, base, compacted)
        store.execute(call.kind, call.request)
        if call.error in store.errors:
            return
    what = f"that error is wrong at each revision from {revisions.start} to {revisions.stop - 1}"
    yield broken(call, PROMISE_OF_ERROR[call.error], what)


def check_revisions(calls: list[Call]) -> Iterator[Violation]:
    """A request that follows an answer gets no older revision, and a write gets a newer one.

    A serializable read is compared only with the answers of its own member."""
    answered = sorted((call for call in calls if call.answer), key=lambda call: call.end)
    pending = deque(answered)
    latest: dict[str, Call] = {}  # by member: the answer with the highest revision so far

    def note(member: str, earlier: Call) -> None:
        if member not in latest or latest[member].revision < earlier.revision:
            latest[member] = earlier

    for call in sorted(answered, key=lambda call: call.start):
        while pending and pending[0].end < call.start:
            earlier = pending.popleft()
            note(earlier.member, earlier)
            if not is_serializable(earlier):
                note(ANY_MEMBER, earlier)

        known = latest.get(call.member if is_serializable(call) else ANY_MEMBER)
        if not known:
            continue
        lowest = known.revision + 1 if has_written(call.kind, call.answer) else known.revision
        if call.revision < lowest:
            yield broken(call, FORWARD, f"before, {describe(known)}")


# --- the cause of each revision -------------------------------------------------------------------


def check_causes(calls: list[Call], store_history: StoreHistory) -> Iterator[Violation]:
    """Each change of the clients' keys has a cause of its own."""
    acknowledged: dict[int, Call] = {}
    for call in calls:
        if call.answer and has_written(call.kind, call.answer):
            first = acknowledged.setdefault(call.revision, call)
            if first is not call:
                yield broken(call, DURABLE, f"also {describe(first)}")

    puts = {call: put_keys(call.kind, call.request) for call in calls if call.kind != "range"}
    known_keys = set().union(*puts.values())
    unanswered = [call for call in puts if not call.answer and not call.refused]
    causes: dict[int, list[Call]] = {}
    effects: dict[Call, int] = {}
    for revision, changes in store_history.events.items():
        if revision in acknowledged or known_keys.isdisjoint(changes):
            continue
        if is_end_of_lease(revision, store_history):
            continue
        written = {key for key, pair in changes.items() if pair != NOTHING}
        suspects = [call for call in unanswered if written <= puts[call]]
        causes[revision] = [call for call in suspects if can_cause(call, revision, store_history)]
        if not assign(revision, causes, effects, set()):
            yield unexplained(revision, list(puts), store_history)
            return


def can_cause(call: Call, revision: int, store_history: StoreHistory) -> bool:
    store = Model(store_history, revision - 1)
    store.execute(call.kind, call.request)
    return not store.errors and store.changes == store_history.events[revision]


def assign(
    revision: int, causes: dict[int, list[Call]], effects: dict[Call, int], tried: set[Call]
) -> bool:
    """Gives the revision one of its possible causes, by an augmenting path of a bipartite matching.
    Returns: whether that is possible."""
    for call in causes[revision]:
        if call in tried:
            continue
        tried.add(call)
        if call not in effects or assign(effects[call], causes, effects, tried):
            effects[call] = revision
            return True
    return False


def leases_of_deleted(revision: int, store_history: StoreHistory) -> set[int]:
    deleted = [key for key, pair in store_history.events[revision].items() if pair == NOTHING]
    return {store_history.pair(key, revision - 1).lease for key in deleted} - {0}


def is_end_of_lease(revision: int, store_history: StoreHistory) -> bool:
    """Whether the revision deletes exactly the keys of one lease."""
    return any(
        store_history.events[revision]
        == dict.fromkeys(store_history.leased(lease, revision - 1), NOTHING)
        for lease in leases_of_deleted(revision, store_history)
    )


def unexplained(revision: int, calls: list[Call], store_history: StoreHistory) -> Violation:
    changes = store_history.events[revision]
    if any(pair != NOTHING for pair in changes.values()):
        what = f"revision {revision} writes {shorten(changes)}"
        for call in calls:
            if can_cause(call, revision, store_history):
                return broken(call, ONCE, what if call.refused else f"{what} again")
        return Violation(ONCE, f"{what}, and no request explains it")

    what = f"revision {revision} deletes {shorten(list(changes))}, and no request explains it"
    leases = leases_of_deleted(revision, store_history)
    for lease in sorted(leases):
        what += f"; lease {lease} had {shorten(store_history.leased(lease, revision - 1))}"
    return Violation(KEYS if leases else ONCE, what)


# --- reports --------------------------------------------------------------------------------------


def shorten(value: object) -> str:
    return textwrap.shorten(str(value), MAX_SHOWN_CHARS)


def difference(place: str, found: Any, wanted: Any) -> str:
    """Names the first field in which two unequal messages differ."""
    if isinstance(found, list) and isinstance(wanted, list):
        return difference(place, dict(enumerate(found)), dict(enumerate(wanted)))
    if isinstance(found, dict) and isinstance(wanted, dict):
        for name in wanted | found:
            if wanted.get(name) != found.get(name):
                return difference(f"{place}[{name}]", found.get(name), wanted.get(name))
    return f"{place} is {shorten(found)}, and should be {shorten(wanted)}"


def describe(call: Call) -> str:
    outcome = f"revision {call.revision}" if call.answer else f'the error "{call.error}"'
    return (
        f"client {call.client} sent {call.kind} {shorten(call.request)} to member {call.member} "
        f"at {format_time(call.began)}, and got {outcome} at {format_time(call.ended)}"
    )


def broken(call: Call, promise: str, what: str) -> Violation:
    ops = (call.op,) if call.op else ()
    return Violation(promise, f"{describe(call)}; but {what}", call.ended, call.member, ops)
