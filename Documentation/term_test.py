#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Checks term.md: the playground understands each link, make accepts each command's settings, and
the Chinese page has the same links and commands. It builds nothing. The last line is "N passed, M
failed"."""

import pathlib
import re
import shlex
import sys
import tempfile

from transcript import Tally, blocks  # beside this file

ROOT = pathlib.Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT))

from lab.handout import read_course  # noqa: E402
from lab.hunts import choice  # noqa: E402
from lab.questions import compute  # noqa: E402
from lab.questions.sheets import command  # noqa: E402
from lab.runs.missions.catalogue import ORDER  # noqa: E402


def found(pattern, path):
    return re.findall(pattern, (ROOT / path).read_text(encoding="utf-8"), re.M)


def links(page):
    return found(r"`#([^`]+)`", f"Documentation/{page}")


def commands(page):
    return [line for block in blocks(page) for line in block.text]


def check_links(tally):
    page = "lab/pages/playground/page"
    keys = found(r'words\.(?:get|has)\("(\w+)"\)', f"{page}/address.js")
    values = {
        "mission": ORDER,
        "ask": compute.TOPICS,
        "nodes": ("3", "5"),
        "show": found(r'name: "([\w-]+)", key:', f"{page}/demos.js"),
    }
    for link in links("term.md"):
        parts = (part.partition("=") for part in link.split("&"))
        tally.check(
            all(key in keys and value in values.get(key, [""]) for key, _, value in parts),
            f"the playground understands #{link}",
        )


def parse(target, settings):
    """Passes the settings to the target's own parser. Raises ValueError."""
    given = dict(setting.split("=", 1) for setting in settings)
    help_line = "".join(found(rf"^### {target}: (.*)", "lab/lab.mk"))
    if not help_line or set(given) - set(re.findall(r"(\w+)=", help_line)):
        raise ValueError(f"make help says: {help_line}")
    if target == "questions":
        command.parse(settings, command.Source(compute.TOPICS, compute.KINDS, compute.make))
    elif target == "hunts":
        choice.chosen(*(given.get(name, "") for name in ("LEVEL", "TOPICS", "FEATURES")))
    else:
        read_course(given.get("COURSE", ""), given.get("LABS", ""))


def check_commands(tally, names):
    for line in commands("term.md"):
        words = shlex.split(
            line.replace("$SECRET", "20270131").replace("names.txt", shlex.quote(str(names)))
        )
        problems = [
            f"{word} is missing"
            for word in words
            if word.startswith("lab/") and not (ROOT / word).exists()
        ]
        try:
            if words[0] == "make":
                parse(words[1], words[2:])
        except ValueError as error:
            problems.append(str(error))
        tally.check(not problems, line, *problems)


def main():
    tally = Tally("python3 Documentation/term_test.py")
    for read in (links, commands):
        tally.check(
            read("term.md") == read("term.zh.md") != [],
            f"both languages have the same {read.__name__}",
        )
    check_links(tally)
    with tempfile.TemporaryDirectory(prefix="raftlab-term.") as scratch:
        names = pathlib.Path(scratch, "names.txt")
        names.write_text("Ada Lovelace\nAlan Turing\n", encoding="utf-8")
        check_commands(tally, names)
    print(f"{tally.passed} passed, {tally.failed} failed")
    return tally.failed != 0


if __name__ == "__main__":
    sys.exit(main())
