# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""With authentication, a trusted certificate that names no user passes `endpoint health`, and can
list the alarms and the members. It can do nothing else."""

import contextlib
import json
import os
import subprocess
import tempfile
from pathlib import Path

from server.test import releases, testlib
from server.test.certificates.roles import Programs
from server.test.certificates.table import ROOT, chain, leaf
from server.test.certificates.x509 import Files, common_name, sequence
from server.test.testlib import OURS, PATIENCE, equal, thorough

FOLDER = tempfile.TemporaryDirectory(prefix="raftlab-")
FILES = Files(Path(FOLDER.name))
ADMIN = chain("root", leaf(subject=common_name("root")))
NO_USERS = (
    chain("an unknown name", leaf(subject=common_name("probe"))),
    chain("no common name", leaf(subject=sequence())),
)
DENIED = "etcdserver: permission denied"


def ctl(client, url, own, line, stdin=""):
    """client: the etcd whose etcdctl asks."""
    command = Programs(client, FILES).etcdctl_command(url, [ROOT], own)[:-2] + line.split()
    return subprocess.run(
        command, input=stdin, capture_output=True, text=True, timeout=PATIENCE, check=False
    )


def must(client, url, own, line):
    done = ctl(client, url, own, line)
    equal(0, done.returncode, f"{own.name}: {line}: {done.stderr}")
    return done.stdout


@contextlib.contextmanager
def serving(etcd):
    """Yields the URL of a server with authentication."""
    programs = Programs(etcd, FILES)
    ticks = testlib.OUR_TICKS if etcd == OURS else []
    with programs.serving([ROOT], "--bcrypt-cost=4", *ticks):
        for line in "user add root:secret", "user grant-role root root", "auth enable":
            must(OURS, programs.client_url, ADMIN, line)
        yield programs.client_url


def raft_index(url):
    (endpoint,) = json.loads(must(OURS, url, ADMIN, "endpoint status -w json"))
    return endpoint["Status"]["raftIndex"]


def check_health(server, client):
    with serving(server) as url:
        for own in NO_USERS:
            must(client, url, own, "endpoint health")
            must(client, url, own, "endpoint health --cluster")
            equal("", must(client, url, own, "alarm list"))
            for line in "get k", "put k v", "del k":
                assert DENIED in ctl(client, url, own, line).stderr, (own.name, line)

        before = raft_index(url)
        must(OURS, url, ADMIN, "endpoint health")
        equal(before, raft_index(url), "our etcdctl has written to the log")


def test_health():
    check_health(OURS, OURS)


@thorough("further refusals")
def test_all_else_is_refused():
    with serving(OURS) as url:
        for own in NO_USERS:
            for line in "endpoint status", "member remove 1", "user list", "lease grant 60":
                done = ctl(OURS, url, own, line)
                assert done.returncode and "etcdserver: " in done.stderr, (own.name, line, done)


@thorough("further refusals")
def test_it_sees_an_alarm_and_cannot_clear_it():
    programs = Programs(OURS, FILES)
    flags = ["--bcrypt-cost=4", "--quota-backend-bytes=65536", *testlib.OUR_TICKS]
    url = programs.client_url
    with programs.serving([ROOT], *flags):
        for line in "user add root:secret", "user grant-role root root", "auth enable":
            must(OURS, url, ADMIN, line)
        assert "space exceeded" in ctl(OURS, url, ADMIN, "put k", stdin="x" * 100_000).stderr
        for own in NO_USERS:
            assert ctl(OURS, url, own, "alarm disarm").returncode, own.name
            assert "alarm:NOSPACE" in must(OURS, url, own, "alarm list"), own.name
            assert "Active Alarm(s): NOSPACE" in ctl(OURS, url, own, "endpoint health").stderr


@thorough("asks a real etcd")
def test_beside_etcd_3_5():
    real = releases.UNSTABLE
    if not os.path.exists(real):
        testlib.skip(releases.NO_3_5)
    for server, client in (real, real), (OURS, real):
        check_health(server, client)


if __name__ == "__main__":
    with FOLDER:
        testlib.main(globals())
