# SPDX-License-Identifier: Apache-2.0
"""Catch the bug: the finished raft.c with one mistake of lab/mutants/ in it, for each bug. bugs.py
compiles these texts."""

import difflib
import functools
import json
import re
from dataclasses import dataclass
from typing import Any

from lab.grader.in_raft.blanks import Source
from lab.grader.in_raft.reference import Reference
from lab.mutants.mistakes import Mistake
from lab.mutants.mutation import BadPatch
from lab.pages.playground.bugs import Bug, Sources
from lab.runs.missions.catalogue import BUGS, Mission, answer, question, read_mission

MOST_LINES_BETWEEN = 2  # changes that are no further apart are shown as one


@dataclass(frozen=True)
class Change:
    """A difference between the finished raft.c and a wrong one."""

    line: int  # the number of its first line in the finished raft.c
    was: list[str]
    becomes: list[str]

    @property
    def next_line(self) -> int:
        return self.line + len(self.was)


def same_at_start(lines: list[str], others: list[str]) -> int:
    """The number of lines with which both begin."""
    count = 0
    while count < min(len(lines), len(others)) and lines[count] == others[count]:
        count += 1
    return count


@functools.cache
def changes(source: str, wrong: str) -> list[Change]:
    """The differences between source and wrong, in order."""
    was = source.splitlines()
    becomes = wrong.splitlines()

    # difflib takes quadratic time, so it gets only the part that differs.
    before = same_at_start(was, becomes)
    after = same_at_start(was[before:][::-1], becomes[before:][::-1])
    was = was[before : len(was) - after]
    becomes = becomes[before : len(becomes) - after]

    found = difflib.SequenceMatcher(None, was, becomes, autojunk=False).get_opcodes()
    return [
        Change(line=before + begin + 1, was=was[begin:end], becomes=becomes[other:other_end])
        for what, begin, end, other, other_end in found
        if what != "equal"
    ]


@functools.cache
def parsed(source: str) -> Source:
    return Source(source)


def same_lines(source: str, wrong: str) -> str:
    """Returns wrong, with the lines after each change numbered as in source. Modules contain the
    line numbers of raft.c's log calls, so they would otherwise differ everywhere."""
    lines = source.splitlines()
    for change in reversed(changes(source, wrong)):
        new = list(change.becomes)
        if len(new) != len(change.was):
            new.append(f"#line {change.next_line}")
        lines[change.line - 1 : change.next_line - 1] = new
    return "\n".join(lines) + "\n"


def function_at(source: str, line: int) -> str:
    """Returns the function of the source that contains a line."""
    before = "".join(source.splitlines(keepends=True)[:line])
    return str(re.findall(r"^\w[\w *]*?\b(\w+)\(", before, re.M)[-1])


def merge_neighbours(found: list[Change], source: str) -> list[Change]:
    """Merges changes that are only a line or two apart."""
    lines = source.splitlines()
    merged: list[Change] = []
    for change in found:
        if not merged or change.line - merged[-1].next_line > MOST_LINES_BETWEEN:
            merged.append(change)
            continue
        before = merged[-1]
        between = lines[before.next_line - 1 : change.line - 1]
        merged[-1] = Change(
            line=before.line,
            was=before.was + between + change.was,
            becomes=before.becomes + between + change.becomes,
        )
    return merged


def step_at(source: str, line: int) -> str:
    """Returns the name of the lab's step that contains a line, or ""."""
    for blank in parsed(source).blanks.values():
        if blank.begins <= line <= blank.ends:
            return str(blank.name)
    return ""


def solution(mission: Mission, source: str, wrong: str) -> dict[str, Any]:
    """The solution that the page shows when the bug is caught. It has no line numbers, because the
    student's raft.c has others. It names the step that contains the lines, because the student has
    to write that step (page/missions.js)."""
    changed = []
    for change in merge_neighbours(changes(source, wrong), source):
        function = function_at(source, change.line)
        step = step_at(source, change.line)
        shown = {"function": function, "was": change.was, "is": change.becomes, "step": step}
        changed.append(shown)
    return answer(mission, "") | {"changed": changed}


def read_sources() -> Sources:
    """Raises ValueError if a teacher's raft.c has no place for a mistake."""
    source = Reference.load().solved()  # even if the tree's own raft.c has empty blanks
    bugs: list[Bug] = []
    for mission in map(read_mission, BUGS):
        try:
            wrong = Mistake(mission.mistake, source).text
        except BadPatch as error:
            raise ValueError(f"{mission.mistake}: {error}") from None
        solved = json.dumps(solution(mission, source, wrong), ensure_ascii=False)
        bugs.append(Bug(text=same_lines(source, wrong), question=question(mission), answer=solved))
    return Sources(finished=source, bugs=bugs)
