# SPDX-License-Identifier: Apache-2.0
"""The commands that differ from those of lab/local_cluster/: put, get, join, leave and status."""

import os
import re
import select
import sys
import time

from lab.base.layout import pad
from lab.local_cluster.kv_request import TIMEOUT_SECONDS
from lab.local_cluster.member import Member
from lab.local_cluster.prompt import Prompt

from . import header
from .header import GET, NO_KEY, OK, PUT, SHARDS, Config, Reply, Request
from .program import shown
from .settings import CLERK, CONTROLLER, GROUP_OF, GROUPS
from .store_cluster import StoreCluster, receive_reply, send_call

SHARD_GROUPS = range(1, len(GROUPS))
PUT_FAILURES = {NO_KEY: "put-no-key", header.WRONG_VERSION: "wrong-version", header.MAYBE: "maybe"}
LABEL_COLUMNS = 16  # in the drawing of the shards


class Refusal(Exception):
    """Ends a command. The arguments are a key of words.py, and its values."""


def encoded(text: str, sizes: range, refusal: str) -> bytes:
    content = os.fsencode(text)
    if len(content) not in sizes:
        raise Refusal(refusal, sizes[-1], len(content))
    if b"\0" in content:
        raise Refusal("zero-byte")
    return content


def key_of(text: str) -> bytes:
    return encoded(text, range(1, header.KEY_MAX_BYTES + 1), "key-size")


def version_of(text: str) -> int:
    if not re.fullmatch("[0-9]{1,10}", text) or int(text) > header.VERSION_MAX:
        raise Refusal("bad-version", header.VERSION_MAX)
    return int(text)


def group_of(text: str) -> int:
    if text not in map(str, SHARD_GROUPS):
        raise Refusal("no-group", SHARD_GROUPS[-1])
    return int(text)


