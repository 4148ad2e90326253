# SPDX-License-Identifier: Apache-2.0
"""The peer port serves only those clients that could use a client port just as well."""

import os
import subprocess
import tempfile

from server.test import testlib
from server.test.testlib import Server, b64, equal, free_port, until

ETCDCTL = os.path.join(testlib.BIN, "etcdctl")


class Member(Server):
    """A server whose flags may contain {client}, {peer} and {spare} for its ports."""

    def __init__(self, *flags):
        self.flags = flags
        super().__init__()

    def start(self, wait=True):
        ports = {"client": self.port, "peer": self.peer_port, "spare": free_port()}
        self.args = [flag.format(**ports) for flag in self.flags]
        super().start(wait=False)
        until(lambda: "serving client traffic" in self.log_text(), "the client port opens")

    def call_peer_port(self, *args, scheme="http"):
        """The output of etcdctl."""
        endpoints = f"--endpoints={scheme}://127.0.0.1:{self.peer_port}"
        timeouts = ["--dial-timeout=100s", "--command-timeout=100s"]
        done = subprocess.run(
            [ETCDCTL, endpoints, *timeouts, *args],
            capture_output=True,
            text=True,
            check=False,
            timeout=testlib.PATIENCE,
        )
        return done.stdout + done.stderr


def expect_refusal(*flags):
    with Member(*flags) as member:
        output = member.call_peer_port("put", "foo", "test")
        assert f"use the client port: --endpoints={member.url}" in output, (flags, output)


def test_grpc_is_served_on_loopback_but_json_is_not():
    with Member() as member:
        equal("OK\n", member.call_peer_port("put", "foo", "test"))
        _, answer = member.range("foo")
        equal(b64("test"), answer["kvs"][0]["value"])

        status, _, _ = member.http("POST", "/v3/kv/range", "{}", port=member.peer_port)
        equal(404, status)


def test_authentication_applies():
    with Member("--bcrypt-cost=4") as member:
        member.post("/v3/auth/user/add", {"name": "root", "password": "secret"})
        member.post("/v3/auth/user/grant", {"user": "root", "role": "root"})
        member.post("/v3/auth/enable", {})
        assert "user name is empty" in member.call_peer_port("put", "foo", "test")
        equal("OK\n", member.call_peer_port("--user=root:secret", "put", "foo", "test"))


def test_clients_need_tls():
    tls = ["--auto-tls", "--listen-client-urls=https://127.0.0.1:{client}"]
    expect_refusal(*tls)
    expect_refusal(*tls, "--listen-client-http-urls=http://127.0.0.1:{spare}")


def test_clients_need_a_unix_socket():
    with tempfile.TemporaryDirectory(dir="/tmp") as folder:  # a socket's path must be short
        expect_refusal(f"--listen-client-urls=unix://{folder}/socket")


def test_peers_listen_beyond_loopback():
    expect_refusal("--listen-peer-urls=http://0.0.0.0:{peer}")
    expect_refusal("--listen-peer-urls=http://127.0.0.1:{peer},http://0.0.0.0:{spare}")


def test_a_proxy_forwards_to_the_peer_port():
    proxy = "https://127.0.0.1:{spare}"
    expect_refusal(f"--initial-advertise-peer-urls={proxy}", f"--initial-cluster=default={proxy}")


def test_peers_need_tls():
    with Member("--peer-auto-tls", "--listen-peer-urls=https://127.0.0.1:{peer}") as member:
        output = member.call_peer_port("--insecure-skip-tls-verify", "get", "foo", scheme="https")
        assert "this is the peer port" in output, output


if __name__ == "__main__":
    testlib.main(globals())
