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
        if "log" in changes:
            view["entries"] |= dict(
                enumerate(map(tuple, changes["log"]["cells"]), changes["log"]["from"])
            )
        view["entries"] = {
            index: entry for index, entry in view["entries"].items() if index <= view["last"]
        }
    return views


def harms(run: Json) -> Iterator[Json]:
    """Yields each harm: its kind, its nodes, and the client's op or the log indexes that it
    concerns."""
    views = final_views(run)
    leaders = sorted(
        (node for node in views if views[node]["role"] == "L"), key=lambda node: views[node]["term"]
    )
    for one, other in itertools.combinations(leaders, 2):
        if views[one]["term"] == views[other]["term"]:
            yield {"kind": "two-leaders", "nodes": [one, other]}
    for (one, a), (other, b) in itertools.combinations(views.items(), 2):
        applied = range(max(a["first"], b["first"]), min(a["applied"], b["applied"]) + 1)
        if indexes := [i for i in applied if a["entries"][i] != b["entries"][i]]:
            yield {"kind": "diverged", "nodes": [one, other], "indexes": indexes}
    answered = [(number, op) for number, op in enumerate(run["ops"]) if "ret" in op]
    for number, op in answered:
        if op["k"] == "get":
            writes = [
                put["v"]
                for _, put in answered
                if put["k"] == "put" and put["key"] == op["key"] and put["ret"] < op["call"]
            ]
            if op["v"] in writes[:-1]:
                yield {"kind": "stale", "nodes": [op["n"]], "op": number}
        elif leaders and f"{op['key']}={op['v']}" not in (
            label for _, label in views[leaders[-1]]["entries"].values()
        ):
            yield {"kind": "lost", "nodes": leaders[-1:], "op": number}
