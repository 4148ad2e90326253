# SPDX-License-Identifier: Apache-2.0
"""Reads a course's parts.tsv. Handouts and the web page get a clean copy of it."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from lab.base.spreadsheet import Layout, Row
from lab.grader.steps import AnyStep, Step

TABLE = "parts.tsv"
LAYOUT = Layout(("id", "marker", "points", "read on", "title (en)", "title (zh)"), "marker", r"\w+")
# In a tester's course.c.
PARTS = re.compile(r"struct part \w+\[\] = \{.*?\};", re.S)
PART_NAME = re.compile(r'\{\s*(?:\.name = )?"([^"]+)"')


def _rows(path: Path, names: Sequence[str]) -> Iterator[Row]:
    """A known marker gets the course's spelling."""
    spellings = {name.lower(): name for name in names}
    layout = replace(LAYOUT, pattern="|".join(map(re.escape, names)) or "(?!)")
    for row in layout.rows(path):
        cells = row.cells
        cells["marker"] = spellings.get(cells["marker"].lower(), cells["marker"])
        if cells["id"].isdigit() and cells["title (en)"]:
            cells["marker"] = cells["marker"] or cells["id"]
        if not cells["marker"]:
            raise row.error(
                "a row begins with an id, a marker and the points, with tabs between them. "
                "Begin a comment with #"
            )
        yield row


def _steps(path: Path, rows: list[Row], names: Sequence[str], kind: type[AnyStep]) -> list[AnyStep]:
    steps: list[AnyStep] = []
    for row in rows:
        marker = row.cells["marker"]
        if names and marker not in names:
            known = ", ".join(names)
            raise row.error(f'the course has no "{marker}". The second cell is one of {known}')
        points = row.points(marker)
        id_ = row.cells["id"] or marker.lower()
        if any(id_ == step.id or marker == step.marker for step in steps):
            raise row.error(f"{id_} ({marker}) is listed twice")

        title = row.cells["title (en)"] or marker
        steps.append(kind(id_, marker, points, row.cells["read on"], title, row.title_zh or title))
    if not steps:
        raise ValueError(f"{path}: the table needs a row with an id, a marker and the points")
    return steps


def parts_of_tester(folder: Path) -> list[str]:
    """The names of a course's parts. Empty if the tree lacks its tester, as the web page does."""
    source = folder / "tester/course.c"
    parts = PARTS.search(source.read_text(encoding="utf-8")) if source.exists() else None
    return list(dict.fromkeys(PART_NAME.findall(parts[0]))) if parts else []


def read_parts(folder: Path, names: Sequence[str], kind: type[AnyStep]) -> list[AnyStep]:
    """The table of a course whose parts have these names. ValueError names the row at fault."""
    path = folder / TABLE
    return _steps(path, list(_rows(path, names)), names, kind)


def _may_be_renumbered(rows: list[dict[str, str]], numbers: dict[str, str]) -> bool:
    if any(numbers.get(row["marker"], row["id"]) != row["id"] for row in rows):
        return True
    has_no_gap = {row["id"] for row in rows} == set(list(numbers.values())[: len(rows)])
    return 0 < len(rows) < len(numbers) and has_no_gap and rows[-1]["marker"] not in numbers


def read_rules(folder: Path, names: Sequence[str], kind: type[AnyStep]) -> list[AnyStep]:
    """As read_parts(), but each id becomes the number that students know the rule by. A teacher's
    own marker is accepted if the row surely has that number already."""
    path = folder / TABLE
    rows = list(_rows(path, names))
    numbers = {name: str(number) for number, name in enumerate(names, 1)}
    markers = list(names)
    cells = [row.cells for row in rows]
    if not _may_be_renumbered(cells, numbers):
        own = (row for row in cells if row["marker"] not in names)
        markers += [row["marker"] for row in own if row["id"] in numbers.values()]
    for row in cells:
        row["id"] = numbers.get(row["marker"], row["id"])
    return _steps(path, rows, markers, kind)


def clean_copy(table: Iterable[Step]) -> bytes:
    return LAYOUT.clean_copy(
        [one.id, one.marker, one.points, one.read_on, one.title_en, one.title_zh] for one in table
    )
