# SPDX-License-Identifier: Apache-2.0
"""Says how to mend a compiler's error in a student's rules. The patterns have the words of gcc and
of clang, with any quotes. lab/grader/causes/ knows more, but needs the headers of raft/."""

import re
from itertools import pairwise

from lab.base import lookalikes
from lab.base.editor_tasks import Mark
from lab.base.words.causes import IN_C, WORDS
from lab.timeline.harm.words import Words

OTHER_LANGUAGES = IN_C | {"None": "0", "nil": "0"}  # the rules get numbers, and 0 stands for none
UNDECLARED = re.compile(r"(\w+). undeclared|undeclared identifier .(\w+)")
NO_RETURN = re.compile("control reaches end of non-void|non-void function does not return")
NO_SEMICOLON = re.compile(r"expected (?:.,. or )?.;.(?: before .(?P<token>\w+|\}))?")
ENDS_WITH_VALUE = re.compile(r"(?:[\w)\]]|\+\+|--)$")
BEGINS_STATEMENT = re.compile(r"[\w}]")


def on_error(error: Mark, file: str, text: str, lang: str) -> str:
    """Returns "" if we have no advice. text: of the student's file."""
    named_file, line, *_ = error.place.split(":")
    number = int(line)
    lines = [code.strip() for code in lookalikes.code_lines(text)]
    if named_file != file or not 0 < number <= len(lines):
        return ""
    if characters := lookalikes.characters(lines[number - 1], number, lang):
        return characters[0]

    say = Words(lang, WORDS)
    for name in re.findall(r"\w+", lines[number - 1]):
        if name in OTHER_LANGUAGES:
            return say("cause-renamed", name=name, meant=OTHER_LANGUAGES[name])
    if found := UNDECLARED.search(error.text):
        return say("cause-undeclared", name=found[1] or found[2])
    if NO_RETURN.search(error.text):
        return say("cause-no-return")
    if lacking := _line_without_semicolon(error.text, lines, number):
        return say("cause-semicolon-in", line=lacking)
    return ""


def _line_without_semicolon(message: str, lines: list[str], number: int) -> int:
    """Returns 0 if there is none. The compiler may name the line after the statement."""
    found = NO_SEMICOLON.search(message)
    if not found:
        return 0

    names_next = bool(found["token"]) and lines[number - 1].startswith(found["token"])
    with_code = [(at, code) for at, code in enumerate(lines, 1) if code]
    for (at, code), (next_at, next_code) in pairwise(with_code):
        is_meant = number == (next_at if names_next else at)
        if is_meant and ENDS_WITH_VALUE.search(code) and BEGINS_STATEMENT.match(next_code):
            return at
    return 0
