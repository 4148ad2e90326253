# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: request
"""Tests the HTTP client of members, through build/request: against our server, a real etcd and
Python's server, with and without TLS.

    python3 -B -m server.net.http_client_test [NAME...]"""

import contextlib
import http.server
import os
import re
import shutil
import socket
import subprocess
import threading

from server.test import testlib
from server.test.grpc_test import Authority, TlsServer
from server.test.testlib import BIN, PATIENCE, REAL, VERSION_PAGE, Server, equal, thorough

if os.path.dirname(BIN) == testlib.ROOT:
    REQUEST = os.path.join(testlib.ROOT, "build", "request")
else:  # build/address/bin goes with build/address/request
    REQUEST = os.path.join(os.path.dirname(BIN), "request")
REAL_PAGE = '{"etcdserver":"3.4.23","etcdcluster":"3.4.0"}'


class Answer:
    """A response: its header fields, its body, and an error text if it is incomplete."""

    def __init__(self, stdout, stderr):
        lines = stderr.decode().splitlines()
        self.fields = dict(line.split(": ", 1) for line in lines if re.match(r":?[\w-]+: ", line))
        self.status = int(self.fields.get(":status", 0))
        self.body = stdout

        last_line = lines[-1] if lines else ""
        name, separator, _ = last_line.partition(": ")
        is_field = separator and name in self.fields
        self.error = "" if is_field else last_line


def command(method, url, *fields, **options):
    flags = []
    for name, value in options.items():
        flag = name.replace("_", "-")
        flags.append(f"--{flag}={value}")
    return [REQUEST, *flags, method, url, *fields]


def ask(method, url, *fields, body=b"", **options):
    p = subprocess.run(
        command(method, url, *fields, **options),
        input=body,
        capture_output=True,
        timeout=PATIENCE,
        check=False,
    )
    assert not testlib.SANITIZER.search(p.stderr.decode()), p.stderr.decode()
    answer = Answer(p.stdout, p.stderr)
    equal(1 if answer.error else 0, p.returncode, p.stderr)
    return answer


# --- other servers -------------------------------------------------------------------------


class Echo(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        length = self.headers["Content-Length"]
        if length:
            body = self.rfile.read(int(length))
        else:
            body = b""
            while size := int(self.rfile.readline(), 16):
                body += self.rfile.read(size)
                self.rfile.readline()
            self.rfile.readline()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        self.send_response(200)
        self.end_headers()  # without a length, the body ends with the connection
        self.wfile.write(b"x" * 1000000)
        self.close_connection = True

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def python_server():
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Echo)
    threading.Thread(target=server.serve_forever).start()
    try:
        yield f"http://localhost:{server.server_port}"
    finally:
        server.shutdown()
        server.server_close()


def test_server_in_python():
    with python_server() as url:
        answer = ask("GET", url + "/")
        equal((200, 1000000, ""), (answer.status, len(answer.body), answer.error))
        for body in (b"", b"abc", os.urandom(3000000)):
            for more in ({}, {"ask_first": 1}):
                answer = ask("POST", url + "/", body=body, times=1, **more)
                equal((200, body, ""), (answer.status, answer.body, answer.error))


def test_our_server():
    with Server() as s:
        answer = ask("GET", s.url + "/version", times=3)
        equal((200, VERSION_PAGE * 3), (answer.status, answer.body.decode()))
        answer = ask("POST", s.url + "/v3/kv/put", body=b'{"key":"YQ==","value":"Yg=="}')
        assert b'"revision":"2"' in answer.body, answer.body
        s.kill()
        assert ask("GET", s.url + "/version").error.endswith("Connection refused")


# --- TLS -------------------------------------------------------------------------------------


def test_server_certificates_are_verified():
    with (
        Authority() as authority,
        Authority() as stranger,
        TlsServer(authority.give("server", "member")) as s,
    ):
        url = s.url + "/version"
        ca = {"trusted_ca_file": authority.ca}
        for want, options in (
            ("", ca),
            ("", {"anybody": 1}),
            ("", dict(ca, server_name="localhost")),
            ("", dict(ca, allowed_cn="member")),
            ("", dict(ca, allowed_hostname="localhost")),
            ("", dict(ca, allowed_hostname="127.0.0.1")),
            ("certificate", {}),
            ("certificate", {"trusted_ca_file": stranger.ca}),
            ("hostname mismatch", dict(ca, server_name="member")),
            ("IP address mismatch", dict(ca, server_name="127.0.0.2")),
            ("a name that is not allowed", dict(ca, allowed_cn="somebody")),
            ("a name that is not allowed", dict(ca, allowed_hostname="member")),
        ):
            answer = ask("GET", url, **options)
            equal("" if want else VERSION_PAGE, answer.body.decode(), answer.error)
            assert want in answer.error, (options, answer.error)

        # one side with TLS, and the other without
        assert ask("GET", url.replace("https", "http"), **ca).error
    with Server() as s:
        assert ask("GET", s.url.replace("http", "https"), handshake_ms=100).error


def copy_key_pair(source, destination):
    for source_path, destination_path in zip(source, destination, strict=True):
        shutil.copy(source_path, destination_path)


def expect_next_request_succeeds(process):
    """With --lines, build/request sends one request for each line of its input."""
    process.stdin.write(b"\n")
    process.stdin.flush()
    equal(VERSION_PAGE, process.stdout.read(len(VERSION_PAGE)).decode())


