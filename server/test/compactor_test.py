#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compaction, snapshot records and the purging of WAL files.
(Compaction by the clock is tested by timers_test.py and etcdserver/compactor_test.c.)"""

import os

import testlib
from testlib import Server, equal, until

COMPACTED = "etcdserver: mvcc: required revision has been compacted"


def compacted(s, revision):
    return s.range("a", revision=revision)[1].get("error") == COMPACTED


def test_off_by_default():
    with Server() as s:
        for n in range(5):
            s.put("a", str(n))
        assert not compacted(s, 2)
        assert "auto compaction" not in s.log_text()


def wal_files(s):
    return sorted(f for f in os.listdir(s.dir + "/data/member/wal") if f.endswith(".wal"))


@testlib.slow
def test_snapshot_count_and_max_wals():
    """Segments are 64 MB: the first one goes when it is full, and the data is all there
    after a restart."""
    with Server(args=["--snapshot-count", "10", "--max-wals", "1", "--auto-compaction-retention", "1s"]) as s:
        value = "x" * 1400000
        for n in range(48):
            equal(200, s.put("k%d" % (n % 3), value + str(n))[0])
        # a snapshot record follows every ten changes that the database has written
        until(lambda: s.put("k0", "")[0] == 200 and not wal_files(s)[0].startswith("0000000000000000-"),
              "the first file stays")
        s.kill()
        s.start()
        equal("3", s.range("k", range_end="bA==", keys_only=True)[1]["count"])
        begin = [l for l in s.log_lines() if l["msg"] == "restarting local member"][0]
        assert begin["snapshot-index"] > 30, begin


if __name__ == "__main__":
    testlib.main(globals())
