# SPDX-License-Identifier: Apache-2.0
"""figure2.h in a form that suits both languages.

A Raft never looks inside a command or a snapshot, so it gets only a number: a command's random id,
or a snapshot's index. These are the same on all servers. 0 means none."""

import contextlib
import dataclasses
import random
import signal
from collections.abc import Hashable, Iterable, Iterator
from typing import Any, Protocol

from .events import Fault

SERVERS = 3
HANG_SECONDS = 5

Entry = tuple[int, int]  # term, command
Fields = dict[str, Any]  # the arguments or the reply of a call, by their names in figure2.h


@dataclasses.dataclass(frozen=True)
class State:
    """The persistent state, without the log."""

    current_term: int = 0
    voted_for: int = 0
    last_included_index: int = 0
    last_included_term: int = 0
    snapshot: int = 0


class Missing(Fault):
    """The student has not written this function yet."""

    def __init__(self, function: str) -> None:
        part = "3D" if "snapshot" in function else "3A"
        super().__init__("missing", function, part)


class Host(Protocol):
    """The functions that a Raft calls. They raise Fault if it uses them wrongly."""

    def call(self, kind: str, peer: int, args: Fields, entries: Iterable[Entry]) -> None:
        """`kind` is the handler's name. The entries are read only if the call can be sent."""

    def save(self, state: State, kept: int, entries: list[Entry]) -> None:
        """The log is now the first `kept` entries of the last save, and then `entries`."""

    def apply_command(self, index: int, command: int) -> None: ...

    def apply_snapshot(self, index: int, snapshot: int) -> None: ...


class Raft(Hashable, Protocol):
    """The student's functions. They may raise Missing. A crash in them ends the server."""

    def fresh_copy(self) -> "Raft":
        """The same code, with global variables of its own."""

    def make(self, host: Host, me: int, state: State, log: list[Entry]) -> None: ...

    def tick(self) -> None: ...

    def get_state(self) -> tuple[int, bool]: ...

    def start(self, command: int) -> int | None:
        """Returns: the command's index, or None if the Raft refuses it."""

    def snapshot(self, index: int) -> None: ...

    def handle(self, kind: str, args: Fields) -> Fields: ...

    def answered(self, kind: str, peer: int, args: Fields, reply: Fields) -> None: ...


def random_between(low: int, high: int) -> int:
    if high < low:
        raise Fault("bad-range", low, high)
    return random.randint(low, high)


@contextlib.contextmanager
def watchdog() -> Iterator[None]:
    """Sends SIGALRM each second. A function hangs after HANG_SECONDS of these signals. A pause of
    the process, however long, causes only one."""
    signal.setitimer(signal.ITIMER_REAL, 1, 1)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
