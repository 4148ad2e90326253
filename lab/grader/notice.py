# SPDX-License-Identifier: Apache-2.0
"""Finds mistakes that are easy to overlook in a blank that does not pass: characters that only look
like those of C, and a `return` that makes the following code unreachable."""

import unicodedata

from lab.base.words import say
from lab.grader import ctokens
from lab.grader.blanks import Blank, Source

# Characters that an input method or a word processor writes instead of C's. Unicode maps the
# full-width ones.
MEANT = dict(
    zip(
        "“”„‟‘’–—−×÷≤≥≠→←、。【】《》〈〉·",
        ['"'] * 4 + ["'"] * 2 + ["-"] * 3 + "* / <= >= != -> = , . [ ] << >> < > .".split(),
    )
)
MOST = 4  # lines that are named


def meant(char: str) -> str | None:
    """The C text that a character replaces; None if the character is valid in C, or a letter of
    some language."""
    if char.isascii():
        return None
    plain = MEANT.get(char) or unicodedata.normalize("NFKC", char)
    if plain.isascii():
        return plain
    return None if char.isalnum() or unicodedata.category(char)[0] == "M" else ""


def foreign(text: str) -> dict[int, list[str]]:
    """{line of the text, from 0: characters in its code that C does not know}"""
    found: dict[int, list[str]] = {}
    for token in ctokens.tokens(text):
        if token.kind in ("comment", "unclosed", "string", "char", "quote"):
            continue
        for at, char in enumerate(token.text, token.start):
            if meant(char) is not None:
                chars = found.setdefault(text.count("\n", 0, at), [])
                chars += [char] if char not in chars else []
    return found


def _shown(char: str) -> str:
    """A character in quotes, or its code and name if it is invisible."""
    seen = unicodedata.category(char)[0] not in "ZC"
    return f"'{char}'" if seen else f"U+{ord(char):04X} ({unicodedata.name(char, '?').lower()})"


def characters(text: str, first: int, lang: str) -> list[str]:
    """A message for each line that has such characters. first: the number of the text's first
    line."""
    told = []
    for line, chars in list(foreign(text).items())[:MOST]:
        plain = [c for c in map(meant, chars) if c]
        instead = " ".join(say(lang, "blank-character") if c.isspace() else f"'{c}'" for c in plain)
        told.append(
            say(
                lang,
                "foreign-write" if len(plain) == len(chars) else "foreign",
                line=first + line,
                chars=" ".join(map(_shown, chars)),
                instead=instead,
            )
        )
    return told


def early_return(text: str) -> tuple[int, bool]:
    """(the offset of a `return` that is always reached, whether more code follows it); (-1, False)
    if there is none."""
    depth = 0
    before = ";"
    found = -1
    for token in ctokens.tokens(text):
        if token.kind in ("space", "newline", "comment", "unclosed"):
            continue
        if found >= 0 and before == ";":
            return found, True
        if token.text == "return" and depth == 0 and before in (";", "}") and found < 0:
            found = token.start
        depth += (token.text in ("{", "(")) - (token.text in ("}", ")"))
        before = token.text
    return found, False


def returns(blank: Blank, first: int, lang: str) -> str:
    """A one-line message about such a `return` in a blank; "" if there is none."""
    at, more = (-1, False) if "#" in blank.text else early_return(blank.text)
    whole = blank.ends == blank.function_last  # no code follows the blank
    if at < 0 or whole and not more:
        return ""
    text = say(
        lang,
        "return-more" if more else "return-last",
        line=first + blank.text.count("\n", 0, at),
        function=blank.function,
    )
    return text + (say(lang, "return-stub") if ctokens.code(blank.stub)[:1] == ["return"] else "")


def notices(source: Source, id_: str, lang: str) -> str:
    """All notices about a blank, as a text of several lines."""
    blank = source.blanks.get(id_)
    if not blank:
        return ""
    # where the opening comment ends
    first = blank.first - (0 if blank.text.split("\n", 1)[0].strip() else 1)
    return "\n".join(
        characters(blank.text, first, lang)
        or [line for line in [returns(blank, first, lang)] if line]
    )
