# SPDX-License-Identifier: Apache-2.0
"""The server's notifications to systemd: READY, WATCHDOG and STOPPING.

python3 -B -m server.test.install.systemd_test [NAME...]"""

import os
import socket
import tempfile

from server.test import testlib
from server.test.testlib import PATIENCE, Server, equal

EXTENSION = "EXTEND_TIMEOUT_USEC="


class Systemd:
    """A socket that receives notifications in place of systemd; a context manager."""

    def __init__(self, abstract=False):
        self.dir = tempfile.TemporaryDirectory(prefix="raftlab-")
        path = os.path.join(self.dir.name, "notify")
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.socket.bind("\0" + path if abstract else path)
        self.socket.settimeout(PATIENCE)
        self.env = {"NOTIFY_SOCKET": "@" + path if abstract else path}

    def receive(self):
        """Skips the requests for more time, which a slow machine sends."""
        while (state := self.socket.recv(1000).decode()).startswith(EXTENSION):
            pass
        return state

    def __enter__(self):
        return self

    def __exit__(self, *exc):
        self.socket.close()
        self.dir.cleanup()


def ready_when_it_serves_and_stopping(abstract):
    with Systemd(abstract) as systemd, Server(env=systemd.env, wait=False) as server:
        equal("READY=1", systemd.receive())
        # The very first request must succeed.
        equal(200, server.put("k", "v")[0])
        server.proc.terminate()
        equal("STOPPING=1", systemd.receive())
        equal(0, server.proc.wait(PATIENCE))


def test_ready_when_it_serves_and_stopping():
    ready_when_it_serves_and_stopping(abstract=False)


def test_the_same_to_an_abstract_socket():
    ready_when_it_serves_and_stopping(abstract=True)


def test_watchdog_is_notified():
    with (
        Systemd() as systemd,
        Server(env={**systemd.env, "WATCHDOG_USEC": "300000"}, wait=False) as server,
    ):
        equal("READY=1", systemd.receive())
        for _ in range(3):
            equal("WATCHDOG=1", systemd.receive())

        server.proc.terminate()
        state = systemd.receive()
        while state == "WATCHDOG=1":
            state = systemd.receive()
        equal("STOPPING=1", state)


def test_a_failed_start_is_not_ready():
    with (
        Systemd() as systemd,
        Server(args=["--wal-dir=/proc/none"], env=systemd.env, wait=False) as server,
    ):
        assert server.proc.wait(PATIENCE) != 0
        systemd.socket.setblocking(False)
        try:
            notification = systemd.receive()
        except BlockingIOError:
            return
        raise AssertionError(notification)


def test_a_socket_that_nobody_has_is_logged_and_no_more():
    with Server(env={"NOTIFY_SOCKET": "/nobody/listens"}) as server:
        # The server answers before it sends READY=1, so its log is complete only after it exits.
        equal(0, server.stop()[0])
        failed = [line for line in server.log_lines() if line["msg"] == "failed to notify systemd"]
        equal(["READY=1", "STOPPING=1"], [line["state"] for line in failed])


if __name__ == "__main__":
    testlib.main(globals())
