# SPDX-License-Identifier: Apache-2.0
"""debugger.py loads this file into gdb. It attaches to each process of one member in turn."""

import os
import socket

import gdb


class MemberFollower:
    """Breakpoints stay when the member restarts."""

    def __init__(self) -> None:
        self.name = os.environ["MEMBER"]
        self.listener = socket.socket(fileno=int(os.environ["LISTENER"]))
        self.listener.set_inheritable(False)
        self.has_exited = False

    def attach(self) -> float | None:
        """Waits for the next process. Returns: the second, or None at the end of the run."""
        connection, _ = self.listener.accept()
        with connection, connection.makefile() as file:
            words = file.readline().split()
            if not words:
                return None
            pid, running, now_ns = map(int, words)
            gdb.execute(f"with suppress-cli-notifications on -- attach {pid}", to_string=True)

        for thread in gdb.selected_inferior().threads():
            if thread.ptid[1] == running:
                thread.switch()
        return now_ns / 1e9

    def begin(self) -> None:
        gdb.execute("handle SIGTERM SIGUSR1 nostop noprint pass", to_string=True)
        second = self.attach()
        if second is None:
            print(f"Member {self.name} does not run at that second or later.")
            gdb.execute("quit")
        print(
            f"gdb has member {self.name} at second {second:.3f}. "
            "Set breakpoints, and type `continue`."
        )
        gdb.Breakpoint("log_exit", internal=True).silent = False  # after a fatal error
        gdb.events.exited.connect(self.on_exit)
        gdb.events.before_prompt.connect(self.follow_restarts)

    def on_exit(self, _: object) -> None:
        self.has_exited = True

    def follow_restarts(self) -> None:
        while self.has_exited:
            self.has_exited = False
            second = self.attach()
            if second is None:
                print("The run has ended. Type `quit` for its report.")
                return
            print(f"Member {self.name} starts again at second {second:.3f}, and gdb follows it.")
            gdb.execute("continue")


MemberFollower().begin()
