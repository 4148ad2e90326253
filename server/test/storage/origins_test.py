# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""Data directories whose files come from elsewhere: from a backup, from etcd, or from another
member, cluster or time. Each serves the right data, or is refused with nothing changed."""

import itertools
import json
import re
import shutil
import zlib
from pathlib import Path

from server.test import testlib
from server.test.snapshot_test import ok, put_op, txn
from server.test.testlib import BIN, OURS, REAL, Server, equal, with_real

CTL = BIN + "/etcdctl"
SAME_IDS = "--initial-cluster-token=etcd-cluster"
QUOTA = "--quota-backend-bytes=4000000"


def checksums(s):
    files = [p for p in Path(s.dir, "data").rglob("*") if p.is_file()]
    files += Path(s.dir, "wal").glob("*")
    return {p: zlib.crc32(p.read_bytes()) for p in files if p.name != "db-lock"}


def refusal(s):
    """Starts our server. Returns its last message if it exits, and "" if it serves."""
    before = checksums(s)
    s.binary = OURS
    try:
        s.start()
    except AssertionError:
        equal(1, s.proc.poll(), s.log_text()[-2000:])
        equal(before, checksums(s), "the files after a refusal")
        return json.loads(s.log_text().splitlines()[-1])["msg"]
    return ""


def keys(s):
    return ok(s.ctl("get", "", "--prefix", "--keys-only", binary=CTL)).split()


def back_up(s):
    ok(s.ctl("snapshot", "save", s.dir + "/backup", binary=CTL))


def restore(s, *flags, ctl=CTL):
    shutil.rmtree(s.dir + "/data")
    member = [
        f"--data-dir={s.dir}/data",
        f"--initial-cluster=default={s.peer_url}",
        f"--initial-advertise-peer-urls={s.peer_url}",
    ]
    ok(s.ctl("snapshot", "restore", s.dir + "/backup", *member, *flags, binary=ctl))


def keep(s, name):
    """Copies the member's files, without the zeros that fill up its WAL."""
    copy = Path(s.dir, name)
    shutil.copytree(s.dir + "/data/member/snap", copy / "snap")
    (copy / "wal").mkdir()
    for segment in Path(s.dir, "data/member/wal").glob("*.wal"):
        with segment.open("rb") as f:
            (copy / "wal" / segment.name).write_bytes(f.read(1 << 16))


def write_and_keep(s, name):
    s.start()
    s.put(name, "value of " + name)
    s.stop()
    keep(s, name)


def combine(s, db, wal):
    shutil.rmtree(s.dir + "/data")
    if db:
        shutil.copytree(f"{s.dir}/{db}/snap", s.dir + "/data/member/snap")
    shutil.copytree(f"{s.dir}/{wal}/wal", s.dir + "/data/member/wal")


def make_histories(s):
    """`late` and `fork` continue `early`. `twin` has the same IDs, and `other` has not."""
    s.put("early", "value of early")
    back_up(s)
    s.stop()
    keep(s, "early")
    write_and_keep(s, "late")
    combine(s, "early", "early")
    write_and_keep(s, "fork")
    for name, flag in ("twin", SAME_IDS), ("other", "--initial-cluster-token=other"):
        shutil.rmtree(s.dir + "/data")
        s.args = [flag]
        write_and_keep(s, name)
    s.args = []
    return {
        "early": ["early"],
        "late": ["early", "late"],
        "fork": ["early", "fork"],
        "twin": ["twin"],
        "other": ["other"],
    }


def check_pairs(s, histories, databases, older):
    """`older` has the pairs whose WAL holds all that the database lacks."""
    for db, wal in itertools.product(databases, histories):
        combine(s, db, wal)
        message = refusal(s)
        if db == wal or (db, wal) in older:
            equal("", message, (db, wal))
            equal(histories[wal], keys(s), (db, wal))
            s.kill()
        else:
            assert "member/snap/db" in message and "member/wal" in message, (db, wal, message)


def test_each_pair():
    with Server(args=[SAME_IDS]) as s:
        histories = make_histories(s)
        older = [("early", "late"), ("early", "fork"), *((None, wal) for wal in histories)]
        restore(s, SAME_IDS)
        keep(s, "restored")
        restore(s, SAME_IDS)
        write_and_keep(s, "used")
        histories.update(restored=["early"], used=["early", "used"])
        check_pairs(s, histories, [None, *histories], older)


@with_real
def test_each_pair_of_etcd():
    with Server(REAL, [SAME_IDS]) as s:
        histories = make_histories(s)
        check_pairs(s, histories, histories, [("early", "late"), ("early", "fork")])


@with_real
@testlib.before_etcd("3.6", "has no `etcdctl snapshot restore`")
def test_etcd_killed_before_its_first_commit_after_a_restore():
    with Server(REAL) as s:
        back_up(s)
        s.stop()
        etcdctl = str(Path(REAL).with_name("etcdctl"))
        restore(s, "--initial-cluster-token=new", ctl=etcdctl)
        keep(s, "restored")
        write_and_keep(s, "used")
        check_pairs(s, {"used": ["used"]}, ["restored"], [("restored", "used")])


def test_restore_beside_a_wal_dir():
    with Server() as s:
        s.put("saved", "v")
        back_up(s)
        s.put("lost", "v")
        s.stop()
        wal = Path(s.dir, "wal")
        s.args = [f"--wal-dir={wal}"]
        assert "start without --wal-dir" in refusal(s)

        Path(s.dir, "data/member/wal").rename(wal)
        restore(s)
        assert "move the old files out of --wal-dir" in refusal(s)
        shutil.rmtree(wal)
        wal.mkdir()
        s.start()
        s.put("written", "v")
        s.kill()
        s.start()
        equal(["saved", "written"], keys(s))

        # The restored WAL must not replace one that is lost later.
        s.kill()
        shutil.rmtree(wal)
        assert "there is no WAL" in refusal(s)


def fill(s):
    """Takes 3 MB in etcd's format, and 4.1 MB in ours."""
    for i in range(10):
        txn(s, [put_op(f"k{i}-{j}", "v" * 4200) for j in range(50)])


def check_needs_more_quota(s):
    s.args = [QUOTA]
    s.args = re.findall(r"--quota-backend-bytes=\d+", refusal(s))
    assert s.args, "it starts without room for writes"
    s.start()
    equal(200, s.put("more", "v" * 100_000)[0])

    # A member that has served must start with any quota, so that its data can be deleted.
    s.kill()
    s.args = [QUOTA]
    s.start()


@with_real
def test_quota_after_restore():
    with Server(REAL, [QUOTA]) as s:
        fill(s)
        back_up(s)
        s.stop()
        restore(s)
        check_needs_more_quota(s)


@with_real
def test_quota_after_takeover():
    with Server(REAL, [QUOTA]) as s:
        fill(s)
        s.stop()
        check_needs_more_quota(s)


def test_defragment_includes_pending_writes():
    with Server(args=["--backend-batch-interval=1h"]) as s:
        fill(s)
        ok(s.ctl("defrag", binary=CTL))
        size = int(s.post("/v3/maintenance/status", {})[1]["dbSize"])
        assert size > 2_000_000, size


if __name__ == "__main__":
    testlib.main(globals())
