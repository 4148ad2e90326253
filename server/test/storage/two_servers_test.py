# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation
"""Two servers start on one directory, and only one may get it. The first one hangs at a crash point
at which it has closed a segment of its WAL, and so has released that segment's lock."""

import contextlib
import itertools
import os
import shutil
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from lab.base.toolchain import native
from server.raftstore import raftstore_test
from server.test import testlib
from server.test.crash_points import HANG, CrashPoints
from server.test.simulated import ETCD, POINTS_BIN
from server.test.testlib import PATIENCE, Server, b64, equal, until

REOPEN = "wal_before_reopen"
UNLOCKED = ("wal_before_create", REOPEN)
IN_USE = "in use by another process"
SEGMENT_BYTES = 4000
SMALL_SEGMENTS = {"wal_segment_size": str(SEGMENT_BYTES)}

# A mock of a kernel without open file description locks, such as gVisor.
NO_OFD_LOCKS = """
#define _GNU_SOURCE
#include <errno.h>
#include <linux/fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>
int fcntl(int fd, int command, long argument)
{
    if (command != F_OFD_SETLK && command != F_OFD_GETLK)
        return syscall(SYS_fcntl, fd, command, argument);
    errno = EINVAL;
    return -1;
}
int fcntl64(int, int, long) __attribute__((alias("fcntl")));
"""


@contextlib.contextmanager
def scratch():
    with tempfile.TemporaryDirectory(prefix="raftlab-") as folder:
        yield folder, CrashPoints(f"{folder}/points")


def await_hang(points, point, passes=1):
    until(lambda: points.passed()[point] == passes, f"{point} is not reached")


def start_until(points, point, **options):
    points.stall(point, HANG)
    server = Server(ETCD, env=SMALL_SEGMENTS | points.env, wait=False, **options)
    await_hang(points, point)
    return server


def check_refused(server, reason):
    equal(1, server.proc.wait(PATIENCE))
    assert reason in server.log_text(), server.log_text()


def test_one_data_dir():
    for point in UNLOCKED:
        with scratch() as (folder, points), start_until(points, point, data_dir=folder) as first:
            check_refused(Server(ETCD, data_dir=folder, wait=False), IN_USE)
            points.stall(point, 0)
            first.wait_healthy()


def test_one_wal_dir():
    """The lock of the data directory does not help here. The second server wins."""
    for point, exists, second_ends in itertools.product(UNLOCKED, (False, True), (False, True)):
        with scratch() as (folder, points):
            if exists:
                os.mkdir(f"{folder}/wal")
            peer = f"http://127.0.0.1:{testlib.free_port()}"  # gives both the same member id
            flags = [f"--wal-dir={folder}/wal", "--name=a", f"--initial-cluster=a={peer}"]
            flags.append(f"--initial-advertise-peer-urls={peer}")
            first = start_until(points, point, args=flags)
            with first, Server(ETCD, flags, SMALL_SEGMENTS) as second:
                equal(200, second.put("key", "kept")[0])
                if second_ends:
                    second.kill()
                points.stall(point, 0)
                check_refused(first, "cannot create the WAL")

                second.kill()
                second.start()
                equal(b64("kept"), second.range("key")[1]["kvs"][0]["value"])


def test_one_wal_dir_during_a_cut():
    with scratch() as (folder, points), ThreadPoolExecutor() as pool:
        flags = [f"--wal-dir={folder}/wal"]
        with Server(ETCD, flags, SMALL_SEGMENTS | points.env) as first:
            points.stall(REOPEN, HANG)
            put = pool.submit(first.put, "key", "x" * SEGMENT_BYTES)
            await_hang(points, REOPEN, passes=2)
            check_refused(Server(ETCD, flags, wait=False), IN_USE)
            points.stall(REOPEN, 0)
            equal(200, put.result()[0])


@testlib.unsanitized
def test_one_wal_dir_without_ofd_locks():
    with scratch() as (folder, _):
        library = f"{folder}/mock.so"
        command = [*native.compiler(), "-shared", "-fPIC", "-o", library, "-xc", "-"]
        subprocess.run(command, input=NO_OFD_LOCKS, text=True, check=True)
        options = {"args": [f"--wal-dir={folder}/wal"], "env": {"LD_PRELOAD": library}}
        with Server(**options) as first:
            first.stop()
            shutil.copytree(f"{first.dir}/data", f"{folder}/data")
            first.start()
            check_refused(Server(data_dir=folder, wait=False, **options), IN_USE)
            equal(200, first.put("key", "value")[0])


@mock.patch.object(raftstore_test, "PROGRAM", f"{POINTS_BIN}/raftstore")
def test_one_data_dir_of_raftstore():
    for point in UNLOCKED:
        with scratch() as (_, points):
            points.stall(point, HANG)
            with mock.patch.dict(os.environ, SMALL_SEGMENTS | points.env):
                cluster = raftstore_test.Cluster(names="a")
            with cluster:
                await_hang(points, point)
                client = f"--listen-client-urls={raftstore_test.free_url()}"
                peer = f"--listen-peer-urls={raftstore_test.free_url()}"
                status, output = cluster.run("a", client, peer)
                assert status == 1 and IN_USE in output, output
                points.stall(point, 0)
                cluster.must("a", "put", "key", "value")


if __name__ == "__main__":
    testlib.main(globals())
