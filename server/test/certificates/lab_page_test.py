# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""If clients need certificates, the events of /lab show their puts to nobody who lacks one."""

import contextlib
import json
import tempfile
from pathlib import Path

from server.test import http1, testlib
from server.test.certificates.roles import PLAIN, Programs
from server.test.certificates.table import ROOT
from server.test.certificates.x509 import Files
from server.test.testlib import OURS, b64, equal

KEY = "swordfish"


def peer_port_shows_a_put(peer_scheme, *flags):
    """Both kinds of ports have a trusted CA file, and both flags `client-cert-auth`."""
    with tempfile.TemporaryDirectory(prefix="raftlab-") as folder:
        programs = Programs(OURS, Files(Path(folder)))
        programs.peer_url = programs.peer_url.replace("https", peer_scheme)
        context = programs.context(PLAIN)
        with programs.serving([ROOT], "--lab-page", *testlib.OUR_TICKS, *flags):

            def post(path, body):
                url = programs.client_url + path
                response = http1.request(url, json.dumps(body), context=context)
                equal(200, response.status, response.text)
                return json.loads(response.text)

            post("/v3/kv/put", {"key": b64(KEY)})
            index = int(post("/v3/maintenance/status", {})["raftIndex"])
            connection = http1.send(programs.peer_url + "/lab/events", context=context)
            with contextlib.closing(connection):
                return has_put_before(connection.getresponse(), index)


def has_put_before(events, index):
    """A member sends its entries before the state in which it has applied them."""
    for event in map(json.loads, events):
        if event.get("key") == KEY:
            return True
        if event.get("applied", 0) >= index:
            return False
    raise AssertionError("the events have ended")


def test_a_peer_port_that_needs_certificates_shows_puts():
    assert peer_port_shows_a_put("https")


def test_a_peer_port_with_http_shows_none():
    assert not peer_port_shows_a_put("http")


def test_a_peer_port_with_https_that_needs_no_certificate_shows_none():
    flags = "--peer-client-cert-auth=false", "--peer-trusted-ca-file="
    assert not peer_port_shows_a_put("https", *flags)


def test_a_trusted_ca_file_without_the_flag_protects_the_puts():
    flags = "--client-cert-auth=false", "--peer-client-cert-auth=false"
    assert not peer_port_shows_a_put("http", *flags)


if __name__ == "__main__":
    testlib.main(globals())
