# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: load
"""The record of a forced start counts only for the data that it was made for (forced_record.h)."""

import re
import shutil
import subprocess
from pathlib import Path

from server.test import testlib
from server.test.clusters.members import Cluster, Member
from server.test.testlib import equal, until

FORCE = "--force-new-cluster"
IGNORED = "--force-new-cluster is ignored"


def staging_server(c):
    server = Member(c, "staging", "ours")
    server.flags = [FORCE]
    c.gone.append(server)
    return server


def copy_over(original, server, value):
    original.put("k", value)
    original.stop()
    shutil.copytree(original.dir, server.dir, dirs_exist_ok=True)
    original.start()


def expect_own_cluster(server, value):
    """A copy that is not forced never serves, so its log must show the result first."""
    before = len(server.log()) if server.proc else 0
    server.start()
    until(lambda: "restarting local member" in server.log()[before:] or not server.runs())
    assert server.runs() and IGNORED not in server.log()[before:], server.log()[before:]
    equal(value, server.get("k"))
    equal(1, len(server.member_list()))
    server.stop()


def test_each_copy_is_forced():
    """The first forced start expels nobody. The third expels another member than the second."""
    with Cluster(["ours"]) as c:
        [original] = c.members
        server = staging_server(c)

        def refresh(value):
            copy_over(original, server, value)
            expect_own_cluster(server, value)

        refresh("single")
        second = c.add("ours", original)
        refresh("grown")
        c.add("ours", original)
        c.remove(second, by=original)
        refresh("replaced")
        refresh("again")


def forced_and_grown(c):
    [first] = c.members
    first.put("k", "1")
    first.stop()
    first.flags = [FORCE]
    first.start()
    for _ in range(2):
        c.add("ours", first).put("k", "2")
    return first


def expect_harmless(member):
    before = member.log().count(IGNORED)
    member.start()
    member.put("k", "3")
    equal((3, before + 1), (len(member.member_list()), member.log().count(IGNORED)))


def test_the_record_outlasts_a_snapshot_from_the_leader():
    with Cluster(["ours"]) as c:
        first = forced_and_grown(c)
        first.stop()
        c.outgrow_log()
        expect_harmless(first)
        until(first.snapshots)
        first.kill()
        expect_harmless(first)


def test_an_empty_record_counts_and_is_completed():
    with Cluster(["ours"]) as c:
        first = forced_and_grown(c)
        record = Path(first.dir, "member/forced")
        first.stop()
        record.write_bytes(b"")
        expect_harmless(first)
        assert first.peer in record.read_text(encoding="ascii")
        first.kill()
        expect_harmless(first)


def test_a_copy_with_its_own_record_does_not_join_the_original_cluster():
    with Cluster(["ours"]) as c:
        server = staging_server(c)
        copy_over(forced_and_grown(c), server, "copied")
        for _ in range(2):
            server.start()
            equal(1, server.proc.wait(testlib.PATIENCE))
        subprocess.run(re.findall("run `(.+?)`", server.log())[-1], shell=True, check=True)
        expect_own_cluster(server, "copied")


def test_the_record_outlasts_a_move_of_the_member():
    with Cluster(["ours"]) as c:
        first = forced_and_grown(c)
        c.ids()
        first.peer = first.listens = f"http://127.0.0.1:{testlib.free_port()}"
        first.call("cluster/member/update", ID=first.id, peerURLs=[first.peer])
        first.stop()
        first.dir = shutil.move(first.dir, first.dir + "-moved")
        Path(first.dir + ".log").touch()
        expect_harmless(first)


if __name__ == "__main__":
    testlib.main(globals())