class StorePrompt(Prompt):
    cluster: StoreCluster

    def run(self, word: str, args: list[str]) -> None:
        self.cluster.poll()
        try:
            if word == "put" and len(args) in (2, 3):
                self.put(*args)
            elif word == "get" and args:
                self.get([key_of(each) for each in args])
            elif word == "join" and len(args) <= 1:
                self.join(*args)
            elif word == "leave" and len(args) <= 1:
                self.leave(*args)
            else:
                super().run(word, args)
        except Refusal as refusal:
            self.terminal.say(*refusal.args)

    # --- faults ----------------------------------------------------------------------------

    def choose_members(self, command: str, name: str = "") -> list[Member]:
        """The number of a group stands for its leader. A repair applies to all of its servers."""
        cluster = self.cluster
        is_repair = command in ("restart", "resume", "heal")
        if not name and not is_repair:
            name = str(cluster.main_number)
        if name == CONTROLLER and not cluster.is_changing():
            raise Refusal("no-change")

        if name not in map(str, cluster.started_groups()):
            chosen = super().choose_members(command, name)
        elif is_repair or name == "0":
            chosen = cluster.group(int(name))
        elif leader := self.wait_for_leader(int(name)):
            chosen = [leader]
        else:
            raise Refusal("none-leads")
        if command == "cut" and not all(GROUP_OF.get(member.name) for member in chosen):
            raise Refusal("no-peers", chosen[0].name)
        return chosen

    def wait_for_leader(self, number: int) -> Member | None:
        group = self.cluster.group(number)
        self.wait_for(lambda: self.is_election_over(group), TIMEOUT_SECONDS)
        return self.cluster.leader(group)

    def wait_for_ports(self) -> None:
        for member in self.cluster.active():
            if member.port:
                self.wait_for_port(member)

    def obstacle(self) -> str:
        """A sentence on why a request or a change may be stuck."""
        cluster = self.cluster
        text = self.terminal.text
        groups = cluster.started_groups()
        stuck = [number for number in groups if not cluster.has_majority(cluster.group(number))]
        if stuck:
            return text("group-is-down", ", ".join(map(str, stuck)))
        if cluster.is_changing() and not cluster.by_name[CONTROLLER].is_active():
            return text("controller-is-down")
        return text("check-5a" if cluster.has_shards else "check-4b")

    # --- put and get -----------------------------------------------------------------------

    def ask_clerk(self, request: Request) -> Reply:
        cluster = self.cluster
        clerk = cluster.by_name[CLERK]
        self.wait_for_ports()
        if not clerk.is_active():
            raise Refusal("clerk-is-down", "resume" if clerk.runs() else "restart")
        try:
            call = send_call(clerk.port, cluster.token, "ask", bytes(request), TIMEOUT_SECONDS)
        except OSError as error:
            raise Refusal("failed", self.terminal.translated(str(error))) from None

        def is_answered() -> bool:
            return any(select.select([call], [], [], 0))

        with call:
            self.wait_for(is_answered, TIMEOUT_SECONDS)
            if not is_answered():
                # store.h has no way to cancel a request, so the next one gets a new clerk.
                cluster.end_quietly(clerk)
                cluster.launch(clerk)
                reason = self.obstacle()
            elif content := receive_reply(call):
                return Reply.from_buffer_copy(content)
            else:
                self.wait_for(lambda: not clerk.runs(), TIMEOUT_SECONDS)
                reason = self.terminal.text("clerk-is-down", "restart")
        raise Refusal("put-unanswered" if request.op == PUT else "get-unanswered", reason)

    def read(self, key: bytes) -> Reply:
        reply = self.ask_clerk(Request(op=GET, key=key))
        if reply.error not in (OK, NO_KEY):
            raise Refusal("bad-reply", "GET", header.name_in(header.ERRORS, reply.error))
        return reply

    def pair_text(self, key: bytes, value: bytes, version: int) -> str:
        if not self.cluster.has_shards:
            return self.terminal.text("pair", shown(key), shown(value), version)
        shard = self.cluster.library.shard_of(key)
        return self.terminal.text("pair-in-shard", shown(key), shown(value), version, shard)

    def get(self, keys: list[bytes]) -> None:
        for key in keys:
            reply = self.read(key)
            if reply.error == OK:
                self.terminal.write_line(self.pair_text(key, reply.value, reply.version))
            else:
                self.terminal.say("get-no-key", shown(key))

    def put(self, key: str, value: str, version: str | None = None) -> None:
        request = Request(op=PUT, key=key_of(key))
        request.value = encoded(value, range(header.VALUE_MAX_BYTES + 1), "value-size")
        if version is None:
            current = self.read(request.key)
            request.version = current.version if current.error == OK else 0
        else:
            request.version = version_of(version)

        error = self.ask_clerk(request).error
        if error == OK:
            pair = self.pair_text(request.key, request.value, request.version + 1)
            self.terminal.write_line(self.terminal.text("put-ok", pair))
        elif error in PUT_FAILURES:
            self.terminal.say(PUT_FAILURES[error], shown(request.key), request.version)
        else:
            raise Refusal("bad-reply", "PUT", header.name_in(header.ERRORS, error))

    # --- join and leave --------------------------------------------------------------------

    def wait_for_controller(self) -> None:
        """Waits as long as it makes progress."""
        cluster = self.cluster
        cluster.last_step_time = time.monotonic()

        def has_stopped() -> bool:
            is_stuck = time.monotonic() - cluster.last_step_time > TIMEOUT_SECONDS
            return is_stuck or not cluster.by_name[CONTROLLER].is_active()

        self.wait_for(has_stopped, sys.maxsize)

    def posted_config(self) -> Config:
        self.wait_for_ports()
        config = self.cluster.posted_config()
        if not config:
            raise Refusal("no-config", self.obstacle())
        return config

    def groups_before_change(self) -> set[int]:
        """The groups that have shards."""
        cluster = self.cluster
        if not cluster.has_shards:
            raise Refusal("no-shards", self.terminal.text(*cluster.without_shards))
        self.wait_for_controller()
        if cluster.is_changing():
            raise Refusal("is-busy", self.obstacle())
        return set(self.posted_config().group)

    def join(self, name: str = "") -> None:
        free = set(SHARD_GROUPS) - self.groups_before_change()
        if not free:
            raise Refusal("all-joined")
        number = group_of(name) if name else min(free)
        if number not in free:
            raise Refusal("has-joined", number)
        for member in self.cluster.group(number):
            self.cluster.add(member)
        self.cluster.main_number = number
        self.wait_for_leader(number)
        self.change("join", number)

    def leave(self, name: str = "") -> None:
        joined = self.groups_before_change()
        number = group_of(name) if name else max(joined)
        if number not in joined:
            raise Refusal("has-left", number)
        if len(joined) == 1:
            raise Refusal("last-group", number)
        if self.cluster.main_number == number:
            self.cluster.main_number = max(joined - {number})
        self.change("leave", number)

    def change(self, task: str, number: int) -> None:
        cluster = self.cluster
        cluster.task = (task, number)
        cluster.add(cluster.by_name[CONTROLLER])
        self.wait_for_controller()
        if cluster.is_changing():
            raise Refusal("unfinished", self.obstacle())
        self.terminal.write_line()
        self.draw_shards()

    # --- status ----------------------------------------------------------------------------

    def status(self) -> None:
        cluster = self.cluster
        self.wait_for_ports()
        self.terminal.write_line()
        servers = [member for member in cluster.members if GROUP_OF.get(member.name)]
        self.show_table(sorted(servers, key=lambda member: member.name))
        for member in cluster.members:
            if member not in servers and not member.is_active():
                self.show_state(member)
        if cluster.has_shards:
            self.draw_shards()

    def draw_shards(self) -> None:
        terminal = self.terminal
        config = self.posted_config()
        terminal.say("config-changing" if self.cluster.is_changing() else "config", config.num)
        numbers = "".join(f"{shard:3}" for shard in range(SHARDS))
        terminal.write_line(pad(terminal.text("shard"), LABEL_COLUMNS) + numbers)
        for number in self.cluster.started_groups()[1:]:
            label = terminal.text("group", number, " ".join(GROUPS[number]))
            marks = "".join("  #" if owner == number else "  ." for owner in config.group)
            terminal.write_line(pad(label, LABEL_COLUMNS) + marks)
        terminal.write_line()
