#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-all
"""How a cluster of ours comes to be: of a real one, whose members are replaced one after the other,
of one snapshot file, and of a lone member with the data of an early release."""

import contextlib
import json
import os
import subprocess
import tarfile

import testlib
from clusters.members import PROGRAMS, Cluster, Member
from clusters.writing import Writers
from testlib import BIN, equal, until

# The data directory of this server's first release, killed after it had written.
EARLY = os.path.join(os.path.dirname(os.path.abspath(__file__)), "records", "early-release.tar.xz")


def upgrade(old):
    """Clients write meanwhile. At the end nothing holds the cluster at its old version."""
    with Cluster((old, old, old)) as c:
        c.flags_of_ours = []  # none has to come back
        c.members[0].put("old", "x")
        with Writers(c, "upgraded") as w:
            for m in list(c.members):
                by = next(one for one in c.members if one is not m)
                c.remove(m, by)
                new = c.add("ours", by, m.name)
                equal("x", new.get("old"))
                w.go_on()
        c.same()
        for m in c.members:
            until(
                lambda m=m: json.loads(m.http("/version")[1])["etcdcluster"] == "3.6.0",
                "its version stays",
            )
            m.put("new", m.name)


def upgrade_in_place(old):
    """Each member is stopped or killed, and ours started in its data directory, while clients
    write."""
    with Cluster((old, old, old)) as c:
        c.flags_of_ours = []
        c.members[0].put("old", "x")
        with Writers(c, "upgraded") as w:
            for end in Member.kill, Member.stop, Member.kill:
                m = next(m for m in c.members if m.kind == old)
                end(m)
                m.start(kind="ours")
                equal("x", m.get("old"))
                w.go_on()
        c.same()
        for m in c.members:
            until(
                lambda m=m: json.loads(m.http("/version")[1])["etcdcluster"] == "3.6.0",
                "its version stays",
            )
            m.put("new", m.name)


def upgrade_unapplied(old):
    """The members are killed before their databases record an applied entry. Raft must still learn
    who votes."""
    with Cluster((old, old, old), flags=["--backend-batch-interval=10m"]) as c:
        c.members[0].put("old", "x")
        for m in c.members:
            equal("x", m.get("old"))
        for m in c.members:
            m.kill()
        for m in c.members:
            m.start(kind="ours")
        for m in c.members:
            equal("x", m.get("old"))
            m.put("new", m.name)
        c.same()


@contextlib.contextmanager
def restored(saved, kind, tool):
    """Three members of this kind, restored by tool from the snapshot of a cluster of the kind
    saved."""
    with Cluster((saved, saved, saved)) as c, Cluster((kind, kind, kind), begins=False) as new:
        for n in range(50):
            c.members[n % 3].put("saved/%d" % n, str(n))
        equal(50, len(c.members[1].range("saved/")))  # now it has applied them all
        path = os.path.join(c.dir, "saved.db")
        subprocess.run(
            [BIN + "/etcdctl", "--endpoints", c.members[1].client, "snapshot", "save", path],
            check=True,
            capture_output=True,
        )
        everybody = ",".join("%s=%s" % (m.name, m.peer) for m in new.members)
        for m in new.members:
            subprocess.run(
                [
                    tool,
                    "snapshot",
                    "restore",
                    path,
                    "--name",
                    m.name,
                    "--data-dir",
                    m.dir,
                    "--initial-cluster",
                    everybody,
                    "--initial-advertise-peer-urls",
                    m.peer,
                    "--initial-cluster-token",
                    new.token,
                ],
                check=True,
                capture_output=True,
            )
        for m in new.members:
            m.start()
        for m in new.members:
            equal(50, len(m.range("saved/")))
            m.put("goes-on", m.name)
        yield new


def restore(kind):
    """Three of ours begin with what one member had; each is told the same, and its own name."""
    with restored(kind, "ours", BIN + "/etcdutl") as c:
        c.same()


def upgrade_restored():
    """The etcdctl of 3.4 leaves the members of the saved cluster in the database. Ours must not
    count them, neither in a data directory that it takes over, nor in a snapshot that the leader
    sends."""
    with restored("3.4", "3.4", os.path.join(os.path.dirname(PROGRAMS["3.4"]), "etcdctl")) as c:
        leader, (in_place, replaced) = c.leader(), c.followers()
        c.remove(replaced, leader)
        c.outgrow_log()
        new = c.add("ours", leader, replaced.name)
        new.put("joined", "x")
        assert new.snapshots(), "it has caught up by the log"
        in_place.stop()
        in_place.start(kind="ours")
        leader.kill()
        for m in new, in_place:
            m.put("upgraded", m.name)
            equal(
                sorted(one.peer for one in c.members),
                sorted(one["peerURLs"][0] for one in m.call("cluster/member/list")["members"]),
            )


def grow():
    """A lone member has run an early release of ours, and was killed. Its data opens, and others
    join it."""
    with Cluster(("ours",), begins=False) as c:
        lone = c.members[0]
        with tarfile.open(EARLY) as tar:
            tar.extractall(lone.dir)
        lone.start()
        equal(40, len(lone.range("early/")))
        c.ids()
        lone.call("cluster/member/update", ID=lone.id, peerURLs=[lone.peer])  # it was elsewhere
        for _ in range(2):
            new = c.add("ours", lone)
            equal(40, len(new.range("early/")))
            new.put("grown", new.name)
        lone.kill()
        for m in c.members[1:]:
            m.put("without", m.name)
        lone.start()
        equal(c.members[2].name, lone.get("without"))
        c.same()


def tests():
    found = {"test_a_lone_member_of_an_early_release_grows": grow}
    for kind in sorted(PROGRAMS):
        if kind != "ours":
            found["test_members_of_%s_are_replaced" % kind] = lambda kind=kind: upgrade(kind)
            found["test_members_of_%s_are_upgraded_in_place" % kind] = lambda kind=kind: (
                upgrade_in_place(kind)
            )
            found["test_members_of_%s_are_upgraded_unapplied" % kind] = lambda kind=kind: (
                upgrade_unapplied(kind)
            )
        found["test_three_are_restored_from_one_of_%s" % kind] = lambda kind=kind: restore(kind)
    if "3.4" in PROGRAMS:
        found["test_restored_members_of_3.4_are_upgraded"] = upgrade_restored
    return found


if __name__ == "__main__":
    if len(PROGRAMS) == 1:
        print("skip upgrades from a real etcd: there is none here (see server/test/README.md)")
    testlib.main(tests())
