# SPDX-License-Identifier: Apache-2.0
"""Turns the input into lines. In a terminal it shows a prompt, and echoes the keys itself, so that
the members' lines can appear above the unfinished command."""

import codecs
import contextlib
import os
import re
import sys
import termios

from lab.base.layout import columns_of, visible, width
from lab.local_cluster.terminal import Terminal

PROMPT = "raft> "
# An escape sequence, or one character.
KEY = re.compile(r"\x1b(?:\[[0-?]*[ -/]*[@-~]|O.)|.", re.S)
INCOMPLETE_KEY = re.compile(r"\x1b(?:\[[0-?]*|O)?\Z")
HISTORY_MOVES = {"\x1b[A": -1, "\x1bOA": -1, "\x1b[B": 1, "\x1bOB": 1}
BACKSPACES = ("\x7f", "\b")
CTRL_D = "\x04"
CTRL_U = "\x15"
CTRL_W = "\x17"
LOCAL_MODES = 3  # the position in the result of tcgetattr()
CONTROL_CHARACTERS = 6


class LineReader:
    """Reads a pipe or a file, or a terminal that does its own editing."""

    def __init__(self) -> None:
        self.decoder = codecs.getincrementaldecoder(sys.getfilesystemencoding())("surrogateescape")
        self.unread = ""
        self.has_ended = False

    def feed(self, data: bytes) -> None:
        """No data means the end of the input."""
        self.unread += self.decoder.decode(data, final=not data)
        if not data:
            self.unread += "\n"
            self.has_ended = True

    def next_line(self) -> str | None:
        if "\n" not in self.unread:
            return None
        line, self.unread = self.unread.split("\n", 1)
        return line

    def close(self) -> None:
        """Leaves the terminal as it was."""


class LineEditor(LineReader):
    """Knows backspace, Ctrl-U, Ctrl-W, Ctrl-D, and the arrows up and down."""

    def __init__(self, terminal: Terminal) -> None:
        super().__init__()
        self.terminal = terminal
        self.modes = termios.tcgetattr(0)
        self.line = ""
        self.history: list[str] = []
        self.position = 0  # in the history; its length stands for a new line

    def take_keyboard(self) -> None:
        """Switches the terminal's own editing off. The shell switches it on after Ctrl-Z."""
        with contextlib.suppress(termios.error):  # the terminal was closed
            modes = termios.tcgetattr(0)
            if modes[LOCAL_MODES] & termios.ICANON and is_in_foreground():
                modes[LOCAL_MODES] &= ~(termios.ICANON | termios.ECHO)
                modes[CONTROL_CHARACTERS][termios.VMIN] = 1
                termios.tcsetattr(0, termios.TCSANOW, modes)

    def close(self) -> None:
        self.terminal.set_last_line("")
        if is_in_foreground():
            with contextlib.suppress(termios.error):
                termios.tcsetattr(0, termios.TCSANOW, self.modes)

    def feed(self, data: bytes) -> None:
        self.unread += self.decoder.decode(data)
        self.has_ended = not data

    def next_line(self) -> str | None:
        self.take_keyboard()
        while not INCOMPLETE_KEY.match(self.unread) and (key := KEY.match(self.unread)):
            self.unread = self.unread[key.end() :]
            if key[0] in ("\n", "\r"):
                return self.finish_line()
            self.edit(key[0])
        self.draw()
        return None

    def finish_line(self) -> str:
        line = self.line
        self.line = ""
        if line.strip():
            self.history.append(line)
        self.position = len(self.history)
        self.terminal.set_last_line("")
        self.terminal.write_line(PROMPT + visible(line))
        return line

    def edit(self, key: str) -> None:
        if key in BACKSPACES:
            self.line = self.line[:-1]
        elif key == CTRL_U:
            self.line = ""
        elif key == CTRL_W:
            self.line = re.sub(r"\S*\s*\Z", "", self.line)
        elif key == CTRL_D and not self.line:
            self.has_ended = True
        elif key in HISTORY_MOVES:
            lines = [*self.history, ""]
            self.position = min(max(self.position + HISTORY_MOVES[key], 0), len(self.history))
            self.line = lines[self.position]
        elif key >= " " or key == "\t":
            self.line += key

    def draw(self) -> None:
        """Shows the end of a long command, because only one row can be erased again."""
        columns = max(columns_of(sys.stdout) - len(PROMPT) - 1, 1)
        shown = visible(self.line)[-columns:]
        while width(shown) > columns:
            shown = shown[1:]
        self.terminal.set_last_line(PROMPT + shown)


def is_in_foreground() -> bool:
    """A job in the background must not change the terminal's modes."""
    try:
        return os.tcgetpgrp(0) == os.getpgrp()
    except OSError:  # not our controlling terminal, so there is no job control
        return True


def reader_for(terminal: Terminal) -> LineReader:
    is_interactive = os.isatty(0) and os.isatty(1) and os.environ.get("TERM") != "dumb"
    if is_interactive and is_in_foreground():
        return LineEditor(terminal)
    return LineReader()
