# SPDX-License-Identifier: Apache-2.0
"""Neither `ps` nor the log of etcdctl shows a password."""

import os
import subprocess
from pathlib import Path

from client.test.effects_test import CTL, Running, ctl
from client.test.fake_server import FakeServer
from server.test import testlib
from server.test.testlib import Server, equal


def test_ps_shows_no_password():
    for line in (
        "get k --user=me:SECRET:SECRET",
        "--user me --password SECRET get k",
        "user add me:SECRET",
        "user add me --new-user-password=SECRET",
        "make-mirror --dest-user me:SECRET {endpoint}",
        "make-mirror --dest-user=me --dest-password=SECRET {endpoint}",
    ):
        server = FakeServer(None, silent=True)
        flags = ["--endpoints", server.ep, "--dial-timeout=300s", "--command-timeout=300s"]
        with subprocess.Popen([CTL, *flags, *line.format(endpoint=server.ep).split()]) as p:
            is_asked = server.asked.wait(testlib.PATIENCE)
            shown = Path(f"/proc/{p.pid}/cmdline").read_bytes()
            p.kill()
        server.stop()
        assert is_asked and b"xxxxxx" in shown and b"SECRET" not in shown, shown


def test_the_password_still_works_and_a_command_keeps_its_arguments():
    with Server(args=["--bcrypt-cost=4"]) as s:
        ctl(s, "user", "add", "root:a:b")
        ctl(s, "user", "grant-role", "root", "root")
        ctl(s, "auth", "enable")
        with Running(s, "--user=root:a:b", "lock", "l", "--", "echo", "--password=own") as p:
            equal((0, "--password=own\n"), p.finish())


def test_the_log_shows_no_password():
    env = dict(os.environ, ETCDCTL_ROOT_PASSWORD="SECRET", ETCDCTL_PASSWORD="SECRET")
    with Server() as s:
        command = [CTL, "--endpoints", s.url, "--debug", "--user=me:SECRET", "get", "k"]
        log = subprocess.run(command, env=env, capture_output=True, text=True, check=False).stderr
    assert "ETCDCTL_USER=me:" in log and "ETCDCTL_ROOT_PASSWORD" in log, log
    assert "SECRET" not in log, log


def test_the_log_shows_no_password_of_a_proxy():
    proxy = f"http://me:SECRET@127.0.0.1:{testlib.free_port()}"
    env = dict(os.environ, HTTPS_PROXY=proxy, NO_PROXY="", no_proxy="")
    command = [CTL, "--endpoints=etcd.invalid:1", "--debug", "--command-timeout=200ms", "get", "k"]
    log = subprocess.run(command, env=env, capture_output=True, text=True, check=False).stderr
    assert "ETCDCTL_DEBUG=true" in log, log
    assert "SECRET" not in log and testlib.b64("me:SECRET") not in log, log


if __name__ == "__main__":
    testlib.main(globals())
