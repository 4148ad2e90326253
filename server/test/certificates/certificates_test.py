# SPDX-License-Identifier: Apache-2.0
# reads: Documentation/differences.md
"""A real etcd judges a table of certificates: as a client's, as a peer's in both directions, and as
a server's that etcdctl checks. Our programs must give the same verdicts."""

import subprocess
import tempfile
from pathlib import Path

from server.net.net_test import Clients
from server.test import testlib
from server.test.certificates.roles import Programs, running
from server.test.certificates.table import CASES, HERE, ROOT, chain, leaf, named
from server.test.certificates.x509 import Files
from server.test.testlib import OURS, PATIENCE, REAL, equal, thorough, until

RECORDS = testlib.records_of_debian_13(__file__)
FOLDER = tempfile.TemporaryDirectory(prefix="raftlab-")
FILES = Files(Path(FOLDER.name))
BY_NAME = {case.name: case for case in CASES}
QUICK = (
    "Kubernetes",
    "first root another key",
    "purpose client",
    "root's name, another key",
    "subject of its issuer, as by cfssl",
)

# etcd accepts these. We refuse them with this reason, which differences.md must list.
STRICTER = {
    "key RSA-1024": "key is too weak",
    "issuer's key RSA-1024": "key is too weak",
    "trusted issuer version 1": "invalid CA certificate",
    "subject not permitted": "permitted subtree violation",
    "permits email:a.test, has email:me@b.a.test": "permitted subtree violation",
    "permits URI:a.test, has URI:spiffe://b.a.test/c": "permitted subtree violation",
    "excludes DNS:b.a.test, has DNS:*.a.test": "excluded subtree violation",  # as etcd 3.5.30
}


def compare(cases):
    """Compares our verdicts with etcd's. Returns the cases that are accepted in each role."""
    real = Programs(REAL, FILES).verdicts(cases) if RECORDS.asks else {}
    ours = Programs(OURS, FILES).verdicts(cases)
    wrong = []
    for name, got in ours.items():
        want = RECORDS.answer(name, lambda name=name: real[name])
        if name in STRICTER:
            assert any(want.values()), f"etcd refuses it, too: {name}"
            want = dict.fromkeys(want, False)
        if want != got:
            wrong.append(f"{name}: want {want}, got {got}")
    assert not wrong, "\n".join(wrong)
    return [case for case in cases if all(ours[case.name].values())]


def test_common_certificates():
    compare([BY_NAME[name] for name in QUICK])


@thorough("starts several programs for each certificate")
def test_table():
    equal(len(CASES), len(BY_NAME), "each case has its own name")
    ours = Programs(OURS, FILES)
    for case in compare(CASES):
        # Both programs can also use the certificate as their own.
        with ours.serving(case.trusted, own=case):
            command = ours.etcdctl_command(ours.client_url, case.trusted, own=case)
            result = subprocess.run(command, capture_output=True, check=False)
            equal(0, result.returncode, f"{case.name}: {result.stderr}")


def admitted_patterns(etcd, host):
    patterns = ("*.test", "*.b.test", "*.*.test", "a*.b.test", "a.*.test", "A.B.test", "a.b.test.")
    cases = [chain(pattern, named(HERE, "DNS:" + pattern)) for pattern in patterns]
    programs = Programs(etcd, FILES)
    with programs.serving([ROOT], "--client-cert-allowed-hostname=" + host):
        return [case.name for case in cases if programs.admits(programs.client_url, case)]


@thorough("starts a server for each host")
def test_wildcards():
    for host in "b.test", "a.b.test", "a.b.test.", "a_1.b.test", "c.a.b.test", ".b.test":
        want = RECORDS.answer(host, lambda host=host: admitted_patterns(REAL, host))
        equal(want, admitted_patterns(OURS, host), host)


def admitted_serials(etcd, crl):
    programs = Programs(etcd, FILES)
    cases = [chain(str(serial), leaf(serial=serial)) for serial in (77, 78)]
    with programs.serving([ROOT], "--client-crl-file=" + crl):
        return [case.name for case in cases if programs.admits(programs.client_url, case)]


@thorough("a rare configuration")
def test_list_of_another_authority():
    with Clients() as other:
        crl = other.revoke(78)
        want = RECORDS.answer("78 is revoked", lambda: admitted_serials(REAL, crl))
        equal(want, admitted_serials(OURS, crl))


def await_text(log, text):
    until(lambda: text in log.read_text(encoding="utf-8"), f"nobody says: {text}")


@thorough("starts a server for each certificate")
def test_refusals_give_the_reason():
    manual = Path(testlib.ROOT, "Documentation/differences.md").read_text(encoding="utf-8")
    ours = Programs(OURS, FILES)
    output = FILES.folder / "etcdctl.log"
    for name, reason in STRICTER.items():
        case = BY_NAME[name]
        assert reason in manual, reason
        with ours.serving(case.trusted):
            assert not ours.admits(ours.client_url, case), name
            await_text(ours.log, reason)

        is_weak = "weak" in reason
        if is_weak:  # neither program can use it as its own
            command = ours.member_command(case, case.trusted)
            result = subprocess.run(command, capture_output=True, timeout=PATIENCE, check=False)
            equal(1, result.returncode, name)
            assert reason.encode() in result.stderr, result.stderr
        with ours.serving(case.trusted, own=BY_NAME["plain"] if is_weak else case):
            command = ours.etcdctl_command(ours.client_url, case.trusted, own=case)
            with running(command, output):
                await_text(output, reason)


@thorough("a rare configuration")
def test_reasons_in_tls_1_2():
    ours = Programs(OURS, FILES)
    for server, client, reason in (
        ("ECDSA key that may not sign", "plain", "ecc cert not for signing"),
        ("plain", "key P-224", "wrong curve"),
    ):
        with ours.serving([ROOT], "--tls-max-version=TLS1.2", own=BY_NAME[server]):
            assert not ours.admits(ours.client_url, BY_NAME[client])
            await_text(ours.log, reason)


if __name__ == "__main__":
    with FOLDER:
        testlib.main(globals())
