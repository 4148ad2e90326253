# SPDX-License-Identifier: Apache-2.0
"""Runs inside gdb, for gdb_server.py: a breakpoint in each blank of bin/etcd, and the commands `put` and `get`.
$RAFTLAB_GDB has the settings and the messages, as JSON.

A blank stops the node once while it starts, and once for each request. The client has no thread: it sends a request to
the server's JSON gateway while the node is stopped, and looks for the answer at each tick."""

import base64
import http.client
import json
import os
import select
import shlex
from typing import Any

import gdb

SETTINGS = json.loads(os.environ["RAFTLAB_GDB"])
REQUEST_TIMEOUT_NS = 365 * 24 * 3600 * 10**9  # the server's clock runs on while gdb has stopped it
# After this many ticks without a result, the student gets the prompt back. A stopped node does not tick.
MAX_TICKS = 30 if SETTINGS["empty"] else 100
IDLE_TICKS = 5  # then the student is told how to get the prompt
NAMES_SHOWN = 10


def say(key: str, **names: Any) -> str:
    return str(SETTINGS["words"][key].format(**names))


def listed(names: list[str]) -> str:
    return ", ".join(names[:NAMES_SHOWN]) + (", ..." if names[NAMES_SHOWN:] else "")


class Request:
    """A request that was sent to the node. Raises OSError if that fails."""

    def __init__(self, key: str, value: str | None) -> None:
        self.is_put = value is not None
        fields = {"key": key} if value is None else {"key": key, "value": value}
        body = json.dumps({name: base64.b64encode(os.fsencode(text)).decode() for name, text in fields.items()})
        # The timeout covers only the transfer. The answer is read when it has arrived.
        self.connection = http.client.HTTPConnection("127.0.0.1", SETTINGS["port"], timeout=10)
        self.connection.request("POST", "/v3/kv/put" if self.is_put else "/v3/kv/range", body.encode())

    def is_answered(self) -> bool:
        return bool(select.select([self.connection.sock], [], [], 0)[0])

    def answer(self) -> str:
        """The answer, in the words of etcdctl."""
        try:
            answer = json.load(self.connection.getresponse())
        except (OSError, ValueError, http.client.HTTPException) as error:
            answer = {"error": str(error)}
        self.connection.close()
        if "error" in answer:
            return say("failed", reason=answer["error"])
        if self.is_put:
            return "OK"
        return "\n".join(base64.b64decode(pair.get(field, "")).decode(errors="backslashreplace")
                         for pair in answer.get("kvs", []) for field in ("key", "value")) or say("no-key")


class Blank(gdb.Breakpoint):
    """The breakpoint of a blank. It stops once, until it is armed again."""

    def __init__(self, name: str, place: str) -> None:
        super().__init__(place)
        self.name = name
        self.armed = True

    def stop(self) -> bool:
        armed, self.armed = self.armed, False
        return armed


