# SPDX-License-Identifier: Apache-2.0
# needs: bin/raftstore
"""Accidents with the files of a single node of bin/raftstore. storage/lost_files_test.py loses each
kind of file, also in clusters."""

import re
import resource
import shutil
import signal
import subprocess
from pathlib import Path

from server.raftstore.raftstore_test import Cluster, page, status_of
from server.test.storage.damage_test import ctl_in_background, enlarge_value
from server.test.testlib import equal, main, slow, until

DISPLACED = "files were deleted or moved"


def single(*flags):
    return Cluster(*flags, names="a")


def value(cluster, key):
    return cluster.must("a", "get", key, "--print-value-only").strip()


def refusal(cluster, *flags):
    status, output = cluster.run("a", *flags)
    equal(1, status, output)
    return output


def follow_advice(text):
    Path(re.search(r"create the file (.+?) and try again", text)[1]).touch()


def test_a_damaged_value_is_named_and_the_rest_is_rescued():
    with single() as cluster:
        cluster.must("a", "put", "account", "balance=100")
        cluster.must("a", "put", "other", "whole")
        cluster.end("a")
        db = Path(cluster.dir, "a/db")
        db.write_bytes(db.read_bytes().replace(b"balance=100", b"balance=900"))

        text = refusal(cluster)
        assert r"the key \"account\"" in text and "--restore" in text, text
        assert "etcdctl" not in text, text
        follow_advice(text)
        cluster.start("a")
        equal("whole", value(cluster, "other"))


@slow
def test_a_crash_on_a_damaged_page_is_explained():
    with single() as cluster:
        cluster.must("a", "put", "account", "balance=100")
        cluster.end("a")
        cluster.start("a")
        equal("balance=100", value(cluster, "account"))
        enlarge_value(Path(cluster.dir, "a/db"), b"balance=100")
        with ctl_in_background(cluster.url("a"), "get", "account") as client:
            equal(1, cluster.wait_for_exit("a"))
            client.kill()
        last = cluster.log("a").splitlines()[-1]
        assert "is damaged" in last and "(SIG" in last and "--restore" in last, last

        follow_advice(last)
        cluster.start("a")
        cluster.must("a", "put", "account", "balance=100")


def test_a_node_without_its_log_starts_only_on_request():
    with single() as cluster:
        cluster.must("a", "put", "k", "v")
        for _ in range(2):  # the acceptance holds only once
            cluster.end("a")
            shutil.rmtree(f"{cluster.dir}/a/log")
            follow_advice(refusal(cluster))
            cluster.start("a")
            equal("v", value(cluster, "k"))
        cluster.must("a", "put", "k", "new")
        cluster.end("a", signal.SIGKILL)
        cluster.start("a")
        equal("new", value(cluster, "k"))


def checkpoints(cluster):
    return int(re.search(r"(?m)^raftstore_checkpoints\S* (\d+)", page(cluster, "a", "/metrics"))[1])


@slow
def test_a_copy_of_a_running_node_is_refused():
    """A copy reads the database before the log, and the start of a file before its end."""
    with single("--log-bytes=4096") as cluster:
        db = Path(cluster.dir, "a/db")
        cluster.must("a", "put", "k", "early")
        cluster.end("a")
        early = db.read_bytes()
        cluster.start("a")
        for turn in range(4):
            cluster.must("a", "put", f"k{turn}", "v" * 50_000)
            until(lambda turn=turn: checkpoints(cluster) > turn, "no checkpoint")
        cluster.end("a")
        late = db.read_bytes()

        db.write_bytes(early)
        assert "db is older than the log" in refusal(cluster)
        meta_bytes = 2 * resource.getpagesize()
        db.write_bytes(early[:meta_bytes] + late[meta_bytes:])
        assert "--restore" in refusal(cluster)

        db.write_bytes(late)
        cluster.start("a")
        equal("v" * 50_000, value(cluster, "k3"))


def test_a_directory_above_or_below_the_data_is_refused():
    with single() as cluster:
        cluster.must("a", "put", "k", "v")
        cluster.end("a")
        assert "directory above it" in refusal(cluster, f"--data-dir={cluster.dir}/a/log")
        advice = re.search(
            r"start with (.+?) to use", refusal(cluster, f"--data-dir={cluster.dir}")
        )
        assert not Path(cluster.dir, "db").exists()
        cluster.start("a", advice[1])
        equal("v", value(cluster, "k"))
        cluster.end("a")

        Path(cluster.dir, "new/lost+found").mkdir(parents=True)
        Path(cluster.dir, "new/notes").touch()
        cluster.start("a", f"--data-dir={cluster.dir}/new")
        equal("", value(cluster, "k"))


def expect_no_write(cluster):
    status, output = cluster.ctl("a", "put", "k", "lost")
    assert status != 0 and DISPLACED in output, output


def test_a_node_whose_directory_is_replaced_acknowledges_no_write():
    with single() as cluster:
        data, backup = Path(cluster.dir, "a"), f"{cluster.dir}/backup"
        cluster.must("a", "put", "k", "saved")
        data.rename(f"{data}.old")
        expect_no_write(cluster)
        equal(200, status_of(cluster, "a", "/health", "localhost"))  # a restart would do harm
        equal(503, status_of(cluster, "a", "/readyz", "localhost"))
        Path(f"{data}.old").rename(data)
        until(lambda: "back in place" in cluster.log("a"), "the node does not notice")
        cluster.must("a", "put", "k", "acknowledged")

        shutil.rmtree(data)
        until(lambda: cluster.log("a").count("download /backup") == 2, "the node does not notice")
        subprocess.run(["curl", "-fsS", "-o", backup, cluster.url("a", "/backup")], check=True)
        equal(0, cluster.run("a", f"--restore={backup}")[0])
        expect_no_write(cluster)
        equal(0, cluster.end("a"))
        cluster.start("a")
        equal("acknowledged", value(cluster, "k"))


@slow
def test_a_node_that_has_lost_one_file_acknowledges_no_write():
    for pattern in "a/db", "a/log/*.wal":
        with single() as cluster:
            cluster.must("a", "put", "k", "v")
            [file] = Path(cluster.dir).glob(pattern)
            file.unlink()
            expect_no_write(cluster)


if __name__ == "__main__":
    main(globals())
