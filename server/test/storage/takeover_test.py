# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""Our server takes over the data directory of a real etcd, and continues where that stopped.

    python3 -B -m server.test.storage.takeover_test [NAME...]
    python3 -B -m server.test.storage.takeover_test --record    rewrites its archive in records/

`.ci/run` uses a recorded directory of etcd 3.4.23, which was killed with many writes only in its
WAL. That etcd's answers after a restart are recorded, too. If a real etcd is installed, further
tests make such directories afresh."""

import hashlib
import json
import os
import pathlib
import random
import re
import shutil
import subprocess
import sys
import tarfile

from server.test import http1, releases, testlib
from server.test.certificates.table import authority, leaf, purposes
from server.test.certificates.x509 import Files
from server.test.clusters.members import Cluster
from server.test.install.systemd_test import EXTENSION, Systemd
from server.test.snapshot_test import (
    SEED,
    Scratch,
    delete_op,
    everything,
    grant,
    hash_kv,
    leases,
    ok,
    put_op,
    random_history,
    revision,
    txn,
)
from server.test.testlib import OURS, PATIENCE, REAL, RECORDS, Server, b64, equal, until, with_real

RECORDED = os.path.splitext(RECORDS.path)[0] + ".tar.xz"
ROOT_LOGIN = ["--user", "root:secret"]
WAL_SEGMENT_BYTES = 64_000_000


# --- making an etcd's data directory -----------------------------------------------------


def fill(s):
    """Writes some of each kind of data that reaches the database and the snapshot files."""
    grant(s, 1001, 1000)
    grant(s, 1002, 2000)
    for i in range(60):
        lease = 0
        if i % 3 == 0:
            lease = 1002 if i % 2 else 1001
        key = "k" + str(i % 20)
        txn(s, [put_op(key, "x" * (i * 7), lease=str(lease))])
    txn(s, [put_op("big", "z" * 300000), put_op(b"\xff" * 3000, "long key")])
    txn(s, [delete_op("k3"), delete_op("k4", "k6")])
    s.put("k1", "compacted here")
    s.post("/v3/kv/compaction", dict(revision=str(revision(s)), physical=True))

    for args in (
        ["role", "add", "reader"],
        ["role", "grant-permission", "reader", "read", "a", "m"],
        ["user", "add", "root:secret"],
        ["user", "add", "ann:old"],
        ["user", "grant-role", "ann", "reader"],
        ["user", "grant-role", "root", "root"],
        ["auth", "enable"],
    ):
        ok(s.ctl(*args))


class Root:
    """A client that is logged in as root."""

    def __init__(self, s):
        self.s = s
        _, self.token = s.post("/v3/auth/authenticate", dict(name="root", password="secret"))

    def post(self, path, message):
        headers = {"Authorization": self.token["token"]}
        answer = http1.request(self.s.url + path, json.dumps(message), headers)
        return answer.status, json.loads(answer.text)

    def put(self, key, value, **more):
        return self.post("/v3/kv/put", dict(key=b64(key), value=b64(value), **more))


def fill_log(s):
    """Makes writes that stay only in the WAL. Enabling authentication is not among them, because
    that commits the database."""
    root = Root(s)
    for i in range(30):
        txn(root, [put_op("late" + str(i % 7), str(i))])
    txn(root, [delete_op("late1"), put_op("late2", "again", lease="1001")])
    grant(root, 1003, 3000)
    root.put("leased late", "v", lease="1003")
    root.post("/v3/lease/revoke", dict(ID="1002"))
    root.put("refused", "no such lease", lease="77")
    root.post("/v3/maintenance/alarm", dict(action="ACTIVATE", memberID="5", alarm="NOSPACE"))
    root.put("refused", "no space")

    for args in (
        ["user", "add", "bob:pw of bob"],
        ["user", "add", "cat", "--no-password"],
        ["user", "grant-role", "bob", "reader"],
        ["user", "passwd", "ann", "--interactive=false"],
        ["role", "add", "empty"],
    ):
        ok(s.ctl(*ROOT_LOGIN, *args, stdin="new\n"))


def make_crashed_directory(where, binary=REAL, args=()):
    """Fills where/data with an etcd, and kills it."""
    os.makedirs(where, exist_ok=True)
    often = ["--snapshot-count=20"]
    never = ["--backend-batch-interval=1h", "--backend-batch-limit=1000000"]
    with Server(binary, [*often, *args], data_dir=where) as s:
        fill(s)
        s.stop()
    with Server(binary, [*never, *args], data_dir=where) as s:
        fill_log(s)
        s.kill()


def pack(where, path):
    """Archives the directory, without the preallocated zeros of its WAL."""
    wal = os.path.join(where, "data/member/wal")
    for name in os.listdir(wal):
        with open(os.path.join(wal, name), "rb+") as f:
            used = len(f.read().rstrip(b"\0"))
            f.truncate((used // 8 + 1) * 8)  # records are aligned to 8 bytes
    with tarfile.open(path, "w:xz") as tar:
        tar.add(where, "")


def unpack(where, archive=RECORDED):
    with tarfile.open(archive) as tar:
        tar.extractall(where)
    wal = os.path.join(where, "data/member/wal")
    for name in os.listdir(wal):
        os.truncate(os.path.join(wal, name), WAL_SEGMENT_BYTES)


# --- starting a server on it -----------------------------------------------------------------


def abridged(answer):
    text = json.dumps(answer, sort_keys=True)
    if len(text) < 300:
        return answer
    return [len(text), hashlib.sha256(text.encode()).hexdigest()]


def wait_for(s):
    """Waits until the server is healthy, apart from its NOSPACE alarm."""

    def serves():
        assert s.proc.poll() is None, s.log_text()
        try:
            return s.http("GET", "/health?exclude=NOSPACE")[0] == 200
        except OSError:
            return False

    until(serves)


def facts(s):
    """Collects, by name, the answers that clients get. Disables authentication and the alarm."""
    wait_for(s)
    found = {}
    for name, args in (
        ("nobody", ["get", "k1"]),
        ("ann, old password", ["--user", "ann:old", "get", "k1"]),
        ("ann", ["--user", "ann:new", "get", "k1"]),
        ("bob", ["--user", "bob:pw of bob", "get", "k1"]),
        ("bob elsewhere", ["--user", "bob:pw of bob", "get", "z"]),
        ("cat", ["--user", "cat:", "get", "k1"]),
    ):
        code, out, _ = s.ctl(*args)
        found[name] = [code, out]

    for args in (
        "user list",
        "role list",
        "role get reader",
        "user get bob",
        "user get ann",
        "member list",
        "alarm list",
    ):
        found[args] = ok(s.ctl(*ROOT_LOGIN, *args.split()))
    # The peer URL comes from the data, so the client URL after it can be the same by chance.
    before, client_url, after = found["member list"].rpartition(s.url)
    assert client_url, found["member list"]
    found["member list"] = f"{before}CLIENT{after}"
    response = json.loads(ok(s.ctl(*ROOT_LOGIN, "get", "k1", "-w", "json")))
    found["auth"] = response["header"]["cluster_id"]

    ok(s.ctl(*ROOT_LOGIN, "auth", "disable"))
    found["revision"] = revision(s)
    found["leases"] = leases(s)
    ok(s.ctl("alarm", "disarm"))
    for back in (0, 1, 5, 20, 30):
        rev = found["revision"] - back
        found[f"pairs {back} ago"] = everything(s, rev)
        found[f"hash {back} ago"] = hash_kv(s, rev)[:2]
    found["compacted"] = everything(s, 5)
    found["version"] = json.loads(s.http("GET", "/version")[2])["etcdcluster"]
    return {name: abridged(answer) for name, answer in found.items()}


def tree(top):
    """Maps each file below a directory to the hash of its content."""
    found = {}
    for folder, _, names in os.walk(top):
        for name in names:
            path = os.path.join(folder, name)
            with open(path, "rb") as f:
                found[os.path.relpath(path, top)] = hashlib.sha256(f.read()).hexdigest()
    return found


def facts_of_copy(binary, where):
    """The facts() of a server that starts on a copy of the directory."""
    shutil.copytree(where, where + ".copy")
    with Server(binary, data_dir=where + ".copy", wait=False) as s:
        return facts(s)


def check_taken_over(where, want, args=()):
    """Checks that our server starts there and gives the answers in `want`. Returns its log."""
    before = tree(where + "/data/member")
    with Server(OURS, args, data_dir=where, wait=False) as s:
        got = testlib.records.plain(facts(s))
        for name, answer in want.items():
            if name != "version":  # of the cluster, which is raised to ours
                equal(answer, got[name], name)

        s.put("after", "x", lease="1001")
        now = revision(s), hash_kv(s)
        equal(0, s.stop()[0])
        s.start()
        equal(now, (revision(s), hash_kv(s)), "after a restart")
        log = s.log_lines()
        s.stop()

    equal(before, tree(where + "/data/member.etcd"), "the files of etcd")
    equal(["member", "member.etcd"], sorted(os.listdir(where + "/data")))
    return log


def undo_commands(log):
    """The shell commands that the log suggests for undoing the takeover."""
    return [line["commands"] for line in log if "commands" in line][-1]


@testlib.before_etcd("3.6", "is too new for the recorded directory")
def test_recorded_directory():
    with Scratch() as tmp:
        unpack(tmp("d"))
        before = tree(tmp("d"))
        want = RECORDS.answer("facts", lambda: facts_of_copy(REAL, tmp("d")))
        log = check_taken_over(tmp("d"), want)
        subprocess.run(undo_commands(log), shell=True, check=True)
        equal(before, tree(tmp("d")))


def test_wal_elsewhere():
    """The takeover needs etcd's --wal-dir, and accepts its outdated --initial-cluster flags."""
    with Scratch() as tmp:
        unpack(tmp("a d"))
        os.rename(tmp("a d/data/member/wal"), tmp("its wal"))
        before = tree(tmp.dir)
        with Server(data_dir=tmp("a d"), wait=False) as s:
            equal(1, s.proc.wait(PATIENCE))
            assert "give the same --wal-dir" in s.log_text(), s.log_text()
        equal(before, tree(tmp.dir))

        flags = [
            "--wal-dir=" + tmp("its wal"),
            "--name=m7",
            "--initial-cluster-state=existing",
            "--initial-cluster=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380",
        ]
        with Server(OURS, flags, data_dir=tmp("a d"), wait=False) as s:
            wait_for(s)
            equal("m7", ok(s.ctl(*ROOT_LOGIN, "member", "list")).split(", ")[2])
            s.stop()
            subprocess.run(undo_commands(s.log_lines()), shell=True, check=True)
        equal(before, tree(tmp.dir))


