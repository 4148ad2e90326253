# SPDX-License-Identifier: Apache-2.0
"""Watches four writers with etcd3gw, and resumes the watch. See etcd3gw_test.py.

python_etcd3gw.py PORT VALUE_BYTES"""

import contextlib
import importlib
import itertools
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

WRITERS = "abcd"
PUTS = 25  # of each writer
MISSED_EVENTS = 3


def connect(port: int) -> Any:
    module = importlib.import_module("etcd3gw.client")  # the linters run without it
    return module.Etcd3Client("127.0.0.1", port, api_path="/v3/")


@contextlib.contextmanager
def watch(port: int, **options: str) -> Iterator[Iterator[Any]]:
    events, cancel = connect(port).watch_prefix("key/", **options)
    try:
        yield (event["kv"] for event in events)
    finally:
        cancel()


def main(port: int, value: bytes) -> None:
    def write(name: str) -> None:
        client = connect(port)
        for n in range(PUTS):
            assert client.put(f"key/{name}{n}", value)

    count = len(WRITERS) * PUTS
    with watch(port) as events, ThreadPoolExecutor(len(WRITERS)) as pool:
        list(pool.map(write, WRITERS))
        seen = list(itertools.islice(events, count))
    assert [int(kv["mod_revision"]) for kv in seen] == list(range(2, count + 2))
    assert all(kv["value"] == value for kv in seen)

    missed = seen[-MISSED_EVENTS:]
    with watch(port, start_revision=missed[0]["mod_revision"]) as events:
        assert list(itertools.islice(events, MISSED_EVENTS)) == missed


if __name__ == "__main__":
    main(int(sys.argv[1]), b"v" * int(sys.argv[2]))
