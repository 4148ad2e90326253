#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: voter
"""Members that have libraft and rafthttp alone (build/voter), among themselves and with real etcds.

voter_test.py [WORD...]"""

import contextlib
import os
import subprocess
import sys
import tempfile

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "test"))
import testlib
from testlib import BIN, REAL, equal, free_port, thorough, until

# Beside the programs' folder: build/address/bin has build/address/voter.
VOTER = os.path.join(os.path.dirname(BIN), "voter" if "/address" in BIN else "build/voter")


class Voter:
    """One of them; it says what it knows: its id, leader and commit."""

    def __init__(self, name, cluster):
        self.file = tempfile.NamedTemporaryFile()
        self.proc = subprocess.Popen(
            [VOTER, name, cluster, "token"],
            stdin=subprocess.PIPE,
            stdout=self.file,
            stderr=subprocess.DEVNULL,
        )

    def known(self):
        self.file.seek(0)
        lines = self.file.read().decode().rpartition("\n")[0].split("\n")
        own, _, leader, commit = (lines[-1] or "- 0 0 0").split()
        return own, leader, int(commit)

    def propose(self, text):
        self.proc.stdin.write(text.encode() + b"\n")
        self.proc.stdin.flush()

    def stop(self):
        self.proc.kill()
        self.proc.communicate()
        self.file.close()


def addresses(names):
    urls = {n: "http://127.0.0.1:%d" % free_port() for n in names}
    return urls, ",".join("%s=%s" % u for u in urls.items())


def agree(voters):
    """Waits until they know the same leader and the same commit index. Returns: both."""
    known = []

    def same():
        known[:] = {v.known()[1:] for v in voters}
        return len(known) == 1 and known[0][0] != "0"

    until(same)
    return known[0]


def commit_more(voters, text):
    """A proposal can be lost on its way to the leader: who waits for it proposes again."""
    commit = agree(voters)[1]

    def committed():
        voters[0].propose(text)
        return all(v.known()[2] > commit for v in voters)

    until(committed)


def test_voters_replace_their_leader():
    _, cluster = addresses("abc")
    with contextlib.ExitStack() as stack:
        voters = []
        for name in "abc":
            voters.append(Voter(name, cluster))
            stack.callback(voters[-1].stop)
        leader = agree(voters)[0]
        commit_more(voters, "one")
        first = next(v for v in voters if v.known()[0] == leader)
        first.proc.kill()
        voters.remove(first)
        until(lambda: agree(voters)[0] != leader)
        commit_more(voters, "two")


@thorough("asks real etcds")
def test_a_voter_keeps_a_real_cluster_alive():
    urls, cluster = addresses("abp")
    clients = {n: "http://127.0.0.1:%d" % free_port() for n in "ab"}
    with contextlib.ExitStack() as stack, tempfile.TemporaryDirectory() as tmp:
        real = {}
        for n in "ab":
            real[n] = subprocess.Popen(
                [
                    REAL,
                    "--name",
                    n,
                    "--data-dir",
                    os.path.join(tmp, n),
                    "--listen-peer-urls",
                    urls[n],
                    "--initial-advertise-peer-urls",
                    urls[n],
                    "--listen-client-urls",
                    clients[n],
                    "--advertise-client-urls",
                    clients[n],
                    "--initial-cluster",
                    cluster,
                    "--initial-cluster-token",
                    "token",
                ],
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
            )
            stack.callback(real[n].wait)
            stack.callback(real[n].kill)
        voter = Voter("p", cluster)
        stack.callback(voter.stop)

        def ctl(*args):
            p = subprocess.run(
                [testlib.REAL_CTL, "--endpoints", clients["b"], *args],
                capture_output=True,
                env={**os.environ, "ETCDCTL_API": "3"},
                text=True,
                check=False,
            )
            return p.stdout if p.returncode == 0 else None

        until(lambda: ctl("put", "k", "1"))
        real["a"].kill()
        # two are left, and one of them is ours: without its vote and its log nothing is written
        until(lambda: ctl("put", "k", "2"))
        equal("k\n2\n", ctl("get", "k"))
        until(lambda: voter.known()[2] > 6)


if __name__ == "__main__":
    testlib.main(globals())