@testlib.thorough("it waits ten seconds")
def test_systemd_hears_from_a_slow_takeover():
    """etcd's snapshot files are pipes, so the takeover waits for ever."""
    with Scratch() as tmp, Systemd() as systemd:
        unpack(tmp("d"))
        for file in list(pathlib.Path(tmp("d")).glob("data/member/snap/*.snap")):
            file.unlink()
            os.mkfifo(file)
        with Server(data_dir=tmp("d"), env=systemd.env, wait=False) as s:
            assert systemd.socket.recv(1000).decode().startswith(EXTENSION)
            assert "took over" not in s.log_text()


def unpack_as(where, version):
    unpack(where)
    db = pathlib.Path(where, "data/member/snap/db")
    recorded = db.read_bytes()
    assert b"clusterVersion3.4.0" in recorded
    db.write_bytes(recorded.replace(b"clusterVersion3.4.0", b"clusterVersion" + version))


def test_versions_up_to_3_7():
    with Scratch() as tmp:
        unpack_as(tmp("known"), b"3.7.0")
        with Server(data_dir=tmp("known"), wait=False) as s:
            wait_for(s)

        unpack_as(tmp("newer"), b"3.8.0")
        before = tree(tmp("newer"))
        with Server(data_dir=tmp("newer"), wait=False) as s:
            equal(1, s.proc.wait(PATIENCE))
            assert "the cluster has version 3.8" in s.log_text(), s.log_text()
        equal(before, tree(tmp("newer")))


