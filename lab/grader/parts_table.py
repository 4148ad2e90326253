# SPDX-License-Identifier: Apache-2.0
"""Reads a course's parts.tsv, which teachers edit, often in a spreadsheet. Handouts and the web
page get a clean copy, so no other code needs to know a spreadsheet's forms."""

import codecs
import csv
import io
import re
from collections.abc import Container, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

from lab.grader.steps import Step

TABLE = "parts.tsv"
COLUMNS = ("id", "marker", "points", "read on", "title (en)", "title (zh)")
WHOLE_NUMBER = re.compile(r"(\d{1,7})(?:[.,]00?)?")
TOTAL = re.compile(
    r"(?:grand )?(?:totals?|sum|summe|gesamt|合计|总计|总分)(?: points)?[:：]?", re.I
)
# In a tester's course.c.
PARTS = re.compile(r"struct part \w+\[\] = \{.*?\};", re.S)
PART_NAME = re.compile(r'\{\s*(?:\.name = )?"([^"]+)"')

AnyStep = TypeVar("AnyStep", bound=Step)


@dataclass
class Row:
    place: str  # FILE:LINE
    id: str
    marker: str
    points: str
    read_on: str
    title_en: str
    title_zh: str

    def error(self, text: str) -> ValueError:
        return ValueError(f"{self.place}: {text}")


def _text(path: Path) -> str:
    data = path.read_bytes()
    is_utf16 = data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    for encoding in ("utf-16",) if is_utf16 else ("utf-8-sig", "gb18030", "cp1252"):
        with suppress(UnicodeError):
            text = data.decode(encoding)
            if "\0" not in text:
                return re.sub(r"\r\n?", "\n", text)
    raise ValueError(f"{path}: save this table as text in UTF-8, with tabs between the cells")


def _cells(text: str) -> list[tuple[int, list[str]]]:
    """The line and the cells of each row."""
    delimiter = "\t"
    if delimiter not in text:
        delimiter = max(";,", key=text.count)
    with suppress(csv.Error):
        reader = csv.reader(io.StringIO(text), delimiter=delimiter, strict=True)
        rows = [(reader.line_num, cells) for cells in reader]
        joins_rows = any("\n" in cell and "\t" in cell for _, cells in rows for cell in cells)
        if not joins_rows:
            return rows
    # A person has typed these quotes, as a part of a title.
    return [(number, line.split(delimiter)) for number, line in enumerate(text.split("\n"), 1)]


def _is_total(row: Row) -> bool:
    labels = [label for label in (row.id, row.marker) if label]
    if not labels:
        return not row.title_en or bool(TOTAL.fullmatch(row.title_en))
    return all(map(TOTAL.fullmatch, labels))


def _titles(cells: list[str]) -> list[str]:
    """The titles of the columns, if this row has them and `points` is among them."""
    titles = [" ".join(cell.lower().split()).lstrip("# ") for cell in cells]
    if titles[:3] == ["", "id", "marker"] and cells[0].strip() == "#" and "#" not in cells[1]:
        del titles[0]  # a tab follows the comment's sign
    filled = [title for title in titles if title]
    has_number = any(map(WHOLE_NUMBER.fullmatch, filled))
    is_heading = "marker" in titles or (len(filled) >= 3 and not has_number)
    return titles if is_heading and "points" in titles else []


def _positions(place: str, titles: list[str]) -> list[int]:
    """The position of each of COLUMNS. A column without our title follows the one before it."""
    if titles.count("points") > 1:
        raise ValueError(f'{place}: several columns have the title "points". Rename all but one')
    titled = {name: titles.index(name) for name in COLUMNS if name in titles}
    if "marker" not in titled:
        titled.pop("id", None)  # it may be the teacher's title for the markers
    positions: list[int] = []
    free = 0
    for name in COLUMNS:
        while free in titled.values() or free in positions:
            free += 1
        positions.append(titled.get(name, free))
        free = positions[-1] + 1
    return positions


def _layout(path: Path, rows: list[tuple[int, list[str]]], markers: Container[str]) -> list[int]:
    """The position of each of COLUMNS. A comment may look like a heading, so the first heading
    that finds the most markers counts."""

    def markers_found(positions: list[int]) -> int:
        at = positions[COLUMNS.index("marker")]
        column = [cells[at] for _, cells in rows if at < len(cells)]
        return sum(cell.strip().lower() in markers for cell in column)

    layouts = []
    for line, cells in rows:
        if titles := _titles(cells):
            layouts.append(_positions(f"{path}:{line}", titles))
    layouts.append(list(range(len(COLUMNS))))
    return max(layouts, key=markers_found)


