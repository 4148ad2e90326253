# SPDX-License-Identifier: Apache-2.0
"""Reads the cells of an .xlsx workbook as text. Only this module needs openpyxl."""

import csv
import io
import re
import shlex
import sys
import traceback
import warnings
import zipfile
from typing import Any

from lab.base.description import TOP

MOST_BYTES = 20_000_000  # of the unpacked workbook, and of each worksheet as text
MOST_QUOTED = 100  # characters of openpyxl's error
PLACEHOLDERS = ("0", "#")  # for a digit, in a number format
UNREADABLE = (
    "this is no .xlsx workbook, or it is damaged; .ods, .numbers and Strict Open XML can't be read"
)
UNSUPPORTED = (
    "openpyxl can't read this workbook's {part} ({error}). Its cells may be intact: "
    "open it in Excel or LibreOffice, and {advice}"
)
# Stands for a formula whose result was not saved. A program that writes formulas computes none.
NO_VALUE = "[a formula without a saved value]"
NEEDS_OPENPYXL = """\
this is a workbook; save it as "CSV UTF-8", or install openpyxl, which {python} lacks.
To install it for Debian's Python:
    {build} --deps xlsx
Then repeat your command, with this in front of it: PATH=/usr/bin:$PATH
To install it for a Python of your own:
    {python} -m pip install openpyxl"""


class TooLarge(Exception):
    """The workbook exceeds MOST_BYTES."""


def worksheets(data: bytes, advice: str) -> dict[str, str]:
    """The visible worksheets that have cells, by title: a line for each row, with tabs between the
    cells. Raises ValueError. Its message ends with the advice if the file is at fault."""
    try:
        import openpyxl
    except ImportError:
        python = shlex.quote(sys.executable)
        build = shlex.quote(f"{TOP}/build.sh")
        raise ValueError(NEEDS_OPENPYXL.format(python=python, build=build)) from None

    try:
        check_unpacked_size(data)
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # about styles and other parts that we don't read
            options = {"read_only": True, "keep_links": False}
            book = openpyxl.load_workbook(io.BytesIO(data), data_only=True, **options)
            formulas = openpyxl.load_workbook(io.BytesIO(data), **options)
            visible = [sheet for sheet in book.worksheets if sheet.sheet_state == "visible"]
            texts = {sheet.title: text_of(sheet, formulas[sheet.title]) for sheet in visible}
    except TooLarge:
        raise ValueError(f"the workbook is too large for a class list; {advice}") from None
    except (zipfile.BadZipFile, KeyError) as error:  # the archive lacks a workbook's files
        raise ValueError(f"{UNREADABLE}; {advice}") from error
    except Exception as error:  # openpyxl has no exception of its own
        raise ValueError(unsupported(error, advice)) from error
    if not texts:  # openpyxl skips the sheets of Strict Open XML
        raise ValueError(f"{UNREADABLE}; {advice}")
    return {title: text for title, text in texts.items() if text}


def unsupported(error: Exception, advice: str) -> str:
    """openpyxl rejects some styles that spreadsheets accept, and has no option to skip them."""
    frames = traceback.extract_tb(error.__traceback__)
    is_style = any(frame.name == "apply_stylesheet" for frame in frames)
    part = "styles" if is_style else "content"
    reason = " ".join(str(error).split())[:MOST_QUOTED]
    return UNSUPPORTED.format(part=part, error=reason, advice=advice)


def check_unpacked_size(data: bytes) -> None:
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        if sum(entry.file_size for entry in archive.infolist()) > MOST_BYTES:
            raise TooLarge


def text_of(sheet: Any, formulas: Any) -> str:
    """Empty rows and cells count towards the limit, because the XML can omit any number of them.

    formulas: the same worksheet, with its formulas in place of their results."""
    sheet.reset_dimensions()  # some exporters state a wrong size
    formulas.reset_dimensions()
    text = io.StringIO()
    writer = csv.writer(text, delimiter="\t", lineterminator="\n")
    size = 0
    for row, typed in zip(sheet.iter_rows(), formulas.iter_rows(), strict=True):
        cells = list(map(shown_in, row, typed))
        size += 1 + len(cells) + sum(map(len, cells))
        if size > MOST_BYTES:
            raise TooLarge
        while cells and not cells[-1]:  # they have only a style
            cells.pop()
        writer.writerow(cells)
    return text.getvalue().rstrip("\n")


def shown_in(cell: Any, typed: Any) -> str:
    """The text of a cell, in one line. A formula gives the result that was saved with it, and a
    date has the form 2027-01-30 06:00:00."""
    if cell.value is None:
        # A formula that has given "" has the type "str".
        lacks_value = typed.data_type == "f" and cell.data_type != "str"
        return NO_VALUE if lacks_value else ""
    if cell.data_type == "n":
        return number(float(cell.value), cell.number_format)
    # Excel escapes control characters, such as the CR of a line break.
    return " ".join(re.sub("_x00[01][0-9A-F]_", " ", str(cell.value)).split())


def number(value: float, code: str) -> str:
    """All digits of a whole number, with the zeros and signs of a format such as 000000 or
    "s"00-000. A spreadsheet keeps only 15 digits, so a longer number stays in the form
    2.027E+17."""
    if not value.is_integer() or not 0 <= value < 1e15:
        return f"{value:.15G}"

    # A token is a quoted text, an escaped character, or a single character.
    tokens = re.findall(r'"[^"]*"|\\.|.', code.split(";")[0])
    is_simple = all(len(token) > 1 or token in "0#-/ " for token in tokens)
    if "0" not in tokens or not is_simple:
        return str(int(value))

    # Fill the placeholders from the right. The first one gets all digits that remain.
    digits = str(int(value)).zfill(tokens.count("0"))
    shown = [token.strip('"\\') for token in tokens]
    first, *others = [at for at, token in enumerate(tokens) if token in PLACEHOLDERS]
    for at in reversed(others):
        shown[at] = digits[-1:]
        digits = digits[:-1]
    shown[first] = digits
    return "".join(shown)
