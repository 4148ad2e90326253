# SPDX-License-Identifier: Apache-2.0
"""For tests: cheap questions whose texts need escaping, and a way to run the command."""

import contextlib
import io
import tempfile
import unittest
from itertools import product
from pathlib import Path
from unittest import mock

from lab.base import testing
from lab.questions.question import FollowUp, Log, Option, Question, Words
from lab.questions.sheets import settings as quiz_settings
from lab.questions.sheets.command import main
from lab.questions.sheets.settings import Source

NASTY = "<b> & \"x\" 'y' ]]> &amp;"


def words(text: str) -> Words:
    return {"en": f"{text} {NASTY}", "zh": f"中文 {text} {NASTY}"}


TOPICS = {
    topic: words(f"{topic} / title")
    for topic in ["votes", "terms", "matching", "commit", "restarts", "reads", "members"]
}
KINDS = {f"{topic}-{letter}": topic for topic, letter in product(TOPICS, "abcd")}


def example_option(at: int, is_right: bool) -> Option:
    reason = words(f"because {at}")
    if is_right:
        return Option(words(f"right {at}"), is_right, reason)
    return Option(words(f"wrong {at}"), is_right, reason, mistakes=[f"mistake-{at}"])


def example(kind: str, seed: int) -> Question:
    """The right option is the only one whose text begins with "right"."""
    count = 3 + seed % 2
    right = seed % count
    options = [example_option(at, at == right) for at in range(count)]
    logs = [
        Log(words("node 1"), 1, [1, 1, 2]),
        Log(words("node 2"), 3, [2, 4]),
        Log(words("node 3"), 1, []),
    ]
    return Question(
        kind=kind,
        seed=seed,
        topic=KINDS[kind],
        situation=[words(f"situation {kind}-{seed}")],
        logs=logs,
        ask=words("ask"),
        options=options,
        explanation=[words("event")],
        run="",
        setup_actions=0,
        conventions=[words("convention"), words(f"custom of {KINDS[kind]}")],
        follow_up=FollowUp(words(f"and if {kind}-{seed}"), words(f"then {kind}-{seed}")),
    )


SOURCE = Source(TOPICS, KINDS, lambda wanted: [example(*one) for one in wanted])


class Case(unittest.TestCase):
    """Each test has a folder with the list of a class."""

    def setUp(self) -> None:
        self.top = Path(testing.enter(self, tempfile.TemporaryDirectory()))
        self.out = self.top / "out"
        self.enrol("Ada", "Bo")
        fixed = mock.patch.object(quiz_settings, "random_digits", return_value="123456789123")
        self.digits = testing.enter(self, fixed)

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
