# SPDX-License-Identifier: Apache-2.0
"""Merges a student's own settings for editors into those of a newer handout.

A value that the student has added, changed or removed stays so. The others are updated.
The fields of a task or a launch configuration depend on each other, so an entry stays whole.
But an updated default task gets its key back."""

import json
import re
from typing import Any

from lab.base import editor

FILES = (*editor.JSON_FILES, editor.FLAGS, ".clang-format", *editor.FOR_CLANGD)
ABSENT = object()
# The lists of entries, and the field that names an entry.
NAME_KEYS = {"tasks": "label", "configurations": "name", "inputs": "id"}
OWN_SUFFIX = " (yours)"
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
    if not isinstance(own, dict) or not isinstance(new, dict):
        return new if own == old else own
    if not isinstance(old, dict):
        old = {}

    result = {}
    for key in new | own:
        lists = [one.get(key, []) for one in (old, own, new)]
        if key in NAME_KEYS and all(map(_is_entries, lists)):
            value = _merge_entries(NAME_KEYS[key], *lists)
        else:
            value = _merge(old.get(key, ABSENT), own.get(key, ABSENT), new.get(key, ABSENT))
        if value is not ABSENT:
            result[key] = value
    return result


def _is_entries(value: Any) -> bool:
    return isinstance(value, list) and all(isinstance(one, dict) for one in value)


def _without_same_default(task: dict[str, Any], ours: list[Any]) -> dict[str, Any]:
    """With two default tasks in a group, its key would ask which to run."""
    group = task.get("group")
    if isinstance(group, dict) and any(one.get("group") == group for one in ours):
        return task | {"group": group["kind"]}
    return task


def _merge_entries(name_key: str, old: list[Any], own: list[Any], new: list[Any]) -> list[Any]:
    """An entry that we have dropped stays, because one of the student's may refer to it."""
    updated = [entry for entry in new if entry not in old]
    taken = [entry[name_key] for entry in updated]
    result = list(updated)
    for entry in own:
        name = entry.get(name_key)
        if name not in taken:
            result.append(_without_same_default(entry, updated))
        elif entry not in old and entry not in updated:
            renamed = entry | {name_key: name + OWN_SUFFIX}
            result.append(_without_same_default(renamed, updated))

    # Ours come first, in their order: F5 starts the first configuration.
    ranks = {entry[name_key]: rank for rank, entry in enumerate(new)}
    return sorted(result, key=lambda entry: ranks.get(str(entry.get(name_key)), len(new)))
