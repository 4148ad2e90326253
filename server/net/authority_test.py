# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""Tests which certificates a trusted CA file admits when authorities have signed each other.

python3 -B -m server.net.authority_test [NAME...]"""

import ssl

from server.net.http_client_test import ask
from server.net.net_test import Clients, sign_request
from server.test import http1, testlib
from server.test.grpc_test import Authority, TlsServer, openssl
from server.test.testlib import equal


class Intermediate(Clients):
    """An intermediate authority: another authority signs its certificate."""

    def __init__(self, parent):
        super().__init__()
        key = self.dir + "/ca-key.pem"
        openssl("req", "-new", "-key", key, "-subj", "/CN=issuing", "-out", self.dir + "/ca.csr")
        self.signed_by(parent, self.ca)

    def signed_by(self, parent, path=None, serial=1):
        """Has `parent` issue a certificate for this authority. Returns its path."""
        path = path or parent.dir + "/issuing.pem"
        with open(self.dir + "/ca.ext", "w", encoding="ascii") as f:
            f.write(
                "basicConstraints=critical,CA:TRUE\nkeyUsage=critical,keyCertSign,cRLSign\n"
                "subjectKeyIdentifier=hash\n"
            )
        sign_request(parent, self.dir + "/ca", serial, path)
        return path


def joined(path, *parts):
    """Concatenates files into `path`, and returns it."""
    texts = []
    for part in parts:
        with open(part, encoding="ascii") as f:
            texts.append(f.read())
    with open(path, "w", encoding="ascii") as f:
        f.write("".join(texts))
    return path


def served(s, cert):
    context = ssl._create_unverified_context()  # only the server verifies here
    context.load_cert_chain(*cert)
    return http1.is_served(f"https://127.0.0.1:{s.port}/version", context=context)


def test_authority_below_another():
    """Clients and servers may trust an intermediate authority without its root."""
    with Authority() as root, Intermediate(root) as issuing, Authority() as stranger:
        good = issuing.sign("good", "/CN=good", 77)
        revoked = issuing.sign("bad", "/CN=bad", 78)
        by_root = root.give("above", "above")
        other = stranger.give("other", "other")
        crl = issuing.revoke(78)
        args = ["--client-cert-auth", "--trusted-ca-file", issuing.ca, "--client-crl-file", crl]
        with TlsServer(revoked, args) as s:
            admitted = [served(s, cert) for cert in (good, revoked, by_root, other)]
            equal([True, False, False, False], admitted)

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
                case = (answer.error, trusted, more)
                assert error in answer.error, case
                equal(not error, answer.status == 200, case)


def test_authority_signed_by_several():
    """A client is admitted if any certificate in its chain leads to a trusted authority."""
    with Authority() as old, Authority() as new, Intermediate(old) as issuing:
        leaf, key = issuing.sign("leaf", "/CN=leaf", 5)
        by_old = issuing.ca
        by_new = issuing.signed_by(new)
        chains = [
            joined(issuing.dir + "/way0", leaf, by_old, by_new),
            joined(issuing.dir + "/way1", leaf, by_new, by_old),
            joined(issuing.dir + "/way2", leaf, by_old),
        ]

        server = new.give("server", "server")
        for trusted, want in (
            (new.ca, [True, True, False]),
            (old.ca, [True] * 3),
            (by_new, [True] * 3),
        ):
            with TlsServer(server, ["--client-cert-auth", "--trusted-ca-file", trusted]) as s:
                equal(want, [served(s, (chain, key)) for chain in chains], trusted)

        # The same holds for the chain of a server.
        with TlsServer((chains[0], key)) as s:
            url = s.url + "/version"
            for trusted in new.ca, old.ca, by_new:
                answer = ask("GET", url, trusted_ca_file=trusted, server_name="leaf.example")
                equal("", answer.error, trusted)


def test_lists_of_several_authorities():
    """One file holds the revocation lists of an intermediate authority and of its root."""
    with Clients() as root, Intermediate(root) as issuing, Intermediate(root) as lost:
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
