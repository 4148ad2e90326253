#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-all
"""bin/etcdctl behind HAProxy, which ends each stream that is silent for a second.

BIN_DIR=build/bin client/test/haproxy_test.py [-v] [PART]
"""

import contextlib
import os
import re
import socket
import subprocess
import sys
import tempfile
import urllib.request

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import beside
import testlib
from ports import free_port

CONFIG = """defaults
 mode http
 timeout connect 10s
 timeout client 60s
 timeout server 1s
listen proxy
 bind 127.0.0.1:%d proto h2
 server etcd 127.0.0.1:%d proto h2
"""


def metric(server, pattern):
    with urllib.request.urlopen(server.url + "/metrics", timeout=testlib.PATIENCE) as page:
        return int(re.search(r"(?m)^%s (\d+)$" % pattern, page.read().decode())[1])


def await_new_streams(server):
    """Waits until three programs watch, and have lost their streams three times each on average."""

    def streams():
        return metric(server, r'grpc_server_started_total.*"etcdserverpb.Watch".*')

    testlib.until(
        lambda: metric(server, "etcd_debugging_mvcc_watcher_total") >= 3, "they do not watch"
    )
    goal = streams() + 9
    testlib.until(lambda: streams() >= goal, "they open no new streams", pause=0.2)


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def silence():
    """A watch, a mirror and a lock go on."""
    servers = beside.Etcd(), beside.Etcd()
    port = free_port()
    with tempfile.NamedTemporaryFile("w", suffix=".cfg") as config, contextlib.ExitStack() as stack:
        for server in servers:
            stack.callback(server.stop)
        config.write(CONFIG % (port, servers[0].port))
        config.flush()
        proxy = stack.enter_context(
            subprocess.Popen(["haproxy", "-db", "-f", config.name], stderr=subprocess.DEVNULL)
        )
        stack.callback(proxy.kill)
        for server in servers:
            server.wait()
        testlib.until(lambda: listens(port), "HAProxy does not listen")

        def start(server, *args):
            program = beside.Started(beside.BIN, [*beside.NO_HURRY, "--endpoints=" + server, *args])
            stack.callback(program.proc.kill)
            return program

        behind = "127.0.0.1:%d" % port
        direct = servers[0].ep
        holder = start(direct, "lock", "l")
        holder.says(2)
        watch, mirror, waiter = (
            start(behind, *args)
            for args in (
                ("watch", "k"),
                ("make-mirror", "--prefix=k", servers[1].ep),
                ("lock", "l", "--", "echo", "my turn"),
            )
        )
        await_new_streams(servers[0])
        start(direct, "put", "k", "new").result()
        await_new_streams(servers[0])
        holder.proc.terminate()
        holder.result()
        got = waiter.result()
        beside.check("lock", got[:2] == (0, b"my turn\n"), repr(got))
        testlib.until(
            lambda: start(servers[1].ep, "get", "k").result()[1] == b"k\nnew\n",
            "nothing is mirrored",
        )
        watch.says(3)
        # its count, every 30 seconds
        for program, want in ((watch, b"PUT\nk\nnew\n"), (mirror, rb"(\d\n)*")):
            beside.check("it runs", program.proc.poll() is None)
            program.proc.terminate()
            got = program.result()
            beside.check("what it prints", re.fullmatch(want, got[1]) and not got[2], repr(got))


if __name__ == "__main__":
    beside.main((silence,), pair=False)
