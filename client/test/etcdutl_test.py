#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# needs: bin/etcdutl
"""bin/etcdutl, and what it does to the files of bin/etcd.

BIN_DIR=build/bin client/test/etcdutl_test.py [WORD...]
"""

import bz2
import contextlib
import gzip
import json
import lzma
import os
import shutil
import subprocess
import sys
import tempfile

sys.path.append(
    os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "server", "test")
)
import testlib
from testlib import BIN, OURS, PATIENCE, Server, equal

CTL, UTL = (os.path.join(BIN, name) for name in ("etcdctl", "etcdutl"))
PEER = "http://127.0.0.1:2380"
# A snapshot of an etcd 3.5.16 that was restored with --bump-revision=1000, and got one key more.
BUMPED = os.path.join(os.path.dirname(os.path.abspath(__file__)), "records", "3.5.16-bumped.db.xz")


def utl(*args):
    p = subprocess.run(
        [UTL, *args],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        timeout=PATIENCE,
        text=True,
    )
    assert "Sanitizer" not in p.stderr and "runtime error" not in p.stderr, p.stderr
    return p.returncode, p.stdout, p.stderr


def says(*args):
    code, out, err = utl(*args)
    equal(0, code, err)
    return out


def fails(code, error, *args):
    got, _, err = utl(*args)
    equal(code, got, args)
    equal("Error: " + error, err.strip().split("\n")[-1], args)


def ctl(server, *args):
    code, out, err = server.ctl(*args, binary=CTL)
    equal(0, code, err)
    return out


@contextlib.contextmanager
def scratch():
    where = tempfile.mkdtemp(prefix="raftlab-etcdutl-")
    try:
        yield lambda name: os.path.join(where, name)
    finally:
        shutil.rmtree(where)


def fill(server):
    """Revisions 2 to 11, compacted at 5; a, c and d exist."""
    for key in ("a", "b", "c", "a", "b", "b", "d"):
        ctl(server, "put", key, "value")
    ctl(server, "compaction", "5")
    ctl(server, "del", "b")
    ctl(server, "put", "c", "another")
    ctl(server, "put", "a", "the last")


def hashes(server, rev):
    h = json.loads(ctl(server, "endpoint", "hashkv", "--rev", str(rev), "-w", "json"))[0]["HashKV"]
    return h["hash"], h.get("compact_revision", 0)


def test_packed_snapshot_is_called_so():
    with scratch() as tmp:
        for name, pack, undo in (
            ("gzip", gzip.compress, "gzip -d"),
            ("bzip2", bz2.compress, "bzip2 -d"),
            ("xz", lzma.compress, "xz -d"),
        ):
            with open(tmp("db"), "wb") as f:
                f.write(pack(b"what was a snapshot" * 99))
            reason = "%s was made by %s, and is not a snapshot yet: unpack it first, with `%s`" % (
                tmp("db"),
                name,
                undo,
            )
            for command in (
                "snapshot status",
                "hashkv",
                "snapshot restore --skip-hash-check",
                "snapshot restore",
            ):
                fails(1, reason, *command.split(), tmp("db"))


def test_restore_into_what_is_there():
    """A volume that is mounted is an empty directory, and belongs to the server's user."""
    with scratch() as tmp, Server(OURS) as s:
        ctl(s, "put", "a", "b")
        ctl(s, "snapshot", "save", tmp("snap"))
        os.makedirs(tmp("volume/lost+found"))
        os.symlink("new", tmp("link"))
        os.mkdir(tmp("wal"))
        if os.geteuid() == 0:
            os.chown(tmp("volume"), 1234, 2345)
        with open(tmp("bad"), "wb") as f:
            f.write(b"no snapshot")
        fails(
            1,
            "invalid database",
            "snapshot",
            "restore",
            tmp("bad"),
            "--skip-hash-check",
            "--data-dir",
            tmp("volume"),
        )
        equal(["lost+found"], os.listdir(tmp("volume")))
        for args in (["volume"], ["link"], ["third", "--wal-dir", tmp("wal")]):
            code, _, err = utl(
                "snapshot", "restore", tmp("snap"), "--data-dir", tmp(args[0]), *args[1:]
            )
            equal(0, code, err)
            assert "added member" in err, err
        equal("new", os.readlink(tmp("link")))
        equal(["member"], os.listdir(tmp("new")))
        assert os.listdir(tmp("wal"))
        for path, dirs, files in os.walk(tmp("volume/member")):
            for name in [path, *[os.path.join(path, name) for name in dirs + files]]:
                equal(os.stat(tmp("volume")).st_uid, os.stat(name).st_uid, name)
        fails(
            1,
            'data-dir "%s" not empty or could not be read' % tmp("volume"),
            "snapshot",
            "restore",
            tmp("snap"),
            "--data-dir",
            tmp("volume"),
        )


