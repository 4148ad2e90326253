# SPDX-License-Identifier: Apache-2.0
"""--parts: the steps of a course that an assignment grades."""

from collections.abc import Iterable, Sequence
from typing import Any

from lab.base.commands import UsageError
from lab.base.words import say
from lab.grader.steps import Step
from lab.teacher.file_names import HUNTS


def is_named(step: Step, name: str) -> bool:
    return name.lower() == step.part or bool(step.is_called(name))


def steps_of(course: Any, parts: Sequence[str]) -> list[Step]:
    """The named steps, and those of the named parts. A course that has none is graded whole."""
    named = [step for step in course.table if any(is_named(step, name) for name in parts)]
    return named or list(course.table)


def check(courses: Iterable[Any], parts: Sequence[str], lang: str) -> None:
    """Raises UsageError if none of these courses has one of the parts."""
    steps = [step for course in courses if course not in HUNTS for step in course.table]
    for name in parts:
        if steps and not any(is_named(step, name) for step in steps):
            allowed = ", ".join(dict.fromkeys(step.part for step in steps))
            raise UsageError(say(lang, "bad-value", option="--parts", value=name, allowed=allowed))
