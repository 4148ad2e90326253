# SPDX-License-Identifier: Apache-2.0
"""Runs inside gdb, for gdb_server.py: a breakpoint in each blank of bin/etcd, and the commands
`put` and `get`.

A blank stops the node once while it starts, and once for each request. The client has no thread: it
sends a request to the server's JSON gateway while the node is stopped, and looks for the answer at
each tick."""

from typing import Any

import gdb

from lab.local_cluster.kv_request import Request
from lab.student.in_raft.gdb.in_gdb.common import (
    SETTINGS,
    Blank,
    Command,
    Hook,
    answer_text,
    break_in_blanks,
    is_idle,
    keep_quiet,
    listed,
    say,
)

REQUEST_TIMEOUT_NS = 365 * 24 * 3600 * 10**9  # the server's clock runs on while gdb has stopped it
# After this many ticks without a result, the student gets the prompt back. A stopped node does not
# tick.
MAX_TICKS = 30 if SETTINGS["empty"] else 100
IDLE_TICKS = 5  # then the student is told how to get the prompt


def print_client() -> None:
    print(say("node-client", port=SETTINGS["port"]), flush=True)
    for line in SETTINGS["second_shell"]:
        print(line, flush=True)


class Node:
    """The state of the session. The node starts, and then handles one request at a time."""

    def __init__(self) -> None:
        self.blanks = break_in_blanks()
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
        server = f"((struct etcdserver *){int(self.server)})"
        gdb.parse_and_eval(f"{server}->request_timeout_ns = {REQUEST_TIMEOUT_NS}")
        # The commands of raft-gdb.py use $rn.
        gdb.set_convenience_variable("rn", self.server["raft"]["node"])
        return False

    def ready_message(self) -> str:
        """Reports the end of the start, and the blanks that the node has not run yet."""
        active = [blank for blank in self.blanks if blank.is_valid() and blank.enabled]
        unreached = [blank.name for blank in active if blank.armed]
        if not unreached:
            return say("node-ready")
        return say("node-unreached", names=listed(unreached)) + "\n" + say("node-ready")

    def on_tick(self) -> bool:
        """Returns: whether the student gets the prompt."""
        self.ticks += 1
        is_waiting = self.request is not None or not self.ready
        if not self.ready and is_idle(self.server):
            self.ready = True
            self.pending_output = self.ready_message()
        elif self.request and self.request.is_answered():
            self.pending_output = answer_text(self.request.answer())
            self.request = None
        elif is_waiting and self.ticks >= MAX_TICKS:
            key = "node-no-answer" if self.request else "node-not-ready"
            self.pending_output = say(key, ticks=self.ticks)
        elif not is_waiting and is_idle(self.server):
            self.arm(True)  # for the request of another client
            if self.ticks == IDLE_TICKS:
                print(say("node-runs"))
                print_client()
        return bool(self.pending_output)

    def on_stop(self, event: gdb.StopEvent) -> None:
        self.ticks = 0
        for hit in getattr(event, "breakpoints", ()):
            if isinstance(hit, Blank):
                print(f"[{hit.name}]")
        if getattr(event, "stop_signal", "") in ("SIGABRT", "SIGSEGV"):
            print(say("node-crashed"))
        if self.pending_output:
            print(self.pending_output)
        self.pending_output = ""

    def on_exit(self, _event: gdb.ExitedEvent) -> None:
        self.server = None
        self.ready = False
        self.request = None
        self.arm(True)  # for the next `run`
        gdb.set_convenience_variable("rn", None)

    def send(self, key: str, value: str | None = None) -> None:
        """Lets the node finish its start, sends a request, and continues."""
        if gdb.selected_thread() is None:
            raise gdb.GdbError(say("node-not-running"))
        if self.request:
            raise gdb.GdbError(say("node-busy"))

        if not self.ready:
            self.arm(False)
            gdb.execute("continue")
        if not self.ready:
            raise gdb.GdbError(say("node-not-sent"))

        try:
            self.request = Request("127.0.0.1", SETTINGS["port"], key, value)
        except OSError as error:
            raise gdb.GdbError(say("node-failed", reason=error)) from None
        self.arm(True)
        gdb.execute("continue")


def main() -> None:
    keep_quiet()
    node = Node()
    Hook("etcdserver_raft_main", node.on_start)
    # This is the server's own code, so it runs whatever the student has written.
    Hook("raft_warnings_tick", node.on_tick)
    gdb.events.stop.connect(node.on_stop)
    gdb.events.exited.connect(node.on_exit)
    Command("put KEY VALUE", say("help-put"), node.send)
    Command("get KEY", say("help-get"), node.send)
    if SETTINGS["empty"]:
        print(say("node-empty", names=listed(SETTINGS["empty"])))
    print(say("node-starts"))
    print_client()


main()
