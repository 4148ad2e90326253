#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Starts a server whose crash points (crash_points.py) are controlled over HTTP, like the gofail
failpoints of etcd's test builds. etcd's robustness tests can then use them. These tests need a
folder with a script named etcd, in which TOP is the path of this repository:

    #!/bin/sh
    exec TOP/server/test/gofail.py TOP/build/points/bin/etcd "$@"
"""

import ctypes
import os
import re
import signal
import sys
import tempfile
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

if not __package__:  # etcd's tests start this file by its path
    sys.path[0] = os.path.abspath(f"{__file__}/../../..")

from server.test.crash_points import CrashPoints

PR_SET_PDEATHSIG = 1


def camel_case(name: str) -> str:
    return re.sub("_(.)", lambda found: found[1].upper(), name)


def sleep_ms(action: str) -> int | None:
    """The duration of an action such as sleep(100) or sleep("1.5s"); None for other actions."""
    match = re.fullmatch(r'sleep\("?([\d.]+)(ms|s|)"?\)', action)
    if not match:
        return None
    number, unit = match.groups()
    ms_per_unit = 1000 if unit == "s" else 1
    return int(float(number) * ms_per_unit)


class FailpointHandler(BaseHTTPRequestHandler):
    """GET / lists places, PUT /name has a server panic or sleep there, DELETE /name ends that."""

    points: CrashPoints
    actions: dict[str, str] = {}

    def answer(self, status: int, text: str = "") -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self) -> None:
        lines = [camel_case(name) + "=" + self.actions.get(name, "") for name in self.points.names]
        self.answer(200, "\n".join(lines))

    def do_PUT(self) -> None:
        length = int(self.headers.get("Content-Length", 0))
        self.change_and_answer(self.rfile.read(length).decode())

    def do_DELETE(self) -> None:
        self.change_and_answer("off")

    def change_and_answer(self, action: str) -> None:
        changed = self.change(self.path.strip("/"), action)
        self.answer(204 if changed else 400)

    def log_message(self, *args: object) -> None:
        """Logs nothing, because standard error belongs to the server's log."""

    @classmethod
    def change(cls, place: str, action: str) -> bool:
        """Sets the action of a crash point. Returns False if either is unknown."""
        names = {camel_case(name): name for name in cls.points.names}
        name = names.get(place)
        stall_ms = sleep_ms(action)
        is_known_action = stall_ms is not None or action.startswith(("panic", "off"))
        if not name or not is_known_action:
            return False

        cls.points.arm(name, times=1 if action.startswith("panic") else 0)
        cls.points.stall(name, stall_ms or 0)
        cls.actions[name] = action
        return True


def listen(host: str, port: int) -> ThreadingHTTPServer:
    """Retries until the port is free: the helper of the previous server may still hold it."""
    while True:
        try:
            return ThreadingHTTPServer((host, port), FailpointHandler)
        except OSError:
            time.sleep(0.01)


def serve(host: str, port: int) -> None:
    """Serves HTTP in a child process, which ends when the server does."""
    server = listen(host, port)
    parent = os.getpid()
    if os.fork():
        return

    signal.signal(signal.SIGTERM, end)
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGTERM)
    if os.getppid() == parent:
        server.serve_forever()
    end()


def end(*_: object) -> None:
    os.unlink(FailpointHandler.points.path)
    os._exit(0)


def main() -> None:
    program, *arguments = sys.argv[1:]
    if "GOFAIL_HTTP" in os.environ:
        host, _, port = os.environ["GOFAIL_HTTP"].rpartition(":")
        FailpointHandler.points = CrashPoints(tempfile.mkstemp(prefix="raftlab-points-")[1])
        os.environ.update(FailpointHandler.points.env)
        for each in filter(None, os.environ.get("GOFAIL_FAILPOINTS", "").split(";")):
            place, _, action = each.partition("=")
            FailpointHandler.change(place, action)
        serve(host, int(port))
    os.execv(program, [program, *arguments])


if __name__ == "__main__":
    main()
