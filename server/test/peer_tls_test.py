#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Whom members let in by their certificates: by the address, by names, and not when it is
revoked."""

import http.client
import os

import testlib
from clusters.members import PROGRAMS, Cluster
from grpc_test import Authority, openssl
from testlib import Server, equal, thorough, until
from tls_test import context


class TlsMember(Server):
    """A member with TLS on its peer port, which asks for certificates."""

    def __init__(self, authority, args=()):
        cert, key = authority.give("member", "member")
        self.files = [
            "--peer-cert-file",
            cert,
            "--peer-key-file",
            key,
            "--peer-trusted-ca-file",
            authority.ca,
            "--peer-client-cert-auth",
            *args,
        ]
        self.authority = authority
        super().__init__()

    def start(self, wait=True):
        peer = "https://127.0.0.1:%d" % self.peer_port
        self.args = [
            "--listen-peer-urls",
            peer,
            "--initial-advertise-peer-urls",
            peer,
            "--initial-cluster",
            "default=" + peer,
            *self.files,
        ]
        super().start(wait)

    def lets_in(self, cert, source="127.0.0.1"):
        """Does it answer who connects from there with this certificate?"""
        conn = http.client.HTTPSConnection(
            "127.0.0.1",
            self.peer_port,
            timeout=testlib.PATIENCE,
            context=context(self.authority.ca, cert),
            source_address=(source, 0),
        )
        try:
            conn.request("GET", "/version")
            return conn.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
        finally:
            conn.close()


def test_the_certificate_is_for_the_address():
    with Authority() as authority:
        here = authority.give("here", "m", "IP:127.0.0.1")
        other = authority.give("other", "m", "IP:127.0.0.7,IP:::1")
        name = authority.give("name", "m", "DNS:localhost")
        other_name = authority.give("other_name", "m", "DNS:127.0.0.7,DNS:*.127.0.0.1")
        both = authority.give("both", "m", "IP:127.0.0.7,DNS:localhost")
        any_place = authority.give("any", "m", None)
        with TlsMember(authority) as s:
            equal((True, False), (s.lets_in(here), s.lets_in(here, "127.0.0.2")))
            equal((False, True), (s.lets_in(other), s.lets_in(other, "127.0.0.7")))
            equal((True, False), (s.lets_in(name), s.lets_in(other_name)))
            equal((True, True), (s.lets_in(both), s.lets_in(both, "127.0.0.7")))
            equal((True, True), (s.lets_in(any_place), s.lets_in(any_place, "127.0.0.2")))
            assert "rejected connection on peer endpoint" in s.log_text()
        with TlsMember(authority, ["--peer-skip-client-san-verification"]) as s:
            equal((True, True), (s.lets_in(other), s.lets_in(other_name)))


def test_allowed_names():
    with Authority() as authority:
        one = authority.give("one", "one")
        two = authority.give("two", "two", "IP:127.0.0.1,DNS:two.example")
        with TlsMember(authority, ["--peer-cert-allowed-cn=one,three"]) as s:
            equal((True, False), (s.lets_in(one), s.lets_in(two)))
        for host in ("two.example", "127.0.0.1"):
            with TlsMember(authority, ["--peer-cert-allowed-hostname=" + host]) as s:
                equal((host != "two.example", True), (s.lets_in(one), s.lets_in(two)))
        # which is no host, but a common name
        with TlsMember(authority, ["--peer-cert-allowed-hostname=one"]) as s:
            assert not s.lets_in(one)


def revoke(authority, *certs):
    """Returns: the authority's list."""
    folder = authority.dir
    with open(folder + "/ca.conf", "w", encoding="utf-8") as conf:
        conf.write(
            "[ca]\ndefault_ca=it\n[it]\ndatabase=%s/index\ndefault_md=sha256\ndefault_crl_days=2\n"
            % folder
        )
    with open(folder + "/index", "w", encoding="utf-8"):
        pass
    ca = [
        "ca",
        "-config",
        folder + "/ca.conf",
        "-cert",
        authority.ca,
        "-keyfile",
        folder + "/ca-key.pem",
    ]
    for cert in certs:
        openssl(*ca, "-revoke", cert)
    openssl(*ca, "-gencrl", "-out", folder + "/new.crl")
    os.rename(folder + "/new.crl", folder + "/ca.crl")
    return folder + "/ca.crl"


def test_revoked():
    with Authority() as authority:
        one = authority.give("one", "one")
        two = authority.give("two", "two")
        with TlsMember(authority, ["--peer-crl-file", revoke(authority, one[0])]) as s:
            equal((False, True), (s.lets_in(one), s.lets_in(two)))
            revoke(authority, one[0], two[0])  # while it runs
            equal((False, False), (s.lets_in(one), s.lets_in(two)))


@thorough("asks a real etcd")
def test_beside_a_real_one():
    with Authority() as authority:
        member = authority.give("member", "member")
        stranger = authority.give("stranger", "m", "IP:127.0.0.7")

        def flags(cert):  # those of kubeadm
            return [
                "--peer-cert-file=" + cert[0],
                "--peer-key-file=" + cert[1],
                "--peer-client-cert-auth=true",
                "--peer-trusted-ca-file=" + authority.ca,
                "--snapshot-count=10000",
                "--experimental-initial-corrupt-check=true",
                "--experimental-watch-progress-notify-interval=5s",
            ]

        real = sorted(set(PROGRAMS) - {"ours"})[0]
        with Cluster(("ours", real, "ours"), flags(member), scheme="https") as c:
            c.settle()
            last = c.members[2]
            last.kill()
            last.flags = flags(stranger)  # it can listen, but not come in anywhere
            last.start()
            until(
                lambda: all("rejected connection" in m.log() for m in c.members[:2]),
                "nobody turns it away",
            )
            last.kill()
            last.flags = []
            last.start()
            last.put("k", "v")


if __name__ == "__main__":
    testlib.main(globals())
