# SPDX-License-Identifier: Apache-2.0
# needs: bin/etcdutl
"""bin/etcdutl, and what it does to the files of bin/etcd.

python3 -B -m client.test.etcdutl_test [NAME...]
"""

import bz2
import contextlib
import gzip
import json
import lzma
import os
import pathlib
import shutil
import subprocess
import tempfile

from server.test import testlib
from server.test.testlib import BIN, OURS, PATIENCE, Server, equal

CTL = os.path.join(BIN, "etcdctl")
UTL = os.path.join(BIN, "etcdutl")
PEER = "http://127.0.0.1:2380"
PEER_FLAGS = ["--initial-cluster=default=" + PEER, "--initial-advertise-peer-urls=" + PEER]
# A snapshot of an etcd 3.5.16 that was restored with --bump-revision=1000, and got one key more.
BUMPED = os.path.join(os.path.dirname(os.path.abspath(__file__)), "records", "3.5.16-bumped.db.xz")
# The same data, restored and saved in format 1.
BUMPED_IN_FORMAT_1 = os.path.join(os.path.dirname(BUMPED), "1.6.0-bumped.db.xz")


def utl(*args):
    p = subprocess.run(
        [UTL, *args], stdin=subprocess.DEVNULL, capture_output=True, timeout=PATIENCE, text=True
    )
    assert "Sanitizer" not in p.stderr and "runtime error" not in p.stderr, p.stderr
    return p.returncode, p.stdout, p.stderr


def output_of(*args):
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


def ctl_json(server, *args):
    return json.loads(ctl(server, *args, "-w", "json"))


def utl_json(*args):
    return json.loads(output_of(*args, "-w", "json"))


@contextlib.contextmanager
def scratch():
    """Yields a function that turns a name into a path in a temporary directory."""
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
    answer = ctl_json(server, "endpoint", "hashkv", "--rev", str(rev))[0]["HashKV"]
    return answer["hash"], answer.get("compact_revision", 0)


def test_packed_snapshot_is_called_so():
    with scratch() as tmp:
        db = tmp("db")
        for name, pack, undo in (
            ("gzip", gzip.compress, "gzip -d"),
            ("bzip2", bz2.compress, "bzip2 -d"),
            ("xz", lzma.compress, "xz -d"),
        ):
            with open(db, "wb") as f:
                f.write(pack(b"what was a snapshot" * 99))
            reason = (
                f"{db} was made by {name}, and is not a snapshot yet: "
                f"unpack it first, with `{undo}`"
            )
            for command in (
                "snapshot status",
                "hashkv",
                "snapshot restore --skip-hash-check",
                "snapshot restore",
            ):
                fails(1, reason, *command.split(), db)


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
        restore_bad = ["snapshot", "restore", tmp("bad"), "--skip-hash-check"]
        fails(1, "invalid database", *restore_bad, "--data-dir", tmp("volume"))
        equal(["lost+found"], os.listdir(tmp("volume")))

        restore = ["snapshot", "restore", tmp("snap")]
        for data_dir, *flags in (["volume"], ["link"], ["third", "--wal-dir", tmp("wal")]):
            code, _, err = utl(*restore, "--data-dir", tmp(data_dir), *flags)
            equal(0, code, err)
            assert "added member" in err, err
        equal("new", os.readlink(tmp("link")))
        equal(["member"], os.listdir(tmp("new")))
        assert os.listdir(tmp("wal"))

        volume = tmp("volume")
        owner = os.stat(volume).st_uid
        for folder, dirs, files in os.walk(tmp("volume/member")):
            children = [os.path.join(folder, name) for name in dirs + files]
            for path in [folder, *children]:
                equal(owner, os.stat(path).st_uid, path)

        not_empty = f'data-dir "{volume}" not empty or could not be read'
        fails(1, not_empty, *restore, "--data-dir", volume)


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
        status = utl_json("snapshot", "status", tmp("snap"))
        older = ctl_json(s, "snapshot", "status", tmp("snap"))
        equal((3, 11), (status["totalKey"], status["revision"]))
        equal([older["hash"], older["totalSize"]], [status["hash"], status["totalSize"]])
        equal(["hash", "revision", "totalKey", "totalSize", "version"], list(status))

        # Until it restarts, a server keeps the hash that it computed during the compaction.
        equal((263012263, -1), hashes(s, 5))
        s.stop()
        s.start()
        equal((3624162771, 5), hashes(s, 5))

        for rev in (0, 5, 7, 8, 11):
            got = utl_json("hashkv", tmp("snap"), "--rev", str(rev))
            equal(hashes(s, rev), (got["hash"], got["compactRevision"]), f"revision {rev}")
            equal(rev or 11, got["hashRevision"])
        fails(1, "mvcc: required revision has been compacted", "hashkv", tmp("snap"), "--rev=4")
        fails(1, "mvcc: required revision is a future revision", "hashkv", tmp("snap"), "--rev=12")

        # The member's own database has the same hash, and can be read once the server has stopped.
        want = output_of("hashkv", tmp("snap"))
        equal(1, utl("hashkv", s.dir + "/data")[0], "while the server runs")
        s.stop()
        equal(want, output_of("hashkv", s.dir + "/data/member/snap/db"))
        equal(want, output_of("hashkv", s.dir + "/data"))


