# SPDX-License-Identifier: Apache-2.0
"""Merges a student's own settings for editors into those of a newer handout.

A value that the student has added, changed or removed stays so. The others are updated."""

import json
import re
from typing import Any

from lab.base import editor

FILES = (*editor.JSON_FILES, editor.FLAGS, ".clang-format", *editor.FOR_CLANGD)
ABSENT = object()
NAME_KEYS = ("label", "name", "id")  # of a task, a configuration, and an input
# VS Code's JSON allows comments, and a comma after the last item.
STRING = r'("(?:[^"\\]|\\.)*")'
COMMENT = re.compile(rf"{STRING}|(//[^\r\n]*|/\*.*?\*/)", re.S)
LAST_COMMA = re.compile(rf"{STRING}|,(?=\s*[\]}}])")


def merged(name: str, old: bytes, own: bytes, new: bytes) -> bytes:
    """old is empty if the old handout lacked the file. Raises ValueError if `own` is no JSON."""
    if name == editor.FLAGS:
        removed = set(old.splitlines()) - set(own.splitlines())
        lines = [line for line in new.splitlines() if line not in removed]
        given = {*old.splitlines(), *lines}
        lines += [line for line in own.splitlines() if line not in given]
        return b"".join(line + b"\n" for line in lines)
    if name not in editor.JSON_FILES:
        return own

    value = _merge(_parse(old), _parse(own), _parse(new))
    # The comments move to the top.
    comments = [comment for _, comment in COMMENT.findall(own.decode("utf-8-sig")) if comment]
    return "\n".join([*comments, editor.as_json(value)]).encode()


def _parse(data: bytes) -> Any:
    text = COMMENT.sub(r"\1", data.decode("utf-8-sig"))
    text = LAST_COMMA.sub(r"\1", text)
    return json.loads(text.strip() or "{}")


def _merge(old: Any, own: Any, new: Any) -> Any:
    if own == old:
        return new
    if isinstance(own, dict) and isinstance(new, dict):
        return _merge_keys(old if isinstance(old, dict) else {}, own, new)

    own_entries = _by_name(own)
    new_entries = _by_name([] if new is ABSENT else new)
    if own_entries is None or new_entries is None:
        return own
    return list(_merge_keys(_by_name(old) or {}, own_entries, new_entries).values())


def _merge_keys(old: dict[Any, Any], own: dict[Any, Any], new: dict[Any, Any]) -> dict[Any, Any]:
    result = {}
    for key in new | own:
        value = _merge(old.get(key, ABSENT), own.get(key, ABSENT), new.get(key, ABSENT))
        if value is not ABSENT:
            result[key] = value
    return result


def _by_name(entries: Any) -> dict[str, Any] | None:
    """None unless this is a list in which each entry has a name of its own."""
    if not isinstance(entries, list) or not all(isinstance(one, dict) for one in entries):
        return None
    named = {}
    for entry in entries:
        names = [str(entry[key]) for key in NAME_KEYS if key in entry]
        if not names or names[0] in named:
            return None
        named[names[0]] = entry
    return named
