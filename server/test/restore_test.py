#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# needs: bin/etcdutl
"""Some members of a cluster are restored from a snapshot, and others are not, or from another one:
only those that hold the same meet."""

import hashlib
import json
import os
import shutil
import subprocess
import urllib.error
import urllib.request

import testlib
from clusters.members import PROGRAMS, Cluster, Member
from releases import NO_3_5
from testlib import BIN, equal, free_port, thorough, until

# With a token of its own a restored cluster may have the ID of another one. Then the logs tell them
# apart.
TOKEN = ("--initial-cluster-token", "etcd-cluster")
BY_LOG = "log mismatch"


def same_flags():
    """Three members that are given no token, as restored ones: IDs alone cannot tell them apart."""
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


def make_anew(m, snapshot, *flags, tool="etcdutl"):
    """Restores the member. Returns: what the tool says."""
    m.kill()
    shutil.rmtree(m.dir, ignore_errors=True)
    everybody = ",".join("%s=%s" % (one.name, one.peer) for one in m.cluster.members)
    return subprocess.run(
        [
            os.path.join(BIN, tool),
            "snapshot",
            "restore",
            snapshot,
            "--name",
            m.name,
            "--data-dir",
            m.dir,
            "--initial-cluster",
            everybody,
            "--initial-advertise-peer-urls",
            m.peer,
            *flags,
        ],
        check=True,
        capture_output=True,
        text=True,
    ).stderr


def restore(*args, **more):
    """Returns: the ID of the member's cluster, and the token that was made for it."""
    lines = [json.loads(line) for line in make_anew(*args, **more).splitlines()]
    tokens = [line["initial-cluster-token"] for line in lines if "initial-cluster-token" in line]
    return lines[-2]["cluster-id"], "".join(tokens)


def id_by_etcd(members, token):
    """The cluster's ID as etcd reckons it: of its members, each of which is its URL and the
    token."""

    def first(data):
        return hashlib.sha1(data).digest()[:8]

    return "%x" % int.from_bytes(
        first(b"".join(sorted(first((m.peer + token).encode()) for m in members))), "big"
    )


def watched(m):
    """Ends it, and has the next one begin a log, and tell how it is before it serves clients."""
    m.kill()
    os.remove(m.dir + ".log")
    m.metrics = "http://127.0.0.1:%d" % free_port()
    m.flags = ["--listen-metrics-urls", m.metrics]
    return m


def kept_out(m, others, reason="cluster ID mismatch"):
    """The logs say so, at both ends, and nobody takes it for healthy."""
    for one in (m, *others):
        until(
            lambda one=one: reason in one.log() and "--initial-cluster-state=existing" in one.log(),
            "no word of it",
        )
    try:
        body = urllib.request.urlopen(m.metrics + "/health").read()
    except urllib.error.HTTPError as e:
        body = e.read()
    equal("false", json.loads(body)["health"])
    assert "ready to serve" not in m.log()


def test_ids():
    """Members that begin with the same are in one cluster, whatever file they have it from. A token
    that is given counts alone, as in etcd."""
    with same_flags() as c:
        start(c)
        m = c.members[0]
        m.put("k", "1")
        snapshot = save(m, c.dir + "/snapshot")
        copy = c.dir + "/copy"
        with open(snapshot, "rb") as f, open(copy, "wb") as without_hash:
            without_hash.write(f.read()[:-32])
        m.put("k", "2")
        later = save(m, c.dir + "/later")
        made, token = restore(m, snapshot)
        equal(id_by_etcd(c.members, token), made)
        bump = ("--mark-compacted", "--bump-revision")
        bumped = restore(m, snapshot, *bump, "7")
        equal((made, token), restore(c.members[1], copy, "--skip-hash-check", tool="etcdctl"))
        equal(bumped, restore(m, copy, "--skip-hash-check", *bump, "7"))
        equal(4, len({made, bumped[0], restore(m, snapshot, *bump, "8")[0], restore(m, later)[0]}))
        for given in ("etcd-cluster", "x", ""):
            for file in (snapshot, later):
                equal(
                    (id_by_etcd(c.members, given), ""),
                    restore(m, file, "--initial-cluster-token", given),
                )


def test_all_restored():
    with same_flags() as c:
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
    with same_flags() as c:
        start(c)
        a, b, lost = c.members
        for n in range(9):
            a.put("k", str(n))
        snapshot = save(a, c.dir + "/snapshot")
        c.make_lead(b)  # raft notices a lost log only as long as the same member leads
        restore(watched(lost), snapshot, *flags)
        lost.start(others=c.members)
        kept_out(lost, (a, b), reason)
        a.put("k", "last")
        equal("last", b.get("k"))


def test_one_restored_beside_two():
    one_restored("cluster ID mismatch")


def test_one_restored_with_a_token():
    one_restored(BY_LOG, *TOKEN)


def two_restored(reason, *flags, lost=False):
    """The third one has its old data, or none."""
    with same_flags() as c:
        start(c)
        a, b, third = c.members
        a.put("k", "1")
        snapshot = save(a, c.dir + "/snapshot")
        a.put("k", "2")
        watched(third)
        for m in (a, b):
            restore(m, snapshot, *flags)
        start(c, (a, b))
        a.put("other", "1")
        if lost:
            shutil.rmtree(third.dir)
        third.start(others=c.members)
        kept_out(third, (a, b), reason)
        equal("1", b.get("k"))