def test_defragmentation_at_the_end_of_a_link():
    with scratch() as tmp, Server(OURS) as s:
        ctl(s, "put", "a", "b")
        s.stop()
        db = s.dir + "/data/member/snap/db"
        os.rename(db, tmp("elsewhere"))
        os.symlink(tmp("elsewhere"), db)
        code, _, err = utl("defrag", "--data-dir", s.dir + "/data")
        equal(0, code, err)
        equal(1, err.count("finished defragmenting directory"), err)
        equal(tmp("elsewhere"), os.readlink(db))
        s.start()
        equal("a\nb\n", ctl(s, "get", "a"))


def test_status_and_hash_of_a_snapshot():
    with scratch() as tmp, Server(OURS) as s:
        fill(s)
        ctl(s, "snapshot", "save", tmp("snap"))
        told = json.loads(says("snapshot", "status", tmp("snap"), "-w", "json"))
        older = json.loads(ctl(s, "snapshot", "status", tmp("snap"), "-w", "json"))
        equal((3, 11), (told["totalKey"], told["revision"]))
        equal([older["hash"], older["totalSize"]], [told["hash"], told["totalSize"]])
        equal(["hash", "revision", "totalKey", "totalSize", "version"], list(told))
        # of the compacted revision a server keeps the hash of what the compaction met, till it ends
        equal((263012263, -1), hashes(s, 5))
        s.stop()
        s.start()
        equal((3624162771, 5), hashes(s, 5))
        for rev in (0, 5, 7, 8, 11):
            got = json.loads(says("hashkv", tmp("snap"), "--rev", str(rev), "-w", "json"))
            equal(hashes(s, rev), (got["hash"], got["compactRevision"]), "revision %d" % rev)
            equal(rev or 11, got["hashRevision"])
        fails(1, "mvcc: required revision has been compacted", "hashkv", tmp("snap"), "--rev=4")
        fails(1, "mvcc: required revision is a future revision", "hashkv", tmp("snap"), "--rev=12")
        # a member's own database says the same, when the server is gone
        want = says("hashkv", tmp("snap"))
        equal(1, utl("hashkv", s.dir + "/data")[0], "while the server runs")
        s.stop()
        equal(want, says("hashkv", s.dir + "/data/member/snap/db"))
        equal(want, says("hashkv", s.dir + "/data"))


def test_formats():
    with scratch() as tmp, Server(OURS) as s:
        ctl(s, "put", "a", "b")
        ctl(s, "snapshot", "save", tmp("snap"))
        h = json.loads(says("hashkv", tmp("snap"), "-w", "json"))["hash"]
        equal("%d, 2, -1\n" % h, says("hashkv", tmp("snap")))
        equal(
            '"Hash" : %d\n"Hash revision" : 2\n"Compact revision" : -1\n' % h,
            says("hashkv", tmp("snap"), "-w", "fields"),
        )
        assert "| HASH REVISION |" in says("-w", "table", "hashkv", tmp("snap"))
        assert "| TOTAL KEYS |" in says("-w", "table", "snapshot", "status", tmp("snap"))
        equal(4, says("snapshot", "status", tmp("snap")).count(","))
        for command in (["hashkv"], ["snapshot", "status"]):
            fails(
                4,
                "protobuf not supported as output format",
                *command,
                tmp("snap"),
                "-w",
                "protobuf",
            )
            fails(4, "unsupported output format", *command, tmp("snap"), "-w", "nonsense")


def watch(server, key, revision):
    """What a watch from there says first; nothing if it is refused."""
    with subprocess.Popen(
        [CTL, "--endpoints", server.url, "watch", key, "--rev=%d" % revision],
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
    ) as p:
        line = p.stdout.readline()
        p.kill()
    return line


