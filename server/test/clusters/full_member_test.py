# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: load
# exclusive: clusters
"""Real processes and etcd's own client. The clients of a member with a full disk must move, as they
do with real etcds. The log's advice must work. The disk needs root.

    python3 -B -m server.test.clusters.full_member_test [NAME...]"""

import contextlib
import os
import re
import socket
import subprocess
import sys
import tempfile

from server.test import h2, testlib
from server.test.clusters.members import PROGRAMS, Cluster
from server.test.faults.machines.disk import Disk
from server.test.faults.run import PROBE
from server.test.records import REAL, REAL_CTL
from server.test.testlib import PATIENCE, b64, equal, free_port, until, with_real

UNSHARE = ["unshare", "--mount"]  # the mounts end with this process
INSIDE = "HAS_OWN_MOUNTS"
NEEDED_BYTES = re.compile(r'"needed-free-bytes":(\d+)')
GROWING_VALUE = "v" * 4200  # it grows most in the conversion from etcd's format
PUTS = 60


def accepts(address):
    host, port = address.split(":")
    with socket.socket() as s:
        return s.connect_ex((host, int(port))) == 0


class Clients:
    """Programs with etcd's Go client. Each has all endpoints, and chooses among them by itself."""

    def __init__(self, stack, cluster):
        self.cluster = cluster
        self.endpoints = "--endpoints=" + ",".join(member.address for member in cluster.members)
        self.watches = []

        # The proxy is a client that lives long, and sends its puts to the members in turn.
        port = free_port()
        cluster.start_client(REAL, "grpc-proxy", "start", f"--listen-addr=127.0.0.1:{port}")
        until(lambda: accepts(f"127.0.0.1:{port}"))
        self.proxy = stack.enter_context(h2.Connection(port))

    def watchers(self):
        return sum(member.watchers() for member in self.cluster.members)

    def watch_at(self, member):
        """Starts watches until one of them has chosen this member."""
        before = self.watchers()
        own = member.watchers()
        while member.watchers() == own:
            self.watches.append(self.cluster.start_client(REAL_CTL, "watch", "news"))
            until(lambda: self.watchers() >= before + len(self.watches))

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


def start_cluster(stack, kinds, disk):
    """The first member has its data on this disk."""
    c = stack.enter_context(Cluster(kinds, begins=False))
    first = c.members[0]
    first.flags.append(f"--data-dir={disk.path}/data")
    if first.kind == "ours":
        first.flags.append(f"--listen-client-urls={first.client},unix://{c.dir}/socket")
    for member in c.members:
        member.start(others=c.members)
    c.settle()
    return c


def check_full_disk(kinds, leads):
    with contextlib.ExitStack() as stack:
        disk = new_disk(stack)
        c = start_cluster(stack, kinds, disk)
        sick, *others = c.members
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
        for watch in clients.watches:
            watch.await_output("moved")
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


def free_more(disk, size):
    filler = f"{disk.path}/filler"
    os.truncate(filler, os.path.getsize(filler) - size)
    os.sync()  # ext4 reuses the blocks after its next commit


def leave_free(disk, size):
    disk.fill()
    free_more(disk, size)


def check_space_for_snapshot(sender):
    with contextlib.ExitStack() as stack:
        disk = new_disk(stack)
        c = start_cluster(stack, ["ours", sender, sender], disk)
        away, other, _ = c.members
        away.stop()
        for batch in range(20):
            puts = [{"key": b64(f"{batch}/{n}"), "value": b64(GROWING_VALUE)} for n in range(100)]
            other.call("kv/txn", success=[{"request_put": put} for put in puts])
        c.outgrow_log()

        size = int(c.leader().status()["dbSize"])
        leave_free(disk, size // 2)
        away.start()
        until(lambda: NEEDED_BYTES.search(away.log()))
        needed = int(NEEDED_BYTES.search(away.log())[1])
        assert needed < 3 * size

        free_more(disk, needed - size // 2)
        equal(GROWING_VALUE, away.get("19/99"))


def test_the_log_names_enough_space_for_a_snapshot():
    for sender in PROGRAMS:
        check_space_for_snapshot(sender)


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
