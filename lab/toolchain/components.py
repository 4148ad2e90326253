# SPDX-License-Identifier: Apache-2.0
"""Reads components.mk, the table of components and their C files."""

import functools
import re
from fnmatch import fnmatchcase
from pathlib import Path

TOP = Path(__file__).absolute().parents[2]
NO_COMPONENT = re.compile(r"[_/]main\.c$|_(test|testing|fuzz|bench)\.c$")


@functools.cache
def table() -> dict[str, list[str]]:
    """The patterns of each component."""
    text = (TOP / "lab/toolchain/components.mk").read_text(encoding="utf-8").replace("\\\n", " ")
    found: dict[str, list[str]] = {}
    for name, value in re.findall(r"^sources\.(\S+) *:=(.*)", text, re.M):
        found[name] = re.sub(
            r"\$\(sources\.(\S+)\)", lambda match: " ".join(found[match[1]]), value
        ).split()
    return found


@functools.cache
def matching(pattern: str) -> set[str]:
    """The C files that one of make's patterns matches."""
    return {name for name in _c_files() if fnmatchcase(name, pattern.replace("%", "*"))}


@functools.cache
def _c_files() -> list[str]:
    names = (
        path.relative_to(TOP).as_posix()
        for folder in ("raft", "lab")
        for path in (TOP / folder).rglob("*.c")
    )
    return [name for name in names if not NO_COMPONENT.search(name)]


def sources(*components: str) -> list[str]:
    """The C files of these components, sorted, as paths from the top of the tree."""
    found: set[str] = set()
    for patterns in (table()[name] for name in components):
        left_out = {
            name for pattern in patterns if pattern[0] == "-" for name in matching(pattern[1:])
        }
        found |= {name for pattern in patterns for name in matching(pattern)} - left_out
    return sorted(found)
