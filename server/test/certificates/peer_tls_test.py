# SPDX-License-Identifier: Apache-2.0
# exclusive: clock
"""A member checks the certificates of its peers: their address, their names, and revocation."""

import os

from server.test import http1, testlib
from server.test.clusters.members import PROGRAMS, Cluster
from server.test.grpc_test import Authority, openssl
from server.test.testlib import Server, equal, thorough, until
from server.test.tls_test import context


class TlsMember(Server):
    """A member with TLS on its peer port, which asks for certificates."""

    def __init__(self, authority, args=()):
        cert, key = authority.give("member", "member")
        tls_flags = [
            f"--peer-cert-file={cert}",
            f"--peer-key-file={key}",
            f"--peer-trusted-ca-file={authority.ca}",
            "--peer-client-cert-auth",
            *args,
        ]
        self.authority = authority
        super().__init__(args=tls_flags)

    @property
    def peer_url(self):
        return f"https://127.0.0.1:{self.peer_port}"

    def admits(self, cert, source="127.0.0.1"):
        """Whether the member answers a peer with this certificate and source address."""
        return http1.is_served(
            self.peer_url + "/version",
            context=context(self.authority.ca, cert),
            source_address=(source, 0),
        )


def test_the_certificate_is_for_the_address():
    with Authority() as authority:
        here = authority.give("here", "m", "IP:127.0.0.1")
        other = authority.give("other", "m", "IP:127.0.0.7,IP:::1")
        name = authority.give("name", "m", "DNS:localhost")
        other_name = authority.give("other_name", "m", "DNS:127.0.0.7,DNS:*.127.0.0.1")
        both = authority.give("both", "m", "IP:127.0.0.7,DNS:localhost")
        any_place = authority.give("any", "m", None)

        with TlsMember(authority) as s:
            assert s.admits(here)
            assert not s.admits(here, "127.0.0.2")
            assert not s.admits(other)
            assert s.admits(other, "127.0.0.7")
            assert s.admits(name)
            assert not s.admits(other_name)
            assert s.admits(both)
            assert s.admits(both, "127.0.0.7")
            assert s.admits(any_place)
            assert s.admits(any_place, "127.0.0.2")
            assert "rejected connection on peer endpoint" in s.log_text()

        with TlsMember(authority, ["--peer-skip-client-san-verification"]) as s:
            assert s.admits(other)
            assert s.admits(other_name)


@testlib.slow
def test_allowed_names():
    with Authority() as authority:
        one = authority.give("one", "one")
        two = authority.give("two", "two", "IP:127.0.0.1,DNS:two.example")
        with TlsMember(authority, ["--peer-cert-allowed-cn=one,three"]) as s:
            assert s.admits(one)
            assert not s.admits(two)

        for host, admits_one in (("two.example", False), ("127.0.0.1", True)):
            with TlsMember(authority, ["--peer-cert-allowed-hostname=" + host]) as s:
                equal(admits_one, s.admits(one), host)
                assert s.admits(two), host

        # A common name does not count as a host name.
        with TlsMember(authority, ["--peer-cert-allowed-hostname=one"]) as s:
            assert not s.admits(one)


def revoke(authority, *certs):
    """Revokes certificates. Returns the path of the authority's revocation list."""
    folder = authority.dir
    with open(folder + "/ca.conf", "w", encoding="utf-8") as conf:
        conf.write(f"[ca]\ndefault_ca=it\n[it]\ndatabase={folder}/index\n")
        conf.write("default_md=sha256\ndefault_crl_days=2\n")
    with open(folder + "/index", "w", encoding="utf-8"):
        pass

    signer = ["-cert", authority.ca, "-keyfile", folder + "/ca-key.pem"]
    ca = ["ca", "-config", folder + "/ca.conf", *signer]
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
            assert not s.admits(one)
            assert s.admits(two)

            revoke(authority, one[0], two[0])  # while it runs
            assert not s.admits(one)
            assert not s.admits(two)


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
            last.flags = flags(stranger)  # it can listen, but no peer admits it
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
