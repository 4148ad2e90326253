# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: clusters
"""Upgrades a cluster of our last release member by member, while clients write. The release is
built from git's history, once, in build/releases/."""

import os
import shutil
import subprocess
from pathlib import Path

from lab.base.releases_testing import LAST_RELEASE, repository_with
from server.test import testlib
from server.test.clusters import leases
from server.test.clusters.members import BEHIND, PROGRAMS, SHORT_LOGS, Cluster, Member, revision_of
from server.test.clusters.writing import Writers
from server.test.testlib import equal

OLD = "released"  # the kind of its members
CLIENTS = 16


def build_release(target):
    tree = Path(testlib.ROOT, "build/releases", LAST_RELEASE)
    program = tree / target
    if not program.exists():
        shutil.rmtree(tree, ignore_errors=True)
        repository_with(LAST_RELEASE).export(LAST_RELEASE, tree)
        command = ["make", "-s", f"-j{os.cpu_count()}", "OPT=-O0", "bin/etcd", "bin/raftstore"]
        # The suite's variables, such as BIN_DIR, are meant for this tree.
        subprocess.run(command, cwd=tree, env={"PATH": os.environ["PATH"]}, check=True)
    return str(program)


def released_cluster():
    PROGRAMS[OLD] = build_release("bin/etcd")
    SHORT_LOGS[OLD] = SHORT_LOGS["ours"]
    BEHIND[OLD] = BEHIND["ours"]
    cluster = Cluster((OLD, OLD, OLD))
    cluster.flags_of_ours = []
    return cluster


def upgrade(end):
    """Each member leads when it ends. In each mixed cluster, both versions lead in turn."""
    with released_cluster() as cluster:
        first = cluster.members[0]
        lease = leases.grant(first)
        revision = revision_of(first.put("kept", "earlier"))
        first.put("kept", "later", lease=lease)

        with Writers(cluster, "load", CLIENTS) as writers:
            for member in cluster.members:
                cluster.make_lead(member)
                writers.go_on()
                end(member)
                writers.go_on()
                member.start(kind="ours")
                cluster.make_lead(member)
                writers.go_on()

        cluster.same()
        for member in cluster.members:
            equal("earlier", member.get("kept", revision=revision))
            equal("later", member.get("kept"))
            equal("1000", leases.renew(member, lease))


def test_members_are_stopped_and_upgraded():
    upgrade(Member.stop)


def test_members_are_killed_and_upgraded():
    upgrade(Member.kill)


def test_the_release_runs_between_two_runs_of_this_build():
    """Each version opens the files that the other has left, after a stop and after a kill."""
    with released_cluster() as cluster:
        with Writers(cluster, "load", CLIENTS) as writers:
            for kind in "ours", OLD, "ours":
                ends = Member.kill, Member.stop, Member.kill
                for member, end in zip(cluster.members, ends, strict=True):
                    end(member)
                    member.start(kind=kind)
                    cluster.make_lead(member)
                    writers.go_on()
        cluster.same()


def test_each_version_installs_a_snapshot_of_the_other():
    with released_cluster() as cluster:
        old, new, _ = cluster.members
        with Writers(cluster, "load", CLIENTS) as writers:
            for leader, follower, kind in (old, new, "ours"), (new, old, OLD):
                cluster.make_lead(leader)
                installed = follower.snapshots()
                follower.stop()
                cluster.outgrow_log()
                follower.start(kind=kind)
                follower.put("back", follower.name)
                assert follower.snapshots() > installed, f"{follower!r} has caught up by the log"
                writers.go_on()
        cluster.same()


if __name__ == "__main__":
    testlib.main(globals())
