# SPDX-License-Identifier: Apache-2.0
"""A scenario: a schedule whose comments say what it shows.

At the head of the file:

    # title en: An election
    # title zh: 一次选举
    # about en: what to look at;
    #     a line that goes on is indented

and between the actions:

    # Node 2 becomes a candidate.              a line of the story ...
    # zh: 节点 2 成为 candidate。               ... and the same in Chinese
    # now: 2 role C, term 2                    what holds at this place (checks.py)
    # open                                     the page opens behind the action above

A line of the story with a `now` behind it tells of the action above, any other one of
the action below."""

import os
import re

HERE = os.path.dirname(os.path.abspath(__file__))

# As they stand in the gallery.
ORDER = ("election", "split-vote", "partition", "figure-7", "figure-8-d", "figure-8-e", "snapshot", "joint", "transfer",
         "disruption", "pre-vote", "read-index", "async", "learner")


class BadScenario(Exception):
    """An error in a scenario's file."""


class Note:
    """A line of the story: before which action it stands, and whether it tells of the one above."""

    def __init__(self, place):
        self.place, self.looks_back = place, False
        self.text = {"en": "", "zh": ""}


def joined(lang, text, more):
    """Lines that belong together. In Chinese a blank stands only between a character and a Latin word."""
    if not text or not more:
        return text + more
    ends = "".join("a" if c.isascii() else "z" if "\u4e00" <= c <= "\u9fff" else "," for c in (text[-1], more[0]))
    return text + (" " if lang == "en" or ends in ("aa", "az", "za") else "") + more


class Scenario:
    def __init__(self, name):
        self.name = name
        self.path = os.path.join(HERE, name + ".sim")
        self.title, self.about = {}, {}
        self.actions = []   # as they are written, without their times
        self.notes = []
        self.open = 0       # actions before the moment at which the page opens
        self.checks = []    # (actions before it, line in the file, text)
        with open(self.path, encoding="utf-8") as file:
            self._read(file.read().splitlines())
        for lang in ("en", "zh"):
            if not self.title.get(lang) or not self.about.get(lang):
                raise BadScenario(f"{self.path}: no title or no paragraph in {lang}")
        for note in self.notes:
            if not note.text["en"] or not note.text["zh"]:
                raise BadScenario(f"{self.path}: in one language only: {note.text['en'] or note.text['zh']}")

    def _read(self, lines):
        texts, key, note = None, None, None  # what a comment that goes on belongs to
        for number, line in enumerate(lines, 1):
            comment = re.fullmatch(r"#( ?)(.*)", line)
            if not comment or not comment[2]:
                if line and not line.startswith(("#", "set ")):
                    self.actions.append(re.sub(r"^[\d.]+ ", "", line))
                texts, key, note = None, None, None
                continue
            text = comment[2]
            head = re.fullmatch(r"(title|about) (en|zh): (.*)", text)
            if head:
                texts, key = (self.title if head[1] == "title" else self.about), head[2]
                texts[key] = head[3]
            elif text.startswith("SPDX-"):
                continue
            elif text == "open":
                self.open = len(self.actions)
                texts, key = None, None
            elif text.startswith("now: "):
                self.checks.append((len(self.actions), number, text[5:]))
                if note:
                    note.looks_back = True
                texts, key = None, None
            elif text.startswith("zh: ") and note:
                texts, key = note.text, "zh"
                note.text["zh"] = text[4:]
            elif texts is not None and (text.startswith("    ") or texts is getattr(note, "text", None)):
                texts[key] = joined(key, texts[key], text.strip())
            else:
                note = Note(len(self.actions))
                self.notes.append(note)
                texts, key = note.text, "en"
                note.text["en"] = text
