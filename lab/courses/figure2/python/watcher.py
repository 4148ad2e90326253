# SPDX-License-Identifier: Apache-2.0
"""Traces the last events of a failed run, to find the line that changes each variable.

The changes go to the transcript (lab/tester/transcript.h)."""

import collections
import re
import sys
from types import FrameType
from typing import Any

import words
from loops import Stack
from values import Description
from variables import Event, Variable, Variables, is_data, rows_of

# A comparison takes far longer than a line. So it is left out between two lines that have both
# run so often in this event.
MAX_HITS = 8
MAX_BYTES = 3900  # a verdict has a fixed size
MAX_FRAMES = 4  # whose local variables are shown
TIMER_NAME = re.compile("timer|timeout|deadline|elapsed", re.I)  # not each changes in each tick


class Call:
    """One call to a method of a server."""

    def __init__(self, watcher: "Watcher", server: int, event: Event) -> None:
        self.watcher = watcher
        self.server = server
        self.event = event
        self.frames: list[FrameType] = []  # the student's, the outermost first
        self.returned: Stack = []  # the method's own frame, after its end
        self.hits: dict[int, int] = collections.defaultdict(int)  # by line, in order
        self.uncompared: set[int] = set()  # the lines that have run since the last comparison
        self.is_in_loop = False
        self.has_effect = event.method != "tick"

    def trace_call(self, frame: FrameType, _kind: str, _argument: object) -> Any:
        if frame.f_code.co_filename != self.watcher.path:
            return None
        self.watcher.find_new_server(self.server, frame)
        self.frames.append(frame)
        return self.trace_line

    def trace_line(self, frame: FrameType, kind: str, _argument: object) -> Any:
        if kind == "line":
            self.begin_line(frame.f_lineno)
        elif kind == "return":
            self.frames.pop()
            if self.frames:
                self.begin_line(self.frames[-1].f_lineno)  # it may assign the result
            if frame.f_code.co_name == self.event.method:
                self.returned = [(frame, frame.f_lineno)]
        return self.trace_line

    def begin_line(self, line: int) -> None:
        self.hits[line] += 1
        is_frequent = self.hits[line] > MAX_HITS
        stays_in_loop = is_frequent and self.is_in_loop
        if not stays_in_loop:
            self.compare()
        self.is_in_loop = is_frequent
        self.uncompared.add(line)

    def compare(self) -> None:
        variables = self.watcher.servers.get(self.server)
        changed = variables.update(self.event) if variables else []
        for variable in changed:
            if len(self.uncompared) == 1:
                (variable.line,) = self.uncompared
            elif variable.line not in self.uncompared:  # or else a loop has repeated that line
                variable.line = 0
            self.write_change(variable)
        self.uncompared.clear()

    def write_change(self, variable: Variable) -> None:
        if self.event.method == "tick" and self.watcher.is_timer(self.server, variable):
            return
        self.has_effect = True
        self.watcher.natives.effect(variable.describe(None))

    def write_lines(self) -> None:
        if self.has_effect and self.hits:
            self.watcher.natives.effect(words.say("ran", lines=_ranges_text(list(self.hits))))


