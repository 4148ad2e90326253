# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: bin/etcdutl
# exclusive: clock
"""Some members of a cluster are restored from a snapshot, while others keep their data or use
another snapshot. Only members with the same history may form a cluster."""

import hashlib
import json
import os
import shutil
import subprocess

from server.test import http1, testlib
from server.test.clusters.members import PROGRAMS, Cluster, Member
from server.test.releases import NO_3_5
from server.test.testlib import BIN, equal, free_port, skip, thorough, until

# With an explicit token, a restored cluster may have the ID of the old one. Then only their Raft
# logs tell them apart.
TOKEN = ("--initial-cluster-token", "etcd-cluster")
BY_LOG = "log mismatch"
SHA256_BYTES = 32  # at the end of a snapshot file


def default_token_cluster():
    """Three members with the default token, which a restore uses, too. They are not started."""
    c = Cluster(("ours",) * 3, begins=False)
    c.token = "etcd-cluster"
    return c


def start(c, members=None):
    for m in members or c.members:
        m.start(others=c.members)


def save(m, path):
    subprocess.run(
        [BIN + "/etcdctl", "--endpoints", m.client, "snapshot", "save", path],
        check=True,
        capture_output=True,
    )
    return path


def run_restore(m, snapshot, *flags, tool="etcdutl"):
    """Replaces the member's data with a snapshot. Returns the tool's log."""
    m.kill()
    shutil.rmtree(m.dir, ignore_errors=True)
    everybody = ",".join(f"{one.name}={one.peer}" for one in m.cluster.members)
    member_flags = [
        f"--name={m.name}",
        f"--data-dir={m.dir}",
        f"--initial-cluster={everybody}",
        f"--initial-advertise-peer-urls={m.peer}",
    ]
    command = [os.path.join(BIN, tool), "snapshot", "restore", snapshot, *member_flags, *flags]
    return subprocess.run(command, check=True, capture_output=True, text=True).stderr


def restore(*args, **more):
    """Returns: the ID of the member's cluster, and the token that was made for it."""
    lines = [json.loads(line) for line in run_restore(*args, **more).splitlines()]
    tokens = [line["initial-cluster-token"] for line in lines if "initial-cluster-token" in line]
    return lines[-2]["cluster-id"], "".join(tokens)


def id_by_etcd(members, token):
    """The cluster ID as etcd computes it."""

    def short_hash(data):
        return hashlib.sha1(data).digest()[:8]

    member_ids = sorted(short_hash((m.peer + token).encode()) for m in members)
    cluster_id = int.from_bytes(short_hash(b"".join(member_ids)), "big")
    return f"{cluster_id:x}"


def kill_and_monitor(m):
    """Kills a member. Its next run gets a new log file, and a port that serves /health early."""
    m.kill()
    os.remove(m.dir + ".log")
    m.metrics = f"http://127.0.0.1:{free_port()}"
    m.flags = ["--listen-metrics-urls", m.metrics]


def expect_kept_out(m, others, reason="cluster ID mismatch"):
    """Both sides log the reason and the advice, and the member never reports itself healthy."""
    advice = "--initial-cluster-state=existing"
    for one in (m, *others):
        until(lambda one=one: reason in one.log() and advice in one.log(), "it is not logged")

    body = http1.request(m.metrics + "/health").text
    equal("false", json.loads(body)["health"])
    assert "ready to serve" not in m.log()


def test_ids():
    """The cluster ID depends on the restored data, and not on the file that holds it. With an
    explicit token, it depends on the token instead, as in etcd."""
    with default_token_cluster() as c:
        start(c)
        m = c.members[0]
        m.put("k", "1")
        snapshot = save(m, c.dir + "/snapshot")
        copy = c.dir + "/copy"
        with open(snapshot, "rb") as f, open(copy, "wb") as without_hash:
            without_hash.write(f.read()[:-SHA256_BYTES])
        m.put("k", "2")
        later = save(m, c.dir + "/later")

        made, token = restore(m, snapshot)
        equal(id_by_etcd(c.members, token), made)
        bump = ("--mark-compacted", "--bump-revision")
        bumped = restore(m, snapshot, *bump, "7")
        equal((made, token), restore(c.members[1], copy, "--skip-hash-check", tool="etcdctl"))
        equal(bumped, restore(m, copy, "--skip-hash-check", *bump, "7"))
        bumped_more = restore(m, snapshot, *bump, "8")
        of_later = restore(m, later)
        equal(4, len({made, bumped[0], bumped_more[0], of_later[0]}))

        for given in ("etcd-cluster", "x", ""):
            for file in (snapshot, later):
                restored = restore(m, file, "--initial-cluster-token", given)
                equal((id_by_etcd(c.members, given), ""), restored)


