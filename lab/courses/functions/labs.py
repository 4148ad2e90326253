# SPDX-License-Identifier: Apache-2.0
"""The labs of labs.tsv: sets of functions that can be handed out and graded alone."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from lab.base.spreadsheet import read_rows
from lab.courses.functions.source import COURSE


@dataclass(frozen=True)
class Lab:
    """A line of labs.tsv."""

    name: str
    texts: str  # the default: "contracts" or "steps"
    functions: list[str]
    titles: dict[str, str]  # by the end of a page's name


def read_labs() -> list[Lab]:
    """The labs, in the order of their table."""
    labs = []
    for _, cells in read_rows(Path(COURSE, "labs.tsv")):
        name, texts, functions, en, zh, *_ = cells + [""] * 4
        titles = {".md": en, ".zh.md": zh or en}
        labs.append(Lab(name=name, texts=texts, functions=functions.split(), titles=titles))
    return labs


def labs_named(names: Sequence[str]) -> list[Lab]:
    """Raises ValueError for an unknown name."""
    labs = {lab.name: lab for lab in read_labs()}
    unknown = [name for name in names if name not in labs]
    if unknown:
        known = " ".join(labs)
        raise ValueError(f"there is no lab {unknown[0]}; the labs are {known}")
    return [lab for name, lab in labs.items() if name in names]


def functions_of(labs: Iterable[Lab]) -> set[str]:
    names = set()
    for lab in labs:
        names.update(lab.functions)
    return names


def is_mostly_in(lab: Lab, names: set[str]) -> bool:
    """Whether at least half of a lab's functions have these names."""
    return 2 * len(names.intersection(lab.functions)) >= len(lab.functions)
