# SPDX-License-Identifier: Apache-2.0
# make test-all
# end to end: test_a_lone_member_of_an_early_release_grows
# exclusive: clusters
"""Three ways to get a cluster of ours: replace the members of a real cluster one by one, restore a
snapshot, or grow a single member that has the data of an early release."""

import contextlib
import json
import os
import subprocess
import tarfile
from functools import partial

from server.test import testlib
from server.test.clusters.members import PROGRAMS, Cluster, Member
from server.test.clusters.writing import Writers
from server.test.releases import NO_REAL
from server.test.testlib import BIN, equal, until

# A data directory of format 1. Its server was killed after it had written.
EARLY = os.path.join(testlib.ROOT, "server/test/records/early-release.tar.xz")


def await_version(member, minor):
    def cluster_version():
        _, page = member.http("/version")
        return json.loads(page)["etcdcluster"]

    until(lambda: cluster_version() == f"{minor}.0", "its version stays")


def expect_new_version(member, old):
    await_version(member, max("3.6", old))
    member.put("new", member.name)


def upgrade(old):
    """Replaces each member while clients write. The cluster version then rises."""
    with Cluster((old, old, old)) as c:
        c.flags_of_ours = []  # no limit on the version, since no old member returns
        c.members[0].put("old", "x")
        await_version(c.members[0], old)
        with Writers(c, "upgraded") as w:
            for m in list(c.members):
                by = next(one for one in c.members if one is not m)
                c.remove(m, by)
                new = c.add("ours", by, m.name)
                equal("x", new.get("old"))
                w.go_on()

        c.same()
        for m in c.members:
            expect_new_version(m, old)


def upgrade_in_place(old):
    """Stops or kills each member, and starts ours in its data directory, while clients write."""
    with Cluster((old, old, old)) as c:
        c.flags_of_ours = []
        c.members[0].put("old", "x")
        await_version(c.members[0], old)
        with Writers(c, "upgraded") as w:
            for end in Member.kill, Member.stop, Member.kill:
                m = next(m for m in c.members if m.kind == old)
                end(m)
                m.start(kind="ours")
                equal("x", m.get("old"))
                w.go_on()

        c.same()
        for m in c.members:
            expect_new_version(m, old)


def there_and_back(old):
    """Takes over each member, restarts it, and replaces each by an etcd, while clients write."""
    with Cluster((old, old, old)) as c:
        c.settle()
        await_version(c.members[0], old)
        with Writers(c, "moved") as w:
            for m in c.members:
                for end in Member.stop, Member.kill:
                    end(m)
                    m.start(kind="ours")
                    m.put("ours", m.name)
                    w.go_on()
                    c.all_run()
            for m in list(c.members):
                by = c.others(m)[0]
                c.remove(m, by)
                c.add(old, by, m.name).put("back", m.name)
                w.go_on()
        c.same()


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


def run(*command):
    subprocess.run(command, check=True, capture_output=True)


@contextlib.contextmanager
def restored(saved, kind, tool):
    """Saves a snapshot of a cluster of the kind `saved`. Yields a cluster of `kind` that `tool` has
    restored from it."""
    with Cluster((saved, saved, saved)) as c, Cluster((kind, kind, kind), begins=False) as new:
        for n in range(50):
            c.members[n % 3].put(f"saved/{n}", str(n))
        equal(50, len(c.members[1].range("saved/")))  # now it has applied them all
        path = os.path.join(c.dir, "saved.db")
        run(BIN + "/etcdctl", "--endpoints", c.members[1].client, "snapshot", "save", path)

        everybody = ",".join(f"{m.name}={m.peer}" for m in new.members)
        for m in new.members:
            flags = [
                f"--name={m.name}",
                f"--data-dir={m.dir}",
                f"--initial-cluster={everybody}",
                f"--initial-advertise-peer-urls={m.peer}",
                f"--initial-cluster-token={new.token}",
            ]
            run(tool, "snapshot", "restore", path, *flags)

        for m in new.members:
            m.start()
        for m in new.members:
            equal(50, len(m.range("saved/")))
            m.put("goes-on", m.name)
        yield new


def restore(kind):
    """Three of ours are restored from the snapshot of one member."""
    with restored(kind, "ours", BIN + "/etcdutl") as c:
        c.same()


def upgrade_restored():
    """The etcdctl of 3.4 leaves the members of the saved cluster in the database. Ours must not
    count them, neither in a data directory that it takes over, nor in a snapshot that the leader
    sends."""
    with restored("3.4", "3.4", os.path.join(os.path.dirname(PROGRAMS["3.4"]), "etcdctl")) as c:
        leader = c.leader()
        in_place, replaced = c.followers()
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
            listed = m.call("cluster/member/list")["members"]
            urls = sorted(one["peerURLs"][0] for one in listed)
            equal(sorted(one.peer for one in c.members), urls)


def grow():
    """The recorded data of a lone member opens, and others join it."""
    with Cluster(("ours",), begins=False) as c:
        lone = c.members[0]
        with tarfile.open(EARLY) as tar:
            tar.extractall(lone.dir)
        lone.start()
        equal(40, len(lone.range("early/")))

        c.ids()
        lone.call("cluster/member/update", ID=lone.id, peerURLs=[lone.peer])  # it had another URL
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
            prefix = f"test_members_of_{kind}_are"
            found[f"{prefix}_replaced"] = partial(upgrade, kind)
            found[f"{prefix}_upgraded_in_place"] = partial(upgrade_in_place, kind)
            found[f"{prefix}_taken_over_and_return"] = partial(there_and_back, kind)
            found[f"{prefix}_upgraded_unapplied"] = partial(upgrade_unapplied, kind)
        found[f"test_three_are_restored_from_one_of_{kind}"] = partial(restore, kind)
    if "3.4" in PROGRAMS:
        found["test_restored_members_of_3.4_are_upgraded"] = upgrade_restored
    if len(PROGRAMS) == 1:
        found["test_real_members_are_upgraded"] = partial(testlib.skip, NO_REAL)
    return found


if __name__ == "__main__":
    testlib.main(tests())
