# SPDX-License-Identifier: Apache-2.0
"""Longer versions of recorded runs, for the grader alone. They reach numbers that variation.py
can't raise in these runs. dodge_test.py shows which runs need one."""

import dataclasses

from lab.hunts.runs import Run

APPLY = ("apply 1", "apply 2", "apply 3")


def exchange(kind: str) -> list[str]:
    """Nodes 2 and 3 answer a message of node 1, after their asynchronous writes."""
    actions = []
    for node in (2, 3):
        actions += [f"deliver 1->{node} {kind}", f"append {node}", f"deliver {node}->1 {kind}Resp"]
    return actions


# By mistake: actions that can be repeated before an event of its first run. The simulator skips
# those that can't happen.
LOOPS: dict[str, dict[int, tuple[str, ...]]] = {
    # Node 2 refuses the change unless an earlier leader has committed the entries of the start.
    "joint-votes-by-either": {
        1: ("campaign 1", "append 1", *exchange("MsgVote"), *exchange("MsgApp"), *APPLY),
    },
    "snapshot-older-accepted": {
        # Node 2 gets entries that it can't compact, because they are not committed.
        10: ("put 1 c6 b=1", "deliver 1->2 MsgApp #1", "drop 2->1 MsgAppResp #1"),
        # An election fails after its pre-vote.
        14: (
            "campaign 1",
            "deliver 1->2 MsgPreVote",
            "deliver 2->1 MsgPreVoteResp",
            "drop 1->2 MsgVote",
        ),
    },
}


def stretched(run: Run, rounds: int) -> Run:
    """The run with so many rounds of each loop. varied() must then give the events their times."""
    recorded = run.schedule.splitlines()
    lines = recorded[: -run.length]
    for event, line in enumerate(recorded[-run.length :], 1):
        loop = LOOPS[run.mistake].get(event, ())
        lines += [f"0 {action}" for action in loop * rounds]
        lines.append(line)
    return dataclasses.replace(run, schedule="\n".join(lines) + "\n", events=())