def test_all_restored():
    with default_token_cluster() as c:
        start(c)
        c.members[0].put("k", "1")
        snapshot = save(c.members[0], c.dir + "/snapshot")
        for m in c.members:
            restore(m, snapshot)
        c.token = "of no account"  # the data directory knows its cluster
        start(c)
        for m in c.members:
            m.put("by/" + m.name, "1")
        c.same()
        equal(3, len(m.range("by/")))
        equal("1", m.get("k"))


def one_restored(reason, *flags):
    with default_token_cluster() as c:
        start(c)
        a, b, lost = c.members
        for n in range(9):
            a.put("k", str(n))
        snapshot = save(a, c.dir + "/snapshot")

        c.make_lead(b)  # raft notices a lost log only as long as the same member leads
        kill_and_monitor(lost)
        restore(lost, snapshot, *flags)
        lost.start(others=c.members)
        expect_kept_out(lost, (a, b), reason)
        a.put("k", "last")
        equal("last", b.get("k"))


def test_one_restored_beside_two():
    one_restored("cluster ID mismatch")


def test_one_restored_with_a_token():
    one_restored(BY_LOG, *TOKEN)


def two_restored(reason, *flags, lost=False):
    """Two members are restored. The third has its old data, or none if it is `lost`."""
    with default_token_cluster() as c:
        start(c)
        a, b, third = c.members
        a.put("k", "1")
        snapshot = save(a, c.dir + "/snapshot")
        a.put("k", "2")

        kill_and_monitor(third)
        for m in (a, b):
            restore(m, snapshot, *flags)
        start(c, (a, b))
        a.put("other", "1")

        if lost:
            shutil.rmtree(third.dir)
        third.start(others=c.members)
        expect_kept_out(third, (a, b), reason)
        equal("1", b.get("k"))


def test_an_old_one_comes_back_to_two_restored():
    two_restored("cluster ID mismatch")


def test_an_old_one_comes_back_to_two_with_its_token():
    two_restored(BY_LOG, *TOKEN)


def test_an_empty_one_comes_to_two_restored():
    two_restored(BY_LOG, *TOKEN, lost=True)


def test_no_new_cluster_is_forced_from_a_removed_member_or_a_learner():
    """Their directories may hold the last copy of the data, which can be saved as the log says."""
    with Cluster(("ours",) * 2) as c:
        a, removed = c.members
        a.put("k", "1")
        learner = c.add("ours", a, learner=True)
        until(lambda: learner.get("k", serializable=True))
        learner.stop()
        c.make_lead(removed)
        c.remove(removed, by=removed)
        removed.proc.wait(testlib.PATIENCE)

        for m, reason in ((removed, "was removed from its cluster"), (learner, "is a learner")):
            m.flags = ["--force-new-cluster"]
            m.start()
            equal(1, m.proc.wait(testlib.PATIENCE))
            log = m.log()
            assert reason in log.splitlines()[-1], log[-1000:]
            assert "Keep its data directory" in log, log[-1000:]
            subprocess.run(
                [BIN + "/etcdctl", "snapshot", "save", m.dir + ".db", "--data-dir=" + m.dir],
                check=True,
                capture_output=True,
            )


def take_disk_images(c, members):
    for m in members:
        m.stop()
        shutil.copytree(m.dir, m.dir + ".image")
    start(c, members)


def revert_to_disk_images(c, members):
    for m in members:
        m.kill()
        shutil.rmtree(m.dir)
        os.rename(m.dir + ".image", m.dir)
    start(c, members)


def test_an_old_one_comes_back_to_two_that_were_set_back():
    """Two members are reverted to disk images, and reuse the terms that they have forgotten."""
    with default_token_cluster() as c:
        start(c)
        a, b, old = c.members
        a.put("k", "1")
        take_disk_images(c, (a, b))
        for n in range(20):
            a.put("k", str(n))

        kill_and_monitor(old)
        revert_to_disk_images(c, (a, b))
        a.put("k", "new")
        old.start(others=c.members)
        expect_kept_out(old, (a, b), BY_LOG)

        for n in range(30):  # also when the others have more than it had
            b.put("other", str(n))
        kill_and_monitor(old)
        old.start(others=c.members)
        expect_kept_out(old, (a, b), BY_LOG)
        equal("new", b.get("k"))


