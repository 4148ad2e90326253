# SPDX-License-Identifier: Apache-2.0
"""An operator deletes or moves the files of a running bin/etcd, or starts it without
some of them."""

import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path

from server.test import testlib
from server.test.snapshot_test import Scratch, ok
from server.test.testlib import BIN, PATIENCE, Server, b64, equal, slow, until

GONE = "deleted, moved or replaced"
LOGIN = "--user=root:secret"
MEGABYTE = "x" * 1_000_000


def ctl(server, *args):
    return server.ctl(*args, binary=os.path.join(BIN, "etcdctl"))


def put_keys(server, numbers):
    for number in numbers:
        equal(200, server.put(f"key{number}", "v")[0])


def count_keys(server):
    return int(server.range("key", range_end=b64("kez"), count_only=True)[1].get("count", 0))


def expect_refused_write(server):
    status, answer = server.put("refused", "v")
    assert status == 500 and GONE in answer["message"], (status, answer)


def restore(server, backup, data_dir):
    cluster = f"--initial-cluster=default={server.peer_url}"
    urls = f"--initial-advertise-peer-urls={server.peer_url}"
    ok(ctl(server, "snapshot", "restore", backup, f"--data-dir={data_dir}", cluster, urls))


def contents(folder):
    return {path: (path.stat().st_ino, path.stat().st_mtime_ns) for path in folder.rglob("*")}


def refusal_of(server):
    server.start(wait=False)
    equal(1, server.proc.wait(PATIENCE))
    return server.log_lines()[-1]["msg"]


def advice_in(refusal, beginning):
    return re.search(f"`({beginning}[^`]*)`", refusal)[1]


def delete(path):
    if path.is_dir():
        shutil.rmtree(path)
    else:
        path.unlink()


def check_deletion(pattern, wal_elsewhere=False):
    with (
        Scratch() as scratch,
        Server(
            args=["--bcrypt-cost=4", *([f"--wal-dir={scratch.dir}/wal"] if wal_elsewhere else [])]
        ) as server,
    ):
        put_keys(server, range(5))
        ok(ctl(server, "user", "add", "root:secret"))
        ok(ctl(server, "auth", "enable"))
        delete(next(Path(server.dir).glob(pattern)))

        status, _, error = ctl(server, LOGIN, "put", "refused", "v")
        assert status == 1 and GONE in error, (pattern, error)
        equal(503, server.http("GET", "/health").status)
        equal(503, server.http("GET", "/readyz").status)
        equal(200, server.http("GET", "/livez").status, "a restart would lose the only copy")
        ok(ctl(server, LOGIN, "snapshot", "save", scratch("backup")))

        server.kill()
        shutil.rmtree(f"{server.dir}/data", ignore_errors=True)
        restore(server, scratch("backup"), f"{server.dir}/data")
        server.args = []
        server.start()
        equal(5, ok(ctl(server, LOGIN, "get", "key", "--prefix", "--keys-only")).count("key"))


def test_a_deleted_directory_takes_no_write_and_gives_a_backup():
    check_deletion("data")


@slow
def test_each_deleted_file():
    check_deletion("data/member/wal/*.wal")
    check_deletion("data/member/snap/db")
    check_deletion("data", wal_elsewhere=True)


def test_a_replaced_database_takes_no_write():
    with Server() as server:
        db = Path(server.dir, "data/member/snap/db")
        Path(shutil.copy(db, server.dir)).replace(db)
        expect_refused_write(server)


def test_writes_go_on_when_a_moved_directory_is_back():
    with Server() as server:
        put_keys(server, range(5))
        os.rename(f"{server.dir}/data", f"{server.dir}/moved")
        expect_refused_write(server)
        os.rename(f"{server.dir}/moved", f"{server.dir}/data")
        until(lambda: server.http("GET", "/health").status == 200)
        put_keys(server, range(5, 10))
        ok(ctl(server, "defrag"))
        put_keys(server, range(10, 15))
        server.kill()
        server.start()
        equal(15, count_keys(server))


@slow
def test_a_directory_that_is_restored_beside_the_server_stays_untouched():
    with Server() as server:
        data = Path(server.dir, "data")
        put_keys(server, range(5))
        ok(ctl(server, "snapshot", "save", f"{server.dir}/backup"))
        put_keys(server, range(5, 10))
        moved = data.rename(data.with_name("moved"))
        restore(server, f"{server.dir}/backup", data)
        restored = contents(data)

        expect_refused_write(server)
        assert ctl(server, "defrag")[0] == 1
        server.stop()
        equal(restored, contents(data))
        server.start()
        equal(5, count_keys(server))
        server.stop()
        server.args = [f"--data-dir={moved}"]
        server.start()
        equal(10, count_keys(server))


@slow
def test_the_newest_wal_file_is_deleted_after_a_kill():
    with Server(args=["--backend-batch-interval=1h", "--backend-batch-limit=1000000"]) as server:
        wal = Path(server.dir, "data/member/wal")
        put_keys(server, range(5))
        while len(list(wal.glob("*.wal"))) < 2:
            equal(200, server.put("filler", MEGABYTE)[0])
        put_keys(server, range(5, 10))
        server.kill()
        newest = max(wal.glob("*.wal"))
        newest.unlink()

        refusal = refusal_of(server)
        equal(refusal, refusal_of(server), "the second start")
        status, _, error = ctl(
            server, "snapshot", "save", f"{server.dir}/backup", f"--data-dir={server.dir}/data"
        )
        assert status != 0 and "newest file is gone" in error, error
        subprocess.run(advice_in(refusal, "truncate"), shell=True, check=True)
        server.start()
        equal(5, count_keys(server))


def test_the_wal_is_gone_before_the_database_has_a_write():
    with Server(args=["--backend-batch-interval=1h"]) as server:
        wal, away = Path(server.dir, "data/member/wal"), Path(server.dir, "away")
        put_keys(server, range(5))
        server.kill()
        wal.rename(away)
        assert "put the WAL back" in refusal_of(server)

        away.rename(wal)
        server.start()
        equal(5, count_keys(server))


def test_the_data_directory_is_one_folder_too_high():
    with Scratch() as scratch:
        top = Path(scratch.dir, "it's odd")
        with Server(data_dir=str(top)) as server:
            put_keys(server, range(5))
            server.stop()
            server.args = [f"--data-dir={top}"]
            refusal = refusal_of(server)

            server.args = shlex.split(advice_in(refusal, "--data-dir"))
            server.start()
            equal(5, count_keys(server))
            server.stop()

            subprocess.run(advice_in(refusal, "mkdir"), shell=True, check=True)
            server.args = [f"--data-dir={top}"]
            server.start()
            equal(0, count_keys(server))


def test_a_new_member_starts_beside_other_folders():
    with Scratch() as scratch:
        Path(scratch.dir, "data/club/member").mkdir(parents=True)
        with Server(data_dir=scratch.dir) as server:
            put_keys(server, range(1))


if __name__ == "__main__":
    testlib.main(globals())