def _in_columns(path: Path, markers: Container[str]) -> Iterator[tuple[int, list[str]]]:
    """The line of each row, and its cells in the order of COLUMNS. Comments are left out."""
    rows = _cells(_text(path))
    positions = _layout(path, rows, markers)
    for line, raw in rows:
        cells = [" ".join(cell.split()) for cell in raw] + [""] * (max(positions) + 1)
        ordered = [cells[at] for at in positions]
        is_comment = cells[0].startswith("#") or ordered[0].startswith("#")
        if any(ordered) and not is_comment:
            yield line, ordered


def _rows(path: Path, names: Sequence[str]) -> Iterator[Row]:
    """The rows without comments, headings and totals. A known marker gets the course's spelling."""
    spellings = {name.lower(): name for name in names}
    is_heading = True
    for line, cells in _in_columns(path, spellings):
        row = Row(f"{path}:{line}", *cells)
        row.marker = spellings.get(row.marker.lower(), row.marker)
        first_words = " ".join(cells).lower().split()[:2]  # somebody may type spaces for tabs
        names_part = any(word in spellings for word in first_words)
        if names_part or row.id.isdigit() or row.points[:1].isdigit():
            is_heading = False
        if is_heading or _is_total(row):
            continue
        if row.id.isdigit() and row.title_en:
            row.marker = row.marker or row.id
        if not row.marker:
            raise row.error(
                "a row begins with an id, a marker and the points, with tabs between them. "
                "Begin a comment with #"
            )
        yield row


def _steps(path: Path, rows: list[Row], names: Sequence[str], kind: type[AnyStep]) -> list[AnyStep]:
    steps: list[AnyStep] = []
    for row in rows:
        if names and row.marker not in names:
            known = ", ".join(names)
            raise row.error(f'the course has no "{row.marker}". The second cell is one of {known}')
        points = WHOLE_NUMBER.fullmatch(row.points)
        if not points:
            raise row.error(
                f'the points of {row.marker} must be a whole number from 0, not "{row.points}". '
                "For half points, double those of all rows"
            )
        id_ = row.id or row.marker.lower()
        if any(id_ == step.id or row.marker == step.marker for step in steps):
            raise row.error(f"{id_} ({row.marker}) is listed twice")

        title = row.title_en or row.marker
        # A Western code page saves Chinese as question marks.
        title_zh = row.title_zh if row.title_zh.strip("?") else title
        steps.append(kind(id_, row.marker, int(points[1]), row.read_on, title, title_zh))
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


def _may_be_renumbered(rows: list[Row], numbers: dict[str, str]) -> bool:
    if any(numbers.get(row.marker, row.id) != row.id for row in rows):
        return True
    has_no_gap = {row.id for row in rows} == set(list(numbers.values())[: len(rows)])
    return 0 < len(rows) < len(numbers) and has_no_gap and rows[-1].marker not in numbers


def read_rules(folder: Path, names: Sequence[str], kind: type[AnyStep]) -> list[AnyStep]:
    """As read_parts(), but each id becomes the number that students know the rule by. A teacher's
    own marker is accepted if the row surely has that number already."""
    path = folder / TABLE
    rows = list(_rows(path, names))
    numbers = {name: str(number) for number, name in enumerate(names, 1)}
    markers = list(names)
    if not _may_be_renumbered(rows, numbers):
        own = (row for row in rows if row.marker not in names)
        markers += [row.marker for row in own if row.id in numbers.values()]
    for row in rows:
        row.id = numbers.get(row.marker, row.id)
    return _steps(path, rows, markers, kind)


def clean_copy(table: Iterable[Step]) -> bytes:
    """The table in the one form that lab/tester/points.c reads."""
    text = io.StringIO()
    text.write("# ")
    writer = csv.writer(text, delimiter="\t", lineterminator="\n")
    writer.writerow(COLUMNS)
    for one in table:
        writer.writerow([one.id, one.marker, one.points, one.read_on, one.title_en, one.title_zh])
    return text.getvalue().encode()