def test_an_old_one_comes_back_before_the_two_write():
    """No entry contradicts the old member's log yet, so it connects. Only Raft's messages show that
    it is ahead."""
    with default_token_cluster() as c:
        start(c)
        a, b, old = c.members
        c.settle()
        take_disk_images(c, (a, b))
        for n in range(60):  # the elections of the two will reuse some of these indexes
            a.call("lease/grant", ID=n + 1, TTL=1000)
        old.put("k", "lost")
        term = int(old.status()["raftTerm"])

        kill_and_monitor(old)
        revert_to_disk_images(c, (a, b))
        while int(c.leader().status()["raftTerm"]) < term:  # or the old one would depose the leader
            c.make_lead(a if c.leader() is b else b)
        old.start(others=c.members)
        expect_kept_out(old, (), BY_LOG)
        assert "exchanges no more messages" in old.log()

        for n in range(80):
            b.put("k", str(n))
        # this leader has more entries than the old one
        c.make_lead(a if c.leader([a, b]) is b else b, among=[a, b])
        a.put("k", "new")
        expect_kept_out(old, (), BY_LOG)
        c.all_run()
        assert "sending database snapshot" not in a.log() + b.log()


@thorough("it needs etcd's own etcdutl")
def test_restored_by_the_tool_of_etcd():
    if "3.5" not in PROGRAMS:
        skip(NO_3_5)
    theirs = os.path.join(os.path.dirname(PROGRAMS["3.5"]), "etcdutl")
    with default_token_cluster() as c:
        start(c)
        a, b, third = c.members
        a.put("k", "1")
        snapshot = save(a, c.dir + "/snapshot")
        for flags in TOKEN, (*TOKEN, "--bump-revision=1000", "--mark-compacted"):
            for m in c.members:
                run_restore(m, snapshot, *flags, tool=BIN + "/etcdutl" if m is third else theirs)
            start(c)
            c.same()

        for m in (a, b):
            run_restore(m, snapshot, *TOKEN, tool=theirs)
        kill_and_monitor(third)
        shutil.rmtree(third.dir)
        start(c)
        expect_kept_out(third, (a, b), BY_LOG)


@thorough("it asks a real etcd")
def test_an_empty_real_one_comes_to_two_restored():
    """The real etcd joins, since it cannot report its initial state. It then always has fewer
    revisions than the leader, which raises an alarm."""
    if "3.5" not in PROGRAMS:
        skip(NO_3_5)
    with default_token_cluster() as c:
        start(c)
        a, b, real = c.members
        for n in range(9):
            a.put("k", str(n))
        snapshot = save(a, c.dir + "/snapshot")
        for m in (a, b):
            restore(m, snapshot, *TOKEN)
        real.kill()
        shutil.rmtree(real.dir)

        c.flags_of_ours = ["--max-cluster-version=3.5", "--corrupt-check-time=200ms"]
        start(c, (a, b))
        real.start(others=c.members, kind="3.5")
        c.make_lead(a)
        a.put("k", "more")  # at its first revision, its hash still matched the others'
        until(lambda: "CORRUPT" in str(a.call("maintenance/alarm", action="GET")), "no alarm")
        assert "has fewer revisions than the leader" in a.log()


def test_the_directory_of_another_member():
    """A copied directory has the other member's ID. The server exits before it uses that ID."""
    with default_token_cluster() as c:
        start(c)
        a, _, lost = c.members
        a.put("k", "1")
        url = f"http://127.0.0.1:{free_port()}"

        def is_added(listed):
            return any(url in member["peerURLs"] for member in listed)

        c.change(a, "add", is_added, peerURLs=[url])
        new = Member(c, "new", "ours")
        new.peer = url
        new.listens = url

        for m in (a, lost):
            m.stop()
        shutil.rmtree(lost.dir)
        for m in (lost, new):
            shutil.copytree(a.dir, m.dir)
            m.start(others=c.members)
            equal(1, m.proc.wait(testlib.PATIENCE))
            assert "this data directory was copied from another member" in m.log(), m.log()


if __name__ == "__main__":
    testlib.main(globals())
