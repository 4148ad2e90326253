# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: simulation
"""A server whose raft.c lowers the commit index says so, and names the step.

python3 -B -m server.test.teaching.commit_guard_test [NAME...]"""

import contextlib
import functools
import os
import pathlib
import re
import subprocess
import tempfile
import time

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.blanks_test import copy_tree
from server.test.faults.api.json_api import NoAnswer, NotSent
from server.test.faults.trial import WRITE
from server.test.testlib import equal

END_OF_STEP = re.compile(r"/\* RaftLab (\w+ Step\d+) end")
MISTAKE = r'if (strcmp(getenv("WRONG_STEP"), "\1") == 0) r->raft_log.committed = 1; \g<0>'


def build(tree, mistake):
    """Builds a server in which $WRONG_STEP chooses the wrong step. Returns: the steps' names."""
    copy_tree(tree)
    source = pathlib.Path(tree, "raft/raft.c")
    text = source.read_text(encoding="utf-8")
    headers = ("stdio.h", "stdlib.h", "string.h", "sys/prctl.h")
    includes = "".join(f"#include <{header}>\n" for header in headers)
    source.write_text(includes + END_OF_STEP.sub(mistake, text), encoding="utf-8")
    subprocess.run(
        ["make", "-s", "bin/etcd"], cwd=tree, env={"PATH": os.environ["PATH"]}, check=True
    )
    return END_OF_STEP.findall(text)


def check_step(program, step):
    cluster = simulated.cluster()
    members = simulated.roles(cluster)
    for member in members:
        member.stop()
    for member in members:
        member.program = program
        member.host.env = {"WRONG_STEP": step}
        cluster.start(member)
    time.sleep(10)
    with contextlib.suppress(NoAnswer, NotSent):
        members[0].ask("/v3/kv/put", WRITE)

    ended = [member for member in members if not member.runs()]
    assert ended, "no member has noticed it"
    for member in ended:
        (line,) = re.findall(r'"level":"fatal".*', simulated.log(member))
        assert "lowered the commit index" in line and step in line, line
        equal(1, member.host.status)

    # The data directories are still good.
    for member in members:
        member.kill()
        member.program = simulated.ETCD
        cluster.start(member)
    simulated.roles(cluster)


def main():
    with tempfile.TemporaryDirectory(prefix="raftlab-") as tree:
        tests = {}
        for step in build(tree, MISTAKE):
            check = functools.partial(check_step, f"{tree}/bin/etcd", step)
            tests["test_" + step.lower().replace(" ", "_")] = simulated.test(check)
        testlib.main(tests)


if __name__ == "__main__":
    simulation.preload()
    main()
