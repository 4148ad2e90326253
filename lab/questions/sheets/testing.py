# SPDX-License-Identifier: Apache-2.0
"""For tests: questions that cost no time to make, with texts that need escaping, and a way to run
the command."""

import contextlib
import io
import tempfile
import unittest
from pathlib import Path

from lab.base import testing
from lab.questions.question import FollowUp, Log, Option, Question, Words
from lab.questions.sheets.command import Source, main

NASTY = "<b> & \"x\" 'y' ]]> &amp;"


def words(text: str) -> Words:
    return {"en": f"{text} {NASTY}", "zh": f"中文 {text} {NASTY}"}


TOPICS = {
    topic: words(f"{topic} / title")
    for topic in "votes terms matching commit restarts reads members".split()
}
KINDS = {f"{topic}-{letter}": topic for topic in TOPICS for letter in "abcd"}


def example(kind: str, seed: int) -> Question:
    """The right option is the only one whose text begins with "right"."""
    count = 3 + seed % 2
    options = [
        Option(
            words(f"{'right' if at == seed % count else 'wrong'} {at}"),
            at == seed % count,
            words(f"because {at}"),
            [] if at == seed % count else [f"mistake-{at}"],
        )
        for at in range(count)
    ]
    logs = [
        Log(words("node 1"), 1, [1, 1, 2]),
        Log(words("node 2"), 3, [2, 4]),
        Log(words("node 3"), 1, []),
    ]
    return Question(
        kind,
        seed,
        KINDS[kind],
        [words(f"situation {kind}-{seed}")],
        logs,
        words("ask"),
        options,
        [words("event")],
        "",
        0,
        [words("convention"), words(f"custom of {KINDS[kind]}")],
        FollowUp(words(f"and if {kind}-{seed}"), words(f"then {kind}-{seed}")),
    )


SOURCE = Source(TOPICS, KINDS, lambda wanted: [example(*one) for one in wanted])


class Case(unittest.TestCase):
    """Each test has a folder with the list of a class."""

    def setUp(self) -> None:
        self.top = Path(testing.enter(self, tempfile.TemporaryDirectory()))
        self.out = self.top / "out"
        self.enrol("Ada", "Bo")

    def enrol(self, *names: str) -> None:
        (self.top / "names.txt").write_text("\n".join(names), encoding="utf-8")

    def make(self, *settings: str, status: int = 0) -> str:
        """Runs the command, and returns what it printed."""
        with (
            contextlib.redirect_stdout(io.StringIO()) as printed,
            contextlib.redirect_stderr(printed),
        ):
            result = main([f"CLASS={self.top / 'names.txt'}", f"OUT={self.out}", *settings], SOURCE)
        self.assertEqual(result, status, printed.getvalue())
        return printed.getvalue()

    def files(self) -> dict[str, bytes]:
        return {
            str(path.relative_to(self.out)): path.read_bytes()
            for path in self.out.rglob("*")
            if path.is_file()
        }
