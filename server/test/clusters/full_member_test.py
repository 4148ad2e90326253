# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: clusters
"""Real processes and etcd's own client. The clients of a member with a full disk must move, as they
do with real etcds. The clients of a busy member must stay. The disk needs root.

    python3 -B -m server.test.clusters.full_member_test [NAME...]"""

import contextlib
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import time

from server.test import h2, testlib
from server.test.clusters.members import PROGRAMS, Cluster, span
from server.test.faults.machines.disk import Disk
from server.test.faults.run import PROBE
from server.test.records import REAL, REAL_CTL
from server.test.testlib import PATIENCE, b64, equal, free_port, until, with_real

UNSHARE = ["unshare", "--mount"]  # the mounts end with this process
INSIDE = "HAS_OWN_MOUNTS"
CLOSES = "closing the client ports"
PUTS = 60


def accepts(address):
    host, port = address.split(":")
    with socket.socket() as s:
        return s.connect_ex((host, int(port))) == 0


def watchers(member):
    metrics = member.http("/metrics")[1]
    return int(metrics.split("\netcd_debugging_mvcc_watcher_total ")[1].split()[0])


class Clients:
    """Programs with etcd's Go client. Each has all endpoints, and chooses among them by itself."""

    def __init__(self, stack, cluster):
        self.stack = stack
        self.cluster = cluster
        self.endpoints = "--endpoints=" + ",".join(member.address for member in cluster.members)
        self.outputs = []  # of the watches

        # The proxy is a client that lives long, and sends its puts to the members in turn.
        port = free_port()
        self.start(REAL, "grpc-proxy", "start", f"--listen-addr=127.0.0.1:{port}")
        until(lambda: accepts(f"127.0.0.1:{port}"))
        self.proxy = stack.enter_context(h2.Connection(port))

    def start(self, *command):
        """Returns: the file with its output."""
        fd, path = tempfile.mkstemp(dir=self.cluster.dir)
        with open(fd, "wb") as output:
            process = subprocess.Popen(
                [*command, self.endpoints], stdout=output, stderr=output, cwd=self.cluster.dir
            )
        self.stack.callback(process.wait)
        self.stack.callback(process.kill)
        return pathlib.Path(path)

    def watch_at(self, member):
        """Starts watches until one of them has chosen this member."""
        before = sum(map(watchers, self.cluster.members))
        own = watchers(member)
        while watchers(member) == own:
            self.outputs.append(self.start(REAL_CTL, "watch", "news"))
            until(lambda: sum(map(watchers, self.cluster.members)) >= before + len(self.outputs))

    def puts(self):
        request = h2.field(1, "k") + h2.field(2, "v" * 10_000)
        return self.proxy.call("/etcdserverpb.KV/Put", request).result[0] == "0"

    def lock(self):
        command = [REAL_CTL, self.endpoints, "--dial-timeout=100s", "lock", "name", "true"]
        subprocess.run(command, timeout=PATIENCE, check=True)


def unix_answers(path):
    with socket.socket(socket.AF_UNIX) as s, contextlib.suppress(ConnectionError):
        s.connect(path)
        s.sendall(b"GET /version HTTP/1.0\r\n\r\n")
        return bool(s.recv(1))
    return False


def new_disk(stack):
    if INSIDE not in os.environ:
        testlib.skip("it may not mount a file system")
    disk = Disk(stack.enter_context(tempfile.TemporaryDirectory()) + "/disk")
    stack.callback(subprocess.run, ["umount", disk.path], check=True)
    return disk


def check_full_disk(kinds, leads):
    """The disk of the first member fills."""
    with contextlib.ExitStack() as stack:
        disk = new_disk(stack)
        c = stack.enter_context(Cluster(kinds, begins=False))
        sick, *others = c.members
        sick.flags.append(f"--data-dir={disk.path}/data")
        if sick.kind == "ours":
            sick.flags.append(f"--listen-client-urls={sick.client},unix://{c.dir}/socket")
        for member in c.members:
            member.start(others=c.members)
        c.settle()
        c.make_lead(sick if leads else others[0])
        clients = Clients(stack, c)
        until(clients.puts)
        clients.watch_at(sick)

        disk.fill()
        results = []
        until(lambda: results.append(clients.puts()) or not accepts(sick.address))
        c.leader(among=others)
        results += [clients.puts() for _ in range(PUTS)]
        print(f"     {kinds}, leads={leads}: {results.count(False)} of {len(results)} puts failed")
        until(lambda: all(clients.puts() for _ in range(PUTS)), "puts keep failing")

        others[0].put("news", "moved")
        until(lambda: all("moved" in output.read_text() for output in clients.outputs))
        clients.lock()
        if sick.kind != "ours":
            return
        until(lambda: not unix_answers(f"{c.dir}/socket"))
        disk.free()
        equal("moved", sick.get("news"))
        until(lambda: unix_answers(f"{c.dir}/socket"))


@with_real
def test_clients_leave_a_full_member():
    for kind in PROGRAMS:
        for leads in False, True:
            check_full_disk([kind] * 3, leads)


@with_real
def test_clients_move_to_real_members():
    for real in sorted(set(PROGRAMS) - {"ours"}):
        check_full_disk(["ours", real, real], leads=False)


def test_a_long_computation_closes_nothing():
    """The apply thread of one follower runs ever longer reads. No member syncs its WAL."""
    with Cluster(["ours"] * 3, ["--max-txn-ops=20000", "--unsafe-no-fsync"]) as c:
        c.settle()
        busy = c.followers()[0]
        puts = [{"request_put": {"key": b64(f"k/{n}")}} for n in range(20000)]
        busy.call("kv/txn", success=puts)
        compares = [{**span("k/"), "target": "VALUE", "result": "NOT_EQUAL", "value": b64("v")}]
        seconds = 0
        while seconds < 3:
            compares *= 2
            began = time.monotonic()
            busy.call("kv/txn", compare=compares)
            seconds = time.monotonic() - began
        assert CLOSES not in busy.log()


def may_mount():
    probe = [*UNSHARE, "sh", "-c", PROBE]
    with contextlib.suppress(FileNotFoundError):
        return subprocess.run(probe, capture_output=True, check=False).returncode == 0
    return False


if __name__ == "__main__":
    if INSIDE not in os.environ and may_mount():
        os.environ[INSIDE] = "1"
        os.execvp(UNSHARE[0], [*UNSHARE, sys.executable, *sys.orig_argv[1:]])
    testlib.main(globals())
