# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""Files and flags for TLS as operators write them. certificates_test.py has the rules for single
certificates."""

import contextlib
import datetime
import re
import socket
import ssl
import subprocess
import tempfile
from dataclasses import replace
from pathlib import Path

from server.test import http1, testlib
from server.test.certificates import x509
from server.test.certificates.roles import PLAIN, Programs, running
from server.test.certificates.table import PAST, ROOT, authority, chain, leaf
from server.test.testlib import OURS, PATIENCE, REAL, equal, thorough

RECORDS = testlib.records_of_debian_13(__file__)
FOLDER = tempfile.TemporaryDirectory(prefix="raftlab-")
FILES = x509.Files(Path(FOLDER.name))
RSA = chain("RSA", leaf(key="RSA"))
EXPIRY = re.compile(
    r'^etcd_server_certificate_expiration_timestamp_seconds\{flag="(.*)"\} (.*)', re.M
)


def pem(cert):
    return FILES.bundle("one", [cert]).read_text(encoding="ascii")


def write(name, text):
    path = FILES.folder / name
    path.write_text(text, encoding="utf-8", newline="")
    return path


def log_of(programs):
    return programs.log.read_text(encoding="utf-8")


# --- files of authorities -------------------------------------------------------------------------

# Each flaw, and whether the authority in that block is still trusted.
FLAWS = {
    "empty line": (lambda text: text.replace("\n", "\n\n", 3), True),
    "spaces and CR": (lambda text: text.replace("\n", " \r\n"), True),
    "no base64": (lambda text: text.replace("\n", "\n!", 1), False),
    "no certificate": (lambda text: text.replace("\n", "\nAAAA", 1), False),
    "no end": (lambda text: text.partition("-----END")[0], False),
}


def test_a_flawed_block_drops_no_other_authority():
    ours = Programs(OURS, FILES)
    for name, (damage, is_trusted) in FLAWS.items():
        flawed = authority()
        bundle = write("flawed.pem", "\ufeff" + damage(pem(flawed)) + pem(ROOT))
        with ours.serving([ROOT], f"--trusted-ca-file={bundle}"):
            assert ours.admits(ours.client_url, PLAIN), name
            equal(is_trusted, ours.admits(ours.client_url, chain("", leaf(issuer=flawed))), name)
            warning = f'"skipped a flawed block of PEM","path":"{bundle}","line":1'
            equal(not is_trusted, warning in log_of(ours), name)

            command = [*ours.etcdctl_command(ours.client_url, [ROOT]), f"--cacert={bundle}"]
            result = subprocess.run(command, capture_output=True, text=True, check=False)
            equal(0, result.returncode, f"{name}: {result.stderr}")
            equal(not is_trusted, warning in result.stderr, name)


def test_an_authority_in_a_comment_is_not_trusted():
    ours = Programs(OURS, FILES)
    former = authority()
    bundle = write("comment.pem", "#" + pem(former) + pem(ROOT))
    with ours.serving([ROOT], f"--trusted-ca-file={bundle}"):
        assert not ours.admits(ours.client_url, chain("", leaf(issuer=former)))


# --- the chain that a program sends ---------------------------------------------------------------


def test_a_program_sends_only_its_file():
    """The peer trusts only the root, so it accepts the leaf only with its issuer."""
    middle = authority(issuer=ROOT)
    own = replace(PLAIN, sent=[leaf(issuer=middle)])
    ours = Programs(OURS, FILES)
    context = ours.context(PLAIN, server=True)
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_verify_locations(FILES.bundle("root", [ROOT]))
    context.set_alpn_protocols(["h2"])

    for program in "etcd", "etcdctl":
        with socket.create_server(("127.0.0.1", 0)) as listener:
            listener.settimeout(PATIENCE)
            url = f"https://127.0.0.1:{listener.getsockname()[1]}"
            command = ours.etcdctl_command(url, [middle, ROOT], own)
            if program == "etcd":
                command = ours.member_command(own, [middle, ROOT])
                command.append(f"--initial-cluster=default={ours.peer_url},other={url}")
            with running(command, ours.log), listener.accept()[0] as connection:
                connection.settimeout(PATIENCE)
                try:
                    context.wrap_socket(connection, server_side=True).close()
                except ssl.SSLCertVerificationError:
                    continue
                raise AssertionError(f"{program} sends an authority that it only trusts")


# --- cipher suites --------------------------------------------------------------------------------


def agrees(programs, suite):
    context = programs.context(PLAIN)
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    context.set_ciphers(suite + ":@SECLEVEL=0")
    return http1.is_served(programs.client_url + "/version", context=context)


def suites_of_tls12(etcd, own, *flags):
    programs = Programs(etcd, FILES)
    known = programs.context(PLAIN).get_ciphers()
    names = [suite["name"] for suite in known if suite["protocol"] != "TLSv1.3"]
    names = [name for name in names if not re.search("PSK|SRP", name)]
    with programs.serving([ROOT], *flags, own=own):
        assert programs.admits(programs.client_url, PLAIN)
        return sorted(name for name in names if agrees(programs, name))


@thorough("it tries each suite of OpenSSL")
def test_the_default_suites_are_etcds():
    for own in PLAIN, RSA:
        want = RECORDS.answer(own.name, lambda own=own: suites_of_tls12(REAL, own))
        equal(want, suites_of_tls12(OURS, own))


def test_a_list_without_tls12_turns_that_version_off():
    only_tls13 = "--cipher-suites=TLS_AES_256_GCM_SHA384"
    equal([], suites_of_tls12(OURS, PLAIN, only_tls13))

    command = Programs(OURS, FILES).member_command(PLAIN, [ROOT])
    command += [only_tls13, "--tls-max-version=TLS1.2"]
    result = subprocess.run(command, capture_output=True, timeout=PATIENCE, check=False)
    equal(1, result.returncode)
    assert b"--tls-max-version forbids" in result.stderr, result.stderr


# --- expiry ---------------------------------------------------------------------------------------


def expiry_times(programs):
    url = programs.client_url + "/metrics"
    page = http1.request(url, context=programs.context(PLAIN)).text
    return {flag: float(value) for flag, value in EXPIRY.findall(page)}


def start_of(year):
    return datetime.datetime(year, 1, 1, tzinfo=datetime.timezone.utc).timestamp()


def test_the_end_of_certificates_is_logged_and_exported():
    ours = Programs(OURS, FILES)
    expired = chain("expired", leaf(years=PAST))
    with ours.serving([authority(years=PAST), ROOT], own=expired):
        times = expiry_times(ours)
        equal(start_of(PAST[1]), times["cert-file"])
        equal(start_of(PAST[1]), times["peer-cert-file"])
        equal(start_of(ROOT.years[1]), times["trusted-ca-file"])
        equal(2, log_of(ours).count("a certificate has expired"))


@contextlib.contextmanager
def serving_for(programs, days):
    cert = FILES.folder / "short.pem"
    key = FILES.key(PLAIN.sent[0].key)
    x509.openssl("req", "-x509", "-key", key, "-subj", "/CN=a", "-days", str(days), "-out", cert)
    with programs.serving([ROOT], f"--cert-file={cert}"):
        yield


def test_the_warning_begins_thirty_days_before_the_end():
    ours = Programs(OURS, FILES)
    for days in 29, 31:
        with serving_for(ours, days):
            equal(days < 30, "a certificate expires soon" in log_of(ours))


if __name__ == "__main__":
    with FOLDER:
        testlib.main(globals())