class Node:
    """The state of the session. The node starts, and then handles one request at a time."""

    def __init__(self) -> None:
        self.blanks = [Blank(place["name"], f"{place['file']}:{place['first']}")
                       for place in SETTINGS["places"] if is_linked(place)]
        self.server: Any = None  # the struct etcdserver *, while the raft thread runs
        self.ready = False
        self.request: Request | None = None
        self.ticks = 0  # since the last stop
        self.pending_output = ""  # printed at the next stop

    def arm(self, armed: bool) -> None:
        for blank in self.blanks:
            blank.armed = armed

    def on_start(self) -> bool:
        """The raft thread begins."""
        self.server = gdb.parse_and_eval("(struct etcdserver *)arg")
        self.server.fetch_lazy()
        gdb.parse_and_eval(f"((struct etcdserver *){int(self.server)})->request_timeout_ns = {REQUEST_TIMEOUT_NS}")
        gdb.set_convenience_variable("rn", self.server["raft"]["node"])  # for the commands of raft-gdb.py
        return False

    def is_idle(self) -> bool:
        """Whether clients are admitted, and the node has applied all of its log."""
        log = self.server["raft"]["node"]["raft"]["raft_log"]
        return bool(self.server["logged_ready"]) and int(log["unstable"]["entries"]["len"]) == 0 and \
            int(log["applied"]) == int(log["unstable"]["offset"]) - 1

    def on_tick(self) -> bool:
        """Returns: whether the student gets the prompt."""
        self.ticks += 1
        if not self.ready and self.is_idle():
            self.ready = True
            unreached = [blank.name for blank in self.blanks if blank.armed and blank.is_valid() and blank.enabled]
            self.pending_output = (say("unreached", names=listed(unreached)) + "\n" if unreached else "") + say("ready")
        elif self.request and self.request.is_answered():
            self.pending_output, self.request = self.request.answer(), None
        elif self.ticks >= MAX_TICKS and (self.request or not self.ready):
            self.pending_output = say("no-answer" if self.request else "not-ready", ticks=self.ticks)
        elif self.ready and not self.request and self.is_idle():
            self.arm(True)  # for the request of another client
            if self.ticks == IDLE_TICKS:
                print(say("runs", port=SETTINGS["port"]), flush=True)
        return bool(self.pending_output)

    def on_stop(self, event: gdb.StopEvent) -> None:
        self.ticks = 0
        for hit in getattr(event, "breakpoints", ()):
            if isinstance(hit, Blank):
                print(f"[{hit.name}]")
        if getattr(event, "stop_signal", "") in ("SIGABRT", "SIGSEGV"):
            print(say("crashed"))
        if self.pending_output:
            print(self.pending_output)
        self.pending_output = ""

    def on_exit(self, _event: gdb.ExitedEvent) -> None:
        self.server, self.ready, self.request = None, False, None
        self.arm(True)  # for the next `run`
        gdb.set_convenience_variable("rn", None)

    def send(self, key: str, value: str | None) -> None:
        """Lets the node finish its start, sends a request, and continues."""
        if gdb.selected_thread() is None:
            raise gdb.GdbError(say("not-running"))
        if self.request:
            raise gdb.GdbError(say("busy"))
        if not self.ready:
            self.arm(False)
            gdb.execute("continue")
        if not self.ready:
            raise gdb.GdbError(say("not-sent"))
        try:
            self.request = Request(key, value)
        except OSError as error:
            raise gdb.GdbError(say("failed", reason=error)) from None
        self.arm(True)
        gdb.execute("continue")


def is_linked(place: dict[str, Any]) -> bool:
    """Whether the file of a place is part of the server."""
    try:
        gdb.decode_line(f"{place['file']}:{place['first']}")
    except gdb.error:
        return False
    return True


class Hook(gdb.Breakpoint):
    """A hidden breakpoint that calls a function, and stops without a message if the function returns True."""

    def __init__(self, function: str, handler: Any) -> None:
        super().__init__(function, internal=True)
        self.silent = True
        self.handler = handler

    def stop(self) -> bool:
        return bool(self.handler())


class Client(gdb.Command):
    """put KEY VALUE, get KEY: sends a request to the node, and continues. The client waits as long as you look."""

    def __init__(self, usage: str, node: Node) -> None:
        super().__init__(usage.split()[0], gdb.COMMAND_RUNNING, gdb.COMPLETE_NONE)
        self.usage = usage
        self.node = node

    def invoke(self, argument: str, _from_tty: bool) -> None:
        self.dont_repeat()
        try:
            args = shlex.split(argument)
        except ValueError:
            args = []
        if len(args) != len(self.usage.split()) - 1:
            raise gdb.GdbError(say("usage", usage=self.usage))
        self.node.send(args[0], args[1] if args[1:] else None)


def main() -> None:
    for setting in ("print thread-events off", "pagination off", "confirm off"):
        gdb.execute("set " + setting)
    node = Node()
    Hook("etcdserver_raft_main", node.on_start)
    Hook("raft_warnings_tick", node.on_tick)  # the server's own code, so it runs whatever the student has written
    gdb.events.stop.connect(node.on_stop)
    gdb.events.exited.connect(node.on_exit)
    Client("put KEY VALUE", node)
    Client("get KEY", node)
    if SETTINGS["empty"]:
        print(say("empty", names=listed(SETTINGS["empty"])))
    print(say("starts"))


main()
