# SPDX-License-Identifier: Apache-2.0
"""Reads the text files that people save: class lists, tables, and the files of a course.

They may be in UTF-8 or UTF-16, with or without a byte order mark, and have any line ends. A file
in a code page is refused: it does not say which code page it has, and a wrong guess garbles names.
A student's source is never refused, so lab/grader/source_text.py reads it."""

import json
import re
from pathlib import Path

SAVE_AS_UTF8 = "save the file as UTF-8"
TEXT_SUFFIXES = (".c", ".h", ".inc", ".py", ".sh", ".mk", ".gdb", ".map", ".md", ".txt", ".tsv")


def plain(text: str) -> str:
    """With Unix line ends, and without byte order marks. Joined files have several marks."""
    return re.sub(r"\r\n?", "\n", text).replace("\ufeff", "")


def decode(data: bytes, advice: str = SAVE_AS_UTF8, errors: str = "strict") -> str:
    """The plain text. Raises UnicodeError, with the line and the advice."""
    try:
        text = data.decode(json.detect_encoding(data), errors)
    except UnicodeDecodeError as error:
        line = len((error.object[: error.start] + b".").splitlines())
        raise UnicodeError(f"the encoding of line {line} is not UTF-8; {advice}") from None
    if "\0" in text:
        raise UnicodeError(f"this is no text in the encoding UTF-8; {advice}")
    return plain(text)


def read(path: str | Path, advice: str = SAVE_AS_UTF8) -> str:
    """As decode(). The error also names the file."""
    try:
        return decode(Path(path).read_bytes(), advice)
    except UnicodeError as error:
        raise UnicodeError(f"{path}: {error}") from None


def clean_bytes(path: str | Path) -> bytes:
    """A file's content for a handout or the web page, where a shell, a compiler or a browser reads
    it. A text gets UTF-8 without a mark, and Unix line ends. Bytes of a code page stay."""
    data = Path(path).read_bytes()
    if not str(path).endswith(TEXT_SUFFIXES):
        return data
    try:
        return decode(data, errors="surrogateescape").encode(errors="surrogateescape")
    except UnicodeError:  # it is no text
        return data
