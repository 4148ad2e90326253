# SPDX-License-Identifier: Apache-2.0
"""Computes questions from real runs. Only the teacher's tree can, because the wrong options come
from lab/mutants/.

    make([("vote-logs", 17), ("commit-count", 3)])

Each topic has a file in topics/ with the scripts of its kinds. scene.py says what a script does,
and proof.py says how a script becomes a question. The kinds in safety/ ask about all runs, and have
their own proofs. balanced.py makes the questions whose options must not reveal the answer.
mistakes.tsv has the reason against each wrong version's answer, and conditions.py says when that
reason is true."""

import multiprocessing
import os
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from contextlib import closing
from itertools import chain

from lab.questions.compute import balanced, proof, safety
from lab.questions.compute.topics import commit, matching, members, reads, restarts, terms, votes
from lab.questions.compute.versions import PAPER, RAFT, Versions, program
from lab.questions.question import Question, Words, is_balanced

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
KINDS: dict[str, str] = {}  # the topic of each kind
SCRIPTS: dict[str, proof.Kind | safety.Kind] = {}  # each kind by its name
FORMS: dict[str, balanced.Form] = {}  # by kind. The scripts in safety/ balance their own answers.
for _topic, _module in _MODULES.items():
    if _module is not safety:
        FORMS |= _module.FORMS
    for _kind in _module.KINDS:
        KINDS[_kind.name] = _topic
        SCRIPTS[_kind.name] = _kind

BATCH = 100  # more questions than this are made on several cores
MOST_WORKERS = 8


def _question(name: str, seed: int, versions: Versions) -> Question:
    kind = SCRIPTS[name]
    if isinstance(kind, safety.Kind):
        return kind.question(KINDS[name], seed, versions)
    if is_balanced(seed) and name in FORMS:
        return proof.worded(kind, KINDS[name], balanced.search(kind, FORMS[name], seed, versions))
    return proof.question(kind, KINDS[name], seed, versions)


def _make_here(wanted: list[tuple[str, int]]) -> Iterator[Question]:
    with closing(Versions()) as versions:
        for kind, seed in wanted:
            yield _question(kind, seed, versions)


def _make_batch(wanted: list[tuple[str, int]]) -> list[Question]:
    return list(_make_here(wanted))


def _make_in_workers(wanted: list[tuple[str, int]]) -> Iterator[Question]:
    # Build the versions first, or each worker would build them.
    versions = {RAFT, PAPER}
    for kind, _ in wanted:
        versions.update(SCRIPTS[kind].mistakes)
    for version in versions:
        program(version)

    batches = [wanted[at : at + BATCH] for at in range(0, len(wanted), BATCH)]
    count = min(os.cpu_count() or 1, MOST_WORKERS)
    with ProcessPoolExecutor(count, multiprocessing.get_context("fork")) as workers:
        yield from chain.from_iterable(workers.map(_make_batch, batches))


def each(wanted: list[tuple[str, int]]) -> Iterator[Question]:
    """A question for each kind and seed, always the same one. Raises ValueError with a message for
    the teacher."""
    for kind, _ in wanted:
        if kind not in KINDS:
            known = ", ".join(KINDS)
            raise ValueError(f"there is no kind of question {kind}; the kinds are {known}")

    if len(wanted) <= BATCH:
        return _make_here(wanted)
    return _make_in_workers(wanted)


def make(wanted: list[tuple[str, int]]) -> list[Question]:
    """As each(), but all at once."""
    return list(each(wanted))
