# SPDX-License-Identifier: Apache-2.0
"""Suggests the next commands to a student. They work as printed, from the current directory."""

import os
import shlex

from lab.base.container import second_shell
from lab.base.description import clone_of_handout
from lab.base.layout import GLUE, wrap
from lab.base.words import say
from lab.grader import courses, handed_out
from lab.grader.steps import TOP

OWN_PREFIX = "my-"  # of the folders that get no name from the user; .gitignore has it, too

Offer = tuple[str, str]  # a command, and its description


def path(name: str) -> str:
    """The path of a file of the tree, from the current directory."""
    here = os.path.relpath(os.getcwd(), TOP)
    if here == "raft" and name == "raftLab_test.sh":  # raft/ has its own copy of the script
        here = "."
    if here.startswith(".."):
        return shlex.quote(os.path.join(TOP, name))
    return shlex.quote(os.path.join(os.path.relpath(".", here), name))


def ask(what: str) -> str:
    """The command that asks a question. No line is broken within it."""
    script = path("raftLab_test.sh")
    return f"{script} ask {what}".strip().replace(" ", GLUE)


def put() -> str:
    """The command that writes a key. No line is broken within it."""
    return (path("bin/etcdctl") + " put hello raft").replace(" ", GLUE)


def make(goal: str) -> str:
    folder = path("").rstrip("/")
    return f"make {goal}" if folder == "." else f"make -C {folder} {goal}"


def offer(lang: str, words: str, key: str) -> Offer:
    """A command of raftLab_test.sh. key: that of its description."""
    return f"{path('raftLab_test.sh')} {words}", say(lang, key)


def server(lang: str) -> Offer:
    return f"{path('build.sh')} && {path('bin/etcd')}", say(lang, "see-server", put=put())


def after_blanks(lang: str) -> list[Offer]:
    return [
        server(lang),
        (make("cluster"), say(lang, "see-three-nodes")),
        offer(lang, "gdb cluster", "see-gdb-cluster"),
    ]


def finished(lang: str, columns: int, offers: list[Offer], key: str = "well-done") -> list[str]:
    """Congratulations for a student who has finished, the offers, and the next course."""
    lab = path("raftLab_test.sh")
    see = list(offers)
    if course := courses.ALL[courses.of_tree()].next:
        what = say(lang, "see-course")
        if clone_of_handout():
            see.append((f"{lab} start {course}", what))
        else:
            what += say(lang, "see-course-elsewhere")
            see.append((f"./raftLab_test.sh start {course}", what))
    return _commands(say(lang, key), see, columns) + second_shell(lang)


def solutions(lang: str, columns: int, course: str) -> list[str]:
    """The lines to print after a pass in the tree that has the solutions."""
    own = OWN_PREFIX + course
    if os.path.exists(os.path.join(TOP, own, handed_out.HANDOUT)):
        # After `cd` in the same line, VS Code would look for the report's files in the old folder.
        check = f"cd {path(own)}\n./raftLab_test.sh"
        return _commands(say(lang, "solutions-own"), [(check, say(lang, "see-own"))], columns)
    start = path("raftLab_test.sh") + " start"
    return _commands(say(lang, "solutions"), [(start, say(lang, "see-start"))], columns)


def _commands(text: str, commands: list[Offer], columns: int) -> list[str]:
    indent = " " * 8
    lines = wrap(text, columns) + [""]
    for command, what in commands:
        lines += ["    " + line for line in command.splitlines()]
        lines += [indent + line for line in wrap(what, columns - len(indent))]
    return lines + [""]
