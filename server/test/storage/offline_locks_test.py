# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation bin/etcdutl
"""A tool that changes a database excludes its server for the whole time, by any path."""

import contextlib
import fcntl
import os
import subprocess
from pathlib import Path

from client.test.etcdutl_test import UTL, utl
from server.test import http1, testlib
from server.test.crash_points import HANG
from server.test.simulated import ETCD
from server.test.storage.two_servers_test import IN_USE, await_hang, check_refused, scratch
from server.test.testlib import PATIENCE, Server, b64, equal

DB = "member/snap/db"
LINKS = ("member", "member/snap", DB)


def link_to(server, folder, part):
    """Makes a second data directory, in which this part is a link to the server's."""
    link = Path(folder, "data", part)
    link.parent.mkdir(parents=True)
    link.symlink_to(Path(server.dir, "data", part))
    return f"{folder}/data"


@contextlib.contextmanager
def waiting_defrag(data_dir):
    """The tool must wait when the block begins, and succeed after it."""
    command = [UTL, "defrag", "--data-dir", data_dir]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as tool:
        try:
            line = tool.stderr.readline()
            assert line.startswith("waiting for etcd"), line
            yield
            equal(0, tool.wait(PATIENCE))
        finally:
            tool.kill()


def test_tools_notice_a_server_behind_a_link():
    for part in LINKS:
        with scratch() as (folder, _), Server() as server:
            other = link_to(server, folder, part)
            with waiting_defrag(other):
                equal(200, server.post("/v3/maintenance/defragment", {})[0])  # a new file
                equal(200, server.put("key", "kept")[0])
                server.stop()
            server.start()
            equal(b64("kept"), server.range("key")[1]["kvs"][0]["value"])
            code, _, error = utl("snapshot", "restore", other, "--data-dir", f"{folder}/new")
            assert code == 1 and "in use by a server" in error, error


def test_defrag_waits_for_a_server_of_1_6_0():
    """Such a server locks only LMDB's lock file, and its WAL."""
    with Server() as server:
        server.stop()
        data = Path(server.dir, "data")
        for path in data / f"{DB}-lock", *data.glob("member/wal/*.wal"):
            with open(path, "r+b") as file:
                fcntl.lockf(file, fcntl.LOCK_SH, 1)
                with waiting_defrag(data):
                    file.close()


def test_defrag_waits_for_a_writer_but_not_for_a_reader():
    with Server() as server:
        server.stop()
        data = Path(server.dir, "data")
        with open(data / DB, "r+b") as writer, waiting_defrag(data):
            writer.close()
        with open(data / DB, "rb"):
            code, _, error = utl("defrag", "--data-dir", str(data))
        assert code == 0 and "waiting" not in error, error


def test_no_server_starts_while_the_file_is_replaced():
    """The tool has no crash points, so a server's own defragmentation stands in for it."""
    for point in "defrag_before_rename", "backend_after_rename":
        with scratch() as (folder, points), Server(ETCD, env=points.env) as server:
            link_to(server, folder, "member")
            points.stall(point, HANG)
            request = http1.send(f"{server.url}/v3/maintenance/defragment", "{}")
            with contextlib.closing(request):
                await_hang(points, point)
                check_refused(Server(data_dir=folder, wait=False), f"{DB} is {IN_USE}")


def test_restore_notices_a_server_that_starts():
    with scratch() as (folder, _), Server() as server:
        server.stop()
        empty = f"{folder}/empty"
        os.mkdir(empty)
        fd = os.open(empty, os.O_RDONLY)
        fcntl.flock(fd, fcntl.LOCK_EX)
        code, _, error = utl("snapshot", "restore", f"{server.dir}/data", "--data-dir", empty)
        os.close(fd)
        assert code == 1 and IN_USE in error, error
        equal([], os.listdir(empty))


if __name__ == "__main__":
    testlib.main(globals())
