# SPDX-License-Identifier: Apache-2.0
"""Recognises a file that belongs to no course. Students sometimes hand in the wrong file, or wrap
the right one in another format. The grader tells them what the file is, and what to do."""

import io
import re
import zipfile
from collections.abc import Callable

from lab.grader.source_text import BIGGEST, decode

# Magic numbers: (offset, bytes, kind). words/judging.py has a message "kind-..." for each kind.
BEGIN = (
    (0, b"%PDF", "pdf"),
    (0, b"PK\3\4", "zip"),
    (0, b"PK\5\6", "zip"),
    (0, b"7z\xbc\xaf\x27\x1c", "sealed"),
    (0, b"Rar!\x1a\7", "sealed"),
    (0, b"\x28\xb5\x2f\xfd", "sealed"),
    (0, b"\x1f\x8b", "tar"),
    (0, b"BZh", "tar"),
    (0, b"\xfd7zXZ\0", "tar"),
    (257, b"ustar", "tar"),
    (0, b"\xd0\xcf\x11\xe0", "office"),
    (0, b"{\\rtf", "office"),
    (0, b"\x7fELF", "program"),
    (0, b"MZ\x90\0", "program"),
    (0, b"\xcf\xfa\xed\xfe", "program"),
    (0, b"!<arch>\n", "program"),
    (0, b"\x89PNG", "picture"),
    (0, b"\xff\xd8\xff", "picture"),
    (0, b"GIF8", "picture"),
    (4, b"ftyphei", "picture"),
    (8, b"WEBPVP8", "picture"),
    (0, b"# v2 git bundle", "bundle"),
    (0, b"# v3 git bundle", "bundle"),
    (0, b"\0\5\x16\7", "companion"),
    (0, b"b0VIM ", "swap"),
    (0, b"L\0\0\0\1\x14\2\0", "shortcut"),
    (0, b"bplist00", "shortcut"),
)
ARCHIVES = ("zip", "tar")  # the kinds that the grader can open, compressed or not
# The beginnings of texts that are not C.
TEXTS = (
    (r"\s*<(?:!doctype html|html|head|\?xml)\b", "page"),
    (r"\[InternetShortcut\]", "shortcut"),
    (r"version https://git-lfs\.", "lfs"),
    (r"(?:From [0-9a-f]{7,}|diff |Index: |--- |commit [0-9a-f]{7,})(?:.*\n)*?@@ -\d", "patch"),
)


def begins_as(data: bytes) -> str:
    """The kind of a file by its first bytes; "" if they are unknown."""
    for offset, magic, kind in BEGIN:
        if data.startswith(magic, offset):
            return "office" if kind == "zip" and _is_office(data) else kind
    return ""


def _is_office(data: bytes) -> bool:
    """Documents of word processors are zip files, too."""
    try:
        with zipfile.ZipFile(io.BytesIO(data)) as file:
            return bool({"[Content_Types].xml", "mimetype"}.intersection(file.namelist()))
    except (zipfile.BadZipFile, ValueError, OSError, NotImplementedError):
        return False


def kind_of(data: bytes, is_ours: Callable[[str], bool]) -> str:
    """The kind of a file, given its first BIGGEST + 1 bytes; "" if it is a text of a course."""
    if kind := begins_as(data):
        return kind
    if len(data) > BIGGEST:
        return "big"
    if not data.strip(b"\0"):
        return "zeros" if data else "empty"

    text = decode(data).removeprefix("\ufeff")
    if not text.strip():
        return "empty"
    for pattern, kind in TEXTS:
        if re.match(pattern, text, re.I):
            return kind
    if "\0" in text:
        return "binary"
    return "" if is_ours(text) else "other"
