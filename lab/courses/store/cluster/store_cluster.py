# SPDX-License-Identifier: Apache-2.0
"""The members as the prompt sees them: their groups, their settings and their events."""

import contextlib
import ctypes
import socket
import time
from pathlib import Path
from typing import Any

from lab.courses.figure2.cluster import records
from lab.courses.figure2.cluster.compiler import Compiler
from lab.courses.figure2.cluster.events import Fault
from lab.courses.figure2.cluster.student_cluster import StudentCluster
from lab.courses.figure2.cluster.transport import HOST, greeting
from lab.local_cluster.member import NAMES, Member
from lab.local_cluster.terminal import Terminal

from .header import BASIC_PARTS, SHARD_PARTS, SNAPSHOT_PARTS, Config
from .program import first_missing
from .settings import CLERK, CONTROLLER, GROUP_OF, GROUPS, LISTENERS, Settings
from .words import WARNINGS

STATUS_TIMEOUT_SECONDS = 2
# The suffix of a server's folder, by whether it has shards. A group can't read a store's snapshot.
SUFFIXES = {False: ".store", True: ".group"}
HIDDEN_EVENTS = ("connected", "disconnected")  # nine servers have too many


def send_call(port: int, token: str, kind: str, body: object, seconds: float) -> socket.socket:
    """Returns: the connection, for receive_reply(). Raises OSError."""
    connection = socket.create_connection((HOST, port), seconds)
    connection.sendall(greeting(token) + records.encode((kind, 1, body)))
    return connection


def receive_reply(connection: socket.socket) -> Any:
    """None if the member has ended, or does not reply in time."""
    with contextlib.suppress(OSError, ValueError), connection.makefile("rb") as file:
        _, reply = records.read_one(file)
        return reply
    return None


class StoreCluster(StudentCluster):
    """`members` has those that should run. The controller is among them until its task is done."""

    module = f"{__package__}.member"
    warnings = WARNINGS
    can_cut = True

    def __init__(self, sources: list[str], terminal: Terminal, compiler: Compiler) -> None:
        """Raises Fault."""
        super().__init__([], terminal, compiler)
        self.sources = sources
        self.library = ctypes.CDLL(self.compile())  # the prompt calls none of the student's code
        if missing := first_missing(self.library, BASIC_PARTS):
            raise Fault(*missing)
        self.without_shards = first_missing(self.library, SHARD_PARTS)  # the reason, as a message
        self.by_name: dict[str, Member] = {}
        self.main_number = 1  # of main_group()
        self.task = ("", 0)  # of the controller, with the group
        self.last_step_time = 0.0  # of the controller

    @property
    def has_shards(self) -> bool:
        return not self.without_shards

    def open(self, folder: Path, first_port: int) -> None:
        """Makes the members that fit the folder's data. Raises Fault."""
        if any(folder.glob(f"[{NAMES}]{SUFFIXES[False]}")) and self.has_shards:
            self.without_shards = ("data-without-shards",)
        elif any(folder.glob(f"[{NAMES}]{SUFFIXES[True]}")) and not self.has_shards:
            raise Fault("data-with-shards", folder, self.terminal.text(*self.without_shards))

        colours = self.terminal.colours
        for position, name in enumerate([*LISTENERS, CONTROLLER]):
            port = first_port + position if name in LISTENERS else 0
            member = Member(name, self.sources[0], port, folder)
            member.data = member.data.with_suffix(SUFFIXES[self.has_shards])
            member.cut_file.unlink(missing_ok=True)
            self.by_name[name] = member
            like = NAMES[position % len(NAMES)] if GROUP_OF.get(name) else "bold"
            colours[name] = colours[like]

        for number in range(1, len(GROUPS)):
            if number == 1 or any(member.data.exists() for member in self.group(number)):
                self.members += self.group(number)
                self.main_number = number
        self.members.append(self.by_name[CLERK])
        if self.has_shards:
            self.members += [*self.group(0), self.by_name[CONTROLLER]]

    # --- groups ----------------------------------------------------------------------------

    def group(self, number: int) -> list[Member]:
        return [self.by_name[name] for name in GROUPS[number]]

    def group_of(self, member: Member) -> list[Member]:
        return self.group(GROUP_OF[member.name])

    def main_group(self) -> list[Member]:
        return self.group(self.main_number)

    def started_groups(self) -> list[int]:
        return sorted({GROUP_OF[each.name] for each in self.members if each.name in GROUP_OF})

    def is_changing(self) -> bool:
        return self.by_name[CONTROLLER] in self.members

    # --- processes -------------------------------------------------------------------------

    def compile(self) -> str:
        try:
            return self.compiler.library_of(*self.sources)
        except OSError as error:
            raise Fault("does-not-compile", self.sources[0], error) from None

    def code_of(self, member: Member) -> str:
        return self.compile()

    def settings_of(self, member: Member) -> Settings:
        task, task_group = self.task
        return Settings(
            name=member.name,
            ports={name: self.by_name[name].port for name in LISTENERS},
            folder=str(member.data),
            cut_file=str(member.cut_file),
            library=self.code[member],
            token=self.token,
            has_shards=self.has_shards,
            task=task,
            task_group=task_group,
        )

    def start(self, member: Member) -> None:
        if member in self.members:  # a controller may have finished since `restart` has chosen it
            super().start(member)

    def add(self, member: Member) -> None:
        if member not in self.members:
            self.members.append(member)
            self.start(member)

    def end_quietly(self, member: Member) -> None:
        if member.process:
            member.process.kill()
            member.process.wait()
            member.process = None

    def ask(self, member: Member, kind: str) -> Any:
        """None if the member does not reply."""
        if not member.is_active():
            return None
        try:
            with send_call(member.port, self.token, kind, None, STATUS_TIMEOUT_SECONDS) as call:
                return receive_reply(call)
        except OSError:
            return None

    def status_of(self, member: Member) -> tuple[str, list[int]] | None:
        return self.ask(member, "status")

    def posted_config(self) -> Config | None:
        content = self.ask(self.by_name[GROUPS[0]], "config")
        return Config.from_buffer_copy(content) if content else None

    # --- output ----------------------------------------------------------------------------

    def introduce(self) -> None:
        terminal = self.terminal
        terminal.say("with-shards" if self.has_shards else "with-one-group", *self.sources)
        if missing := first_missing(self.library, SNAPSHOT_PARTS):
            terminal.say("no-snapshots", terminal.text(*missing))
        elif not self.has_shards:
            terminal.say("no-shards", terminal.text(*self.without_shards))
        terminal.write_line()

    def show_event(self, member: Member, key: str, *values: str) -> None:
        if key not in HIDDEN_EVENTS:
            super().show_event(member, key, *values)
        if member.name == CONTROLLER:
            self.last_step_time = time.monotonic()
        if key == "is-done":
            self.end_quietly(member)
            self.members.remove(member)
