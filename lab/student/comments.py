# SPDX-License-Identifier: Apache-2.0
"""Finds the comments of a student that `update` can't carry into the new files."""

import re
from collections.abc import Iterable, Iterator, Sequence

from lab.base import ctokens
from lab.grader import stamp

NO_WORDS = re.compile(r"[\s*/]+")  # an editor may fill a comment anew, or change its kind


def _lines(text: str) -> Iterator[tuple[int, str]]:
    """Yields (number, words without spaces) for each line of the comments in a C file."""
    number = 1
    for token in ctokens.tokens(text):
        if token.kind in ("comment", "unclosed") and not stamp.found_in(token.text):
            for offset, line in enumerate(token.text.split("\n")):
                yield number + offset, NO_WORDS.sub("", line)
        number += token.text.count("\n")


def lost_lines(mine: str, known: Iterable[str]) -> list[int]:
    """The numbers of the lines of `mine` with a comment that is in none of the known texts."""
    known_words = "".join(words for text in known for _, words in _lines(text))
    return sorted({number for number, words in _lines(mine) if words not in known_words})


def as_ranges(numbers: Sequence[int]) -> str:
    """Such as "3-5,12". Requires: the numbers are sorted."""
    firsts = [number for number in numbers if number - 1 not in numbers]
    lasts = [number for number in numbers if number + 1 not in numbers]
    ranges = zip(firsts, lasts, strict=True)
    return ",".join(str(first) if first == last else f"{first}-{last}" for first, last in ranges)
