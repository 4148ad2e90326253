# SPDX-License-Identifier: Apache-2.0
"""Finds changes outside the blanks of a file. The grader ignores them, but tells the student, because such changes are
easy to make by accident and hard to find."""

import difflib

SHOWN = 3  # places
LONGEST = 400  # lines that are compared one by one


def changed_lines(source, pristine):
    """The lines of the source that differ from the pristine one, ignoring white space."""
    mine, theirs = _given_lines(source), [text for _, text in _given_lines(pristine)]
    first = 0
    while first < min(len(mine), len(theirs)) and mine[first][1] == theirs[first]:
        first += 1
    last = 0
    while last < min(len(mine), len(theirs)) - first and mine[-1 - last][1] == theirs[-1 - last]:
        last += 1
    numbers = [number for number, _ in mine]
    end = numbers[-1] if numbers else 1
    mine, theirs = mine[first:len(mine) - last], theirs[first:len(theirs) - last]
    if not mine and not theirs:
        return []
    if len(mine) > LONGEST or len(theirs) > LONGEST or not mine:
        return [numbers[first] if first < len(numbers) else end]
    changes = difflib.SequenceMatcher(None, [text for _, text in mine], theirs, autojunk=False).get_opcodes()
    return [mine[min(at, len(mine) - 1)][0] for kind, at, _, _, _ in changes if kind != "equal"]


def _given_lines(source):
    """[(number, text without white space)] outside the blanks. The comments that open the blanks are left out, because
    an older handout has other words there."""
    lines = []
    for number, text in source.outside():
        for blank in source.blanks.values():
            if blank.begins <= number <= source.line_of(blank.start):
                text = text.split("/*")[0] if number == blank.begins else ""
        lines.append((number, "".join(text.split())))
    return [line for line in lines if line[1]]


def same_code(source, pristine):
    """Whether the compiler sees the same outside the blanks."""
    return source.code_outside() == pristine.code_outside()


def places(lines):
    shown = " ".join(f"raft/raft.c:{line}" for line in lines[:SHOWN])
    return shown + (" ..." if len(lines) > SHOWN else "")
