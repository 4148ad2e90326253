# SPDX-License-Identifier: Apache-2.0
# reads: tree
"""Tests that the suites of the server and the client follow the rules of lab/base/suite.py."""

import os
import subprocess
import sys
import unittest
from pathlib import Path
from unittest import mock

from server.test import testlib
from server.test.clusters.members import Cluster
from server.test.testlib import ROOT, equal, thorough, unsanitized

SKIPS = """
import testlib
testlib.main({
    "test_slow": testlib.thorough("slow")(lambda: None),
    "test_plain": testlib.unsanitized(lambda: None),
    "test_real": lambda: testlib.Server(testlib.REAL),
})
"""
CHECKS = """
import beside
def wrong():
    beside.check("first row", False)
    beside.together([lambda: beside.check("second row", False)])
def right():
    beside.check("third row", True)
beside.main((wrong, right), pair=False)
"""
BOTH_NAMES = """
import ports, testlib, h2
from server.test import h2 as full_h2, ports as full_ports, testlib as full_testlib
assert (h2, ports, testlib) == (full_h2, full_ports, full_testlib)
"""


def python(*args, folder="", status=0, **variables):
    """Returns: the output."""
    env = {**os.environ, "GATE": "1", **variables}
    command = [sys.executable, "-B", *args]
    ran = subprocess.run(command, cwd=Path(ROOT, folder), env=env, capture_output=True, text=True)
    equal(status, ran.returncode, ran)
    return ran.stdout


def test_skips_are_counted():
    output = python("-c", SKIPS, folder="server/test", BIN_DIR="x/address/bin", REAL="/absent")
    assert "skip test_real: there is no real etcd at /absent\n" in output, output
    assert output.endswith("0 passed, 0 failed, 3 skipped\n"), output


def test_a_skip_does_not_hide_the_report_of_a_sanitizer():
    def expect_report(context, log):
        Path(log).write_text("WARNING: ThreadSanitizer: data race\n")
        with unittest.TestCase().assertRaises(Exception) as caught, context:
            testlib.skip("a reason")
        assert "data race" in str(caught.exception), caught.exception

    server = testlib.Server()
    server.kill()
    expect_report(server, server.log_path)

    cluster = Cluster(["ours"])
    [member] = cluster.members
    member.kill()
    with mock.patch.object(testlib, "SANITIZED", True):
        expect_report(cluster, member.dir + ".log")


def test_a_failed_check_fails_its_part():
    output = python("-c", CHECKS, folder="client/test", status=1, ANNOUNCE_TESTS="1")
    for text in "run  wrong\nFAIL wrong\n", "first row", "second row", "1 passed, 1 failed":
        assert text in output, output


def test_a_short_name_is_the_same_module():
    python("-c", BOTH_NAMES, folder="server/test")


@unsanitized
@thorough("it imports each suite")
def test_each_suite_can_start():
    unlinted = Path(ROOT, ".ci/unlinted.txt").read_text(encoding="utf-8").splitlines()
    for part in "server", "client":
        for file in Path(ROOT, part).rglob("*_test.py"):
            path = file.relative_to(ROOT)
            if str(path) in unlinted:
                python("-c", f"import {path.stem}", folder=path.parent)
            else:
                python("-c", "import " + ".".join(path.with_suffix("").parts))


@testlib.slow
@unsanitized
def test_documented_paths_can_start():
    for name in "clusters_test", "clusters_load_test", "kubernetes_test", "gofail":
        python("-c", f"import {name}", folder="server/test")
    python("server/test/bench/bench_server.py", "--help")


def test_a_mistyped_name_fails():
    output = python("-m", "server.net.limits_test", "mistyped", status=1)
    assert "no test has this name" in output, output


if __name__ == "__main__":
    testlib.main(globals())
