# SPDX-License-Identifier: Apache-2.0
"""Compares the size of a real etcd's database with ours after a takeover, by the size of values.

python3 -B -m server.test.bench.bench_space [BYTES...]"""

import sys

from server.test.snapshot_test import put_op, txn
from server.test.testlib import OURS, REAL, Server

VALUE_BYTES = (100, 1000, 1300, 2000, 4200, 6000, 8300, 20_000, 100_000, 1_000_000)
TOTAL_BYTES = 8_000_000
MAX_KEYS = 10_000


def size_after_restart(s: Server, program: str) -> int:
    s.stop()
    s.binary = program
    s.start()
    _, status = s.post("/v3/maintenance/status", {})
    return int(status["dbSizeInUse"])


def measure(value_bytes: int) -> None:
    keys = min(MAX_KEYS, TOTAL_BYTES // value_bytes)
    per_txn = min(100, max(1, 1_000_000 // value_bytes))
    with Server(REAL) as s:
        for first in range(0, keys, per_txn):
            txn(s, [put_op(f"key{first + i}", "v" * value_bytes) for i in range(per_txn)])
        theirs = size_after_restart(s, REAL)
        ours = size_after_restart(s, OURS)
    print(f"{value_bytes:>9} bytes: etcd {theirs:>9}, ours {ours:>9}, ratio {ours / theirs:.2f}")


if __name__ == "__main__":
    for size in [int(word) for word in sys.argv[1:]] or VALUE_BYTES:
        measure(size)
