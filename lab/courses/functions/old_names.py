# SPDX-License-Identifier: Apache-2.0
"""Translates other paths and names in students' stored files into ours. Line numbers stay."""

import re

from lab.base import ctokens
from lab.grader.cfile import QUIET, CFile

# Stored work may have these files outside raft/extra/.
MOVED = re.compile(r"\braft/(?=(?:app|multi)\.[ch]\b)")
# Those files may have other names. These are visible in the whole file:
RENAMED = {
    "raft_letter": "raft_envelope",
    "raft_letters": "raft_envelopes",
    "write_letter": "push_envelope",
    "raft_app_world": "raft_app_ops",
    "raft_multi_world": "raft_multi_ops",
}
RENAMED_FIELDS = {"world": "ops"}
# These are variables of given functions. A student's variables keep their names.
RENAMED_LOCALS = {"letter": "envelope", "letters": "envelopes"}
NEW_NAMES = {*RENAMED.values(), *RENAMED_FIELDS.values(), *RENAMED_LOCALS.values()}
# A variable of the type strbuf, up to the end of its function.
STRBUF = re.compile(r"\bstruct strbuf \*?(\w+).*?^}", re.M | re.S)


def translate_submission(text: str) -> str:
    """Translates the paths and names that may occur in any file."""
    text = MOVED.sub("raft/extra/", text)
    return STRBUF.sub(_translate_strbuf, text)


def _translate_strbuf(scope: re.Match[str]) -> str:
    """Stored work may write `s` for the field `data` of a strbuf."""
    variable = scope[1]
    return re.sub(rf"\b({variable}(?:\.|->))s\b", r"\1data", scope[0])


def translate_extra(text: str) -> str:
    """Translates an app.c or multi.c, if it has the names of RENAMED. The file may also
    use new names, because the page shows today's hints beside saved work."""
    code = [token for token in ctokens.tokens(text) if token.kind not in QUIET]
    words = [token.text for token in code]
    declared = _in_structs(words)
    accessed = {at for at in range(1, len(words)) if words[at - 1] in ("->", ".")}
    fields_of_headers = {words[at] for at in accessed} - {words[at] for at in declared}
    if not _is_old(words, fields_of_headers):
        return text

    # The student's own names must not clash with a new name.
    own = _defined_names(words, declared) | CFile(text).functions().keys()
    names = RENAMED | {name: "own_" + name for name in own & NEW_NAMES}
    field_names = names | RENAMED_FIELDS
    field_offsets = {code[at].start for at in declared | accessed}

    out = []
    for token in ctokens.tokens(text):
        old = text[token.start : token.end]
        if token.kind == "comment":
            out.append(re.sub(r"(->)?(\w+)", _translate_in_comment, old))
        elif token.start in field_offsets:
            out.append(field_names.get(old, old))
        else:
            out.append(names.get(old, old))
    return "".join(out)


def _is_old(words: list[str], fields_of_headers: set[str]) -> bool:
    # The given functions of multi.c use one of these two types.
    if "raft_letters" in words:
        return True
    if "raft_envelopes" in words:
        return False
    # In app.c, only the student's code shows the file's age.
    code = " ".join(words)
    return "world" in fields_of_headers or " a -> world " in f" {code} "


def _defined_names(words: list[str], in_structs: set[int]) -> set[str]:
    """The fields, macros and structs that a file defines."""
    names = set()
    for at in range(1, len(words) - 1):
        before, word, after = words[at - 1 : at + 2]
        is_field = at in in_structs and after in ";,[)"
        is_macro = before == "define"
        is_struct = before == "struct" and after == "{"
        if is_field or is_macro or is_struct:
            names.add(word)
    return names


def _translate_in_comment(match: re.Match[str]) -> str:
    arrow, word = match.groups()
    if arrow:
        return arrow + RENAMED_FIELDS.get(word, word)
    return RENAMED.get(word, word)


def _in_structs(words: list[str]) -> set[int]:
    """The indexes of the words between the braces of a struct or union definition."""
    found: set[int] = set()
    braces: list[bool] = []  # for each open brace: whether it begins such a definition
    for at, word in enumerate(words):
        if word == "{":
            before = words[max(at - 2, 0) : at]
            braces.append("struct" in before or "union" in before)
        elif braces and word == "}":
            braces.pop()
        elif braces and braces[-1]:
            found.add(at)
    return found
