# SPDX-License-Identifier: Apache-2.0
"""Texts that a teacher reads beside a verdict, and that give no points. Only hunts have them."""

from collections.abc import Iterable
from dataclasses import dataclass, field

from lab.base.layout import visible
from lab.grader.steps import Step
from lab.grader.verdict import Verdict

LABELS = {
    "made-for": ("made for", "属于"),
    "changed": ("changed", "改动"),
    "sentence": ("sentence", "说明"),
}


class NotedStep(Step):
    """A step whose verdicts have notes."""


@dataclass
class Noted(Verdict):
    """A verdict with a line of text for each key of LABELS."""

    notes: dict[str, str] = field(default_factory=dict)


def note_names(table: Iterable[Step]) -> list[str]:
    """The notes that verdicts on these steps may have."""
    return list(LABELS) if any(isinstance(step, NotedStep) for step in table) else []


def notes(verdict: Verdict) -> dict[str, str]:
    """The notes of a verdict. Students write them, so control characters are spelled out."""
    if not isinstance(verdict, Noted):
        return {}
    return {name: visible(text) for name, text in verdict.notes.items()}


def note_lines(verdict: Verdict, lang: str) -> list[str]:
    lines = []
    for name, text in notes(verdict).items():
        english, chinese = LABELS[name]
        label = chinese if lang == "zh" else english
        shown = text or "-"
        lines.append(f"{label}: {shown}")
    return lines
