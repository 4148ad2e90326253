# SPDX-License-Identifier: Apache-2.0
"""Prints the hints for a failure's topics (lab/tester/topics.h), or the list of symptoms."""

import json
from collections.abc import Mapping
from pathlib import Path

from lab.base.layout import wrap
from lab.student.command_line import Table

COLUMNS = 80
LAST_LEVEL = 3


def _print(text: str, indent: str = "") -> None:
    for line in wrap(text, COLUMNS - len(indent)):
        print(indent + line)


class Hints:
    def __init__(self, path: Path, words: Table) -> None:
        """path: a file of hint_files() in lab/handout/whole_file.py."""
        table = json.loads(path.read_text(encoding="utf-8"))
        self.symptoms: list[list[str]] = table["symptoms"]
        self.topics: dict[str, list[str]] = table["topics"]
        self.words = words

    def show_list(self, parts: set[str]) -> None:
        for its_parts, symptom, questions in self.symptoms:
            if parts.intersection(its_parts.split()):
                _print(symptom + ":")
                _print(questions, "    ")

    def show_level(self, failure: Mapping[str, str], level: int) -> None:
        """A failure whose first topic has no hints gets the list of its part."""
        part = failure["Part"]
        topics = failure["Topics"].split("; ")
        if topics[0] not in self.topics:
            _print(self.words.text("hint-none", failure["Test"]) + "\n")
            self.show_list({part})
            return

        _print(self.words.text(f"hint-head-{level}", failure["Test"]) + "\n")
        for topic in topics:
            if topic in self.topics:
                _print(self.topics[topic][level - 1] + "\n")
        if level < LAST_LEVEL:
            print(self.words.text("hint-next", f"{part} {level + 1}"))
        else:
            print(self.words.text("hint-last"))
