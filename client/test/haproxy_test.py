# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: clock
# packages: haproxy
"""bin/etcdctl behind HAProxy, which ends each stream that is silent for a second.

python3 -B -m client.test.haproxy_test [-v] [PART]
"""

import contextlib
import re
import socket
import subprocess
import tempfile

from client.test import beside
from server.test import http1, testlib
from server.test.ports import free_port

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
    text = http1.request(server.url + "/metrics").text
    match = re.search(rf"(?m)^{pattern} (\d+)$", text)
    return int(match[1])


def await_new_streams(server):
    """Waits until three programs watch, and have lost their streams three times each on average."""

    def streams():
        return metric(server, r'grpc_server_started_total.*"etcdserverpb.Watch".*')

    # The lock's holder has a watch, too, and its waiter has two.
    testlib.until(lambda: http1.watchers(server.url) >= 5, "they do not watch")
    goal = streams() + 9
    testlib.until(lambda: streams() >= goal, "they open no new streams", pause=0.2)


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@contextlib.contextmanager
def haproxy(server):
    """Runs HAProxy in front of a server. Yields its endpoint."""
    port = free_port()
    with tempfile.NamedTemporaryFile("w", suffix=".cfg") as config:
        config.write(CONFIG % (port, server.port))
        config.flush()
        command = ["haproxy", "-db", "-f", config.name]
        with subprocess.Popen(command, stderr=subprocess.DEVNULL) as proxy:
            try:
                testlib.until(lambda: listens(port), "HAProxy does not listen")
                yield f"127.0.0.1:{port}"
            finally:
                proxy.kill()


def check_still_runs(program, output_pattern):
    beside.check("it runs", program.proc.poll() is None)
    program.proc.terminate()
    got = program.result()
    beside.check("what it prints", re.fullmatch(output_pattern, got[1]) and not got[2], repr(got))


def silence():
    """A watch, a mirror and a lock outlive their streams."""
    source = beside.Etcd()
    destination = beside.Etcd()
    with contextlib.ExitStack() as stack:
        stack.callback(source.stop)
        stack.callback(destination.stop)
        proxy = stack.enter_context(haproxy(source))
        source.wait()
        destination.wait()

        def start(server, *args):
            program = beside.Started(beside.BIN, [*beside.NO_HURRY, "--endpoints=" + server, *args])
            stack.callback(program.proc.kill)
            return program

        def is_mirrored():
            return start(destination.ep, "get", "k").result()[1] == b"k\nnew\n"

        holder = start(source.ep, "lock", "l")
        holder.says(2)
        watch = start(proxy, "watch", "k")
        mirror = start(proxy, "make-mirror", "--prefix=k", destination.ep)
        waiter = start(proxy, "lock", "l", "--", "echo", "my turn")

        await_new_streams(source)
        start(source.ep, "put", "k", "new").result()
        await_new_streams(source)

        holder.proc.terminate()
        holder.result()
        got = waiter.result()
        beside.check("lock", got[:2] == (0, b"my turn\n"), repr(got))

        testlib.until(is_mirrored, "nothing is mirrored")
        watch.says(3)
        check_still_runs(watch, b"PUT\nk\nnew\n")
        check_still_runs(mirror, rb"(\d\n)*")  # it prints its count every 30 seconds


if __name__ == "__main__":
    beside.main((silence,), pair=False)
