# SPDX-License-Identifier: Apache-2.0
"""Prints the cluster's messages in one language, with colours, and wrapped between words."""

import os
import sys

from lab.base.layout import columns_of, wrap
from lab.local_cluster.words import TRANSLATIONS, WORDS

COLOURS = {"a": "36", "b": "33", "c": "35", "warn": "31", "dim": "2", "bold": "1"}
ERASE_LINE = "\r\x1b[K"


class Terminal:
    """The output. The terminal may be closed before the members have stopped."""

    def __init__(self, lang: str, words: dict[str, tuple[str, str]] = WORDS) -> None:
        self.lang = lang
        self.words = words
        self.coloured = sys.stdout.isatty() and "NO_COLOR" not in os.environ
        self.colours = dict(COLOURS)  # a cluster with more members adds their names
        self.closed = False
        self.terminals = [fd for fd in (0, 1) if os.isatty(fd)]
        self.last_line = ""  # the prompt and the unfinished command, below all other output

    def is_gone(self) -> bool:
        """SIGHUP may reach only make, which waits for us."""
        if not all(os.isatty(fd) for fd in self.terminals):
            self.closed = True
        return self.closed

    def paint(self, text: str, colour: str) -> str:
        if not self.coloured or not colour:
            return text
        begin = f"\x1b[{self.colours[colour]}m"
        end = "\x1b[0m"
        return begin + text.replace(end, end + begin) + end

    def write(self, text: str) -> None:
        if self.closed:
            return
        try:
            print(text, end="", flush=True)
        except OSError:
            self.closed = True

    def write_line(self, text: str = "") -> None:
        erase = ERASE_LINE if self.last_line else ""
        self.write(f"{erase}{text}\n{self.last_line}")

    def set_last_line(self, text: str) -> None:
        if text != self.last_line:
            self.last_line = text
            self.write(ERASE_LINE + text)

    def text(self, key: str, *values: object) -> str:
        return self.words[key][self.lang == "zh"].format(*values)

    def translated(self, message: str) -> str:
        """An English message of a server or of the system, in Chinese if it is a known one."""
        if self.lang == "zh":
            for english, chinese in TRANSLATIONS.items():
                if english in message:
                    return chinese
        return message

    def say(self, key: str, *values: object, colour: str = "") -> None:
        for line in wrap(self.text(key, *values), columns_of(sys.stdout)):
            self.write_line(self.paint(line, colour))

    def report(self, name: str, text: str, colour: str = "") -> None:
        """Prints a text after the name of a member."""
        prefix = f"{name} | "
        for line in wrap(text, columns_of(sys.stdout) - len(prefix)):
            self.write_line(self.paint(prefix, name) + self.paint(line, colour))
