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
CHECKED = ("*.md", "*.h", "lab/*", "raftLab_test.sh", "build.sh")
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
IN_COMMENT = re.compile(
    r"(?<=[;:] )(?:what|who|whoever|whatever) [^.?!]*[.?!]?|"
    r"\w+ (?:errand|door|parcel|dice|patience|roster|storey|"
    r"agenda|weather|deed|hall|heir|reign)s?\b"
)
HALF = "半数以上"  # includes exactly half, which is no majority


def is_checked(path: str) -> bool:
    return (
        any(fnmatchcase(path, pattern) for pattern in CHECKED)
        or is_product(path)
        or is_new_server_python(path)
    )


def is_new_server_python(path: str) -> bool:
    return fnmatchcase(path, "server/*.py") and path not in vocabulary.unlinted()


def is_product(path: str) -> bool:
    return (
        any(fnmatchcase(path, pattern) for pattern in PRODUCT) and path not in vocabulary.unlinted()
    )


def odd_sentences(path: str) -> list[str]:
    """The sentences of a file that have to be rewritten."""
    with open(path, encoding="utf-8", errors="replace") as file:
        text = file.read()
    if path.endswith(".zh.md"):
        found = []
    elif path.endswith(".md"):
        found = IN_PAGE.findall(EXAMPLE.sub("", text))
    else:
        found = IN_PROGRAM.findall(WRAPPED.sub(lambda match: "" if '"' in match[0] else " ", text))
    for comment in re.findall(r"/\*.*?\*/", text, re.S) if is_product(path) else ():
        found += IN_COMMENT.findall(re.sub(r"\s*\n\s*\*?\s*", " ", comment))
    odd = [" ".join(sentence.split()) for sentence in found if not sentence.endswith("?")]
    return odd + [
        f"{HALF}: write 过半数"
        for line in text.splitlines()
        if HALF in line and "过半数" not in line
    ]


if __name__ == "__main__":
    lines = [
        f"{path}: {sentence}"
        for path in sys.argv[1:]
        if path.endswith(KINDS) and is_checked(path)
        for sentence in odd_sentences(path)
    ]
    sys.exit("\n".join([*lines, ADVICE]) if lines else 0)
