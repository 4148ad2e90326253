# SPDX-License-Identifier: Apache-2.0
"""What members have logged of their raft, as parts of a timeline (lab/timeline/format.md)."""

import datetime
import json
import os
import re
from typing import Any, Iterator, NamedTuple

from server.test.faults.schedule import NAMES

Part = dict[str, Any]
ROLES = {"leader": "L", "candidate": "C", "pre-candidate": "P", "follower": "F"}
ID = re.compile(r"\b[0-9a-f]{14,16}\b")
BECAME = re.compile(r"became (leader|candidate|pre-candidate|follower) at term (\d+)")
BEGAN = re.compile(r"newRaft [0-9a-f]+ \[peers: .*term: (\d+)")
VOTED = re.compile(r"cast MsgVote for (\w+) .*at term (\d+)")
# bin/raftstore logs no elections, because it has too many groups. It logs these.
NOTED = re.compile(
    r"split a range|a node is (there|gone)|all ranges have moved|this node has been replaced"
)
# A request for a vote, the decision, and its arrival: the kind, and the other one.
ASKED = re.compile(r"sent (MsgPreVote|MsgVote) request to (\w+) at term (\d+)")
DECIDED = re.compile(r"(cast|rejected) (MsgPreVote|MsgVote) (?:for|from) (\w+) .*at term (\d+)")
HEARD = re.compile(r"received (MsgPreVoteResp|MsgVoteResp)(?: rejection)? from (\w+) at term")


class Line(NamedTuple):
    """When a node has said something."""

    at: int
    node: int
    message: str


def number(name: str) -> int:
    """The node that a member is in the timeline."""
    return NAMES.index(name) + 1


def read(folder: str, began: float) -> list[Line]:
    """All lines of all members, with nodes' numbers for the ids of members. began: the beginning of
    the run by the clock of the logs."""
    lines: list[Line] = []
    ids: dict[str, str] = {}
    for name in (name for name in NAMES if os.path.exists(f"{folder}/{name}.log")):
        with open(f"{folder}/{name}.log", encoding="utf-8", errors="replace") as log:
            for text in log:
                try:
                    line = json.loads(text)
                    at = datetime.datetime.fromisoformat(
                        line["ts"].replace("Z", "+00:00")
                    ).timestamp()
                except (ValueError, KeyError, TypeError):
                    continue
                # Clocks jump by whole hours, and no run lasts for half of one.
                passed = (at - began + 1800) % 3600 - 1800
                subject = "".join(
                    f" ({field} {line[field]})" for field in ("range", "name") if field in line
                )
                lines.append(
                    Line(max(0, int(passed * 1e6)), number(name), f"{line.get('msg')}{subject}")
                )
                ids[str(line.get("local-member-id")).lstrip("0")] = str(number(name))

    def known(found: re.Match[str]) -> str:
        return ids.get(found[0].lstrip("0"), found[0])

    lines.sort(key=lambda line: line.at)  # lines of one millisecond keep their order
    return [Line(at, node, ID.sub(known, message)) for at, node, message in lines]


def changes(lines: list[Line]) -> Iterator[Part]:
    """What nodes have become, as events."""
    for at, node, message in lines:
        state: Part = {}
        if found := BECAME.search(message):
            state = {"role": ROLES[found[1]], "term": int(found[2])}
        elif found := VOTED.search(message):
            state = {"vote": int(found[1]) if found[1] in "123" else 0, "term": int(found[2])}
        elif found := BEGAN.search(message):
            state = {"role": "F", "term": int(found[1])}
        elif NOTED.match(message):
            state = {"role": "F"}
        if state:
            yield {"t": at, "n": node, "k": "log", "x": message, "l": [[0, message, 0]], "s": state}


def votes(lines: list[Line]) -> list[Part]:
    """The requests for votes and their answers, as messages. One is lost if nobody has logged that
    it came."""
    messages: list[Part] = []
    arrivals = []
    for at, node, message in lines:
        if found := ASKED.search(message):
            messages.append({"f": node, "o": found[2], "y": found[1], "m": int(found[3]), "a": at})
        elif found := DECIDED.search(message):
            messages.append(
                {
                    "f": node,
                    "o": found[3],
                    "y": f"{found[2]}Resp",
                    "m": int(found[4]),
                    "a": at,
                    "x": {"reject": found[1] == "rejected"},
                }
            )
            arrivals.append((found[2], found[3], node, at))
        elif found := HEARD.search(message):
            arrivals.append((found[1], found[2], node, at))
    messages = [{**m, "o": int(m["o"])} for m in messages if m["o"] in "123"]
    for kind, sender, node, at in arrivals:
        sent = [
            m
            for m in messages
            if (m["y"], str(m["f"]), m["o"]) == (kind, sender, node)
            and m["a"] <= at
            and "b" not in m
        ]
        if sent:
            sent[-1]["b"] = at
    for m in messages:
        if "b" not in m:
            m |= {"b": m["a"], "d": "lost"}
    return messages
