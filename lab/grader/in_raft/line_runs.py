# SPDX-License-Identifier: Apache-2.0
"""Reads the notes of a traced test (lab/labkit/line_trace.h): the statements that ran, and the
values after each."""

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from lab.base import words

OUTBOX = "outbox"
MORE = "more"  # this value exists if the outbox has more messages than the trace shows
ELEMENT = -1  # this slot has the value of the given variable i when the blank began
OUTSIDE = -1  # Step.nth of a step outside the blank
ROLES = {"0": "follower", "1": "candidate", "2": "leader", "3": "precandidate"}

Values = dict[str, Any]  # by name: a Value; the outbox is a list of them


class Value(str):
    """A value in the terminal's words. `data` has it for the page: the parts of a message, a log or
    another compound value (lab/labkit/values.h), or else the text as it was recorded."""

    data: Any
    is_held: bool = False  # a message that waits for the disk write

    @classmethod
    def of(cls, text: str, data: Any) -> "Value":
        value = cls(text)
        value.data = data
        return value


@dataclass
class Step:
    """A statement of the student's, or given code (line 0), with the values after it."""

    line: int
    values: Values
    nth: int = OUTSIDE  # counts the runs of the outermost blank
    branch: bool | None = None
    earlier: Values = field(default_factory=dict)  # also has variables whose scope ends here


class Exit(NamedTuple):
    """The end of one run of the blank."""

    values: Values
    is_complete: bool  # False after a jump out of the blank, such as `return`


@dataclass
class Run:
    """The event in one phase of the test."""

    event: str
    steps: list[Step]
    exits: list[Exit] = field(default_factory=list)  # by Step.nth
    end: Values | None = None
    is_cut: bool = False
    last: list[int] = field(default_factory=list)  # the latest lines, if the event has no end


def read(notes: str, lang: str) -> list[Run]:
    """The reference's run and the student's. Raises ValueError or IndexError if the notes are
    damaged."""
    runs: list[Run] = []
    slots: dict[int, Value] = {}
    callers: list[int] = []  # for each blank that runs: the line that has called it
    for note, data in _records(notes):
        kind, _, rest = note.partition(" ")
        if kind == "=":
            slot, _, text = rest.partition(" ")
            slots[int(slot)] = Value.of(text, data)
        elif kind == "begin":
            values = _values(slots, lang)
            runs.append(Run(Value.of(rest, data), [Step(0, values), Step(0, values)]))
        elif kind == "branch":
            runs[-1].steps[-1].branch = rest == "1"
        elif kind == "last":
            runs[-1].last = sorted(set(map(int, rest.split())))
        else:
            if kind == "enter" and not callers:
                slots[ELEMENT] = _values(slots, lang).get("&i", "i")
            _end_step(runs[-1], kind, rest, _values(slots, lang), callers)

        if kind == "end":
            slots.clear()
            callers.clear()
    return runs


def _records(notes: str) -> list[tuple[str, Any]]:
    """Each record, with its JSON or None."""
    records: list[tuple[str, Any]] = []
    for note in filter(None, notes.split("\n")):
        kind, _, rest = note.partition(" ")
        if kind == "json":
            records[-1] = (records[-1][0], json.loads(rest))
        else:
            records.append((note, None))
    return records


def _end_step(run: Run, kind: str, rest: str, values: Values, callers: list[int]) -> None:
    """Stores the values after the current step, and begins the next step if the note says so."""
    step = run.steps[-1]
    step.earlier |= step.values
    step.values = values
    if kind == "end":
        run.end = values
    elif kind == "enter":
        callers.append(step.line)
    elif kind == "line" and rest != "0":
        run.steps.append(Step(int(rest), values, nth=len(run.exits)))
    elif kind == "leave":
        line = callers.pop()
        if callers:
            run.steps.append(Step(line, values, nth=len(run.exits)))
        else:
            run.exits.append(Exit(values, is_complete=rest == "1"))
            run.steps.append(Step(line, values))
    elif kind == "cut":
        run.is_cut = True
        run.steps.append(Step(0, values))


def _values(slots: Mapping[int, Value], lang: str) -> Values:
    values: Values = {OUTBOX: []}
    for slot in sorted(slots):
        text = slots[slot]
        if not text or slot == ELEMENT:
            continue
        name, _, value = text.partition("\t")
        # An element keeps the index that it had when the blank began.
        name = name.replace("[i]", f"[{slots.get(ELEMENT)}]")
        data = value if text.data is None else text.data
        worded = Value.of(_worded(name, value, lang), data)
        if name.startswith("msgs"):
            worded.is_held = name != "msgs"
            values[OUTBOX].append(worded)
        else:
            values[name] = worded
    return values


def _worded(name: str, value: str, lang: str) -> str:
    if name == "msgs_after_append":
        return value + words.say(lang, "value-held")
    if name == "state" and value in ROLES:
        return words.say(lang, "own-is-" + ROLES[value])
    if name in ("vote", "lead") and value == "0":
        return words.say(lang, "own-nobody")
    return value or words.say(lang, "value-none")