def test_restore_with_later_revisions():
    """Clients that have seen later revisions than the snapshot must not see them again as something
    else."""
    with scratch() as tmp, Server(OURS) as s:
        fill(s)
        ctl(s, "snapshot", "save", tmp("snap"))
        restore = [
            "snapshot",
            "restore",
            tmp("snap"),
            "--data-dir",
            tmp("new/data"),
            "--initial-cluster=default=" + PEER,
            "--initial-advertise-peer-urls=" + PEER,
        ]
        together = "--bump-revision and --mark-compacted are only possible together"
        fails(128, together, *restore, "--bump-revision=100")
        fails(128, together, *restore, "--mark-compacted")
        os.mkdir(tmp("new"))
        fails(
            1,
            "--bump-revision=9223372036854775807 leaves no revisions to use",
            *restore,
            "--mark-compacted",
            "--bump-revision=9223372036854775807",
        )
        says(*restore, "--bump-revision=100", "--mark-compacted")
        with Server(OURS, data_dir=tmp("new")) as new:
            equal("a\nthe last\nc\nanother\nd\nvalue\n", ctl(new, "get", "", "--prefix"))
            code, _, err = new.ctl("get", "a", "--rev=110", binary=CTL)
            assert code == 1 and "required revision has been compacted" in err, err
            equal(112, json.loads(ctl(new, "put", "e", "f", "-w", "json"))["header"]["revision"])
            new.kill()
            new.start()
            # the apiserver's compactor watches from the revision that it has read, the compacted
            # one
            equal(("", "PUT\n"), (watch(new, "e", 110), watch(new, "e", 111)))
            equal(112, json.loads(ctl(new, "get", "e", "-w", "json"))["kvs"][0]["mod_revision"])
            # and again from there
            ctl(new, "snapshot", "save", tmp("snap2"))
            equal(4, json.loads(says("snapshot", "status", tmp("snap2"), "-w", "json"))["totalKey"])


def test_snapshot_of_an_etcd_with_later_revisions():
    """Etcd marks the first of them by a pair without a key, which is no reason to refuse its
    snapshots."""
    with scratch() as tmp:
        with open(tmp("snap"), "wb") as f, lzma.open(BUMPED) as recorded:
            f.write(recorded.read())
        equal("2018143528, 1014, 1013\n", says("hashkv", tmp("snap")))  # as that etcd said
        os.mkdir(tmp("new"))
        says(
            "snapshot",
            "restore",
            tmp("snap"),
            "--data-dir",
            tmp("new/data"),
            "--initial-cluster=default=" + PEER,
            "--initial-advertise-peer-urls=" + PEER,
        )
        with Server(OURS, data_dir=tmp("new")) as new:
            equal(
                "k0\nk4\nnew\nz\n",
                ctl(new, "get", "", "--prefix", "--keys-only").replace("\n\n", "\n"),
            )
            equal(1015, json.loads(ctl(new, "put", "a", "b", "-w", "json"))["header"]["revision"])
            equal(("", "PUT\n"), (watch(new, "a", 1012), watch(new, "a", 1013)))


def test_data_directories():
    with Server(OURS) as s:
        fill(s)
        s.stop()
        data = s.dir + "/data"
        equal("", says("defrag", "--data-dir", data))
        assert "needs no migration" in says("migrate", "--data-dir", data, "--target-version=3.5")
        fails(
            128,
            'target version "3.4" not supported. Minimal "3.5"',
            "migrate",
            "--data-dir",
            data,
            "--target-version=3.4",
        )
        fails(
            128,
            'wrong target version format, expected "X.Y", got "3.6.0"',
            "migrate",
            "--data-dir",
            data,
            "--target-version=3.6.0",
        )
        fails(
            1,
            "stat /none/member/snap/db: no such file or directory",
            "migrate",
            "--data-dir=/none",
            "--target-version=3.6",
        )
        equal(1, utl("defrag", "--data-dir=/none")[0])
        s.start()
        equal("d\nvalue\n", ctl(s, "get", "d"))


def test_command_line():
    """The forms are those of etcdutl 3.5."""
    code, out, err = utl()
    equal((0, ""), (code, err))
    equal(
        ["completion", "defrag", "hashkv", "help", "migrate", "snapshot", "version"],
        [
            line.split()[0]
            for line in out.split("Available Commands:\n")[1].split("\n\n")[0].splitlines()
        ],
    )
    equal(out, says("--help"))
    equal(out, says("help"))
    assert says("snapshot", "restore", "-h").startswith(
        "Usage:\n  etcdutl snapshot restore <filename> "
    )
    for error, *args in (
        ('required flag(s) "data-dir" not set', "defrag"),
        ('required flag(s) "data-dir", "target-version" not set', "migrate"),
        ("accepts 1 arg(s), received 0", "hashkv"),
        ("unknown flag: --bogus", "snapshot", "status", "--bogus"),
    ):
        fails(1, error, *args)
        equal("", utl(*args)[1])
    fails(1, 'unknown command "nonsense" for "etcdutl"', "nonsense")
    fails(128, "snapshot status requires exactly one argument", "snapshot", "status")
    fails(1, "stat /none: no such file or directory", "snapshot", "status", "/none")
    assert says("version").startswith("etcdutl version: ")


def test_completion():
    script = (
        'eval "$("$0" completion bash)"; COMP_WORDS=("$0" snapshot s); COMP_CWORD=2; '
        '_etcdutl; echo "${COMPREPLY[@]}"'
    )
    equal(
        "status\n",
        subprocess.run(
            ["bash", "-c", script, UTL], capture_output=True, text=True, check=True
        ).stdout,
    )


if __name__ == "__main__":
    testlib.main(globals())
