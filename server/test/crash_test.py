#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: bin/etcdutl
"""A member is killed at each place where a crash does the most harm (server/base/crash_point.h), while clients
write. It starts again, and has all that was acknowledged, at the revisions that were named.

    crash_test.py [WORD...]"""

import contextlib
import glob
import http.client
import json
import os
import shutil
import signal
import subprocess
import tempfile
import time

import testlib
from clusters.members import Cluster, Refused
from clusters.snapshots import forget_snapshots
from clusters.writing import Writers
from crash_points import PLACE, CrashPoints, names
from kill_test import Writer, check, wal_end, wal_files
from testlib import PATIENCE, ROOT, Server, b64, equal, free_port, sanitized, thorough, unsanitized, until

WRITERS = 4
# What happens now and then happens often.
FLAGS = ["--snapshot-count=40", "--max-wals=1", "--backend-batch-interval=10ms", "--compaction-batch-limit=10"]
SMALL = {"wal_segment_size": "50000"}


# --- a lone member -----------------------------------------------------------------------------


class Mortal:
    """It dies and lives on; and what its clients know."""

    def __init__(self, folder):
        self.points = CrashPoints(folder + "/points")
        self.acked, self.tried = {}, {}
        self.server = Server(args=FLAGS, env={**self.points.env, **SMALL})

    def die(self, point, task=None):
        """Clients write, and `task` runs in a loop, until the member has died there."""
        self.points.arm(point)
        writers = [Writer(self.server, i, self.acked, self.tried) for i in range(WRITERS)]
        for w in writers:
            w.start()
        with contextlib.suppress(OSError, http.client.HTTPException):
            while task:
                task(self.server)
        for w in writers:
            w.join()
        await_death(self.server, point)

    def die_while_it_starts(self, point):
        self.server.kill()
        self.points.arm(point)
        self.server.start(wait=False)
        await_death(self.server, point)

    def start(self):
        self.server.start()
        check(self.server, self.acked, self.tried)
        check_history(self.server)


@contextlib.contextmanager
def mortal():
    with tempfile.TemporaryDirectory() as folder:
        m = Mortal(folder)
        with m.server:
            yield m


def await_death(m, point):
    equal(-signal.SIGKILL, m.proc.wait(PATIENCE), point)


def check_history(s):
    """Each revision that is not compacted has one change, and none is missing."""
    last = int(s.range("x")[1]["header"]["revision"])
    first = 2  # the first change
    while first <= last:
        conn = http.client.HTTPConnection("127.0.0.1", s.port, timeout=PATIENCE)
        conn.request("POST", "/v3/watch", json.dumps({"create_request": {
            "key": b64("\0"), "range_end": b64("\0"), "start_revision": str(first)}}))
        for line in conn.getresponse():
            answer = json.loads(line)["result"]
            first = int(answer.get("compact_revision", first - 1)) + 1
            for event in answer.get("events", []):
                equal(first, int(event["kv"]["mod_revision"]), "a revision is missing")
                first += 1
            if first > last or answer.get("canceled"):
                break
        conn.close()


def compact(s):
    revision = s.range("w")[1]["header"]["revision"]
    s.post("/v3/kv/compaction", {"revision": revision, "physical": True})


def defragment(s):
    s.post("/v3/maintenance/defragment", {})


def change_members(s):
    learner = s.post("/v3/cluster/member/add", {"peerURLs": ["http://127.0.0.1:1"], "isLearner": True})[1]
    s.post("/v3/cluster/member/remove", {"ID": learner["member"]["ID"]})


# Errands that lead to places.
WRITING = {
    None: ["raft_before_save", "raft_after_save", "wal_before_sync", "before_commit", "after_commit",
           "apply_before_index", "wal_before_mark", "wal_before_release", "wal_after_purge", "wal_before_cut",
           "wal_after_cut"],
    compact: ["compact_before_commit_scheduled_compact", "compact_before_commit_batch",
              "compact_before_set_finished_compact"],
    defragment: ["defrag_before_copy", "defrag_before_rename", "backend_after_rename"],
    change_members: ["before_apply_one_conf_change", "after_apply_one_conf_change"],
}


@sanitized
def test_while_clients_write():
    with mortal() as m:
        for task, points in WRITING.items():
            for point in points:
                m.die(point, task)
                m.start()


STARTING = ["wal_before_save_again", "raft_before_save_state", "raft_after_save_state"]
TORN = "wal_before_repair"