def test_formats():
    with scratch() as tmp, Server(OURS) as s:
        ctl(s, "put", "a", "b")
        ctl(s, "snapshot", "save", tmp("snap"))
        h = utl_json("hashkv", tmp("snap"))["hash"]
        equal(f"{h}, 2, -1\n", output_of("hashkv", tmp("snap")))
        equal(
            f'"Hash" : {h}\n"Hash revision" : 2\n"Compact revision" : -1\n',
            output_of("hashkv", tmp("snap"), "-w", "fields"),
        )
        assert "| HASH REVISION |" in output_of("-w", "table", "hashkv", tmp("snap"))
        assert "| TOTAL KEYS |" in output_of("-w", "table", "snapshot", "status", tmp("snap"))
        equal(4, output_of("snapshot", "status", tmp("snap")).count(","))

        for command in (["hashkv"], ["snapshot", "status"]):
            args = [*command, tmp("snap")]
            fails(4, "protobuf not supported as output format", *args, "-w", "protobuf")
            fails(4, "unsupported output format", *args, "-w", "nonsense")


def watch(server, key, revision):
    """The first line that a watch from this revision prints; empty if the watch is refused."""
    with subprocess.Popen(
        [CTL, "--endpoints", server.url, "watch", key, f"--rev={revision}"],
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
    ) as p:
        line = p.stdout.readline()
        p.kill()
    return line


def has_format_2(path):
    return b"format2" in pathlib.Path(path).read_bytes()  # the key, and its value


def restore_record(tmp, record):
    with open(tmp("snap"), "wb") as f, lzma.open(record) as recorded:
        f.write(recorded.read())
    output_of("snapshot", "restore", tmp("snap"), "--data-dir", tmp("new/data"), *PEER_FLAGS)


def test_restore_with_later_revisions():
    """The restored server must not reuse revisions that clients saw after the snapshot."""
    with scratch() as tmp, Server(OURS) as s:
        fill(s)
        ctl(s, "snapshot", "save", tmp("snap"))

        restore = ["snapshot", "restore", tmp("snap"), "--data-dir", tmp("new/data"), *PEER_FLAGS]
        together = "--bump-revision and --mark-compacted are only possible together"
        fails(128, together, *restore, "--bump-revision=100")
        fails(128, together, *restore, "--mark-compacted")
        os.mkdir(tmp("new"))
        too_far = "--bump-revision=9223372036854775807"
        fails(1, f"{too_far} leaves no revisions to use", *restore, "--mark-compacted", too_far)

        output_of(*restore, "--bump-revision=100", "--mark-compacted")
        with Server(OURS, data_dir=tmp("new")) as new:
            equal("a\nthe last\nc\nanother\nd\nvalue\n", ctl(new, "get", "", "--prefix"))
            code, _, err = new.ctl("get", "a", "--rev=110", binary=CTL)
            assert code == 1 and "required revision has been compacted" in err, err
            equal(112, ctl_json(new, "put", "e", "f")["header"]["revision"])

            new.kill()
            new.start()
            # The apiserver's compactor watches from the compacted revision, which it has read.
            equal(("", "PUT\n"), (watch(new, "e", 110), watch(new, "e", 111)))
            equal(112, ctl_json(new, "get", "e")["kvs"][0]["mod_revision"])

            # The restored server can save a snapshot, too.
            ctl(new, "snapshot", "save", tmp("snap2"))
            # As in etcd, the empty pair of the bump counts as a key.
            equal(5, utl_json("snapshot", "status", tmp("snap2"))["totalKey"])
            assert has_format_2(tmp("new/data/member/snap/db"))
            assert not has_format_2(tmp("snap2"))


