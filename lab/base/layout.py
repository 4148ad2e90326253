# SPDX-License-Identifier: Apache-2.0
"""Lays out text for any terminal: without control characters, and in columns. A Chinese character is two columns
wide."""

import csv
import os
import re
import sys
import unicodedata

COLUMNS = 100  # if no terminal gives a width
NARROWEST = 20  # the minimum width of a text
GLUE = "\N{NO-BREAK SPACE}"  # a space at which no line may end
# Characters that must not begin a line.
CLOSING = "，。；：？！、）】》”’,.;:?!)]"
# A spreadsheet treats a cell that begins with one of these as a formula. Some also accept the full-width forms.
FORMULA = tuple("=+-@\t\r\n＝＋－＠")
COLOURS = {"red": "\033[31m", "green": "\033[32m", "yellow": "\033[33m", "bold": "\033[1m"}


def columns_of(out, default=COLUMNS):
    """The width for the stream `out`: COLUMNS if it is set, or else the width of its terminal. If `out` goes to a pager
    or a file, the terminal of another stream counts."""
    asked = os.environ.get("COLUMNS", "")
    if asked.isdecimal() and int(asked) > 0:
        return int(asked)
    for stream in (out, sys.stderr, sys.stdin):
        try:
            found = os.get_terminal_size(stream.fileno()).columns
        except (AttributeError, OSError, ValueError):  # closed, no file, no terminal
            continue
        if found > 0:
            return found
    return default


def one_line(text):
    """Turns a text with line ends or control characters into one printable line."""
    return visible(re.sub(r"\s*[\r\n]+\s*", "; ", text.strip()))


# Control characters, bytes that are not UTF-8, and characters that are invisible or change the direction of writing.
UNSEEN = re.compile("[\x00-\x09\x0b-\x1f\x7f-\x9f\ud800-\udfff"
                    "\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff]")


def visible(text):
    """The text with such characters as \\xNN or \\uNNNN, and a blank for each tab; line ends stay."""
    def escape(match):
        code = ord(match.group())
        if code == ord("\t"):
            return " "
        code = code - 0xdc00 if 0xdc00 <= code < 0xe000 else code  # a byte, as Python reads it
        return f"\\x{code:02x}" if code < 0x100 else f"\\u{code:04x}"
    return UNSEEN.sub(escape, text)


def file_name(name):
    """A file name that spoils no table."""
    return visible(name).replace("\n", "\\x0a")


def width(text):
    """How many columns of a terminal a text takes."""
    return sum(0 if unicodedata.combining(c) else 2 if unicodedata.east_asian_width(c) in "WF" else 1 for c in text)


def pad(text, columns):
    return text + " " * (columns - width(text))


def pad_left(text, columns):
    return " " * (columns - width(text)) + text


def _pieces(text):
    """A text as pieces between which a line may end."""
    piece = ""
    for c in text:
        wide = width(c) == 2
        if piece and (piece[-1] == " " and c != " " or
                      (wide or width(piece[-1]) == 2) and c not in CLOSING and c != " " and piece[-1] not in "（“《"):
            yield piece
            piece = ""
        piece += c
    if piece:
        yield piece


def wrap(text, columns=COLUMNS):
    """Wraps a text to `columns`, if its words allow. GLUE holds words together."""
    lines = []
    for paragraph in visible(text).split("\n"):
        line = ""
        for piece in _pieces(paragraph):
            if line and width(line + piece.rstrip()) > columns:
                lines.append(line.rstrip())
                line = ""
            line += piece
        lines.append(line.rstrip())
    return [line.replace(GLUE, " ") for line in lines]


def table(pairs, columns=COLUMNS):
    """Pairs of a name and a text, in two columns."""
    column = max((width(name) for name, _ in pairs), default=0) + 2
    lines = []
    for name, text in pairs:
        for line in wrap(text, max(NARROWEST, columns - column)):
            lines.append(pad(name, column) + line)
            name = ""
    return lines


def csv_row(out, *cells):
    """Writes a row of CSV. A leading apostrophe makes a spreadsheet treat the cell as text."""
    texts = ["'" + cell if str(cell).startswith(FORMULA) else cell for cell in cells]
    csv.writer(out, lineterminator="\n").writerow(texts)


class Paint:
    """Colours, if the output is a terminal and they are not turned off."""

    def __init__(self, out):
        self.on = out.isatty() and not os.environ.get("NO_COLOR") and os.environ.get("TERM", "dumb") != "dumb"

    def __call__(self, colour, text):
        return f"{COLOURS[colour]}{text}\033[0m" if self.on else text
