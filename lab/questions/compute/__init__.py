# SPDX-License-Identifier: Apache-2.0
"""Computes questions from real runs. Only the teacher's tree can, because the wrong options come
from lab/mutants/.

    make([("vote-logs", 17), ("commit-count", 3)])

Each topic has a file in topics/ with the scripts of its kinds. scene.py says what a script does,
and proof.py says how a script becomes a question. The kinds in safety/ ask about all runs, and have
their own proofs."""

import multiprocessing
import os
from concurrent.futures import ProcessPoolExecutor
from contextlib import closing

from lab.questions.compute import proof, safety
from lab.questions.compute.topics import commit, matching, members, reads, restarts, terms, votes
from lab.questions.compute.versions import PAPER, RAFT, Versions, program
from lab.questions.question import Question, Words

_MODULES = {
    "votes": votes,
    "terms": terms,
    "matching": matching,
    "commit": commit,
    "restarts": restarts,
    "reads": reads,
    "members": members,
    "safety": safety,
}
TOPICS: dict[str, Words] = {topic: module.TITLE for topic, module in _MODULES.items()}
KINDS: dict[str, str] = {
    kind.name: topic for topic, module in _MODULES.items() for kind in module.KINDS
}
SCRIPTS: dict[str, proof.Kind | safety.Kind] = {
    kind.name: kind for module in _MODULES.values() for kind in module.KINDS
}
BATCH = 200  # more questions than this are made on several cores


def _question(name: str, seed: int, versions: Versions) -> Question:
    kind = SCRIPTS[name]
    if isinstance(kind, safety.Kind):
        return kind.question(KINDS[name], seed, versions)
    return proof.question(kind, KINDS[name], seed, versions)


def _make_here(wanted: list[tuple[str, int]]) -> list[Question]:
    with closing(Versions()) as versions:
        return [_question(kind, seed, versions) for kind, seed in wanted]


def make(wanted: list[tuple[str, int]]) -> list[Question]:
    """A question for each kind and seed, always the same one. Raises ValueError with a message for
    the teacher."""
    for kind, _ in wanted:
        if kind not in KINDS:
            raise ValueError(
                f"there is no kind of question {kind}; the kinds are {', '.join(KINDS)}"
            )
    if len(wanted) <= BATCH:
        return _make_here(wanted)
    for version in {RAFT, PAPER}.union(*(SCRIPTS[kind].mistakes for kind, _ in wanted)):
        program(version)  # or each worker would build it
    with ProcessPoolExecutor(
        min(os.cpu_count() or 1, 8), multiprocessing.get_context("fork")
    ) as workers:
        batches = workers.map(
            _make_here, [wanted[at : at + BATCH] for at in range(0, len(wanted), BATCH)]
        )
        return [question for batch in batches for question in batch]
