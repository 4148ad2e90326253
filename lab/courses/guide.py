# SPDX-License-Identifier: Apache-2.0
"""Writes the first table of Documentation/courses.md from the courses' descriptions: make lab-guide

With the argument "check" nothing is written, and the exit status says whether the pages are up to
date."""

import re
import sys
from collections.abc import Callable
from pathlib import Path

from lab.base.description import TOP, read_all

ROWS = re.compile(r"(?<=\|---\|\n)(?:\|.*\n)*")


def update(page: str, parts: str, make: Callable[[str, Path], str]) -> int:
    """Writes or checks a page of Documentation/ in both languages. make(language, path) gives its
    text, from the parts in that folder. Returns: the exit status."""
    status = 0
    try:
        for lang, name in (
            ("en", f"Documentation/{page}.md"),
            ("zh", f"Documentation/{page}.zh.md"),
        ):
            path = Path(TOP, name)
            text = make(lang, path)
            if sys.argv[1:] != ["check"]:
                path.write_text(text, encoding="utf-8")
            elif path.read_text(encoding="utf-8") != text:
                print(f"{name} differs from its parts in {parts}: run make lab-guide")
                status = 1
    except (OSError, ValueError) as error:
        print(f"guide.py: {error}", file=sys.stderr)
        return 1
    return status


def with_table(lang: str, path: Path) -> str:
    """The page with a row for each course. A course without a line `row` has its title there."""
    rows = ""
    for name, course in read_all().items():
        cells = course.row.get(lang)
        if not cells:
            cells = course.title.get(lang, "") + " | |"
        rows += f"| `{name}` | {cells} |\n"
    return ROWS.sub(lambda _: rows, path.read_text(encoding="utf-8"), 1)


if __name__ == "__main__":
    sys.exit(update("courses", "lab/courses/*/course.txt", with_table))
