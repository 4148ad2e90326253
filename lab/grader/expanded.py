# SPDX-License-Identifier: Apache-2.0
"""Blanks after preprocessing. If a student uses #if or macros, only the preprocessor knows which
braces and names remain."""

import re
from collections.abc import Iterable, Sequence

from lab.grader import ctokens, rules
from lab.grader.blanks import Source
from lab.grader.build import Build
from lab.grader.verdict import NOT_JUDGED

# A preprocessed blank: (line of the file, text)
Lines = list[tuple[int, str]]

PLACE = re.compile(r'# (\d+) "(.*?)"(?: \d)*')


def expand(
    build: Build, source: Source, given: Source, ids: Sequence[str], scratch: str
) -> dict[str, Lines]:
    """{id: preprocessed lines} of these blanks, as far as the preprocessor got. given: the Source
    that was handed out, whose macros apply in the blanks."""
    text = [given.emptied(), "\n"]
    for id_ in ids:
        blank = source.blanks[id_]
        names = rules.macros(blank.macros + blank.body)
        text += [
            *(f'#pragma push_macro("{name}")\n' for name in names),
            blank.macros,
            f'#line {blank.first} "blank-{id_}"\n',
            blank.body,
            '\n\n#line 1 "between"\n',
            *(f'#pragma pop_macro("{name}")\n' for name in names),
        ]
    found: dict[str, Lines] = {}
    file = ""
    number = 0
    for line in build.preprocess("".join(text), scratch).split("\n"):
        place = PLACE.fullmatch(line)
        if place:
            file = place[2]
            number = int(place[1])
            if file.startswith("blank-"):
                found.setdefault(file[6:], [])
        elif file.startswith("blank-"):
            found[file[6:]].append((number, line))
            number += 1
    return found


def check(lines: Lines) -> rules.Breach | None:
    """The first Breach in what expand() made of a blank, or None."""
    text = ""
    starts: list[tuple[int, int]] = []
    for number, line in lines:
        if line.startswith("#pragma "):
            if not rules.PRAGMA.match(line[8:]):
                return rules.Breach(NOT_JUDGED, number, "rule-directive", {"name": line[1:]})
            continue
        starts.append((len(text), number))
        text += line + "\n"

    def line_at(offset: int) -> int:
        return max((number for start, number in starts if start <= offset), default=0)

    return rules.check_code(ctokens.tokens(text), line_at)


def code(lines: Iterable[tuple[int, str]]) -> list[str]:
    """The tokens of a preprocessed blank."""
    return [
        word for _, line in lines if not line.startswith("#pragma ") for word in ctokens.code(line)
    ]