def test_an_authority_that_only_etcd_accepts():
    with Scratch() as tmp:
        unpack(tmp("d"))
        before = tree(tmp("d"))
        files = Files(pathlib.Path(tmp.dir))
        root = authority(key="RSA-1024", signature="RSA-SHA512")
        own = leaf(issuer=root, signature="RSA-SHA512")
        flags = [
            f"--listen-client-urls=https://127.0.0.1:{testlib.free_port()}",
            f"--cert-file={files.bundle('own', [own])}",
            f"--key-file={files.key(own.key)}",
            f"--trusted-ca-file={files.bundle('root', [root])}",
        ]
        with Server(OURS, flags, data_dir=tmp("d"), wait=False) as s:
            equal(1, s.proc.wait(PATIENCE))
            assert "root.pem: an authority's key is too weak" in s.log_text(), s.log_text()
        equal(before, tree(tmp("d")))


# --- with a real etcd at hand ----------------------------------------------------------------


def without_version(found):
    """Leaves out the cluster version, which a takeover changes."""
    answers = testlib.records.plain(found)
    return {name: answer for name, answer in answers.items() if name != "version"}


@with_real
def test_anew():
    with Scratch() as tmp:
        make_crashed_directory(tmp("d"))
        log = check_taken_over(tmp("d"), without_version(facts_of_copy(REAL, tmp("d"))))
        subprocess.run(undo_commands(log), shell=True, check=True)
        with Server(REAL, data_dir=tmp("d"), wait=False) as real:  # etcd still accepts it
            wait_for(real)
            equal("k1\ncompacted here\n", ok(real.ctl(*ROOT_LOGIN, "get", "k1")))


