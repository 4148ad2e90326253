# SPDX-License-Identifier: Apache-2.0
"""The state of all nodes after each event of a recorded run, whose logs begin at index 1."""

import string
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

Json = dict[str, Any]

EMPTY = "-"  # the name of a leader's empty entry
NAMED_MAX = 3  # more writes than this in one proposal share a name
NAMES = string.ascii_uppercase + string.ascii_lowercase
FIELDS = ("role", "term", "vote", "commit", "applied")


class Entry(NamedTuple):
    term: int
    label: str  # as in the record: "a=1"
    name: str  # for the reader: "A"


@dataclass(frozen=True)
class Node:
    """The state of a node, or of its disk while it is down."""

    role: str = "F"
    term: int = 0
    vote: int = 0
    commit: int = 0
    applied: int = 0
    log: tuple[Entry, ...] = ()

    def at(self, index: int) -> Entry | None:
        return self.log[index - 1] if 1 <= index <= len(self.log) else None

    def not_in(self, other: "Node") -> list[Entry]:
        """The entries that the other node lacks at their index."""
        if self.log == other.log[: len(self.log)]:  # the usual case, and much faster
            return []
        return [entry for i, entry in enumerate(self.log, 1) if other.at(i) != entry]

    @property
    def last_term(self) -> int:
        return self.log[-1].term if self.log else 0


Cluster = dict[int, Node]


def label_of(op: Json) -> str:
    return f"{op['key']}={op['v']}"


def names_of(entries: Iterable[Entry]) -> list[str]:
    return list(dict.fromkeys(entry.name for entry in entries))


def _name_writes(ops: list[Json]) -> dict[str, str]:
    """The name of each write, by its label."""
    proposals = defaultdict(list)
    for op in ops:
        proposals[op["call"]].append(label_of(op))

    groups = []
    for labels in proposals.values():
        groups += [labels] if len(labels) > NAMED_MAX else [[label] for label in labels]

    names: dict[str, str] = {}
    for number, group in enumerate(groups):
        names |= dict.fromkeys(group, NAMES[number % len(NAMES)])
    return names


class History:
    def __init__(self, run: Json) -> None:
        self.events: list[Json] = run["events"]
        self.messages: list[Json] = run["messages"]
        self.ops: list[Json] = run["ops"]
        self.nodes: list[int] = run["nodes"]
        self.panic: str = run["failure"]["detail"] if run["failure"] else ""
        self.names = _name_writes(self.ops)

        self.after: list[Cluster] = []
        cluster = dict.fromkeys(self.nodes, Node())
        for event in self.events:
            cluster = cluster | {event["n"]: self._changed(cluster[event["n"]], event.get("s", {}))}
            self.after.append(cluster)

    def _changed(self, node: Node, view: Json) -> Node:
        log = node.log
        if "log" in view:
            cells = view["log"]["cells"]
            new = [Entry(term, label, self.names.get(label, EMPTY)) for term, label in cells]
            log = (*log[: view["log"]["from"] - 1], *new)
        fields = {field: view[field] for field in FIELDS if field in view}
        return replace(node, log=log[: view.get("last")], **fields)

    def node(self, event: int) -> int:
        return int(self.events[event]["n"])

    def old(self, event: int) -> Node:
        """The event's node before the event."""
        return self.after[event - 1][self.node(event)]

    def new(self, event: int) -> Node:
        return self.after[event][self.node(event)]

    def as_last_seen(self, event: int) -> Cluster:
        """The cluster after an event. A node that is down is as it was before it crashed."""
        cluster = {}
        for node in self.nodes:
            states = (earlier[node] for earlier in reversed(self.after[: event + 1]))
            cluster[node] = next(state for state in states if state.role != "-")
        return cluster

    def message(self, event: int) -> Json:
        """The message that the event delivers; empty if there is none."""
        number = self.events[event].get("m")
        return {} if number is None else self.messages[number]

    def sender(self, event: int) -> Node:
        """The sender of the event's message, as it was when it sent the message."""
        message = self.message(event)
        return self.after[message["se"]][message["f"]]

    def is_late(self, event: int) -> bool:
        """Whether a newer MsgApp has overtaken the event's, or its sender leads no longer."""
        message = self.message(event)
        if message.get("y") != "MsgApp":
            return False
        sender = self.after[event][message["f"]]
        if (sender.role, sender.term) != ("L", message["m"]):
            return True
        for newer in self.messages[self.events[event]["m"] + 1 :]:
            is_alike = all(newer[key] == message[key] for key in ("f", "o", "y"))
            if is_alike and newer.get("ae", event) < event:
                return True
        return False

    def voters(self, event: int) -> list[int]:
        """The other nodes whose votes the event's node has got in its term."""
        wanted = ("MsgVoteResp", self.node(event), self.new(event).term)
        voters = set()
        for message in self.messages:
            has_arrived = message.get("ae", event + 1) <= event
            is_granted = not message.get("x", {}).get("reject")
            if (message["y"], message["o"], message["m"]) == wanted and has_arrived and is_granted:
                voters.add(message["f"])
        return sorted(voters - {self.node(event)})

    def confirmed(self, event: int) -> list[str]:
        """The names of the writes that the event confirms to their client."""
        names = (self.name_of(op) for op in self.ops if op.get("ret") == event)
        return list(dict.fromkeys(names))

    def name_of(self, op: Json) -> str:
        return self.names[label_of(op)]