class Watcher:
    def __init__(self, path: str, natives: Any) -> None:
        self.path = path
        self.natives = natives
        self.servers: dict[int, Variables] = {}
        self.call = Call(self, 0, Event(0, ""))  # the current one, or else the last
        self.is_running = False
        self.has_ended = False
        self.stopped_in: Stack = []  # after an exception, or in an endless loop
        self.ticks: dict[int, int] = collections.defaultdict(int)  # by server
        self.last_ticks: dict[tuple[int, str, int], int] = {}  # by server, variable and line
        self.timers: set[tuple[int, str, int]] = set()

    def add_server(self, server: int, raft: object, module: dict[str, Any]) -> None:
        if server not in self.servers:
            self.servers[server] = Variables(raft, module)

    def find_new_server(self, server: int, frame: FrameType) -> None:
        """A server that starts has no object until its __init__() begins."""
        code = frame.f_code
        if server in self.servers or not code.co_argcount:
            return
        first = frame.f_locals.get(code.co_varnames[0])
        if type(first) is frame.f_globals.get("Raft"):
            self.add_server(server, first, frame.f_globals)

    def is_timer(self, server: int, variable: Variable) -> bool:
        """Whether the same line has changed this variable in two ticks in a row."""
        key = (server, variable.name, variable.line)
        if self.last_ticks.get(key) == self.ticks[server] - 1:
            self.timers.add(key)
        self.last_ticks[key] = self.ticks[server]
        return key in self.timers

    def run(self, name: str, server: int, method: Any, *arguments: object) -> object:
        """Calls a method of a server, or its class."""
        if self.has_ended:
            return method(*arguments)
        if name == "__init__":
            self.servers.pop(server, None)
        if name == "tick":
            self.ticks[server] += 1
        self.call = Call(self, server, Event(self.call.event.number + 1, name))
        self.is_running = True
        sys.settrace(self.call.trace_call)
        try:
            return method(*arguments)
        finally:
            self._end_call()

    def _end_call(self) -> None:
        sys.settrace(None)
        if self.is_running:
            self.is_running = False
            self.call.compare()
            self.call.write_lines()

    def describe(self, server: int, is_about_event: bool) -> str:
        """Ends the tracing. Returns: the rows for the screen, the most useful first."""
        self._end_call()
        self.has_ended = True
        self._write_all()
        if server not in self.servers:
            return ""
        rows = self._rows(server, is_about_event and self.call.server == server)
        text = "\n  ".join([words.say("variables", server=server), *rows])
        return text.encode(errors="replace")[:MAX_BYTES].decode(errors="ignore")

    def _rows(self, server: int, is_about_event: bool) -> list[str]:
        variables = self.servers[server]
        timers = {name for _, name, _ in self.timers}
        timers.update(filter(TIMER_NAME.search, variables.by_name))
        event = self.call.event if is_about_event else None
        fields = variables.rows(event, timers)
        last = variables.timer_rows(event, timers)
        if not is_about_event:
            return fields + last

        running = [(frame, frame.f_lineno) for frame in self.call.frames]
        frames, messages = self._local_rows(self.stopped_in or running or self.call.returned)
        if self.stopped_in:  # the failed line has probably used a local variable
            return frames + fields + messages + last
        return fields + frames + messages + last

    def _write_all(self) -> None:
        for server, variables in sorted(self.servers.items()):
            self.natives.action(words.say("variables", server=server))
            for row in variables.rows(None, set()):
                self.natives.action(f"  {row}")

    def _local_rows(self, stack: Stack) -> tuple[list[str], list[str]]:
        """Returns: the rows of the frames, and those of the messages in them."""
        if len(stack) > MAX_FRAMES:
            stack = [stack[0], *stack[1 - MAX_FRAMES :]]
        shown = set(map(id, self.servers[self.call.server].holders))
        rows = []
        messages = []
        for frame, line in stack:
            texts = []
            for name, value in frame.f_locals.items():
                is_ours = type(value).__module__ == "raftlab"
                is_shown_once = is_ours or name == "self"
                is_repeated = is_shown_once and id(value) in shown
                shown.add(id(value))
                if is_repeated or not is_data(value):
                    continue
                if is_ours and type(value).__name__.endswith(("Args", "Reply")):
                    messages += _message_rows(name, value)
                else:
                    texts.append(f"{name}={Description(value).text}")
            place = words.say("in-function", name=frame.f_code.co_name, line=line)
            rows += rows_of(place, texts) if texts else [place]
        return rows, messages


def _message_rows(name: str, message: object) -> list[str]:
    text = Description(message).text.removeprefix(type(message).__name__)
    return rows_of(name, re.split(r", (?=\w+=)", text[1:-1]))


def _ranges_text(lines: list[int]) -> str:
    """Such as "7-9 3"."""
    ranges: list[list[int]] = []
    for line in filter(None, lines):  # a jump may have no line
        if ranges and ranges[-1][1] == line - 1:
            ranges[-1][1] = line
        else:
            ranges.append([line, line])
    return " ".join(str(first) if first == last else f"{first}-{last}" for first, last in ranges)
