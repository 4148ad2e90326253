# SPDX-License-Identifier: Apache-2.0
"""Reads a platform's export, in front of which the teacher may have put columns of her own. The
gradebook recognises Moodle's worksheet and Canvas's export by their first column."""

from dataclasses import replace

from lab.base.class_list.names import Student, read_class
from lab.base.class_list.titles import id_titles
from lab.teacher.gradebook.class_list import is_canvas, participant_number, title_of

# The first title of Moodle's worksheet, in its languages.
IDENTIFIER = r"identifi\w+|id|标识符?|识别码"


def read_export(path: str) -> list[Student]:
    """The students of any class list. Raises ValueError."""
    students = read_class(path)
    titles = list(students[0].columns)
    first = _first_of_platform(students[0].columns)
    if not first:
        return students

    # The teacher's column of ids still helps to find students.
    ids = id_titles(tuple(titles[:first]))
    kept = [titles[first], *ids, *titles[first + 1 :]]
    return [
        replace(student, columns={title: student.columns[title] for title in kept})
        for student in students
    ]


def _first_of_platform(columns: dict[str, str]) -> int:
    """The position of the platform's first column; 0 if the list is no such export."""
    cells = list(columns.items())
    for at, title in enumerate(columns):
        rest = dict(cells[at:])
        is_worksheet = title_of([title], IDENTIFIER) and participant_number(rest)
        if is_worksheet or is_canvas(rest):
            return at
    return 0
