# SPDX-License-Identifier: Apache-2.0
"""If a teacher has changed a course's points, each file that students hand in ends with a comment
that names her table. By this stamp, the grader notices that it runs in the wrong tree
(lab/teacher/other_tree.py). A student can edit the stamp, so it never gives points."""

import re
import zlib
from pathlib import Path
from typing import Any, NamedTuple

from lab.base.description import TOP

# The digests of RaftLab's own tables. If you adapt a course for your class, leave them as they are.
OURS = {
    "blanks": "76ac92e3",
    "rules": "f0c43922",
    "clients": "1bfa1a52",
    "figure2": "657eaad5",
    "store": "9c963cdf",
    "functions": "0dd6ea52",
}
WORDS = "Your teacher's points for {course}: {most} in all, table {digest}."
LINE = re.compile(
    r"(?:/\*|#) Your teacher's points for (\S+): (\d{1,9}) in all, table (\w+)\.(?: \*/)?\r?\n?"
)


class Stamp(NamedTuple):
    course: str
    most: int  # the sum of the points
    digest: str  # of the steps and their points; titles and the file's format don't count

    @property
    def is_teachers(self) -> bool:
        """A course that a teacher has added is in no other tree, and needs no stamp."""
        return OURS.get(self.course, self.digest) != self.digest


def table_of(course: Any) -> str:
    return f"{course.folder}/{course.table_file}"


def of_table(course: Any, data: bytes | None = None) -> Stamp:
    """The stamp of this tree's table, or of the version `data`. Raises ValueError."""
    points = []
    for row in course.layout.rows(Path(TOP, table_of(course)), data):
        step = row.cells[course.layout.columns[0]]
        points.append((step, row.points(step)))
    digest = format(zlib.crc32(ascii(sorted(points)).encode()), "08x")
    return Stamp(course.name, sum(number for _, number in points), digest)


def found_in(text: str) -> Stamp | None:
    found = LINE.search(text)
    return Stamp(found[1], int(found[2]), found[3]) if found else None


def removed(text: str) -> str:
    return LINE.sub("", text)


def replaced(text: str, name: str, stamp: Stamp | None) -> str:
    """The text of the file `name`, with this stamp and no other."""
    if found_in(text) == stamp:
        return text
    text = removed(text)
    if not stamp:
        return text

    words = WORDS.format(**stamp._asdict())
    comment = f"# {words}" if name.endswith(".py") else f"/* {words} */"
    line_end = "\r\n" if "\r\n" in text else "\n"
    if not text.endswith("\n"):
        text += line_end
    return text + comment + line_end


def added(text: str, name: str, course: Any) -> str:
    """The text of a student's file, as this tree hands it out."""
    stamp = of_table(course)
    return replaced(text, name, stamp if stamp.is_teachers else None)
