# SPDX-License-Identifier: Apache-2.0
"""Writes the first tables of README.md and Documentation/courses.md from the courses' descriptions:
make lab-guide

With the argument "check" nothing is written, and the exit status says whether the pages are up to
date."""

import re
import sys
from collections.abc import Callable
from pathlib import Path

from lab.base.description import TOP, read_all, repeats_the_first

ROWS = re.compile(r"(?<=\|---\|\n)(?:\|.*\n)*")
OPTIONAL = {"en": " (optional)", "zh": "（选修）"}


def update(
    page: str, parts: str, make: Callable[[str, Path], str], folder: str = "Documentation/"
) -> int:
    """Writes or checks a page in both languages. make(language, path) gives its
    text, from the parts in that folder. Returns: the exit status."""
    status = 0
    try:
        for lang, name in (("en", f"{folder}{page}.md"), ("zh", f"{folder}{page}.zh.md")):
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


def with_table(lang: str, path: Path, first_cell: int = 0) -> str:
    """The page with a row for each course. A course without a line `row` has its title there."""
    courses = read_all().values()
    sequels = {course.sequel for course in courses}
    rows = ""
    for course in courses:
        cells = course.row.get(lang, "").split(" | ")[first_cell:]
        if not any(cells):
            cells = [course.title.get(lang, "") + " |" * (2 - first_cell)]
        is_optional = course.name in sequels or repeats_the_first(course)
        mark = OPTIONAL[lang] if is_optional else ""
        rows += f"| `{course.name}`{mark} | {' | '.join(cells)} |\n"
    return ROWS.sub(lambda _: rows, path.read_text(encoding="utf-8"), 1)


def with_short_table(lang: str, path: Path) -> str:
    """The README's table leaves out what students get."""
    return with_table(lang, path, first_cell=1)


if __name__ == "__main__":
    PARTS = "lab/courses/*/course.txt"
    sys.exit(update("courses", PARTS, with_table) | update("README", PARTS, with_short_table, ""))
