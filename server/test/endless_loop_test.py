# SPDX-License-Identifier: Apache-2.0
# make test-all
"""One Ctrl-C ends a server whose raft.c loops for ever, whichever thread runs the loop.

python3 -B -m server.test.endless_loop_test [NAME...]"""

import contextlib
import functools
import pathlib
import signal
import tempfile

from server.test import testlib
from server.test.commit_guard_test import build
from server.test.testlib import Server, equal, until

# The step loops as soon as the file $ARMED exists, and removes the file to show that.
LOOP = r"""
if (strcmp(getenv("WRONG_STEP"), "\1") == 0 && remove(getenv("ARMED")) == 0) for (;;) continue;
\g<0>"""


def wrong_server(tree, step, args=(), wait=True):
    env = {"WRONG_STEP": step, "ARMED": str(tree / "armed")}
    return Server(str(tree / "bin/etcd"), args, env, wait=wait)


def await_loop(tree):
    until(lambda: not (tree / "armed").exists(), "the step does not run")


def interrupt(server):
    server.proc.send_signal(signal.SIGINT)
    equal(1, server.proc.wait(testlib.PATIENCE))
    assert "endless loop" in server.log_text()


def loop_at_the_start(tree):
    (tree / "armed").touch()
    with wrong_server(tree, "Election Step1", wait=False) as server:
        await_loop(tree)
        interrupt(server)


def loop_in_a_put(tree, step, args=()):
    with wrong_server(tree, step, args) as server:
        server.put("before", "x")
        (tree / "armed").touch()
        with contextlib.suppress(TimeoutError):
            server.http("POST", "/v3/kv/put", '{"key": "aw=="}', timeout=1)
        await_loop(tree)
        if args:  # the connections outlive the loop
            equal(200, server.http("GET", "/version")[0])
        interrupt(server)

        server.start()
        assert testlib.b64("before") in str(server.range("before"))


def main():
    with tempfile.TemporaryDirectory(prefix="raftlab-") as folder:
        build(folder, LOOP)
        tree = pathlib.Path(folder)
        in_put = functools.partial(loop_in_a_put, tree)
        proposing = functools.partial(in_put, "Replication Step1")
        tests = {
            "test_at_the_start": lambda: loop_at_the_start(tree),
            "test_in_the_net_thread": proposing,
            "test_in_the_wal_thread": lambda: in_put("Replication Step4"),
            "test_with_the_lab_page": lambda: proposing(["--lab-page"]),
            "test_without_direct_dispatch": lambda: proposing(["--direct-dispatch=false"]),
        }
        testlib.main(tests)


if __name__ == "__main__":
    main()
