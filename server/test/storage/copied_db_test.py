# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: simulation
"""Backup jobs copy member/snap/db. It has a write soon, but is not committed for each one.

python3 -B -m server.test.storage.copied_db_test"""

import pathlib
import re
import time

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.simulated_server import Server, ok
from server.test.testlib import equal


def commits(server):
    _, page = server.http("/metrics")
    return int(re.search(r"^etcd_disk_backend_commit_duration_seconds_count (\d+)", page, re.M)[1])


@simulated.test
def test_the_file_has_a_write_after_a_second():
    server = Server()
    ok(server.put("k", "the last value"))
    time.sleep(1)
    assert b"the last value" in pathlib.Path(server.disk, "data/member/snap/db").read_bytes()


@simulated.test
def test_steady_writes_share_a_commit_for_ten_seconds():
    server = Server()
    ok(server.put("k"))
    time.sleep(2)
    before = commits(server)
    for _ in range(30):
        ok(server.put("k"))
        time.sleep(0.5)
    equal(1, commits(server) - before)


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
