# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: bin/etcdutl bin/raftstore
"""The files of LMDB 0.9 and 1.0 differ. Each program names a file of the other release, and leaves
it untouched."""

import struct
from pathlib import Path

from client.test.etcdutl_test import utl
from server.raftstore import raftstore_test
from server.test import testlib
from server.test.storage.takeover_test import tree
from server.test.testlib import PATIENCE, Server, equal

MAGIC = 0xBEEFC0DE
# A file begins with a page header, the magic number and the version.
HEADS = {
    "0.9": struct.pack("<10xH4xII", 8, MAGIC, 1),
    "1.0": struct.pack("<18xH4xII", 8, MAGIC, 3),
}


def give_other_head(db):
    """Returns: the words that a refusal must have."""
    data = db.read_bytes()
    (other,) = [release for release, head in HEADS.items() if not data.startswith(head)]
    db.write_bytes(HEADS[other] + data[len(HEADS[other]) :])
    return f"written with LMDB {other}"


def test_etcd_and_its_tools():
    with Server() as server:
        server.stop()
        data = Path(server.dir, "data")
        words = give_other_head(data / "member/snap/db")
        before = tree(data)

        server.start(wait=False)
        equal(1, server.proc.wait(PATIENCE))
        assert words in server.log_text()
        for command in ("defrag", "--data-dir"), ("hashkv",):
            code, _, error = utl(*command, data)
            assert code == 1 and words in error, error
        equal(before, tree(data))


def test_raftstore():
    with raftstore_test.Cluster(names="a") as cluster:
        cluster.must("a", "put", "key", "value")
        cluster.end("a")
        (db,) = Path(cluster.dir).rglob("db")
        words = give_other_head(db)
        before = tree(db.parent)

        status, output = cluster.run("a")
        assert status == 1 and words in output, output
        equal(before, tree(db.parent))


if __name__ == "__main__":
    testlib.main(globals())
