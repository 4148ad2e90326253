# SPDX-License-Identifier: Apache-2.0
"""Finds hunts that several students have handed in. Each hunt is made for one student, so this is
copying."""

from collections.abc import Iterable

from lab.base.layout import file_name
from lab.base.words import join, say
from lab.grader.verdict import Verdict


def same_hunts(handed_in: Iterable[tuple[str, str, Verdict | None]], lang: str) -> list[str]:
    """A line for each such hunt. handed_in: a key that is equal for all attempts of a student, the
    name to print, and the verdict."""
    by_hunt: dict[tuple[str, str], dict[str, str]] = {}
    for student, name, verdict in handed_in:
        if owner := getattr(verdict, "owner", None):
            names = by_hunt.setdefault((owner.hunt, owner.student), {})
            names.setdefault(student, file_name(name))

    lines = []
    for (_, made_for), names in by_hunt.items():
        if len(names) > 1:
            lines.append(say(lang, "same-hunt", names=join(lang, names.values()), owner=made_for))
    return lines
