# SPDX-License-Identifier: Apache-2.0
"""A kind whose script proves its own answer, and the ways to ask a version about given logs."""

import random
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field

from lab.questions.compute.scene import Scene, Unfit, need
from lab.questions.compute.state import FOLLOWER, LEADER, VOTES, Node, View, command, mask
from lab.questions.compute.versions import PAPER, Versions
from lab.questions.compute.words import TABLE, join, say, terms
from lab.questions.question import FollowUp, Log, Option, Question, Words

Logs = dict[int, list[int]]  # the terms of each node's entries
ATTEMPTS = 2000
LONGEST_LOG = 7


@dataclass(frozen=True)
class Draft:
    situation: Words
    ask: Words
    options: list[Option]
    explanation: list[Words]
    follow_up: FollowUp
    logs: Logs = field(default_factory=dict)


@dataclass(frozen=True)
class Kind:
    name: str
    # ends the scene. The seed makes the choices that a new scene must keep
    script: Callable[[Scene, int], Draft]
    mistakes: list[str]  # the wrong versions that the script runs

    def question(self, topic: str, seed: int, versions: Versions) -> Question:
        rng = random.Random(f"{self.name}-{seed}")
        for _ in range(ATTEMPTS):
            scene = Scene(versions, rng)
            try:
                draft = self.script(scene, seed)
            except Unfit:
                continue
            rng.shuffle(draft.options)
            table = [
                Log(say(f"node {one}", f"节点 {one}"), 1, log) for one, log in draft.logs.items()
            ]
            return Question(
                self.name,
                seed,
                topic,
                [draft.situation],
                table,
                draft.ask,
                draft.options,
                draft.explanation,
                scene.schedule,
                scene.setup_actions,
                [TABLE] * bool(table),
                draft.follow_up,
            )
        raise ValueError(
            f"no run gives a question of the kind {self.name}; questions need a right raft/raft.c"
        )


def logs_of(nodes: dict[int, Node]) -> Logs:
    need(all(len(node.log) <= LONGEST_LOG and all(node.log) for node in nodes.values()))
    return {one: node.log for one, node in nodes.items()}


def spelled(logs: Logs) -> Words:
    """The logs as a sentence."""
    each = [f"{one}: {terms(log)}" for one, log in logs.items()]
    return join(
        [
            say("The nodes' logs are", "各节点的日志是 "),
            say(", ".join(each) + ".", "，".join(each) + "。"),
        ]
    )


def play(
    scene: Scene, version: str, nodes: Iterable[Node], steps: Sequence[list[str]]
) -> list[View]:
    """The views of fresh nodes of a version, before the first step and after each step. For raft.c,
    these nodes replace the scene's cluster, so the scene must have ended."""
    show = f"show {mask(scene.ids)}"
    scene.versions.send(
        version,
        [
            command("new", *scene.options.values()),
            *(node.load(0) for node in nodes),
            show,
            *(line for step in steps for line in (*step, show)),
        ],
    )
    output = scene.versions.receive(version, len(steps) + 1)
    need(output)
    return list(map(View.of, output or ()))


def election(scene: Scene, version: str, logs: Logs, candidate: int) -> tuple[bool, list[int]]:
    """Whether a candidate wins a new term, and its votes. It asks the nodes that have a log here,
    and no message is lost. So a candidate that loses this election loses each election with these
    logs."""
    term = max(log[-1] for log in logs.values())
    nodes = [
        Node(one, FOLLOWER, term, 0, 0, 1, 0, [mask(scene.ids), 0, 0], log, [])
        for one, log in logs.items()
    ]
    after = play(scene, version, nodes, [[f"campaign {candidate}", *scene.flow(logs, VOTES)]])[
        -1
    ].nodes
    return after[candidate].role == LEADER, [
        one for one in logs if after[one].agreed or one == candidate
    ]


def winners(scene: Scene, logs: Logs, version: str = PAPER) -> list[int]:
    """The nodes that can win an election."""
    return [one for one in logs if election(scene, version, logs, one)[0]]


def restart_all(scene: Scene) -> None:
    """Ends the situation. No node leads, and no message is in flight."""
    scene.do(*(f"{action} {one}" for one in scene.ids for action in ("crash", "restart")))
    scene.keep()