@sanitized
def test_while_it_starts():
    with mortal() as m:
        m.die("after_commit")
        for point in STARTING:
            m.die_while_it_starts(point)
            m.start()
        m.server.kill()
        with open(wal_files(m.server)[-1], "r+b") as f:  # a record of 3000 bytes, whose end did not reach the disk
            f.seek(wal_end(f.name))
            f.write(b"\xb8\x0b" + bytes(6) + b"\x08\x02\x10")
        m.die_while_it_starts(TORN)
        m.start()


CREATING = ["backend_before_create", "wal_before_create", "start_before_first_entry"]


@sanitized
def test_before_there_is_anything():
    with mortal() as m:
        for point in CREATING:
            m.server.kill()
            shutil.rmtree(m.server.dir + "/data")
            m.die_while_it_starts(point)
            m.server.start()
            equal(200, m.server.put("a", "b")[0])


# --- one of three ----------------------------------------------------------------------------------


TALKING = ["raft_before_leader_send", "raft_before_follower_send"]
# Until it has taken up the leader's database, it gets that again.
RECEIVING = [["received_before_keep", "received_after_keep", "raft_before_save_snap", "raft_after_save_snap",
              "received_before_finish"], ["raft_after_apply_snap"]]


@sanitized
def test_one_of_three():
    with tempfile.TemporaryDirectory() as folder, Cluster(("ours",) * 3, begins=False) as c:
        for m in c.members:
            m.points = CrashPoints(folder + "/" + m.name)
            m.env = m.points.env
            m.flags = ["--snapshot-count=20", "--snapshot-catchup-entries=5"]  # who is away soon needs a snapshot
            m.start(others=c.members)
        c.settle()
        for points in RECEIVING:
            forget_snapshots(c)
            die_while_it_catches_up(c, c.members[0], points)
        for point in TALKING:
            one_dies_while_others_write(c, point)


def one_dies_while_others_write(c, point):
    """Whoever gets there first: members may change their roles at any time."""
    with Writers(c, point) as w:
        for n, m in enumerate(c.members, 1):
            m.points.arm(point, 40 * n)
        until(lambda: not all(m.runs() for m in c.members), "nobody gets to " + point)
        for m in c.members:
            m.points.arm(point, 0)
        dead = [m for m in c.members if not m.runs()]
        if len(dead) == 1:
            w.go_on()
        for m in dead:
            await_death(m, point)
            m.start(others=c.members)
            m.put("back", point)


def die_while_it_catches_up(c, m, points):
    m.kill()
    write(c)
    for point in points:
        m.points.arm(point)
        m.start(others=c.members)
        while not dies(m):  # the log had all that it lacked: a leader that has sent its database keeps that for a while
            m.kill()
            write(c)
            m.start(others=c.members)
        await_death(m, point)
    m.start(others=c.members)
    m.put("back", "again")
    c.same()


def write(c):
    with Writers(c, "written/%d" % free_port()) as w:
        for _ in range(10):
            w.go_on()


def dies(m):
    """Returns: false if it has all that the others have."""
    while m.runs():
        try:
            m.ask("kv/range", timeout=1, key=b64("back"))
            return False
        except (OSError, http.client.HTTPException, Refused):
            time.sleep(0.01)
    return True


# --- the places themselves ---------------------------------------------------------------------------


def test_each_place_is_reached():
    reached = [*sum(WRITING.values(), []), *STARTING, TORN, *CREATING, *TALKING, *sum(RECEIVING, [])]
    equal(names(), sorted(reached))


def test_the_release_has_no_such_places():
    for program in "etcd", "etcdctl", "etcdutl":
        with open(os.path.join(ROOT, "bin", program), "rb") as f:
            code = f.read()
        equal([], [name for name in [*names(), "crash_point", "CRASH_POINT"] if name.encode() in code], program)


@unsanitized
@thorough("it compiles a lot")
def test_the_release_is_the_same_code_without_them():
    def compiled(text):
        flags = "-std=c11 -O2 -D_GNU_SOURCE -I. -Ibuild/gen -x c -c -o".split()
        subprocess.run(["cc", *flags, out.name, "-"], input=text, text=True, cwd=ROOT, check=True)
        with open(out.name, "rb") as f:
            return f.read()
    with tempfile.NamedTemporaryFile() as out:
        for path in glob.glob(ROOT + "/server/**/*.c", recursive=True):
            with open(path, encoding="utf-8") as f:
                text = f.read()
            if PLACE.search(text):
                equal(compiled(PLACE.sub("", text)), compiled(text), path)


if __name__ == "__main__":
    testlib.main(globals())
