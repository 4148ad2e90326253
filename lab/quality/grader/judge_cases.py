# SPDX-License-Identifier: Apache-2.0
"""Has the cases of check.py judged, as --grade judges files.

Each step is judged by itself, so fillings of different steps that are to be tried one by one
share a file: ten verdicts for one build. A case that does not do there as expected gets a file
of its own, and only that counts: it may have been the others' fault."""

import itertools
import os
import tempfile
from dataclasses import replace

from lab.grader.blanks import encode
from lab.grader.teacher.grade import Grading
from lab.grader.teacher.options import Options
from lab.grader.teacher.submissions import Collector
from lab.grader.verdict import PASSED, StepVerdict
from lab.quality.answers import rounds

PATIENCE = 600  # seconds for a file: others may be at work here


def judge_cases(lab, cases, jobs, apart=False):
    """Yields the cases, judged, as they share files. apart: each has one of its own."""
    files = [[case] for case in cases] if apart else list(share(cases))
    again = []
    for together, outcome in zip(files, _judge_files(lab, files, jobs)):
        for case in together:
            case.shared = len(together) > 1
            case.verdict, case.why = outcome.verdict, outcome.why
            if case.shared and outcome.verdict:
                case.verdict = part(outcome.verdict, case.fillings[0].step, len(together))
            if case.shared and not all(holds for holds, _ in case.checks):
                again.append(case)
            else:
                yield case
    if again:
        yield from judge_cases(lab, again, jobs, apart=True)


def _judge_files(lab, files, jobs):
    """The Outcome of each file, which is a list of cases."""
    with tempfile.TemporaryDirectory(prefix="raftlab-answers.") as folder:
        paths = []
        for number, together in enumerate(files):
            paths.append(os.path.join(folder, f"{number}.c"))
            texts = {id_: text for case in together for id_, text in case.texts.items()}
            with open(paths[-1], "wb") as file:
                file.write(encode(graft(lab.reference.source, texts)))
        with Grading({lab.course.name: lab}, Options(jobs=jobs, timeout=PATIENCE), "en") as grading:
            yield from grading.run(Collector("en", lab.course.name).collect(paths))


def graft(source, texts):
    """The text of a raft.c with other texts in some of its blanks, {id: text}, byte for
    byte: a text whose last line does not end has the closing comment on that line."""
    out, at = [], 0
    for blank in source.blanks.values():
        if blank.id in texts:
            text = texts[blank.id]
            out += [source.text[at:blank.start], "\n", text, blank.indent if text.endswith("\n") else ""]
            at = blank.start + len(blank.text)
    return "".join(out) + source.text[at:]


def share(cases):
    """Yields lists of cases, each for a file: those about one filling with such of other steps,
    wrong and right ones apart. An empty blank stays alone: beside mistakes nobody blames it."""
    for group, some in itertools.groupby(cases, lambda case: case.group):
        if group not in ("mistakes", "alternatives"):
            yield from ([case] for case in some)
            continue
        kinds = {"not-filled": [], "pass": [], "wrong": []}
        for case in some:
            kinds.get(case.expected, kinds["wrong"]).append(case)
        yield from ([case] for case in kinds.pop("not-filled"))
        for kind in kinds.values():
            yield from rounds(kind, lambda case: case.fillings[0].step)


def part(verdict, id_, cases):
    """What a verdict on so many cases says of one step, as if it had been the only one to judge.
    None if that step fails only together with others: how it does without them is not known."""
    if verdict.steps[id_].together:
        return None
    steps = {step.id: StepVerdict(step.id, PASSED) for step in verdict.table}
    return replace(verdict, steps={**steps, id_: verdict.steps[id_]}, seconds=verdict.seconds / cases)
