# SPDX-License-Identifier: Apache-2.0
"""What the page fetches when somebody chooses another course than the ten blanks: its texts, what Python needs for it,
and what its files are linked to. All of it comes from the course's own folder."""

import glob
import importlib
import io
import json
import os
import re
import zipfile
from collections.abc import Iterator
from typing import Any

from lab.grader.courses import ALL, FIRST, WITH_TESTERS
from lab.grader.steps import TOP, Step
from lab.grader.tested import Tested
from lab.grader.words import read_on
from lab.pages.site.markdown import to_html

LANGS = ("en", "zh")
READ_ON = {"en": "**Read on:**", "zh": "**参阅：**"}
FOLDER = "courses/"  # in the site
IS_HANDOUT = "This tree is a part of a handout of the lab, for a page.\n"
OBJECTS = os.path.join(TOP, "build", "site")


def read(path: str) -> bytes:
    with open(os.path.join(TOP, path), "rb") as file:
        return file.read()


def packed_tree(files: dict[str, bytes]) -> bytes:
    """Files as a zip; the same ones make the same zip."""
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED) as archive:
        for path, data in sorted(files.items()):
            archive.writestr(zipfile.ZipInfo(path, (1980, 1, 1, 0, 0, 0)), data, zipfile.ZIP_DEFLATED)
    return packed.getvalue()


def as_json(course: dict[str, Any]) -> bytes:
    return json.dumps(course, ensure_ascii=False).encode()


def titles(step: Step) -> dict[str, str]:
    return {lang: step.title(lang) for lang in LANGS}


# --- courses with testers of their own ------------------------------------------------------


def readme(name: str, lang: str) -> str:
    return read(f"lab/courses/{name}/README{'.zh' * (lang == 'zh')}.md").decode()


def begin_of(name: str, text: str) -> str:
    """What is to be written, and how one begins: the first paragraph and the first list, without the commands."""
    first = next(part for part in text.split("\n\n") if f"`{name}.c`" in part)
    steps = next(part for part in text.split("\n\n") if part.startswith("1. "))
    return to_html(re.sub(r"`make (\w+)`", r"\1", f"{first}\n\n{steps}"))


def parts_of(text: str) -> dict[str, str]:
    """{"3A": what is said of that part}"""
    return {part: f"**{part}{rest}" for part, rest in re.findall(r"^\*\*(\d[A-D]?)([,，].*?)\n\n", text, re.M | re.S)}


def hints_of(text: str) -> str:
    """The table that goes by what the tests say, as a list."""
    rows = re.findall(r"^\| (.+?) \| (.+?) \|$", text.split("\n## ")[3], re.M)
    return to_html("\n".join(f"- **{seen}**: {question}" for seen, question in rows[1:]))


def headers_of(course: Tested) -> list[str]:
    """The course's own header, and that of the course below it."""
    names = filter(None, (course.name, WITH_TESTERS[course.name].below))
    return [f"{WITH_TESTERS[name].folder}/{name}.h" for name in names]


def texts_of_tested(course: Tested) -> bytes:
    texts = {lang: readme(course.name, lang) for lang in LANGS}
    parts = {lang: parts_of(text) for lang, text in texts.items()}
    steps = [{"id": part.id, "marker": part.marker, "label": part.marker, "group": part.id, "title": titles(part),
              "text": {lang: to_html(f"{parts[lang][part.marker]}\n\n{READ_ON[lang]} {read_on(lang, part.read_on)}")
                       for lang in LANGS},
              "hints": {lang: [hints_of(text)] for lang, text in texts.items()}} for part in course.table]
    return as_json({"files": {course.files[0]: read(f"lab/courses/{course.name}/empty.c").decode()}, "steps": steps,
                    "begin": {lang: begin_of(course.name, text) for lang, text in texts.items()},
                    "beside": {os.path.basename(path): read(path).decode() for path in headers_of(course)}})


def files_of_tested(course: Tested) -> Iterator[tuple[str, bytes, bool]]:
    """Those of a course that has a tester of its own."""
    python = [os.path.relpath(path, TOP) for path in glob.glob(os.path.join(TOP, "lab/pages/site/tested/*.py"))]
    tree = {path: read(path) for path in [*python, *headers_of(course)]}
    tree["lab/HANDOUT"] = f"{IS_HANDOUT}Course: {course.name}\n".encode()
    yield f"{FOLDER}{course.name}.json", texts_of_tested(course), False
    yield f"{FOLDER}{course.name}.zip", packed_tree(tree), False
    yield f"{FOLDER}{course.name}.o", read(os.path.join(OBJECTS, f"{course.name}.o")), True


def files_of_processes() -> Iterator[tuple[str, bytes, bool]]:
    """What these testers have in common."""
    for name in ("process", "watch"):
        yield f"{FOLDER}{name}.o", read(os.path.join(OBJECTS, "obj/lab/pages/site/tested", name + ".o")), True


def chosen() -> list[str]:
    """The names of the courses that the page shall have: make site COURSES="functions figure2". ValueError names one
    that there is not."""
    names = os.environ.get("COURSES", "").split() or list(ALL)
    unknown = [name for name in names if name not in ALL]
    if unknown:
        raise ValueError(f"there is no course {unknown[0]}; the courses are {' '.join(ALL)}")
    return names


def needs(name: str) -> dict[str, Any]:
    """What the page fetches when that course is chosen (page/courses.js)."""
    if name == FIRST:
        return {"texts": "lab.json", "trees": ["tree.zip", "blanks.zip"], "tests": ["tests.o", "runner.o"],
                "playground": ["base.o", "exports.o"], "python": "lab.pages.site.in_page"}
    own = {"texts": f"{FOLDER}{name}.json", "trees": ["tree.zip", f"{FOLDER}{name}.zip"], "playground": []}
    if name in WITH_TESTERS:
        return own | {"tests": [f"{FOLDER}{part}.o" for part in (name, "process", "watch")],
                      "python": "lab.pages.site.tested.in_page"}
    return own | {"tests": [f"{FOLDER}{name}.o", "runner.o"], "python": "lab.pages.site.in_page"}


def described() -> bytes:
    """The courses of the page, for page/courses.js."""
    return as_json({name: {"name": ALL[name].title, **needs(name)} for name in chosen()})


def files_of(name: str) -> Iterator[tuple[str, bytes, bool]]:
    """Those of a course; the first one's are the page's own."""
    if name in WITH_TESTERS:
        yield from files_of_tested(Tested(WITH_TESTERS[name]))
    elif name != FIRST:
        yield from importlib.import_module(f"lab.courses.{name}.site").files()


def files() -> Iterator[tuple[str, bytes, bool]]:
    """As build.files()."""
    for name in chosen():
        yield from files_of(name)
    if set(WITH_TESTERS).intersection(chosen()):
        yield from files_of_processes()
