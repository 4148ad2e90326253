# SPDX-License-Identifier: Apache-2.0
"""Turns the scenes of a kind into a question that has exactly one right answer.

Fresh nodes get only the state and the events that the text tells. The wrong versions supply the wrong options. The
right answer and the whole explanation must be the same in the scene's own run, on fresh nodes of raft.c whose untold
state varies, and in the paper's version.

The options must not reveal the answer. A question with two parts offers all four combinations of a right and a wrong
value. The seed also chooses how many wrong values lie below the right one, and a scene that fits is preferred."""

import csv
import itertools
import random
from collections.abc import Callable, Collection
from dataclasses import dataclass
from typing import Any

from lab.questions.compute.parts import Part
from lab.questions.compute.scene import Scene, Unfit, need
from lab.questions.compute.state import FOLLOWER, Node, View, command, mask
from lab.questions.compute.versions import HERE, PAPER, RAFT, Versions
from lab.questions.compute.words import join, say
from lab.questions.question import Option, Question, Words

with (HERE / "mistakes.tsv").open(encoding="utf-8") as _file:
    # The misconception behind each wrong version.
    MISTAKES = {name: say(en, zh) for names, en, zh in csv.reader(_file, delimiter="\t", quoting=csv.QUOTE_NONE)
                for name in names.split()}
VARIATIONS = 3
CHOICE = 8  # so many usable scenes are searched for one that has the wanted places
ATTEMPTS = 2000
PLACES = (0, 0, 0, 0.4, 0.6, 1, 1, 1)  # the middle is rare here, because a miss ends there


@dataclass(frozen=True)
class Kind:
    name: str
    script: Callable[[Scene], list[Part]]  # returns one part, or a first part and the candidates for a second part
    mistakes: list[str]  # the wrong versions; those that matter most come first
    rule: Words
    in_figure: bool = True  # the paper's version knows the subject


def vary(node: Node, told: Collection[str], scene: Scene) -> Node:
    """The node with other values in the fields that the text does not tell."""
    rng = scene.rng
    log = node.log if "log" in told else node.log[:rng.randint(1, len(node.log))]
    other: dict[str, Any] = {
        "role": FOLLOWER, "term": rng.randint(log[-1], node.term), "vote": rng.choice([0, *scene.ids]),
        "leader": rng.choice([0, node.leader]), "commit": rng.randint(1, min(node.commit, len(log))), "log": log,
        "match": [rng.randint(0, index) for index in node.match]}
    return node._replace(**{field: value for field, value in other.items() if field not in told})


def trial(scene: Scene, varied: bool = False) -> list[str]:
    """The commands that play the text of a question on fresh nodes."""
    nodes = [vary(node, told, scene) if varied else node for node, told in scene.told.values()]
    options = scene.options | ({"entries-per-message": scene.rng.randint(0, 2), "seed": scene.rng.randint(2, 999)}
                               if varied else {})
    show = f"show {mask(scene.told)}"
    return [command("new", *options.values()), *(node.load(scene.told_value) for node in nodes), show,
            *(line for event in scene.events for line in (*event.commands, show))]


def play(scene: Scene, versions: list[str], commands: list[str]) -> dict[str, list[View]]:
    """The views of each version that survives the commands."""
    for version in versions:
        scene.versions.send(version, commands)
    outputs = {version: scene.versions.receive(version, len(scene.views)) for version in versions}
    return {version: list(map(View.of, output)) for version, output in outputs.items() if output}


def explain(scene: Scene, views: list[View]) -> list[Words]:
    return [event.explain(old, new) for event, old, new in zip(scene.events, views, views[1:])]


