# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: bin/etcdutl bin/raftstore
"""The servers keep their data on a mock of a Windows drive. Segments have their real size."""

import contextlib
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from unittest import mock

from lab.base.toolchain import native
from server.raftstore import raftstore_test
from server.test import testlib
from server.test.clusters.members import BEHIND, Cluster
from server.test.snapshot_test import ok
from server.test.storage import takeover_test
from server.test.testlib import BIN, ROOT, Server, equal, unsanitized

MOCK = f"{ROOT}/server/test/faults/machines/windows_drive.c"
DATA_OF_ETCD = f"{ROOT}/server/test/records/3.4.23/takeover_test.tar.xz"
ETCDUTL = f"{BIN}/etcdutl"
MEGABYTE = "x" * 1_000_000
TWO_CUTS = 135  # so many megabytes. The second cut truncates a segment that the first has renamed.


@contextlib.contextmanager
def windows_drive():
    """For the programs that start meanwhile, all temporary folders are on the drive."""
    with tempfile.TemporaryDirectory(prefix="raftlab-") as folder:
        library = f"{folder}/drive.so"
        subprocess.run(
            [*native.compiler(), "-D_GNU_SOURCE", "-shared", "-fPIC", "-o", library, MOCK],
            check=True,
        )
        drive = os.path.realpath(tempfile.gettempdir())
        with mock.patch.dict(os.environ, LD_PRELOAD=library, WINDOWS_DRIVE=drive):
            yield Path(folder)


@unsanitized
def test_the_mock_has_its_rules():
    for statements, error in (
        ("os.rename('a', 'b')", "PermissionError"),
        ("os.rename('a/x', 'a/y'); os.ftruncate(file.fileno(), 0)", "FileNotFoundError"),
    ):
        with windows_drive() as drive:
            script = "import os; os.mkdir('a'); file = open('a/x', 'w'); " + statements
            command = [sys.executable, "-c", script]
            done = subprocess.run(command, cwd=drive, capture_output=True, text=True, check=False)
            assert error in done.stderr, done.stderr


def check_cuts_and_restart(server, wal):
    for _ in range(TWO_CUTS):
        equal(200, server.put("large", MEGABYTE)[0])
    ok(server.ctl("put", "last", "kept"))
    equal(3, len(list(wal.glob("*.wal"))))
    server.kill()
    server.start()
    equal("last\nkept\n", ok(server.ctl("get", "last")))


@unsanitized
def test_cuts_and_restart():
    with windows_drive(), Server() as server:
        check_cuts_and_restart(server, Path(server.dir, "data/member/wal"))


@unsanitized
def test_cuts_in_an_existing_wal_dir():
    with windows_drive() as drive:
        (drive / "wal").mkdir()
        with Server(args=[f"--wal-dir={drive}/wal"]) as server:
            check_cuts_and_restart(server, drive / "wal")


@unsanitized
def test_defrag_save_and_restore():
    with windows_drive() as drive, Server() as server:
        for value in ("first", "second"):
            ok(server.ctl("defrag"))
            ok(server.ctl("put", "key", value))
            ok(server.ctl("snapshot", "save", f"{drive}/backup", binary=f"{BIN}/etcdctl"))

        for arguments in (["snapshot", "restore", f"{drive}/backup"], ["defrag"]):
            command = [ETCDUTL, *arguments, f"--data-dir={drive}/data"]
            subprocess.run(command, capture_output=True, check=True)
        with Server(data_dir=str(drive)) as restored:
            equal("key\nsecond\n", ok(restored.ctl("get", "key")))


@unsanitized
def test_a_member_receives_a_snapshot():
    with windows_drive(), Cluster(["ours"] * 3) as cluster:
        leader = cluster.leader()
        behind = cluster.followers()[0]
        behind.kill()
        for number in range(BEHIND["ours"]):
            leader.put("missed", str(number))
        behind.start()
        behind.put("later", "kept")
        assert behind.snapshots() > 0

        behind.call("maintenance/defragment")
        behind.kill()
        behind.start()
        equal(leader.get("missed"), behind.get("missed"))
        equal("kept", behind.get("later"))


@unsanitized
def test_the_data_of_etcd_is_taken_over():
    with windows_drive() as drive:
        takeover_test.unpack(drive, DATA_OF_ETCD)
        with Server(data_dir=str(drive), wait=False) as server:
            takeover_test.wait_for(server)
            assert "zzz" in ok(server.ctl(*takeover_test.ROOT_LOGIN, "get", "big"))
        assert (drive / "data/member.etcd").is_dir()


@unsanitized
def test_raftstore():
    with windows_drive():
        raftstore_test.test_a_backup_is_restored_into_another_cluster()
        with raftstore_test.Cluster(names="a") as cluster:
            for _ in range(TWO_CUTS):
                cluster.must("a", "put", "large", stdin=MEGABYTE)
            cluster.must("a", "put", "last", "kept")
            assert any(Path(cluster.dir, "a/log").glob("*02-*.wal"))
            equal(0, cluster.end("a"))
            cluster.start("a")
            equal("last\nkept\n", cluster.must("a", "get", "last"))


if __name__ == "__main__":
    testlib.main(globals())
