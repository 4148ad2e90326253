# SPDX-License-Identifier: Apache-2.0
"""Fits finished text to the terminal, which would otherwise break lines in the middle of a word."""

import re
import sys
from typing import TextIO

from lab.base.layout import GLUE, NARROWEST, columns_of, width, wrap

COLOUR = re.compile(r"\033\[\d+m")
# The indentation of a line, and the first column if the line is a row of a table.
MARGIN = re.compile(r" +\S.{0,30}?  +(?=\S)| *")
COMMAND = re.compile(r"raftLab_test\.sh(?: (?:hint|gdb|reset|sanitize|update|start|-v|[er]?\d))+\b")
QUOTED_CODE = re.compile(r" *\d* \| ")  # in a compiler's message, with a caret below it
UNLIMITED = sys.maxsize


def _split_margin(line: str) -> tuple[str, str]:
    text = MARGIN.sub("", line, count=1)
    return line.removesuffix(text), text


def fold(lines: list[str], columns: int) -> list[str]:
    """Wraps the lines that are too long. They keep their margin, and lose their colours."""
    folded = []
    for line in lines:
        plain = COLOUR.sub("", line)
        if width(plain) <= columns or QUOTED_CODE.match(plain):
            folded.append(line)
            continue
        margin, text = _split_margin(plain)
        text = COMMAND.sub(lambda command: command[0].replace(" ", GLUE), text)
        for part in wrap(text, max(NARROWEST, columns - width(margin))):
            folded.append(margin + part)
            margin = " " * width(margin)
    return folded


def show(text: str, file: TextIO | None = None) -> None:
    """Prints a message. Without a terminal or COLUMNS, its lines stay as they are."""
    file = file or sys.stdout
    lines = fold(text.split("\n"), columns_of(file, UNLIMITED))
    print("\n".join(lines), file=file, flush=True)


def show_help(text: str) -> None:
    """Like show(), but a paragraph is filled again from its first line that is too long."""
    columns = columns_of(sys.stdout, UNLIMITED)
    lines: list[str] = []
    for line in text.split("\n"):
        if lines and width(lines[-1]) > columns and _continues(lines[-1], line):
            is_chinese = width(lines[-1][-1]) > 1
            space = "" if is_chinese else " "
            lines[-1] += space + line.lstrip()
        else:
            lines.append(line)
    show("\n".join(lines))


def _continues(before: str, line: str) -> bool:
    margin, text = _split_margin(line)
    margin_before, _ = _split_margin(before)
    return bool(text) and margin == " " * width(margin_before)
