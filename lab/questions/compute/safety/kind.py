# SPDX-License-Identifier: Apache-2.0
"""A kind whose script proves its own answer, and the ways to ask a version about given logs."""

import random
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field

from lab.questions.compute.proof import no_question
from lab.questions.compute.scene import Scene, Unfit, need
from lab.questions.compute.state import FOLLOWER, LEADER, VOTES, Node, View, command, mask
from lab.questions.compute.versions import PAPER, Versions
from lab.questions.compute.words import TABLE, say, terms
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
    # The script ends the scene. The seed makes the choices that must be the same in each attempt.
    script: Callable[[Scene, int], Draft]
    mistakes: list[str]  # the wrong versions that the script runs

    def question(self, topic: str, seed: int, versions: Versions) -> Question:
        rng = random.Random(f"{self.name}-{seed}")
        for _ in range(ATTEMPTS):
            scene = Scene(versions, rng, seed=seed)
            try:
                draft = self.script(scene, seed)
            except Unfit:
                continue
            rng.shuffle(draft.options)

            table = []
            for node, log in draft.logs.items():
                table.append(Log(say(f"node {node}", f"节点 {node}"), first=1, terms=log))
            return Question(
                kind=self.name,
                seed=seed,
                topic=topic,
                situation=[draft.situation],
                logs=table,
                ask=draft.ask,
                options=draft.options,
                explanation=draft.explanation,
                run=scene.schedule,
                setup_actions=scene.setup_actions,
                conventions=[TABLE] if table else [],
                follow_up=draft.follow_up,
            )
        raise no_question(self.name)


@dataclass(frozen=True)
class Election:
    is_won: bool
    voters: list[int]  # that have voted for the candidate, which is one of them


def logs_of(nodes: dict[int, Node]) -> Logs:
    """The logs of the nodes. Raises Unfit if a log is too long to print, or is incomplete."""
    for node in nodes.values():
        need(len(node.log) <= LONGEST_LOG and all(node.log))
    return {one: node.log for one, node in nodes.items()}


def spelled(logs: Logs) -> Words:
    """The logs as a sentence."""
    each = [f"{one}: {terms(log)}" for one, log in logs.items()]
    en = ", ".join(each)
    zh = "，".join(each)
    return say(f"The nodes' logs are {en}.", f"各节点的日志是 {zh}。")


def play(
    scene: Scene, version: str, nodes: Iterable[Node], steps: Sequence[list[str]]
) -> list[View]:
    """The views of fresh nodes of a version, before the first step and after each step.

    For raft.c, these nodes replace the scene's cluster, so the scene must have ended."""
    show = f"show {mask(scene.ids)}"
    commands = [command("new", *scene.options.values())]
    commands += [node.load(0) for node in nodes]
    commands.append(show)
    for step in steps:
        commands += [*step, show]

    scene.versions.send(version, commands)
    output = scene.versions.receive(version, len(steps) + 1)
    if not output:
        raise Unfit
    return [View.of(shown) for shown in output]


def _follower(scene: Scene, node: int, term: int, log: list[int]) -> Node:
    return Node(
        id=node,
        role=FOLLOWER,
        term=term,
        vote=0,
        leader=0,
        commit=1,
        agreed=0,
        members=[mask(scene.ids), 0, 0],
        log=log,
        match=[],
    )


def election(scene: Scene, version: str, logs: Logs, candidate: int) -> Election:
    """Lets a candidate campaign in a new term, among the nodes that have a log here.

    No message is lost. So a candidate that loses here loses each election with these logs."""
    term = max(log[-1] for log in logs.values())
    nodes = [_follower(scene, one, term, log) for one, log in logs.items()]
    campaign = [f"campaign {candidate}", *scene.flow(logs, VOTES)]
    _, after = play(scene, version, nodes, [campaign])
    return Election(
        is_won=after.nodes[candidate].role == LEADER,
        voters=[one for one in logs if after.nodes[one].agreed or one == candidate],
    )


def winners(scene: Scene, logs: Logs, version: str = PAPER) -> list[int]:
    """The nodes that can win an election."""
    return [one for one in logs if election(scene, version, logs, one).is_won]


def restart_all(scene: Scene) -> None:
    """Ends the situation. No node leads, and no message is in flight."""
    for node in scene.ids:
        scene.do(f"crash {node}", f"restart {node}")
    scene.keep()