@with_real
@testlib.before_etcd("3.6", "has no v2 API")
def test_v2_keys_are_dropped_only_as_the_refusal_says():
    """The key is in the WAL, or in a snapshot file. It has zero bytes."""
    form = {"Content-Type": "application/x-www-form-urlencoded"}
    for count in 1000, 5:
        with Scratch() as tmp:
            flags = ["--enable-v2", f"--snapshot-count={count}"]
            with Server(REAL, flags, data_dir=tmp.dir) as real:
                equal(201, real.http("PUT", "/v2/keys/a%00b", "value=c%00d", headers=form).status)
                for number in range(20):
                    real.put("k", str(number))
                real.stop()
            before = tree(tmp.dir)
            with Server(data_dir=tmp.dir, wait=False) as s:
                equal(1, s.proc.wait(PATIENCE))
                equal(before, tree(tmp.dir))
                s.args = re.findall(r"add `(--\S+)`", s.log_text())
                s.start()
                equal(b64("19"), s.range("k")[1]["kvs"][0]["value"])
                assert "damaged" not in s.log_text()


@with_real
@testlib.before_etcd("3.7", "has no --experimental-compaction-batch-limit")
def test_compaction_under_way():
    """etcd compacts one key every ten milliseconds here, and is killed after the first few."""
    with Scratch() as tmp:
        os.mkdir(tmp("d"))
        with Server(REAL, ["--experimental-compaction-batch-limit=1"], data_dir=tmp("d")) as real:
            for i in range(300):
                real.put("k" + str(i % 9), str(i))
            real.post("/v3/kv/compaction", dict(revision="290"))
            want = [hash_kv(real, rev) for rev in (0, 291, 295)]
            real.kill()
        with Server(data_dir=tmp("d")) as s:
            equal(want, [hash_kv(s, rev) for rev in (0, 291, 295)])
            s.post("/v3/kv/compaction", dict(revision="299", physical=True))
            equal(290, int(want[0][1]))


@with_real
def test_random_history():
    """Each write that etcd acknowledged survives, whether in the database or only in the WAL."""
    rng = random.Random(SEED)
    for snapshots in (7, 100000):
        with Server(REAL, [f"--snapshot-count={snapshots}"]) as real:
            grant(real, 1001, 1000)
            rev = random_history(rng, [real], 150)
            revs = [0, rev - 1, rev - 9]
            want = [everything(real, r) for r in revs]
            real.kill()
            with Server(data_dir=real.dir) as s:
                equal(want, [everything(s, r) for r in revs])
                equal(["1001"], list(leases(s)))


@with_real
@testlib.before_etcd("3.6", "has no `etcdctl snapshot restore`")
def test_restored_by_etcdctl():
    """No etcd has run in such a directory yet, and its database still names the old members."""
    with Scratch() as tmp, Server(REAL) as real:
        real.put("a", "1")
        want = hash_kv(real)
        ok(real.ctl("snapshot", "save", tmp("snap")))
        flags = [
            "--name=m1",
            "--initial-cluster=m1=http://127.0.0.1:1",
            "--initial-advertise-peer-urls=http://127.0.0.1:1",
        ]
        ok(real.ctl("snapshot", "restore", tmp("snap"), "--data-dir", tmp("d/data"), *flags))

        with Server(data_dir=tmp("d")) as s:
            equal(want, hash_kv(s))
            equal(1, len(ok(s.ctl("member", "list")).splitlines()))


@with_real
def test_while_etcd_runs():
    with Server(REAL) as real:
        real.put("a", "1")
        with Server(data_dir=real.dir, wait=False) as s:
            equal(1, s.proc.wait(PATIENCE))
            assert "an etcd is running on it" in s.log_text(), s.log_text()
        real.put("a", "2")
        real.stop()
        with Server(data_dir=real.dir) as s:
            equal("a\n2\n", ok(s.ctl("get", "a")))