def test_snapshot_of_an_etcd_with_later_revisions():
    """etcd marks a bumped revision with a pair that has no key. Such a snapshot is valid."""
    with scratch() as tmp:
        restore_record(tmp, BUMPED)
        equal("2018143528, 1014, 1013\n", output_of("hashkv", tmp("snap")))  # as that etcd reported
        assert has_format_2(tmp("new/data/member/snap/db"))

        with Server(OURS, data_dir=tmp("new")) as new:
            equal(2018143528, new.post("/v3/maintenance/hashkv", {})[1]["hash"])
            keys = ctl(new, "get", "", "--prefix", "--keys-only")
            equal("k0\nk4\nnew\nz\n", keys.replace("\n\n", "\n"))
            equal(1015, ctl_json(new, "put", "a", "b")["header"]["revision"])
            equal(("", "PUT\n"), (watch(new, "a", 1012), watch(new, "a", 1013)))


def test_a_bump_of_format_1_is_not_converted():
    with scratch() as tmp:
        restore_record(tmp, BUMPED_IN_FORMAT_1)
        with Server(OURS, data_dir=tmp("new")) as new:
            equal(1679823552, new.post("/v3/maintenance/hashkv", {})[1]["hash"])  # as recorded
            ctl(new, "put", "a", "b")
            equal(("", "PUT\n"), (watch(new, "a", 1012), watch(new, "a", 1013)))
            new.stop()
        assert not has_format_2(tmp("new/data/member/snap/db"))


def test_data_directories():
    with Server(OURS) as s:
        fill(s)
        s.stop()
        data = s.dir + "/data"
        equal("", output_of("defrag", "--data-dir", data))

        migrate = ["migrate", "--data-dir", data]
        assert "needs no migration" in output_of(*migrate, "--target-version=3.5")
        too_old = 'target version "3.4" not supported. Minimal "3.5"'
        fails(128, too_old, *migrate, "--target-version=3.4")
        wrong_format = 'wrong target version format, expected "X.Y", got "3.6.0"'
        fails(128, wrong_format, *migrate, "--target-version=3.6.0")

        missing = "stat /none/member/snap/db: no such file or directory"
        fails(1, missing, "migrate", "--data-dir=/none", "--target-version=3.6")
        equal(1, utl("defrag", "--data-dir=/none")[0])

        s.start()
        equal("d\nvalue\n", ctl(s, "get", "d"))


def test_command_line():
    """Help texts and errors look like those of etcdutl 3.5."""
    code, out, err = utl()
    equal((0, ""), (code, err))
    section = out.split("Available Commands:\n")[1].split("\n\n")[0]
    commands = [line.split()[0] for line in section.splitlines()]
    equal(["completion", "defrag", "hashkv", "help", "migrate", "snapshot", "version"], commands)
    equal(out, output_of("--help"))
    equal(out, output_of("help"))
    usage = output_of("snapshot", "restore", "-h")
    assert usage.startswith("Usage:\n  etcdutl snapshot restore <filename> ")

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
    assert output_of("version").startswith("etcdutl version: ")


def test_completion():
    script = (
        'eval "$("$0" completion bash)"; COMP_WORDS=("$0" snapshot s); COMP_CWORD=2; '
        '_etcdutl; echo "${COMPREPLY[@]}"'
    )
    result = subprocess.run(["bash", "-c", script, UTL], capture_output=True, text=True, check=True)
    equal("status\n", result.stdout)


if __name__ == "__main__":
    testlib.main(globals())
