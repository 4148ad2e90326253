#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""Whom a file of trusted authorities lets in, when authorities have signed each other.

authority_test.py [WORD...]"""

import http.client
import os
import ssl
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "test"))
import testlib
from grpc_test import Authority, TlsServer, openssl
from http_client_test import ask
from net_test import Clients
from testlib import PATIENCE, equal


class Issuing(Clients):
    """An authority whose own certificate is from others."""

    def __init__(self, above):
        super().__init__()
        openssl(
            "req",
            "-new",
            "-key",
            self.dir + "/ca-key.pem",
            "-subj",
            "/CN=issuing",
            "-out",
            self.dir + "/ca.csr",
        )
        self.signed_by(above, self.ca)

    def signed_by(self, above, path=None, serial=1):
        """Another certificate of the same authority."""
        path = path or above.dir + "/issuing.pem"
        with open(self.dir + "/ca.ext", "w", encoding="ascii") as f:
            f.write(
                "basicConstraints=critical,CA:TRUE\nkeyUsage=critical,keyCertSign,cRLSign\n"
                "subjectKeyIdentifier=hash\n"
            )
        openssl(
            "x509",
            "-req",
            "-in",
            self.dir + "/ca.csr",
            "-CA",
            above.ca,
            "-CAkey",
            above.dir + "/ca-key.pem",
            "-set_serial",
            str(serial),
            "-days",
            "2",
            "-extfile",
            self.dir + "/ca.ext",
            "-out",
            path,
        )
        return path


def joined(path, *parts):
    """A file with what stands in these, in their order."""
    texts = []
    for part in parts:
        with open(part, encoding="ascii") as f:
            texts.append(f.read())
    with open(path, "w", encoding="ascii") as f:
        f.write("".join(texts))
    return path


def served(s, cert):
    context = ssl._create_unverified_context()  # it is the server that chooses here
    context.load_cert_chain(*cert)
    conn = http.client.HTTPSConnection("127.0.0.1", s.port, timeout=PATIENCE, context=context)
    try:
        conn.request("GET", "/version")
        return conn.getresponse().status == 200
    except (OSError, http.client.HTTPException):
        return False
    finally:
        conn.close()


def test_authority_below_another():
    """The file has the one that signs, and none above it: that is enough, for clients and for
    servers."""
    with Authority() as root, Issuing(root) as issuing, Authority() as stranger:
        good = issuing.sign("good", "/CN=good", 77)
        revoked = issuing.sign("bad", "/CN=bad", 78)
        above = root.give("above", "above")
        other = stranger.give("other", "other")
        crl = issuing.revoke(78)
        args = ["--client-cert-auth", "--trusted-ca-file", issuing.ca, "--client-crl-file", crl]
        with TlsServer(revoked, args) as s:
            equal(
                [True, False, False, False],
                [served(s, cert) for cert in (good, revoked, above, other)],
            )
            for trusted, more, error in (
                (issuing.ca, {}, ""),
                (stranger.ca, {}, "unknown authority"),
                (issuing.ca, {"crl_file": crl}, "certificate revoked"),
            ):
                answer = ask(
                    "GET",
                    s.url + "/version",
                    trusted_ca_file=trusted,
                    server_name="bad.example",
                    cert_file=good[0],
                    key_file=good[1],
                    **more,
                )
                assert error in answer.error and (answer.status == 200) == (not error), (
                    answer.error,
                    trusted,
                    more,
                )


def test_authority_signed_by_several():
    """Whatever certificates of it a client shows: one leads to who is trusted."""
    with Authority() as old, Authority() as new, Issuing(old) as issuing:
        leaf, key = issuing.sign("leaf", "/CN=leaf", 5)
        by_old = issuing.ca
        by_new = issuing.signed_by(new)
        ways = [
            joined(issuing.dir + "/way%d" % i, leaf, *between)
            for i, between in enumerate(((by_old, by_new), (by_new, by_old), (by_old,)))
        ]
        server = new.give("server", "server")
        for trusted, want in (
            (new.ca, [True, True, False]),
            (old.ca, [True] * 3),
            (by_new, [True] * 3),
        ):
            with TlsServer(server, ["--client-cert-auth", "--trusted-ca-file", trusted]) as s:
                equal(want, [served(s, (way, key)) for way in ways], trusted)
        # the same for a server that shows them
        with TlsServer((ways[0], key)) as s:
            for trusted in new.ca, old.ca, by_new:
                error = ask(
                    "GET", s.url + "/version", trusted_ca_file=trusted, server_name="leaf.example"
                ).error
                equal("", error, trusted)


def test_lists_of_several_authorities():
    """One file has that of the authority that signs and that of the one above it."""
    with Clients() as root, Issuing(root) as issuing, Issuing(root) as lost:
        lost.signed_by(root, lost.ca, serial=9)
        lists = joined(root.dir + "/lists", issuing.revoke(78), root.revoke(9))
        good = issuing.sign("good", "/CN=good", 77)
        bad = issuing.sign("bad", "/CN=bad", 78)
        leaf, key = lost.sign("leaf", "/CN=leaf", 77)
        below = joined(lost.dir + "/chain", leaf, lost.ca), key
        trusted = joined(root.dir + "/trusted", root.ca, issuing.ca)
        args = ["--client-cert-auth", "--trusted-ca-file", trusted, "--client-crl-file", lists]
        with TlsServer(root.give("server", "server"), args) as s:
            equal([True, False, False], [served(s, cert) for cert in (good, bad, below)])


if __name__ == "__main__":
    testlib.main(globals())
