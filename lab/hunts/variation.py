# SPDX-License-Identifier: Apache-2.0
"""Another version of a recorded run: other terms, indexes, log lengths, node ids, times and values,
another order of concurrent events, and a few more ticks. So neighbours have other answers, the text
is not in runs.txt, and a repair can't rely on the numbers of one run.

A variation may behave differently from its run, so make.py plays each one. The grader computes it
again from the hunt's line. If you change what this file computes, the grader no longer recognises
the hunts that students have."""

import dataclasses
import hashlib
import re
from collections import Counter, defaultdict
from typing import NamedTuple

from lab.hunts.runs import Run

MOST_TICKS = 5
DEFAULT_VOTERS = 3
MOST_ADDED = 7  # to the values that clients write
LONGEST_PAUSE = 6  # between two events, in steps of 0.1 on the schedule's clock
NODE = re.compile(r"(?<![\w#=])\d(?![\w=])")  # in an action
VALUE = re.compile(r"(?<==)\d+")
PACKET = re.compile(r"(deliver|copy|drop) (\d)->(\d) (\w+)(?: #(\d+))?")
PROPOSAL_WRITES = 8  # SIM_WRITES


@dataclasses.dataclass(frozen=True)
class Limits:
    """The most that a variation adds to the numbers of its run."""

    term: int  # of the snapshot at the start, and again for the terms since then
    index: int  # of that snapshot
    entries: int  # after that snapshot
    gap: int  # failed elections before a term of the run
    writes: int  # after a node receives a vote


# A student reads the whole run, so it must stay short.
STUDENT = Limits(term=20, index=8, entries=3, gap=1, writes=1)


class Event(NamedTuple):
    """A line of a schedule, without its time."""

    number: int  # in the recorded run; 0 for an added event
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

    def often_zero(self, most: int) -> int:
        return self.below(most + 1) if self.below(2) else 0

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


def start_options(limits: Limits, rng: StableRandom) -> list[str]:
    return [
        f"set start-term {1 + rng.below(limits.term + 1)}",
        f"set start-gap {rng.often_zero(limits.term)}",
        f"set start-index {1 + rng.below(limits.index + 1)}",
        f"set start-entries {rng.often_zero(limits.entries)}",
    ]


class TermGaps:
    """Adds elections whose requests never arrive. Candidates of one term fail equally often, so
    terms keep their order. The text of a run gives only an estimate of its terms and messages. If
    that is wrong, the result is still a schedule, but it may not show the mistake."""

    def __init__(self, options: list[str], most: int, rng: StableRandom) -> None:
        self.is_async = "set async 1" in options
        self.gaps: dict[int, int] = defaultdict(lambda: rng.often_zero(most))  # by term
        self.terms: Counter[str] = Counter()  # by node; counted from the recorded run's start
        # The terms of the vote requests in flight, by link; 0 for a request of an added election.
        self.requests: dict[tuple[str, str], list[int]] = defaultdict(list)

    def added_to(self, events: list[Event]) -> list[Event]:
        result = []
        for event in events:
            action = event.action
            if action.startswith("campaign"):
                result += self.failed_elections(nodes_of(action)[0])
            elif packet := PACKET.fullmatch(action):
                action = self.same_message(packet)
            result.append(Event(event.number, action))
        return result

    def failed_elections(self, node: str) -> list[Event]:
        self.terms[node] += 1
        term = self.terms[node]
        for receiver in "123456789":
            self.requests[node, receiver] += [0] * self.gaps[term] + [term]

        election = [Event(0, f"campaign {node}")]
        if self.is_async:
            election.append(Event(0, f"append {node}"))
        return election * self.gaps[term]

    def same_message(self, packet: re.Match[str]) -> str:
        """The action that takes the recorded message, and none of the added requests."""
        verb, sender, receiver, kind, nth = packet.groups("0")
        requests = self.requests[sender, receiver]
        recorded = [at for at, term in enumerate(requests) if term]
        if kind != "MsgVote" or int(nth) >= len(recorded):
            self.terms[receiver] = max(self.terms[receiver], self.terms[sender])
            return packet[0]

        at = recorded[int(nth)]
        self.terms[receiver] = max(self.terms[receiver], requests[at])
        if verb != "copy":
            del requests[at]
        action = f"{verb} {sender}->{receiver} {kind}"
        return f"{action} #{at}" if at else action


def with_writes(events: list[Event], most: int, rng: StableRandom) -> list[Event]:
    """Makes the logs of some new leaders longer. A new leader waits for the answers to its first
    appends, so the writes cause no messages. Recorded runs use neither their client nor their
    key."""
    result = []
    value = 1
    for event in events[:-1]:
        result.append(event)
        if "MsgVoteResp" not in event.action:
            continue
        left = rng.often_zero(most)
        while left:
            count = min(left, PROPOSAL_WRITES)
            put = f"put {nodes_of(event.action)[-1]} c7 b={value}"
            result.append(Event(0, f"{put} x{count}" if count > 1 else put))
            value += count
            left -= count
    return [*result, events[-1]]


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


def varied(run: Run, salt: str, limits: Limits | None) -> Run:
    """Without limits, the terms and logs stay as recorded."""
    lines = run.schedule.splitlines()
    options = lines[: -run.length]
    voters = voters_in(options)
    events = []
    for number, line in enumerate(lines[-run.length :], 1):
        _, action = line.split(" ", 1)
        events.append(Event(number, action))

    rng = StableRandom(salt)
    if limits:
        if "set lease-reads 1" in options:
            # A node that starts after index 1 may have granted a lease, so it refuses to vote.
            limits = dataclasses.replace(limits, index=0)
        options += start_options(limits, rng)
        events = with_writes(events, limits.writes, rng)
        # A single voter wins each election, and a failed pre-vote raises no term.
        if voters > 1 and "set pre-vote 1" not in options:
            events = TermGaps(options, limits.gap, rng).added_to(events)
    add_ticks(events, voters, rng)
    swap_concurrent(events, rng)
    actions = renumbered(events, voters, rng)

    schedule = "\n".join(options + actions) + "\n"
    answers = tuple(at for at, event in enumerate(events, 1) if event.number in run.events)
    acts = tuple(at for at, event in enumerate(events, 1) if event.number in run.acts)
    return dataclasses.replace(run, schedule=schedule, events=answers, acts=acts)
