# SPDX-License-Identifier: Apache-2.0
"""Finds the harm that a user can see at the end of a recorded run (lab/timeline/format.md)."""

import itertools
from collections.abc import Iterator
from typing import Any

Json = dict[str, Any]


def final_views(run: Json) -> dict[int, Json]:
    """The last view of each node. Its `entries` are (term, label) by index."""
    views: dict[int, Json] = {node: {"entries": {}} for node in run["nodes"]}
    for event in run["events"]:
        view = views[event["n"]]
        changes = event.get("s", {})
        view |= changes

        entries = view["entries"]
        if "log" in changes:
            log = changes["log"]
            for index, cell in enumerate(log["cells"], start=log["from"]):
                entries[index] = tuple(cell)
        view["entries"] = {index: entries[index] for index in entries if index <= view["last"]}
    return views


def diverged_indexes(one: Json, other: Json) -> list[int]:
    """The indexes at which two nodes have applied different entries, given their views."""
    first = max(one["first"], other["first"])
    last = min(one["applied"], other["applied"])
    return [i for i in range(first, last + 1) if one["entries"][i] != other["entries"][i]]


def is_stale(read: Json, ops: list[Json]) -> bool:
    """Whether a read returned a value that was overwritten before the read began."""
    finished = [op for op in ops if "ret" in op and op["ret"] < read["call"]]
    values = [op["v"] for op in finished if op["k"] == "put" and op["key"] == read["key"]]
    return read["v"] in values[:-1]


def is_in_log(write: Json, view: Json) -> bool:
    labels = [label for _, label in view["entries"].values()]
    return f"{write['key']}={write['v']}" in labels


def harms(run: Json) -> Iterator[Json]:
    """Yields each harm: its kind, its nodes, and the op or the log indexes that it concerns."""
    views = final_views(run)
    leaders = [node for node in views if views[node]["role"] == "L"]
    leaders.sort(key=lambda node: views[node]["term"])

    for one, other in itertools.combinations(leaders, 2):
        if views[one]["term"] == views[other]["term"]:
            yield {"kind": "two-leaders", "nodes": [one, other]}

    for one, other in itertools.combinations(views, 2):
        indexes = diverged_indexes(views[one], views[other])
        if indexes:
            yield {"kind": "diverged", "nodes": [one, other], "indexes": indexes}

    for number, op in enumerate(run["ops"]):
        if "ret" not in op:
            continue  # the client got no answer
        if op["k"] == "get":
            if is_stale(op, run["ops"]):
                yield {"kind": "stale", "nodes": [op["n"]], "op": number}
        elif leaders and not is_in_log(op, views[leaders[-1]]):
            yield {"kind": "lost", "nodes": [leaders[-1]], "op": number}
