# SPDX-License-Identifier: Apache-2.0
"""Finds mistakes that are easy to overlook in a blank that does not pass: characters that only look
like those of C, and a `return` that makes the following code unreachable."""

import unicodedata

from lab.base.words import say
from lab.grader import ctokens
from lab.grader.blanks import Blank, Source
from lab.grader.cfile import QUIET

# Characters that an input method or a word processor writes instead of C's. Unicode maps the
# full-width ones.
MEANT = {
    "“": '"',
    "”": '"',
    "„": '"',
    "‟": '"',
    "‘": "'",
    "’": "'",
    "–": "-",
    "—": "-",
    "−": "-",
    "×": "*",
    "÷": "/",
    "≤": "<=",
    "≥": ">=",
    "≠": "!=",
    "→": "->",
    "←": "=",
    "、": ",",
    "。": ".",
    "【": "[",
    "】": "]",
    "《": "<<",
    "》": ">>",
    "〈": "<",
    "〉": ">",
    "·": ".",
}
MOST = 4  # lines that are named


def meant(char: str) -> str | None:
    """The C text that a character replaces; None if the character is valid in C, or a letter of
    some language."""
    if char.isascii():
        return None
    plain = MEANT.get(char) or unicodedata.normalize("NFKC", char)
    if plain.isascii():
        return plain
    is_combining = unicodedata.category(char).startswith("M")
    return None if char.isalnum() or is_combining else ""


def foreign(text: str) -> dict[int, list[str]]:
    """{line of the text, from 0: characters in its code that C does not know}"""
    found: dict[int, list[str]] = {}
    for token in ctokens.tokens(text):
        if token.kind in ("comment", "unclosed", "string", "char", "quote"):
            continue
        for at, char in enumerate(token.text, token.start):
            if meant(char) is None:
                continue
            line = text.count("\n", 0, at)
            chars = found.setdefault(line, [])
            if char not in chars:
                chars.append(char)
    return found


def _shown(char: str) -> str:
    """A character in quotes, or its code and name if it is invisible."""
    is_space_or_control = unicodedata.category(char).startswith(("Z", "C"))
    if not is_space_or_control:
        return f"'{char}'"
    name = unicodedata.name(char, "?").lower()
    return f"U+{ord(char):04X} ({name})"


def _shown_replacement(text: str, lang: str) -> str:
    return say(lang, "blank-character") if text.isspace() else f"'{text}'"


def characters(text: str, first: int, lang: str) -> list[str]:
    """A message for each line that has such characters. first: the number of the text's first
    line."""
    messages = []
    for line, chars in list(foreign(text).items())[:MOST]:
        replacements = [plain for plain in map(meant, chars) if plain]
        key = "foreign-write" if len(replacements) == len(chars) else "foreign"
        shown = " ".join(map(_shown, chars))
        instead = " ".join(_shown_replacement(plain, lang) for plain in replacements)
        messages.append(say(lang, key, line=first + line, chars=shown, instead=instead))
    return messages


def early_return(text: str) -> tuple[int, bool]:
    """(the offset of a `return` that is always reached, whether more code follows it); (-1, False)
    if there is none."""
    depth = 0
    before = ";"
    found = -1
    for token in ctokens.tokens(text):
        if token.kind in QUIET:
            continue
        if found >= 0 and before == ";":
            return found, True

        begins_outer_statement = depth == 0 and before in (";", "}")
        if token.text == "return" and begins_outer_statement and found < 0:
            found = token.start
        elif token.text in ("{", "("):
            depth += 1
        elif token.text in ("}", ")"):
            depth -= 1
        before = token.text
    return found, False


def returns(blank: Blank, first: int, lang: str) -> str:
    """A one-line message about such a `return` in a blank; "" if there is none."""
    if "#" in blank.text:
        return ""  # the preprocessor may remove the return
    at, has_more = early_return(blank.text)
    if at < 0:
        return ""
    ends_function = blank.ends == blank.function_last
    if ends_function and not has_more:
        return ""

    key = "return-more" if has_more else "return-last"
    line = first + blank.text.count("\n", 0, at)
    text = say(lang, key, line=line, function=blank.function)
    if ctokens.code(blank.stub)[:1] == ["return"]:
        text += say(lang, "return-stub")
    return text


def notices(source: Source, id_: str, lang: str) -> str:
    """All notices about a blank, as a text of several lines."""
    blank = source.blanks.get(id_)
    if not blank:
        return ""

    # The text begins in the line in which the opening comment ends.
    after_comment = blank.text.partition("\n")[0]
    first = blank.first if after_comment.strip() else blank.first - 1
    if messages := characters(blank.text, first, lang):
        return "\n".join(messages)
    return returns(blank, first, lang)
