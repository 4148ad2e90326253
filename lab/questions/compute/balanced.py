# SPDX-License-Identifier: Apache-2.0
"""Balanced questions, whose answer is chosen before their scene.

If options follow from a scene, their look reveals the answer: most mistakes commit too early, so
the lowest commitIndex is usually right. A form therefore fixes a kind's wording and its pattern of
options. The seed picks one of the form's answers evenly, and scenes are played until one fits."""

import itertools
import random
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

from lab.questions.compute import proof
from lab.questions.compute.parts import Part, contradict
from lab.questions.compute.scene import Scene, Unfit, need
from lab.questions.compute.versions import Versions

Places = tuple[int, ...]  # an answer: for each part, an index into its offered values
Offers = dict[Part, Sequence[Any]]  # the parts of a question, and their offered values
NO, YES = NO_OR_YES = (0, 1)  # both values and places


@dataclass(frozen=True)
class Form:
    # Offered numbers follow from the state before the events, so their size reveals no answer.
    script: Callable[[Scene], Offers]
    answers: list[Places]  # that can be right
    # One of these mistakes must lead to a wrong option. If empty, all of the kind's own must.
    any_of: Sequence[str] = ()


def _draft(kind: proof.Kind, form: Form, scene: Scene, wanted: Places) -> proof.Draft:
    """Plays a scene. Raises Unfit unless it has the wanted answer, and catches the mistakes."""
    offers = form.script(scene)
    asked = list(offers)
    right = tuple(offers[part][place] for part, place in zip(asked, wanted, strict=True))
    need(proof.values_of(asked, scene.views) == right)
    wrong = [values for values in itertools.product(*offers.values()) if values != right]
    assert not any(contradict(asked, values) for values in wrong)
    commands = proof.trial(scene)

    def answers_of(mistakes: Sequence[str]) -> dict[str, proof.Values]:
        runs = proof.play(scene, list(mistakes), commands)
        return {version: proof.values_of(asked, views) for version, views in runs.items()}

    answers = answers_of(scene.about)
    are_caught = [answers.get(version) in wrong for version in scene.about]
    need(any(are_caught) if form.any_of else all(are_caught))
    scene.end()
    answers |= answers_of([version for version in kind.mistakes if version not in scene.about])
    return proof.Draft(scene, asked, [right, *wrong], answers, misses=0)


def search(kind: proof.Kind, form: Form, seed: int, versions: Versions) -> proof.Draft:
    """Plays scenes until a draft with the seed's answer is proved. Raises ValueError."""
    rng = random.Random(f"{kind.name}-{seed}")
    wanted = rng.choice(form.answers)
    about = form.any_of or kind.mistakes[: kind.own]
    for _ in range(proof.ATTEMPTS):
        try:
            found = _draft(kind, form, Scene(versions, rng, about, seed), wanted)
        except Unfit:
            continue
        if found.is_proved(kind):
            return found
    raise proof.no_question(kind.name)
