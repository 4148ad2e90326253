# SPDX-License-Identifier: Apache-2.0
"""A student's own version of a recorded run: other numbers for the nodes, other times and values,
another order of concurrent events, and a few more ticks. So neighbours have other answers, and the
text is not in runs.txt.

A variation may behave differently from its run, so make.py plays each one. The grader computes it
again from the hunt's line: a change of this file makes the hunts that are out unknown."""

import dataclasses
import hashlib
import itertools
import re

from lab.hunts.runs import Run

MOST_TICKS = 5
NODE = re.compile(r"(?<![\w#=])\d(?![\w=])")  # in an action


def nodes_of(action: str) -> list[str]:
    """The node that acts comes last. Before it stands the sender of its message."""
    return NODE.findall(action)[: 2 if "->" in action else 1]


def are_concurrent(first: str, second: str) -> bool:
    """The order of the clients' requests counts, because it decides what a read may return."""
    return nodes_of(first)[-1] not in nodes_of(second) and not re.match("put|get", second)


def varied(run: Run, salt: str) -> Run:
    counter = itertools.count()

    def below(
        limit: int,
    ) -> int:  # the module random may draw other numbers in another version of Python
        return (
            int.from_bytes(hashlib.sha256(f"{salt} {next(counter)}".encode()).digest()[:4], "big")
            % limit
        )

    lines = run.schedule.splitlines()
    options = lines[: -run.length]
    events = [
        (number, line.split(" ", 1)[1]) for number, line in enumerate(lines[-run.length :], 1)
    ]
    voters = next((int(line.split()[2]) for line in options if line.startswith("set voters")), 3)
    for _ in range(below(min(MOST_TICKS, 1 + run.length // 4) + 1)):
        events.insert(below(len(events)), (0, f"tick {1 + below(voters)}"))
    for _ in range(len(events) if len(events) > 2 else 0):
        at = below(len(events) - 2)  # the last event stays last
        if are_concurrent(events[at][1], events[at + 1][1]):
            events[at : at + 2] = events[at + 1], events[at]

    old = [str(node) for node in range(1, voters + 1)]
    new = dict(zip(old, sorted(old, key=lambda _: below(1 << 32))))
    added = below(8)
    actions = []
    time = 0
    for _, action in events:
        action = re.sub(r"(?<==)\d+", lambda value: str(int(value[0]) + added), action)
        time += 1 + below(6)
        actions.append(
            f"{time / 10:.3f} " + NODE.sub(lambda node: new.get(node[0], node[0]), action)
        )
    return dataclasses.replace(
        run,
        schedule="\n".join([*options, *actions, ""]),
        events=tuple(at for at, (number, _) in enumerate(events, 1) if number in run.events),
    )
