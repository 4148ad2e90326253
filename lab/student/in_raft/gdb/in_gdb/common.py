# SPDX-License-Identifier: Apache-2.0
"""The parts that `gdb server` and `gdb cluster` share: messages, breakpoints and commands.
$RAFTLAB_GDB has the settings and the messages, as JSON."""

import json
import os
import shlex
from collections.abc import Callable
from typing import Any

import gdb

from lab.base.layout import wrap

SETTINGS = json.loads(os.environ["RAFTLAB_GDB"])
NAMES_SHOWN = 10


def say(key: str, **names: Any) -> str:
    """The message "gdb-" + key of lab/base/words/debugging.py, wrapped for the terminal."""
    text = SETTINGS["words"][key].format(**names)
    return "\n".join(wrap(text, SETTINGS["columns"]))


def listed(names: list[str]) -> str:
    shown = names[:NAMES_SHOWN]
    if len(names) > NAMES_SHOWN:
        shown.append("...")
    return ", ".join(shown)


def answer_text(answer: dict[str, Any]) -> str:
    """The result of Request.answer(), in the words of etcdctl."""
    if "error" in answer:
        return say("node-failed", reason=answer["error"])
    return "\n".join(answer["lines"]) or say("node-no-key")


def is_idle(server: gdb.Value) -> bool:
    """Whether a struct etcdserver admits clients, and has applied all of its log."""
    if not server["logged_ready"]:
        return False
    log = server["raft"]["node"]["raft"]["raft_log"]
    if int(log["unstable"]["entries"]["len"]) != 0:
        return False
    last_index = int(log["unstable"]["offset"]) - 1
    return int(log["applied"]) == last_index


class Blank(gdb.Breakpoint):
    """The breakpoint of a blank. It stops once, until it is armed again.

    applies: tells whether it may stop now."""

    def __init__(self, name: str, place: str, applies: Callable[[], bool]) -> None:
        super().__init__(place)
        self.name = name
        self.applies = applies
        self.armed = True

    def stop(self) -> bool:
        if not self.armed or not self.applies():
            return False
        self.armed = False
        return True


def break_in_blanks(applies: Callable[[], bool] = lambda: True) -> list[Blank]:
    """Sets a breakpoint in each chosen blank, if its file is part of the server."""
    blanks = []
    for blank in SETTINGS["places"]:
        place = f"{blank['file']}:{blank['first']}"
        try:
            gdb.decode_line(place)
        except gdb.error:
            continue
        blanks.append(Blank(blank["name"], place, applies))
    return blanks


class Hook(gdb.Breakpoint):
    """A hidden breakpoint that calls a function, and stops without a message if the function
    returns True. At the end of a `with` block, the hook is deleted."""

    def __init__(self, place: str, handler: Callable[[], bool]) -> None:
        super().__init__(place, internal=True)
        self.silent = True
        self.handler = handler

    def stop(self) -> bool:
        return bool(self.handler())

    def __enter__(self) -> "Hook":
        return self

    def __exit__(self, *_error: object) -> None:
        self.delete()


class Command(gdb.Command):
    """A command that passes its words to a function.

    usage: such as "put KEY VALUE [MEMBER]". The words in lower case are the command's name.
    repeats: whether an empty line runs the command again."""

    def __init__(
        self, usage: str, text: str, function: Callable[..., None], repeats: bool = False
    ) -> None:
        self.__doc__ = f"{text}\nUsage: {usage}"  # for `help`
        words = usage.split()
        name = " ".join(word for word in words if word.islower())
        super().__init__(name, gdb.COMMAND_RUNNING, gdb.COMPLETE_NONE)
        self.parameters = [word for word in words if word.isupper()]
        self.usage = usage
        self.function = function
        self.repeats = repeats

    def invoke(self, argument: str, _from_tty: bool) -> None:
        if not self.repeats:
            self.dont_repeat()
        try:
            args = shlex.split(argument)
        except ValueError:
            raise self.usage_error() from None
        required = [word for word in self.parameters if not word.startswith("[")]
        if not len(required) <= len(args) <= len(self.parameters):
            raise self.usage_error()
        self.function(*args)

    def usage_error(self) -> gdb.GdbError:
        key = "node-usage" if "KEY" in self.parameters else "cluster-usage"
        return gdb.GdbError(say(key, usage=self.usage))


def keep_quiet() -> None:
    for setting in ("print thread-events off", "pagination off", "confirm off"):
        gdb.execute("set " + setting)
