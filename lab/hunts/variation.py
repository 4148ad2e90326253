# SPDX-License-Identifier: Apache-2.0
"""A student's own version of a recorded run: other numbers for the nodes, other times and values,
another order of concurrent events, and a few more ticks. So neighbours have other answers, and the
text is not in runs.txt.

A variation may behave differently from its run, so make.py plays each one. The grader computes it
again from the hunt's line. If you change what this file computes, the grader no longer recognises
the hunts that students have."""

import dataclasses
import hashlib
import re
from typing import NamedTuple

from lab.hunts.runs import Run

MOST_TICKS = 5
DEFAULT_VOTERS = 3
MOST_ADDED = 7  # to the values that clients write
LONGEST_PAUSE = 6  # between two events, in steps of 0.1 on the schedule's clock
NODE = re.compile(r"(?<![\w#=])\d(?![\w=])")  # in an action
VALUE = re.compile(r"(?<==)\d+")


class Event(NamedTuple):
    """A line of a schedule, without its time."""

    number: int  # in the recorded run; 0 for an added tick
    action: str


class StableRandom:
    """Random numbers that, unlike those of `random`, are the same in all versions of Python."""

    def __init__(self, salt: str) -> None:
        self.salt = salt
        self.count = 0

    def below(self, limit: int) -> int:
        digest = hashlib.sha256(f"{self.salt} {self.count}".encode()).digest()
        self.count += 1
        return int.from_bytes(digest[:4], "big") % limit

    def shuffled(self, items: list[str]) -> list[str]:
        keys = {item: self.below(1 << 32) for item in items}
        return sorted(items, key=lambda item: keys[item])


def nodes_of(action: str) -> list[str]:
    """The sender of the action's message, if it has one, and then the node that acts."""
    nodes = NODE.findall(action)
    return nodes[:2] if "->" in action else nodes[:1]


def are_concurrent(first: str, second: str) -> bool:
    if second.startswith(("put", "get")):
        return False  # the order of the clients' requests decides what a read may return
    return nodes_of(first)[-1] not in nodes_of(second)


def voters_in(options: list[str]) -> int:
    for line in options:
        if line.startswith("set voters"):
            return int(line.split()[2])
    return DEFAULT_VOTERS


def add_ticks(events: list[Event], voters: int, rng: StableRandom) -> None:
    most = min(MOST_TICKS, 1 + len(events) // 4)
    for _ in range(rng.below(most + 1)):
        at = rng.below(len(events))
        node = 1 + rng.below(voters)
        events.insert(at, Event(0, f"tick {node}"))


def swap_concurrent(events: list[Event], rng: StableRandom) -> None:
    """Swaps some neighbours. The last event stays last."""
    if len(events) <= 2:
        return
    for _ in range(len(events)):
        at = rng.below(len(events) - 2)
        if are_concurrent(events[at].action, events[at + 1].action):
            events[at], events[at + 1] = events[at + 1], events[at]


def renumbered(events: list[Event], voters: int, rng: StableRandom) -> list[str]:
    """The lines of the events, with new nodes, values and times."""
    nodes = [str(node) for node in range(1, voters + 1)]
    new_nodes = dict(zip(nodes, rng.shuffled(nodes), strict=True))
    added = rng.below(MOST_ADDED + 1)

    lines = []
    tenths = 0
    for event in events:
        action = VALUE.sub(lambda value: str(int(value[0]) + added), event.action)
        action = NODE.sub(lambda node: new_nodes.get(node[0], node[0]), action)
        tenths += 1 + rng.below(LONGEST_PAUSE)
        lines.append(f"{tenths / 10:.3f} {action}")
    return lines


def varied(run: Run, salt: str) -> Run:
    lines = run.schedule.splitlines()
    options = lines[: -run.length]
    voters = voters_in(options)
    events = []
    for number, line in enumerate(lines[-run.length :], 1):
        _, action = line.split(" ", 1)
        events.append(Event(number, action))

    rng = StableRandom(salt)
    add_ticks(events, voters, rng)
    swap_concurrent(events, rng)
    actions = renumbered(events, voters, rng)

    schedule = "\n".join(options + actions) + "\n"
    answers = tuple(at for at, event in enumerate(events, 1) if event.number in run.events)
    return dataclasses.replace(run, schedule=schedule, events=answers)