@with_real
def test_the_last_of_several():
    """upgrade_test.py covers members whose cluster keeps running."""
    with Server(REAL) as real:
        real.put("a", "1")
        want = hash_kv(real)
        ok(real.ctl("member", "add", "m2", "--peer-urls=http://127.0.0.1:1"))
        real.kill()
        with Server(OURS, ["--force-new-cluster"], data_dir=real.dir) as s:
            equal(want, hash_kv(s))
            equal(1, len(ok(s.ctl("member", "list")).splitlines()))


@with_real
def test_the_peer_certificate_of_a_member_of_a_cluster():
    with Scratch() as tmp:
        with Server(REAL, data_dir=tmp("d")) as s:
            ok(s.ctl("member", "add", "other", "--learner", "--peer-urls=https://127.0.0.1:1"))
            s.stop()
        files = Files(pathlib.Path(tmp.dir))
        root = authority()

        def start_with(own):
            flags = [
                f"--listen-peer-urls=https://127.0.0.1:{testlib.free_port()}",
                f"--peer-cert-file={files.bundle('own', [own])}",
                f"--peer-key-file={files.key(own.key)}",
                f"--peer-trusted-ca-file={files.bundle('root', [root])}",
            ]
            return Server(OURS, flags, data_dir=tmp("d"), wait=False)

        before = tree(tmp("d"))
        with start_with(leaf(purposes("server"), issuer=root)) as s:
            equal(1, s.proc.wait(PATIENCE))
            assert "would refuse its own certificate" in s.log_text(), s.log_text()
        equal(before, tree(tmp("d")))
        with start_with(leaf(issuer=root, subject=root.subject)) as s:
            s.wait_healthy()


@testlib.thorough("it needs the etcdutl of etcd 3.5")
def test_a_folder_of_etcdutl_backup():
    """That command drops the members. The refusal names a command that works."""
    if not os.path.exists(releases.DEBIAN_13):
        testlib.skip(releases.NO_3_5)
    with Scratch() as tmp:
        with Server(releases.DEBIAN_13, testlib.TICKS, data_dir=tmp("old")) as s:
            s.put("k", "v")
            s.stop()
        backup = ["backup", "--data-dir", tmp("old/data"), "--backup-dir", tmp("copy/data")]
        subprocess.run([releases.DEBIAN_13 + "utl", *backup], capture_output=True, check=True)
        with Server(OURS, ["--force-new-cluster"], data_dir=tmp("copy"), wait=False) as s:
            equal(1, s.proc.wait(PATIENCE))
            advice = re.search(r"run `etcdutl (.*?)`", s.log_text())[1]
        command = advice.replace("NEW", tmp("new/data")).split()
        subprocess.run([testlib.BIN + "/etcdutl", *command], capture_output=True, check=True)
        with Server(data_dir=tmp("new")) as s:
            equal("v\n", ok(s.ctl("get", "k", "--print-value-only")))


@testlib.thorough("it needs a cluster of etcd 3.5")
def test_a_removed_member_joins_again_as_the_refusal_says():
    if not os.path.exists(releases.DEBIAN_13):
        testlib.skip(releases.NO_3_5)
    with Cluster(("3.5",) * 3) as c:
        removed = c.leader()  # a follower can exit before it has applied its removal
        running = c.others(removed)[0]
        c.remove(removed, by=running)
        removed.proc.wait(PATIENCE)
        running.put("k", "v")
        removed.start(others=c.members, kind="ours")
        equal(1, removed.proc.wait(PATIENCE))

        blanks = {
            "NAME": removed.name,
            "PEER_URL": removed.peer,
            "RUNNING_MEMBER": running.client,
            "NEW": f"{removed.dir}.new",
        }
        add, flags = (
            [re.sub("[A-Z_]+$", lambda blank: blanks[blank[0]], word) for word in step.split()]
            for step in re.findall("`(.*?)`", removed.log().splitlines()[-1])
        )
        env = dict(os.environ, PATH=testlib.BIN)
        env.update(ETCDCTL_DIAL_TIMEOUT="100s", ETCDCTL_COMMAND_TIMEOUT="100s")
        printed = subprocess.check_output(add, env=env, text=True)
        members = re.search('ETCD_INITIAL_CLUSTER="(.*)"', printed)[1]
        running.put("k", "after the addition")
        removed.flags = [*flags, f"--initial-cluster={members}"]
        removed.start()
        equal("after the addition", removed.get("k"))
        equal(3, len(removed.member_list()))


if __name__ == "__main__":
    if sys.argv[1:] == ["--record"]:
        with Scratch() as scratch:
            make_crashed_directory(scratch("d"))
            pack(scratch("d"), RECORDED)
    else:
        testlib.main(globals())
