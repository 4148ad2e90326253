#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Finds sentences that readers have to read twice: .ci/english.py FILE...

`make lint` checks all pages, all headers, the comments and messages of the lab, all C files and the
Python of server/. It skips the last two kinds if they are in .ci/unlinted.txt."""

import re
import sys
from fnmatch import fnmatchcase

import vocabulary

KINDS = (".md", ".h", ".c", ".inc", ".py", ".js", ".mjs", ".html", ".sim", ".tsv", ".sh")
CHECKED = ("*.md", "*.h", "lab/*", ".make/*", "raftLab_test.sh", "build.sh")
ADVICE = (
    'name the person, the thing or the mechanism: "A student who ...", "Entries that ...", "RST"'
)

# These words begin a sentence without naming its subject. A question may begin with them.
VAGUE = r"(?:Who|Whoever|Whom|What|Whatever|One that|One who|Those that|Those who) "
# In a page, a sentence begins a paragraph, an item or a cell of a table, or follows another
# sentence.
IN_PAGE = re.compile(
    rf"(?:^(?:- |\| |\d+\. )?|(?<=[.:!?] )|(?<=[.:!?]\n)){VAGUE}[^.?!|]*[.?!|]", re.M
)
# In a program, it also begins a comment or a string, and ends with it.
IN_PROGRAM = re.compile(rf"(?:(?<=[*/#.:!?] )|(?<=[\"`\t])){VAGUE}(?:[^.?!\"\n]|\.\w|\\\")*[.?!]?")
EXAMPLE = re.compile(r"^```.*?^```$|^ {4}[^\n]*$", re.S | re.M)
# A comment or a string continues in the next line.
WRAPPED = re.compile(r"(?<=[^.:\n/])\n\s*(?:\*|//|#)? *(?=[a-z])|\"\s*\\?\n\s*f?\"")
# In the C of raft, server and client, a clause names its subject, too, and a comment names the
# mechanism.
PRODUCT = ("raft/*.[ch]", "server/*.[ch]", "client/*.[ch]")
SERVER_PYTHON = ("server/*.py",)
IN_COMMENT = re.compile(
    r"(?<=[;:] )(?:what|who|whoever|whatever) [^.?!]*[.?!]?|"
    r"\w+ (?:errand|door|parcel|dice|patience|roster|storey|"
    r"agenda|weather|deed|hall|heir|reign)s?\b"
)
HALF = "半数以上"  # includes exactly half, which is no majority


def matches(path: str, patterns: tuple[str, ...]) -> bool:
    return any(fnmatchcase(path, pattern) for pattern in patterns)


def is_linted(path: str) -> bool:
    return path not in vocabulary.unlinted()


def is_checked(path: str) -> bool:
    if matches(path, CHECKED):
        return True
    return matches(path, PRODUCT + SERVER_PYTHON) and is_linted(path)


def unwrapped(line_break: re.Match[str]) -> str:
    """Two parts of a string join directly, and two lines of a comment with a space."""
    return "" if '"' in line_break[0] else " "


def vague_sentences(path: str, text: str) -> list[str]:
    if path.endswith(".zh.md"):
        return []
    if path.endswith(".md"):
        return IN_PAGE.findall(EXAMPLE.sub("", text))
    found = IN_PROGRAM.findall(WRAPPED.sub(unwrapped, text))
    if matches(path, PRODUCT) and is_linted(path):
        for comment in re.findall(r"/\*.*?\*/", text, re.S):
            one_line = re.sub(r"\s*\n\s*\*?\s*", " ", comment)
            found += IN_COMMENT.findall(one_line)
    return found


def odd_sentences(path: str) -> list[str]:
    """The sentences of a file that have to be rewritten."""
    with open(path, encoding="utf-8", errors="replace") as file:
        text = file.read()
    odd = []
    for sentence in vague_sentences(path, text):
        if not sentence.endswith("?"):
            odd.append(" ".join(sentence.split()))
    for line in text.splitlines():
        if HALF in line and "过半数" not in line:
            odd.append(f"{HALF}: write 过半数")
    return odd


def main(paths: list[str]) -> None:
    lines = []
    for path in paths:
        if path.endswith(KINDS) and is_checked(path):
            lines += [f"{path}: {sentence}" for sentence in odd_sentences(path)]
    if lines:
        sys.exit("\n".join([*lines, ADVICE]))


if __name__ == "__main__":
    main(sys.argv[1:])
