# SPDX-License-Identifier: Apache-2.0
# needs: bin/etcd bin/etcdctl
"""`snapshot save --data-dir` and `restore` read only the database, which lags behind the WAL."""

import os
import re
import shlex
import signal
import subprocess
import tempfile
from pathlib import Path

from server.test.testlib import BIN, PATIENCE, TICKS, Server, equal, free_port, main, slow, until

NO_COMMITS = "--backend-batch-interval=1h"
ENV = dict(os.environ, PATH=f"{BIN}:{os.environ['PATH']}")


def ctl(*args, program=f"{BIN}/etcdctl"):
    return subprocess.run([program, *args], capture_output=True, text=True, timeout=PATIENCE)


def save(folder, source, *flags):
    return ctl("snapshot", "save", f"{folder}/backup", f"--data-dir={source}", *flags)


def assert_asks_for_the_wal(refused):
    assert refused.returncode != 0, refused.stderr
    assert re.search("Put the WAL back.* --wal-dir=DIR", refused.stderr), refused.stderr


def values_in(backup, key):
    with tempfile.TemporaryDirectory() as folder:
        done = ctl("snapshot", "restore", backup, f"--data-dir={folder}/data")
        equal(0, done.returncode, done.stderr)
        with Server(data_dir=folder) as server:
            return server.ctl("get", key, "--print-value-only", binary=f"{BIN}/etcdctl")[1].split()


def write_and_kill(server):
    server.put("k", "early")
    server.stop()
    server.start()
    server.put("k", "late")
    server.kill()


def contents(folder):
    files = (path for path in Path(folder).rglob("*") if path.is_file())
    return {path: (path.stat().st_size, path.stat().st_mtime_ns) for path in files}


def recover_in_a_copy(advice):
    """Types the advised commands. Returns: the directory that the advice names."""
    copy, serve = re.findall("`([^`]+)`", advice)
    subprocess.run(copy, shell=True, check=True, env=ENV)
    with subprocess.Popen(
        f"exec {serve}", shell=True, stderr=subprocess.PIPE, text=True, env=ENV
    ) as server:
        assert any("ready to serve" in line for line in server.stderr)
        server.send_signal(signal.SIGINT)
        server.communicate(timeout=PATIENCE)
    word = re.search(r"with the directory (.+?\.copy'?)", advice)[1]
    return subprocess.check_output(f"printf %s {word}", shell=True, text=True)


def test_a_killed_server_is_recovered_in_a_copy():
    with (
        tempfile.TemporaryDirectory(prefix="it's odd ") as folder,
        Server(args=[NO_COMMITS], data_dir=folder) as server,
    ):
        write_and_kill(server)
        data = f"{folder}/data"
        before = contents(data)
        refused = save(folder, data)
        assert refused.returncode != 0 and not Path(folder, "backup").exists(), refused.stderr
        restored = ctl("snapshot", "restore", data, f"--data-dir={folder}/new")
        assert restored.returncode != 0 and "in a copy" in restored.stderr, restored.stderr
        assert not Path(folder, "new").exists()

        done = save(folder, recover_in_a_copy(refused.stderr))
        assert done.returncode == 0 and "Warning" not in done.stderr, done.stderr
        equal(0o600, Path(folder, "backup").stat().st_mode & 0o777)
        equal(["late"], values_in(f"{folder}/backup", "k"))
        equal(before, contents(data))


@slow
def test_the_database_is_saved_without_the_wal_on_request():
    with Server(args=[NO_COMMITS]) as server:
        write_and_kill(server)
        advice = save(server.dir, f"{server.dir}/data").stderr
        done = save(server.dir, re.search("name the file (.+?) in place", advice)[1])
        assert done.returncode == 0 and "Warning: the WAL holds" in done.stderr, done.stderr
        equal(["early"], values_in(f"{server.dir}/backup", "k"))


@slow
def test_the_copy_includes_a_separate_wal():
    with (
        tempfile.TemporaryDirectory() as folder,
        Server(args=[NO_COMMITS, f"--wal-dir={folder}/wal"], data_dir=folder) as server,
    ):
        server.put("k", "late")
        server.kill()
        assert_asks_for_the_wal(save(folder, f"{folder}/data"))
        refused = save(folder, f"{folder}/data", f"--wal-dir={folder}/wal")
        equal(0, save(folder, recover_in_a_copy(refused.stderr)).returncode)
        equal(["late"], values_in(f"{folder}/backup", "k"))


@slow
def test_a_kill_before_the_first_commit_excuses_no_missing_wal():
    """The database still says that its last writer has stopped cleanly."""
    with (
        tempfile.TemporaryDirectory() as folder,
        Server(args=[NO_COMMITS, f"--wal-dir={folder}/wal"], data_dir=folder) as server,
    ):
        write_and_kill(server)
        for refused in (
            save(folder, f"{folder}/data"),
            ctl("snapshot", "restore", f"{folder}/data", f"--data-dir={folder}/new"),
        ):
            assert_asks_for_the_wal(refused)
        assert not Path(folder, "backup").exists()

        done = save(folder, re.search("name the file (.+?) in place", refused.stderr)[1])
        assert done.returncode == 0 and "may be missing" in done.stderr, done.stderr
        equal(["early"], values_in(f"{folder}/backup", "k"))


