# SPDX-License-Identifier: Apache-2.0
"""What the lab's web page fetches for this course (lab/pages/site/courses.py)."""

import itertools
import os
import tempfile
from collections.abc import Iterator

from lab.courses.functions import handout
from lab.courses.functions import source as functions
from lab.courses.functions.case import PARTS
from lab.grader.reference import SEALED
from lab.grader.steps import TOP
from lab.grader.words import read_on
from lab.pages.site.courses import FOLDER, IS_HANDOUT, LANGS, OBJECTS, READ_ON, as_json, packed_tree, read, titles
from lab.pages.site.markdown import to_html

PYTHON = ("functions.tsv", "texts.en.md", "texts.zh.md", "course.py", "source.py", "case.py", "report.py")


def handed_out() -> dict[str, bytes]:
    """The files of the course's handout that are not the same in others."""
    with tempfile.TemporaryDirectory(prefix="raftlab-site.") as folder:
        for name in ("raft/extra", "lab"):
            os.makedirs(os.path.join(folder, name))
        handout.hand_out(folder)
        return {name: read(os.path.join(folder, name)) for name in (*functions.FILES, SEALED)}


def begin(lang: str) -> str:
    """What is to be written, and how one begins: the first paragraph and the first list."""
    parts = read(f"lab/courses/functions/README{'.zh' * (lang == 'zh')}.md").decode().split("\n\n")
    first = next(part for part in parts if "`raft/rawnode.c`" in part)
    return to_html(f"{first}\n\n{next(part for part in parts if part.startswith('1. '))}")


def texts(given: dict[str, bytes]) -> bytes:
    said = {lang: functions.read_texts(lang) for lang in LANGS}
    numbers = {part: itertools.count(1) for part in PARTS}
    steps = []
    for one in functions.read_table():
        steps.append({
            "id": one.id, "marker": one.marker, "file": os.path.basename(one.file), "group": one.part,
            "row": one.part.upper(), "label": str(next(numbers[one.part])), "title": titles(one),
            "text": {lang: to_html(f"{said[lang][one.id][0]}\n\n{READ_ON[lang]} {read_on(lang, one.read_on)}")
                     for lang in LANGS},
            "hints": {lang: [to_html(text) for text in said[lang][one.id][1:]] for lang in LANGS}})
    return as_json({"files": {os.path.basename(name): given[name].decode() for name in functions.FILES}, "steps": steps,
                    "begin": {lang: begin(lang) for lang in LANGS},
                    "beside": {os.path.basename(name): read("raft/" + name).decode()
                               for name in ("raft.h", "raft_internal.h", "extra/app.h", "extra/multi.h")}})


def files() -> Iterator[tuple[str, bytes, bool]]:
    given, folder = handed_out(), os.path.relpath(functions.COURSE, TOP)
    tree = {f"{folder}/{name}": read(f"{folder}/{name}") for name in PYTHON}
    tree["lab/HANDOUT"] = f"{IS_HANDOUT}Course: functions\n".encode()
    yield FOLDER + "functions.json", texts(given), False
    yield FOLDER + "functions.zip", packed_tree({**tree, **given}), False
    yield FOLDER + "functions.o", read(os.path.join(OBJECTS, "functions.o")), True
