# SPDX-License-Identifier: Apache-2.0
"""Chooses the program that `./raftLab_test.sh gdb STEP` runs. The check tests a step with the
reference in all other steps. In gdb, the student steps into these, too, and must find their own
code there. But the test must still end as the check has reported."""

from dataclasses import dataclass, field
from typing import Any

from lab.grader.verdict import COMPILE_ERROR, EMPTY, StepVerdict


@dataclass
class Debugged:
    program: Any
    ids: list[str]  # the steps that run the student's text; the debugged one is the first
    # The other steps that are written, but run the reference:
    broken: list[StepVerdict] = field(default_factory=list)  # these don't compile
    disturbing: list[str] = field(default_factory=list)  # these change how the test ends
    omits_outside: bool = False  # the student's changes outside the steps do not run


def _outcome(program: Any, ids: list[str], test: str) -> list[tuple[str, ...]]:
    results = program.run(ids, ["=" + test])
    return [(one.result, one.message, one.note("departs")) for one in results]


def choose(case: Any, whole: Any, id_: str, test: str) -> Debugged:
    """case: a Case that has checked only this step. whole: a new Case of all steps."""
    whole.prepare()
    own = whole.result.steps.get(id_)
    if own and own.status == EMPTY:
        whole.compile([id_, *whole.compiled])
    whole.compile_in_place()
    steps = whole.result.steps
    broken = [step for step in steps.values() if step.status == COMPILE_ERROR]
    if id_ not in whole.compiled:
        return Debugged(case.program, [id_], broken)

    others = [other for other in whole.compiled if other != id_ and other not in steps]
    reported = _outcome(case.program, [id_], test)

    def with_harmless(ids: list[str], candidates: list[str]) -> list[str]:
        """Bisects, since a course may have dozens of steps, and most are harmless."""
        if not candidates or _outcome(whole.program, ids + candidates, test) == reported:
            return ids + candidates
        if len(candidates) == 1:
            return ids
        half = len(candidates) // 2
        return with_harmless(with_harmless(ids, candidates[:half]), candidates[half:])

    ids = with_harmless([id_], others)
    disturbing = [other for other in others if other not in ids]
    written = whole.program_as_written(ids)
    if written and _outcome(written, ids, test) == reported:
        return Debugged(written, ids, broken, disturbing)
    program = whole.program if len(ids) > 1 else case.program
    return Debugged(program, ids, broken, disturbing, whole.changes_given_code())