@dataclass(frozen=True)
class Draft:
    scene: Scene
    parts: list[Part]
    values: list[list[tuple[Any, str]]]  # for each part: the right value, then wrong values with their versions
    misses: int  # how far the places of the right values are from the wanted ones

    def is_proved(self, kind: Kind) -> bool:
        scene = self.scene
        right = [part.read(scene.views) for part in self.parts], explain(scene, scene.views)
        for version in [PAPER] * kind.in_figure + [RAFT] * VARIATIONS:
            views = play(scene, [version], trial(scene, varied=True)).get(version)
            if not views or ([part.read(views) for part in self.parts], explain(scene, views)) != right:
                return False
        return True


def wrong_values(part: Part, right: Any, runs: dict[str, list[View]]) -> list[tuple[Any, str]]:
    """The distinct wrong values of a part, each with the first version that gives it."""
    found: list[tuple[Any, str]] = []
    for version, views in runs.items():
        value = part.read(views)
        if value not in (None, right, *(other for other, _ in found)):
            found.append((value, version))
    return found


def draft(kind: Kind, scene: Scene, wanted_places: list[float]) -> Draft:
    """Plays a scene, and chooses the values of the options. wanted_places: for each part, the place of the right value
    among the values, from 0 (lowest) to 1 (highest). Raises Unfit."""
    parts = kind.script(scene)
    scene.end()
    runs = play(scene, kind.mistakes, trial(scene))
    wrong = [(part, wrong_values(part, part.read(scene.views), runs)) for part in parts]
    asked = [wrong[0], *[one for one in wrong[1:] if one[1]][:1]]
    need(len(asked) == min(len(parts), 2))
    values, misses = [], 0
    for (part, found), wanted_place in zip(asked, wanted_places):
        right = part.read(scene.views)
        need(len(found) >= (1 if len(asked) == 2 else 2))
        sizes = [1] if len(asked) == 2 else [3, 2]
        choices = [(abs(sum(value < right for value, _ in some) - round(wanted_place * size)), some)
                   for size in sizes for some in itertools.combinations(found, size)]
        miss, chosen = min(choices, key=lambda choice: choice[0])
        values.append([(right, ""), *chosen])
        misses += miss
    return Draft(scene, [part for part, _ in asked], values, misses)


def search(kind: Kind, versions: Versions, rng: random.Random) -> Draft:
    wanted_places = [rng.choice(PLACES), rng.choice(PLACES)]
    drafts: list[Draft] = []
    for _ in range(ATTEMPTS):
        try:
            drafts.append(draft(kind, Scene(versions, rng), wanted_places))
        except Unfit:
            continue
        drafts.sort(key=lambda one: one.misses)
        while drafts and (len(drafts) >= CHOICE or not drafts[0].misses):
            best = drafts.pop(0)
            if best.is_proved(kind):
                return best
    raise ValueError(f"no run gives a question of the kind {kind.name}; questions need a right raft/raft.c")


def numbered(sentences: list[Words]) -> list[Words]:
    return [join([say(f"Event {number}:", f"事件 {number}："), one]) for number, one in enumerate(sentences, 1)]


def question(kind: Kind, topic: str, seed: int, versions: Versions) -> Question:
    rng = random.Random(f"{kind.name}-{seed}")
    found = search(kind, versions, rng)
    scene, options = found.scene, []
    for values in itertools.product(*found.values):
        reasons = [MISTAKES[version] for _, version in values if version]
        text = join(part.show(value) for part, (value, _) in zip(found.parts, values))
        explanation = join(reason for at, reason in enumerate(reasons) if reason not in reasons[:at])
        options.append(Option(text, not reasons, explanation if reasons else kind.rule))
    rng.shuffle(options)
    order = say("Then exactly this happens, in this order:", "接着只发生下列事件，顺序如下：")
    table = say("The table shows the term of each log entry at this moment.", "表格给出此时每个日志条目的任期。")
    situation = [join([*scene.situation, *[table] * bool(scene.logs), order]),
                 *numbered([event.text for event in scene.events])]
    return Question(kind.name, seed, topic, situation, scene.logs, join(part.ask for part in found.parts), options,
                    numbered(explain(scene, scene.views)), scene.schedule, scene.setup_actions)