def test_an_old_one_comes_back_to_two_restored():
    two_restored("cluster ID mismatch")


def test_an_old_one_comes_back_to_two_with_its_token():
    two_restored(BY_LOG, *TOKEN)


def test_an_empty_one_comes_to_two_restored():
    two_restored(BY_LOG, *TOKEN, lost=True)


def test_no_new_cluster_is_forced_from_a_removed_member_or_a_learner():
    """Their directories may have the last copy of the data. The advice is followed."""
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
            assert reason in m.log().splitlines()[-1] and "Keep its data directory" in m.log(), (
                m.log()[-1000:]
            )
            subprocess.run(
                [BIN + "/etcdctl", "snapshot", "save", m.dir + ".db", "--data-dir=" + m.dir],
                check=True,
                capture_output=True,
            )


def test_an_old_one_comes_back_to_two_that_were_set_back():
    """From images of their disks. They take the terms again that they have forgotten."""
    with same_flags() as c:
        start(c)
        a, b, old = c.members
        a.put("k", "1")
        for m in (a, b):
            m.stop()
            shutil.copytree(m.dir, m.dir + ".image")
        start(c, (a, b))
        for n in range(20):
            a.put("k", str(n))
        watched(old)
        for m in (a, b):
            m.kill()
            shutil.rmtree(m.dir)
            os.rename(m.dir + ".image", m.dir)
        start(c, (a, b))
        a.put("k", "new")
        old.start(others=c.members)
        kept_out(old, (a, b), BY_LOG)
        for n in range(30):  # also when the others have more than it had
            b.put("other", str(n))
        watched(old).start(others=c.members)
        kept_out(old, (a, b), BY_LOG)
        equal("new", b.get("k"))


def test_an_old_one_comes_back_before_the_two_write():
    """Nothing contradicts its writes yet, so it connects. Only raft's messages show that it is
    ahead."""
    with same_flags() as c:
        start(c)
        a, b, old = c.members
        c.settle()
        for m in (a, b):
            m.stop()
            shutil.copytree(m.dir, m.dir + ".image")
        start(c, (a, b))
        for n in range(60):  # the two will fill some of these places with their elections
            a.call("lease/grant", ID=n + 1, TTL=1000)
        old.put("k", "lost")
        term = int(old.status()["raftTerm"])
        watched(old)
        for m in (a, b):
            m.kill()
            shutil.rmtree(m.dir)
            os.rename(m.dir + ".image", m.dir)
        start(c, (a, b))
        while int(c.leader().status()["raftTerm"]) < term:  # or the old one would depose the leader
            c.make_lead(a if c.leader() is b else b)
        old.start(others=c.members)
        kept_out(old, (), BY_LOG)
        assert "exchanges no more messages" in old.log()
        for n in range(80):
            b.put("k", str(n))
        # this leader has more entries than the old one
        c.make_lead(a if c.leader([a, b]) is b else b, among=[a, b])
        a.put("k", "new")
        kept_out(old, (), BY_LOG)
        c.all_run()
        assert "sending database snapshot" not in a.log() + b.log()


@thorough("it needs etcd's own etcdutl")
def test_restored_by_the_tool_of_etcd():
    if "3.5" not in PROGRAMS:
        print("skip: " + NO_3_5)
        return
    theirs = os.path.join(os.path.dirname(PROGRAMS["3.5"]), "etcdutl")
    with same_flags() as c:
        start(c)
        a, b, third = c.members
        a.put("k", "1")
        snapshot = save(a, c.dir + "/snapshot")
        for m in c.members:
            make_anew(m, snapshot, *TOKEN, tool=BIN + "/etcdutl" if m is third else theirs)
        start(c)
        c.same()
        for m in (a, b):
            make_anew(m, snapshot, *TOKEN, tool=theirs)
        watched(third)
        shutil.rmtree(third.dir)
        start(c)
        kept_out(third, (a, b), BY_LOG)


@thorough("it asks a real etcd")
def test_an_empty_real_one_comes_to_two_restored():
    """It takes part, and nobody knows what it began with. It has fewer revisions than the leader,
    for good."""
    if "3.5" not in PROGRAMS:
        print("skip: " + NO_3_5)
        return
    with same_flags() as c:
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
        a.put("k", "more")  # at its first revision it had what the others had then
        until(lambda: "CORRUPT" in str(a.call("maintenance/alarm", action="GET")), "no alarm")
        assert "has fewer revisions than the leader" in a.log()


def test_the_directory_of_another_member():
    """It has that one's ID, too: whoever is started with a copy ends before it says anything in its
    name."""
    with same_flags() as c:
        start(c)
        a, _, lost = c.members
        a.put("k", "1")
        url = "http://127.0.0.1:%d" % free_port()
        c.change(a, "add", lambda all: any(url in one["peerURLs"] for one in all), peerURLs=[url])
        new = Member(c, "new", "ours")
        new.peer = new.listens = url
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