@slow
def test_a_restore_names_the_way_to_a_separate_wal():
    with (
        tempfile.TemporaryDirectory() as folder,
        Server(args=[f"--wal-dir={folder}/wal"], data_dir=folder) as server,
    ):
        server.put("k", "acknowledged")
        server.stop()
        refused = ctl("snapshot", "restore", f"{folder}/data", f"--data-dir={folder}/new")
        assert_asks_for_the_wal(refused)

        advised = shlex.split(re.search("`etcdctl (.+?)`", refused.stderr)[1])
        names = {"FILE": f"{folder}/backup", "--wal-dir=DIR": f"--wal-dir={folder}/wal"}
        done = ctl(*(names.get(word, word) for word in advised))
        equal(0, done.returncode, done.stderr)
        equal(["acknowledged"], values_in(f"{folder}/backup", "k"))


def add_silent_voter(server):
    """The voter never starts, so the cluster loses its majority."""
    peer = f"http://127.0.0.1:{free_port()}"
    equal(200, server.post("/v3/cluster/member/add", {"peerURLs": [peer]})[0])


@slow
def test_expelled_members_excuse_no_missing_wal():
    with Server(args=[NO_COMMITS, "--strict-reconfig-check=false"]) as server:
        add_silent_voter(server)
        server.stop()
        server.args.append("--force-new-cluster")
        server.start()
        server.put("k", "late")
        server.kill()
        refused = save(server.dir, f"{server.dir}/data", f"--wal-dir={server.dir}/wrong")
        assert_asks_for_the_wal(refused)


@slow
def test_a_member_without_a_leader_names_the_way_to_a_backup():
    with Server(args=["--strict-reconfig-check=false", *TICKS]) as server:
        server.put("k", "acknowledged")
        add_silent_voter(server)
        until(lambda: "leader" not in server.post("/v3/maintenance/status", {})[1])
        backup = f"{server.dir}/backup"
        flags = [f"--endpoints={server.url}", "--dial-timeout=100s"]
        refused = ctl(*flags, "snapshot", "save", backup)
        assert refused.returncode == 5 and "Error: etcdserver: no leader" in refused.stderr, refused

        assert "stop this member" in refused.stderr, refused.stderr
        server.stop()
        advised = re.search("`etcdctl (.+?)`", refused.stderr)[1].split()
        names = {"FILE": backup, "DIR": f"{server.dir}/data"}
        done = ctl(*(re.sub("FILE|DIR", lambda m: names[m[0]], word) for word in advised))
        equal(0, done.returncode, done.stderr)
        equal(["acknowledged"], values_in(backup, "k"))


def leave_uncommitted_write(server):
    """Sends a write that can't be committed."""
    server.put("k", "acknowledged")
    add_silent_voter(server)
    [segment] = Path(server.dir).glob("data/member/wal/*.wal")

    def has_write():
        with segment.open("rb") as file:
            return b"uncommitted" in file.read(1 << 16)

    command = [f"{BIN}/etcdctl", f"--endpoints={server.url}", "--dial-timeout=100s"]
    with subprocess.Popen(
        [*command, "--command-timeout=100s", "put", "k", "uncommitted"], stderr=subprocess.DEVNULL
    ) as client:
        until(has_write, "the write does not reach the WAL")
        client.kill()


@slow
def test_only_a_clean_stop_excuses_writes_that_were_not_committed():
    """A member that crashes may not have noted that the others have committed its last write."""
    for is_killed in False, True:
        with Server(args=["--strict-reconfig-check=false", "--election-timeout=50000"]) as server:
            leave_uncommitted_write(server)
            if is_killed:
                database = Path(server.dir, "data/member/snap/db")
                until(lambda db=database: db.read_bytes().count(b'"peerURLs"') > 1, "no commit")
                server.kill()
            else:
                server.stop()
            done = save(server.dir, f"{server.dir}/data")
            equal(is_killed, done.returncode != 0, done.stderr)
            assert "the WAL holds" in done.stderr, done.stderr


@slow
def test_a_member_of_a_cluster_that_lacks_its_newest_wal_file():
    with Server(args=[NO_COMMITS, "--backend-batch-limit=1000000"]) as server:
        learner = {"peerURLs": [f"http://127.0.0.1:{free_port()}"], "isLearner": True}
        equal(200, server.post("/v3/cluster/member/add", learner)[0])
        server.put("k", "early")
        server.stop()
        server.start()
        wal = Path(server.dir, "data/member/wal")
        while len(list(wal.glob("*.wal"))) < 2:
            equal(200, server.put("filler", "x" * 1_000_000)[0])
        server.put("k", "late")
        server.kill()
        max(wal.glob("*.wal")).unlink()

        refused = save(server.dir, f"{server.dir}/data")
        assert refused.returncode != 0 and "from another member" in refused.stderr, refused.stderr
        done = save(server.dir, re.search("name the file (.+?) in place", refused.stderr)[1])
        assert done.returncode == 0 and "newest file is gone" in done.stderr, done.stderr
        equal(["early"], values_in(f"{server.dir}/backup", "k"))


if __name__ == "__main__":
    main(globals())