def test_client_certificate_is_reloaded():
    """The client reloads its certificate for each connection, but ignores a broken file."""
    with Authority() as authority, Authority() as stranger:
        good = authority.give("client", "somebody")
        bad = stranger.give("client", "somebody")
        cert = authority.dir + "/ours.pem", authority.dir + "/ours-key.pem"
        args = ["--client-cert-auth", "--trusted-ca-file", authority.ca]
        with TlsServer(authority.give("server", "server"), args) as s:
            url = s.url + "/version"
            assert "remote error: tls: " in ask("GET", url, trusted_ca_file=authority.ca).error

            tls = {"cert_file": cert[0], "key_file": cert[1], "trusted_ca_file": authority.ca}
            for source in (bad, good):
                copy_key_pair(source, cert)
                answer = ask("GET", url, **tls)
                equal(source == good, answer.status == 200, answer.error)

            p = subprocess.Popen(
                command("GET", url, "Connection:close", times=3, lines=1, **tls),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
            )
            expect_next_request_succeeds(p)

            with open(cert[0], "w", encoding="ascii") as f:
                f.write("no certificate")
            expect_next_request_succeeds(p)

            copy_key_pair(bad, cert)
            out, err = p.communicate(b"\n", timeout=PATIENCE)
            equal((b"", 1), (out, p.returncode))
            assert b"remote error: tls: " in err.splitlines()[-1], err


# --- the peer protocol of a real etcd -----------------------------------------------------------


def member_fields(cluster, member, to, peer):
    return (
        "X-Server-From:" + member,
        "X-Server-Version:3.4.23",
        "X-Min-Cluster-Version:3.0.0",
        "X-Etcd-Cluster-ID:" + cluster,
        "X-Raft-To:" + to,
        "X-PeerURLs:" + peer,
    )


def read_stream(url, fields, enough):
    """Reads an endless response until enough(text) holds. Returns the text."""
    p = subprocess.Popen(
        command("GET", url, *fields, read_ms=5000), stdout=subprocess.PIPE, stderr=subprocess.PIPE
    )
    text = b""
    while not enough(text):
        more = os.read(p.stdout.fileno(), 65536)
        assert more, p.stderr.read()
        text += more
    p.kill()
    p.communicate()
    return text


@thorough("asks a real etcd")
def test_real_member():
    # The socket reserves the port of another member, which never answers.
    with socket.socket() as place, Server(REAL) as s:
        place.bind(("127.0.0.1", 0))
        peer = "http://127.0.0.1:%d" % place.getsockname()[1]
        url = f"http://127.0.0.1:{s.peer_port}"
        equal(REAL_PAGE, ask("GET", url + "/version").body.decode())
        assert ask("GET", url + "/raft/probing").body.startswith(b'{"OK":true')
        answer = ask("GET", url + "/members")
        cluster = answer.fields["x-etcd-cluster-id"]
        to = "%x" % int(re.search(rb'"id":(\d+)', answer.body).group(1))

        stream = url + "/raft/stream"
        stranger = ask("GET", stream + "/message/1234", *member_fields(cluster, "1234", to, peer))
        equal((404, b"error sender not found\n"), (stranger.status, stranger.body))
        stranger = ask("GET", stream + "/message/1234", *member_fields("1", "1234", to, peer))
        equal((412, b"cluster ID mismatch\n"), (stranger.status, stranger.body))

        # Add that member, and read both of its streams.
        text = s.ctl("member", "add", "other", "--peer-urls=" + peer)[1]
        member = re.search("Member *([0-9a-f]+) added", text).group(1)
        fields = member_fields(cluster, member, to, peer)
        text = read_stream(f"{stream}/message/{member}", fields, lambda text: len(text) > 38)
        size = int.from_bytes(text[:8], "big")
        assert 10 < size < 1000 and text[8] == 8, text  # a raftpb.Message begins with its type
        text = read_stream(f"{stream}/msgapp/{member}", fields, lambda text: b"\0" in text)
        assert text[0] in (0, 1, 2), text

        # Post a valid message and an invalid one.
        sender = fields[:4]
        equal(204, ask("POST", url + "/raft", "Content-Type:application/protobuf", *sender).status)
        equal(400, ask("POST", url + "/raft", *sender, body=b"rubbish").status)

        # The response arrives while most of the body is still unsent.
        answer = ask("POST", url + "/raft/snapshot", *sender, body=bytes(200_000_000))
        equal((400, ""), (answer.status, answer.error))


@thorough("asks a real etcd")
def test_real_member_with_tls():
    with Authority() as authority:
        cert = authority.give("member", "member")
        port = testlib.free_port()
        url = f"https://127.0.0.1:{port}"
        args = [
            f"--peer-cert-file={cert[0]}",
            f"--peer-key-file={cert[1]}",
            f"--peer-trusted-ca-file={authority.ca}",
            "--peer-client-cert-auth",
            "--peer-cert-allowed-cn=member",
            f"--listen-peer-urls={url}",
            f"--initial-advertise-peer-urls={url}",
            f"--initial-cluster=default={url}",
        ]
        with Server(REAL, args):
            ours = {
                "cert_file": cert[0],
                "key_file": cert[1],
                "trusted_ca_file": authority.ca,
                "allowed_cn": "member",
            }
            equal(REAL_PAGE, ask("GET", url + "/version", **ours).body.decode())
            assert ask("GET", url + "/version", trusted_ca_file=authority.ca).error
            # The server answers and disconnects while most of the body is still unsent.
            equal(412, ask("POST", url + "/raft/snapshot", body=bytes(200000000), **ours).status)


if __name__ == "__main__":
    testlib.main(globals())
