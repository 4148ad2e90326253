#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Starts a server whose places to be killed at (crash_points.py) are reached over HTTP, as those of
etcd's own test builds are by gofail, so that etcd's robustness tests can use them. They want a
folder with a program named etcd:

    printf '#!/bin/sh\nexec %s/server/test/gofail.py %s/build/points/bin/etcd "$@"\n' $PWD $PWD >FOLDER/etcd"""

import ctypes
import os
import re
import signal
import sys
import tempfile
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Dict

from crash_points import CrashPoints

PR_SET_PDEATHSIG = 1


def etcds_name(name: str) -> str:
    return re.sub("_(.)", lambda found: found[1].upper(), name)


class FailpointHandler(BaseHTTPRequestHandler):
    """GET / lists places, PUT /name has a server panic or sleep there, DELETE /name ends that."""

    points: CrashPoints
    set: Dict[str, str] = {}

    def answer(self, status: int, text: str = "") -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_GET(self) -> None:
        self.answer(
            200,
            "\n".join(f"{etcds_name(name)}={self.set.get(name, '')}" for name in self.points.names),
        )

    def do_PUT(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        self.answer(204 if self.change(self.path.strip("/"), body) else 400)

    def do_DELETE(self) -> None:
        self.answer(204 if self.change(self.path.strip("/"), "off") else 400)

    def log_message(self, *args: object) -> None:
        """Nothing: the server's log goes to the same place."""

    @classmethod
    def change(cls, place: str, what: str) -> bool:
        """Returns: whether there is such a place, and it can be done."""
        name = next((name for name in cls.points.names if etcds_name(name) == place), "")
        sleep = re.fullmatch(r'sleep\("?([\d.]+)(ms|s|)"?\)', what)
        if not name or not (sleep or what.startswith(("panic", "off"))):
            return False
        cls.points.arm(name, int(what.startswith("panic")))
        cls.points.stall(
            name, int(float(sleep[1]) * (1000 if sleep[2] == "s" else 1)) if sleep else 0
        )
        cls.set[name] = what
        return True


def listen(host: str, port: int) -> ThreadingHTTPServer:
    """The one before may not have ended yet."""
    while True:
        try:
            return ThreadingHTTPServer((host, port), FailpointHandler)
        except OSError:
            time.sleep(0.01)


def serve(host: str, port: int) -> None:
    """In a process that ends with the server."""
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
            place, _, what = each.partition("=")
            FailpointHandler.change(place, what)
        serve(host, int(port))
    os.execv(program, [program, *arguments])


if __name__ == "__main__":
    main()
