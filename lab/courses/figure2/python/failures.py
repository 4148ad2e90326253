# SPDX-License-Identifier: Apache-2.0
"""Describes the failures that only Python code can have: exceptions and values of a wrong type."""

import dataclasses
import reprlib
import traceback
from collections.abc import Iterable
from types import CodeType, FrameType
from typing import NamedTuple

import words
from loops import Stack
from restrictions import Refused

# enum ending of lab/tester/verdict.h
FAILED = 2
MISSING = 3
CRASHED = 4
FORBIDDEN = 5
HANGS = 6

# A verdict has a fixed size.
MAX_ERROR_BYTES = 300
MAX_TRACEBACK_ENTRIES = 12
MAX_FRAMES = 1000  # a file can raise the limit of recursion


class Failure(NamedTuple):
    ending: int
    key: str  # of its message in words.py
    detail: words.Text = ("", "")

    def texts(self, method: str, server: int, lines: list[traceback.FrameSummary]) -> words.Text:
        place = words.both("at-line", line=lines[-1].lineno) if lines else ""
        return words.both(self.key, method=method, server=server, place=place, detail=self.detail)


ENDLESS = Failure(HANGS, "hangs")


def missing(name: str) -> Failure:
    return Failure(MISSING, "missing", (name, name))


def not_plain(name: str) -> Failure:
    return Failure(FAILED, "not-plain", (name, name))


def wrong_value(value: object, name: str, expected: str) -> Failure:
    """The arguments are those of convert_refuse() in adapter.h."""
    if expected == "command" and type(value).__name__ == "Entry":
        expected = "entry-command"
    if f"expected-{expected}" in words.WORDS:
        wanted = words.both(f"expected-{expected}")
    else:
        wanted = words.both("expected-class", name=expected)
    key = "wrong-value" if name else "wrong-result"
    detail = words.both(key, name=name, value=_short_repr(value), expected=wanted)
    return Failure(FAILED, "stopped", detail)


def of_exception(error: BaseException) -> Failure:
    if isinstance(error, Refused):
        return Failure(FORBIDDEN, "stopped", error.advice)
    if isinstance(error, SystemExit):
        return Failure(FORBIDDEN, "stopped", words.both("no-exit"))
    if isinstance(error, RecursionError):
        return Failure(CRASHED, "raises", words.both("recursion"))
    if isinstance(error, MemoryError):
        return Failure(CRASHED, "raises", words.both("no-memory"))
    text = _one_line("".join(traceback.format_exception_only(type(error), error)))
    if isinstance(error, dataclasses.FrozenInstanceError):
        return Failure(CRASHED, "raises", words.both("frozen", error=text))
    return Failure(CRASHED, "raises", (text, text))


def _short_repr(value: object) -> str:
    if isinstance(value, int) and value.bit_length() > 64:
        return f"~2**{value.bit_length() - 1}"  # repr() refuses a huge int
    short = reprlib.Repr()
    short.maxother = 70
    return _one_line(short.repr(value))


def _one_line(text: str) -> str:
    data = " ".join(text.split()).encode(errors="replace")
    return data[:MAX_ERROR_BYTES].decode(errors="ignore")


def own_frames(frames: Iterable[tuple[FrameType, int]], code: CodeType) -> Stack:
    """The frames that belong to the file of this code."""
    own = [pair for pair in frames if pair[0].f_code.co_filename == code.co_filename]
    return own[-MAX_FRAMES:]


def own_lines(
    frames: Iterable[tuple[FrameType, int]], code: CodeType
) -> list[traceback.FrameSummary]:
    lines = []
    for frame, number in own_frames(frames, code):
        known_number = number or frame.f_code.co_firstlineno  # a jump may have no line
        lines.append(traceback.FrameSummary(code.co_filename, known_number, frame.f_code.co_name))
    return lines


def format_lines(lines: list[traceback.FrameSummary]) -> str:
    if not lines:
        return ""
    entries = traceback.format_list(lines)[-MAX_TRACEBACK_ENTRIES:]
    text = "Traceback (most recent call last):\n" + "".join(entries)
    return text.encode(errors="replace").decode()
