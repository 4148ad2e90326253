# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: voter
# exclusive: clock
"""Members that have libraft and rafthttp alone (build/voter), among themselves and with real etcds.

python3 -B -m server.rafthttp.voter_test [NAME...]"""

import contextlib
import os
import subprocess
import tempfile
from typing import NamedTuple

from server.test import testlib
from server.test.command_line import etcd_flags
from server.test.testlib import BIN, REAL, equal, free_port, thorough, until

# build/address/bin goes with build/address/voter.
VOTER = os.path.join(os.path.dirname(BIN), "voter" if "/address" in BIN else "build/voter")


class Status(NamedTuple):
    id: str
    leader: str
    commit: int


class Voter:
    """A build/voter process, which prints its status into a file."""

    def __init__(self, name, cluster, output):
        self.file = output
        self.proc = subprocess.Popen(
            [VOTER, name, cluster, "token"],
            stdin=subprocess.PIPE,
            stdout=self.file,
            stderr=subprocess.DEVNULL,
        )

    def status(self):
        self.file.seek(0)
        complete_lines = self.file.read().decode().split("\n")[:-1]
        if not complete_lines:
            return Status(id="-", leader="0", commit=0)
        own_id, _, leader, commit = complete_lines[-1].split()
        return Status(own_id, leader, int(commit))

    def propose(self, text):
        self.proc.stdin.write(text.encode() + b"\n")
        self.proc.stdin.flush()

    def stop(self):
        self.proc.kill()
        self.proc.communicate()


@contextlib.contextmanager
def running_voter(name, cluster):
    with tempfile.NamedTemporaryFile() as output:
        voter = Voter(name, cluster, output)
        try:
            yield voter
        finally:
            voter.stop()


def addresses(names):
    urls = {n: f"http://127.0.0.1:{free_port()}" for n in names}
    return urls, ",".join(f"{name}={url}" for name, url in urls.items())


def agree(voters):
    """Waits until all voters report the same leader and commit index. Returns one's status."""
    statuses = []

    def all_agree():
        nonlocal statuses
        statuses = [voter.status() for voter in voters]
        views = {(status.leader, status.commit) for status in statuses}
        return len(views) == 1 and statuses[0].leader != "0"

    until(all_agree)
    return statuses[0]


def commit_more(voters, text):
    """Proposes until all voters commit more, since a forwarded proposal can be lost."""
    commit = agree(voters).commit

    def committed():
        voters[0].propose(text)
        return all(voter.status().commit > commit for voter in voters)

    until(committed)


def test_voters_replace_their_leader():
    _, cluster = addresses("abc")
    with contextlib.ExitStack() as stack:
        voters = [stack.enter_context(running_voter(name, cluster)) for name in "abc"]
        leader = agree(voters).leader
        commit_more(voters, "one")

        first = next(voter for voter in voters if voter.status().id == leader)
        first.proc.kill()
        voters.remove(first)
        until(lambda: agree(voters).leader != leader)
        commit_more(voters, "two")


@thorough("asks real etcds")
def test_a_voter_keeps_a_real_cluster_alive():
    testlib.need_real_etcd()
    urls, cluster = addresses("abp")
    clients = {n: f"http://127.0.0.1:{free_port()}" for n in "ab"}
    with contextlib.ExitStack() as stack, tempfile.TemporaryDirectory() as tmp:
        real = {}
        for n in "ab":
            flags = etcd_flags(
                name=n, data_dir=f"{tmp}/{n}", client_url=clients[n], peer_url=urls[n], cluster=urls
            )
            command = [REAL, *flags, "--initial-cluster-token=token"]
            real[n] = subprocess.Popen(
                command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
            )
            stack.callback(real[n].wait)
            stack.callback(real[n].kill)
        voter = stack.enter_context(running_voter("p", cluster))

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
        # Two members are left, so each write needs the vote and the log of ours.
        until(lambda: ctl("put", "k", "2"))
        equal("k\n2\n", ctl("get", "k"))
        until(lambda: voter.status().commit > 6)


if __name__ == "__main__":
    testlib.main(globals())
