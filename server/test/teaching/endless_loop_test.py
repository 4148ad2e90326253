# SPDX-License-Identifier: Apache-2.0
# make test-all
"""One Ctrl-C ends a server whose raft.c loops for ever, whichever thread runs the loop.

python3 -B -m server.test.teaching.endless_loop_test [NAME...]"""

import contextlib
import functools
import pathlib
import signal
import tempfile

from server.test import testlib
from server.test.teaching.commit_guard_test import build
from server.test.testlib import Server, equal, until

# The step loops as soon as the file $ARMED exists, and removes the file to show that. It loops only
# in the thread $THREAD, or in any thread if that is empty.
LOOP = r"""
if (strcmp(getenv("WRONG_STEP"), "\1") == 0) {
    char thread[16] = "";
    prctl(PR_GET_NAME, thread);
    if (strstr(thread, getenv("THREAD")) && remove(getenv("ARMED")) == 0) for (;;) continue;
}
\g<0>"""


def wrong_server(tree, step, thread="", args=(), wait=True):
    env = {"WRONG_STEP": step, "THREAD": thread, "ARMED": str(tree / "armed")}
    return Server(str(tree / "bin/etcd"), args, env, wait=wait)


def is_looping(tree):
    return not (tree / "armed").exists()


def interrupt(server):
    server.proc.send_signal(signal.SIGINT)
    equal(1, server.proc.wait(testlib.PATIENCE))
    assert "endless loop" in server.log_text()


def loop_at_the_start(tree):
    (tree / "armed").touch()
    with wrong_server(tree, "Election Step1", wait=False) as server:
        until(lambda: is_looping(tree), "the step does not run")
        interrupt(server)


def put_loops(tree, server):
    with contextlib.suppress(TimeoutError):
        server.http("POST", "/v3/kv/put", '{"key": "aw=="}', timeout=1)
    return is_looping(tree)


def loop_in_a_put(tree, step, thread="", args=()):
    """A sender runs raft's turn only while the raft thread sleeps, so it may take several puts."""
    with wrong_server(tree, step, thread, args) as server:
        server.put("before", "x")
        (tree / "armed").touch()
        until(lambda: put_loops(tree, server), f"the step does not run in the thread {thread!r}")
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
            "test_in_the_net_thread": lambda: proposing("net"),
            "test_in_the_wal_thread": lambda: in_put("Replication Step4", "wal"),
            "test_with_the_lab_page": lambda: proposing(args=["--lab-page"]),
            "test_without_direct_dispatch": lambda: proposing(args=["--direct-dispatch=false"]),
        }
        testlib.main(tests)


if __name__ == "__main__":
    main()
