# SPDX-License-Identifier: Apache-2.0
"""The wrong and right rules of a course's answers/, in the format of lab/mutants/entries.py. An
entry's text is the body of the function that its field `rule` names. It also has the field `wrong`
or `right`."""

import functools
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from lab.base.toolchain import native
from lab.grader.decisions import build, sources
from lab.grader.decisions.check import Checker, Result
from lab.grader.decisions.program import Program
from lab.grader.decisions.rule_set import RuleSet
from lab.grader.decisions.table import Rule
from lab.mutants.entries import read_folder

INCLUDES = "#include <stdio.h>\n#include <stdlib.h>\n"


@dataclass(frozen=True)
class Answer:
    name: str
    rule: Rule
    body: str
    is_wrong: bool


def with_body(text: str, rule: Rule, body: str) -> str:
    """A file in which one rule has another body."""
    head = rule.definition(text)
    assert head, f"there is no {rule.name}"
    end = text.index("\n}\n", head.end())
    lines = "".join(f"\n\t{line}" for line in body.strip("\n").split("\n"))
    return text[: head.end()] + lines + text[end:]


class Bank:
    def __init__(self, rule_set: RuleSet) -> None:
        self.rule_set = rule_set
        self.solution = rule_set.read(rule_set.file)

    def answers(self, folder: Path | None = None) -> list[Answer]:
        rules = {rule.name: rule for rule in self.rule_set.rules}
        found = []
        for entry in read_folder(folder or self.rule_set.path / "answers"):
            is_wrong = "wrong" in entry.fields
            found.append(Answer(entry.name, rules[entry.fields["rule"]], entry.text, is_wrong))
        return found

    def solution_with(self, number: int, body: str) -> str:
        return with_body(self.solution, self.rule_set.rules[number - 1], body)

    def text_of(self, answer: Answer) -> str:
        return INCLUDES + self.solution_with(answer.rule.number, answer.body)

    @functools.cached_property
    def nodes(self) -> Path:
        files = sources.of_checker(self.rule_set)
        return build.checker_base(files, native.BUILT / self.rule_set.name, lambda: None)

    @contextmanager
    def checker_of(self, text: str, lang: str = "en") -> Iterator[Checker]:
        with tempfile.TemporaryDirectory(prefix="raftlab.") as scratch:
            program = Program(self.rule_set, text.encode(), self.nodes, Path(scratch), lang)
            yield Checker(program, lang)

    def result_for(self, answer: Answer, lang: str = "en") -> Result:
        with self.checker_of(self.text_of(answer), lang) as checker:
            return checker.check(answer.rule)
