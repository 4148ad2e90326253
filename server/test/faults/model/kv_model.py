# SPDX-License-Identifier: Apache-2.0
"""A model of etcd's KV service. It executes one request on the store as it was at a revision.

Requests and responses are in the form of client.plain()."""

import dataclasses
import operator
from typing import Iterator

from server.test.faults.api.json_api import Message
from server.test.faults.model.history import ALL, EMPTY, NOTHING, Keys, Pair, State
from server.test.faults.model.store_history import StoreHistory

Entry = tuple[str, Pair]

KINDS = ("range", "put", "delete_range", "txn")
COMPACTED = "etcdserver: mvcc: required revision has been compacted"
FUTURE = "etcdserver: mvcc: required revision is a future revision"
NO_KEY = "etcdserver: key not found"
NO_LEASE = "etcdserver: requested lease not found"
ERRORS = (COMPACTED, FUTURE, NO_KEY, NO_LEASE)

# For each target of a sort or a comparison: the field of Pair, and the field of the operand.
TARGETS = {
    "VERSION": ("version", "version"),
    "CREATE": ("created", "create_revision"),
    "MOD": ("modified", "mod_revision"),
    "VALUE": ("value", "value"),  # clients compare only values with equally many digits
    "LEASE": ("lease", "lease"),
}
RESULTS = {
    "EQUAL": operator.eq,
    "NOT_EQUAL": operator.ne,
    "LESS": operator.lt,
    "GREATER": operator.gt,
}
FILTERS = {
    "min_create_revision": ("created", operator.ge),
    "max_create_revision": ("created", operator.le),
    "min_mod_revision": ("modified", operator.ge),
    "max_mod_revision": ("modified", operator.le),
}


@dataclasses.dataclass(eq=False)
class Page:
    """The first entries of a sorted range. etcd's sort is not stable, so a page equals each list
    that differs only in its choice among entries of equal rank."""

    ranks: dict[Entry, int | str]  # of all candidates, in order
    size: int

    def __eq__(self, entries: object) -> bool:
        if not isinstance(entries, list) or len(set(entries)) != len(entries):
            return False
        wanted = list(self.ranks.values())[: self.size]
        return [self.ranks.get(entry) for entry in entries] == wanted

    def __repr__(self) -> str:
        return repr(list(self.ranks)[: self.size])


def keys_of(request: Message) -> Keys:
    start = request["key"]
    end = request.get("range_end", start + "\0")
    return start, ALL[1] if end == "\0" else end


def operations(txn: Message) -> list[Message]:
    return txn.get("success", []) + txn.get("failure", [])


def parts_of(kind: str, request: Message) -> Iterator[tuple[str, Message]]:
    """The request itself, and those in all its branches, each with its kind."""
    yield kind, request
    for operation in operations(request):
        for name, inner in operation.items():
            yield from parts_of(name.removeprefix("request_"), inner)


def candidates_of(request: Message, entries: list[Entry]) -> list[Entry]:
    """The entries that a range sorts."""
    filters = [name for name in FILTERS if name in request]
    for name in filters:
        field, passes = FILTERS[name]
        entries = [entry for entry in entries if passes(getattr(entry[1], field), request[name])]

    # Without an order or a filter, etcd reads only limit + 1 keys, even if it then sorts them.
    if "limit" in request and "sort_order" not in request and not filters:
        return entries[: request["limit"] + 1]
    return entries


def page_of(request: Message, candidates: list[Entry]) -> Page:
    target = request.get("sort_target", "KEY")
    ranked = []
    for key, pair in candidates:
        rank = key if target == "KEY" else getattr(pair, TARGETS[target][0])
        shown = pair._replace(value=EMPTY) if "keys_only" in request else pair
        ranked.append(((key, shown), rank))
    ranked.sort(key=operator.itemgetter(1), reverse=request.get("sort_order") == "DESCEND")
    return Page(dict(ranked), request.get("limit", len(ranked)))


class Model:
    """After execute(), `changes` holds the writes of the request. If `errors` is not empty, the
    request must fail with one of them instead."""

    def __init__(self, store_history: StoreHistory, base: int, compacted: int = 0) -> None:
        """base: the revision before the request. compacted: the oldest readable revision."""
        self.store_history = store_history
        self.base = base
        self.compacted = compacted
        self.changes: State = {}
        self.errors: set[str] = set()

    def execute(self, kind: str, request: Message) -> Message:
        """kind: range, put, delete_range or txn. Returns: the response."""
        response = getattr(self, kind)(request)
        response["revision"] = self.base + 1 if self.changes else self.base
        return {name: value for name, value in response.items() if value}

    def current(self, keys: Keys) -> list[Entry]:
        """A transaction reads its own writes."""
        start, end = keys
        state = dict(self.store_history.state(keys, self.base)) | self.changes
        inside = [(key, pair) for key, pair in state.items() if start <= key < end]
        return sorted(entry for entry in inside if entry[1] != NOTHING)

    def range(self, request: Message) -> Message:
        at = request.get("revision", 0)
        if at > self.base:
            self.errors.add(FUTURE)
        if 0 < at < self.compacted:
            self.errors.add(COMPACTED)

        keys = keys_of(request)
        entries = self.store_history.state(keys, at) if at else self.current(keys)
        candidates = candidates_of(request, entries)
        if "count_only" in request or not candidates:
            return {"count": len(entries)}
        page = page_of(request, candidates)
        return {"count": len(entries), "kvs": page, "more": len(candidates) > page.size}

    def put(self, request: Message) -> Message:
        key = request["key"]
        assert key not in self.changes  # the server refuses such a transaction
        before = self.store_history.pair(key, self.base)
        if before == NOTHING and ("ignore_value" in request or "ignore_lease" in request):
            self.errors.add(NO_KEY)
        if "lease" in request and self.store_history.has_ended(request["lease"], self.base):
            self.errors.add(NO_LEASE)

        value = before.value if "ignore_value" in request else request["value"]
        lease = before.lease if "ignore_lease" in request else request.get("lease", 0)
        self.changes[key] = before.overwritten(value, lease, self.base + 1)
        if "prev_kv" in request and before != NOTHING:
            return {"prev_kv": (key, before)}
        return {}

    def delete_range(self, request: Message) -> Message:
        entries = self.current(keys_of(request))
        for key, _ in entries:
            self.changes[key] = NOTHING
        return {"deleted": len(entries), "prev_kvs": entries if "prev_kv" in request else []}

    def txn(self, request: Message) -> Message:
        succeeded = all(self.holds(compare) for compare in request.get("compare", []))
        responses = []
        for operation in request.get("success" if succeeded else "failure", []):
            [(name, inner)] = operation.items()
            kind = name.removeprefix("request_")
            response = self.execute(kind, inner)
            if kind == "txn":
                del response["revision"]  # a nested transaction has an empty header
            responses.append({f"response_{kind}": response})
        return {"succeeded": succeeded, "responses": responses}

    def holds(self, compare: Message) -> bool:
        """All comparisons see the store before the request, also those of nested transactions."""
        pairs = [pair for _, pair in self.store_history.state(keys_of(compare), self.base)]
        if not pairs and compare["target"] == "VALUE":
            return False
        field, operand_field = TARGETS[compare["target"]]
        operand = compare.get(operand_field, 0)
        relation = RESULTS[compare["result"]]
        return all(relation(getattr(pair, field), operand) for pair in pairs or [NOTHING])
