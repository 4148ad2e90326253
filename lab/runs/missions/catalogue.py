# SPDX-License-Identifier: Apache-2.0
"""The missions for the page: the texts of NAME.sim (README.md says in which form), in their order."""

import os
import re
from dataclasses import dataclass, field
from typing import Any

from lab.runs.gallery.scenario import joined

HERE = os.path.dirname(os.path.abspath(__file__))

# As a player meets them: each needs only what those before it have shown.
ORDER = ("new-leader", "first-write", "chosen-leader", "standstill", "split-vote", "two-leaders", "lost-write",
         "unheard", "longer-log", "far-behind", "new-member", "old-news", "figure-8")
BUGS = tuple(f"bug-{number}" for number in range(1, 9))

BEGINS = "10.000 stop\n"  # MISSION_BEGINS in missions.h
HEAD = re.compile(r"# (\w+)(?: (en|zh))?: (.*)")
ONE = ("title", "task", "done")  # what a mission has once; of the others there may be several

Text = dict[str, str]  # by language


class BadMission(Exception):
    """An error in a mission's file."""


@dataclass
class Mission:
    """A file NAME.sim."""

    name: str
    texts: dict[str, list[Text]] = field(default_factory=dict)  # by their keys: title, hint, ...
    code: list[str] = field(default_factory=list)
    mistake: str = ""  # of lab/quality/; "": none
    begin: str = ""    # the run, as far as it is given

    def one(self, key: str) -> Text:
        return self.texts[key][0]


def read_mission(name: str) -> Mission:
    """The mission of that name. BadMission if a text is missing in one language."""
    path = os.path.join(HERE, name + ".sim")
    mission = Mission(name)
    text, lang = {}, ""  # what a line that goes on belongs to
    with open(path, encoding="utf-8") as file:
        for line in file.read().splitlines():
            head = HEAD.fullmatch(line)
            if head and head[2]:
                texts, lang = mission.texts.setdefault(head[1], []), head[2]
                if lang == "en":
                    texts.append({})
                if not texts or lang in texts[-1]:
                    raise BadMission(f"{path}: English comes first, then the same in Chinese: {line}")
                text = texts[-1]
                text[lang] = head[3]
            elif head and head[1] == "code":
                mission.code.append(head[3])
            elif head and head[1] == "mistake":
                mission.mistake = head[3]
            elif line.startswith("#     ") and text:
                text[lang] = joined(lang, text[lang], line[1:].strip())
            elif line and not line.startswith("#"):
                mission.begin += line + "\n"
    check(path, mission)
    mission.begin = f"# mission {name}\n{mission.begin}{BEGINS}"
    return mission


def check(path: str, mission: Mission) -> None:
    """BadMission if something is missing."""
    for key in (*ONE, "hint", "read"):
        if key not in mission.texts or (key in ONE and len(mission.texts[key]) > 1):
            raise BadMission(f"{path}: no {key}, or several")
    for texts in mission.texts.values():
        for text in texts:
            if set(text) != {"en", "zh"}:
                raise BadMission(f"{path}: in one language only: {text}")


def line_of(code: str, source: str) -> int:
    """Where a function of raft.c, or a step of the lab, begins in source; 0: nowhere."""
    step = re.search(rf"^[ \t]*/\* RaftLab {re.escape(code)}:", source, re.M)
    function = re.search(rf"^\w[\w *]*\b{re.escape(code)}\([^;]*?\)\s*\{{", source, re.M)
    found = step or function
    return source.count("\n", 0, found.start()) + 1 if found else 0


def to_read(mission: Mission, source: str) -> list[dict[str, Any]]:
    """Where else it stands: in the paper, and in the raft.c of that text, with its line there."""
    found: list[dict[str, Any]] = [*mission.texts["read"]]
    for code in mission.code:
        line = line_of(code, source)
        name = ("raft/raft.c" + f":{line}" * (line > 0), code if " " in code else code + "()")
        found.append({"en": ", ".join(name), "zh": "，".join(name), **({"line": line} if line else {})})
    return found


def question(mission: Mission) -> dict[str, Any]:
    """The texts that the page gets before the mission is solved."""
    shown = {"name": mission.name, "title": mission.one("title"), "task": mission.one("task"),
             "hints": mission.texts["hint"], "begin": mission.begin}
    return shown | ({"stages": mission.texts["stage"]} if "stage" in mission.texts else {})


def answer(mission: Mission, source: str) -> dict[str, Any]:
    """And behind it."""
    return {"done": mission.one("done"), "read": to_read(mission, source)}
