#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: request
"""Requests to other servers, by build/request: to ours and to a real etcd, as members send them,
to Python's, and whom they trust.

    http_client_test.py [WORD...]"""

import contextlib
import http.server
import os
import re
import shutil
import socket
import subprocess
import sys
import threading

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "test"))
import testlib
from grpc_test import Authority, TlsServer
from testlib import BIN, PATIENCE, REAL, VERSION_PAGE, Server, equal, thorough

# Beside the programs' folder: build/address/bin has build/address/request.
REQUEST = os.path.join(
    os.path.dirname(BIN), "build/request" if os.path.dirname(BIN) == testlib.ROOT else "request"
)
REAL_PAGE = '{"etcdserver":"3.4.23","etcdcluster":"3.4.0"}'


class Answer:
    """What has come: fields by their names, the body, and why it is not whole ("": it is)."""

    def __init__(self, stdout, stderr):
        lines = stderr.decode().splitlines()
        self.fields = dict(line.split(": ", 1) for line in lines if re.match(r":?[\w-]+: ", line))
        self.status = int(self.fields.get(":status", 0))
        self.error = (
            ""
            if not lines or ": " in lines[-1] and lines[-1].split(": ")[0] in self.fields
            else lines[-1]
        )
        self.body = stdout


def command(method, url, *fields, **options):
    return [
        REQUEST,
        *("--%s=%s" % (k.replace("_", "-"), v) for k, v in options.items()),
        method,
        url,
        *fields,
    ]


def ask(method, url, *fields, body=b"", **options):
    p = subprocess.run(
        command(method, url, *fields, **options),
        input=body,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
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
        self.end_headers()  # up to the end of the connection
        self.wfile.write(b"x" * 1000000)
        self.close_connection = True

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def python_server():
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Echo)
    threading.Thread(target=server.serve_forever).start()
    try:
        yield "http://localhost:%d" % server.server_port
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


def test_whom_we_trust():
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


def test_who_we_are():
    """Our certificate is shown; a renewed one with the next connection, a broken one never."""
    with Authority() as authority, Authority() as stranger:
        good = authority.give("client", "somebody")
        bad = stranger.give("client", "somebody")
        cert = authority.dir + "/ours.pem", authority.dir + "/ours-key.pem"
        args = ["--client-cert-auth", "--trusted-ca-file", authority.ca]
        with TlsServer(authority.give("server", "server"), args) as s:
            ca = {"trusted_ca_file": authority.ca}
            assert "remote error: tls: " in ask("GET", s.url + "/version", **ca).error
            for source in (bad, good):
                for a, b in zip(source, cert):
                    shutil.copy(a, b)
                answer = ask("GET", s.url + "/version", cert_file=cert[0], key_file=cert[1], **ca)
                equal(source == good, answer.status == 200, answer.error)
            p = subprocess.Popen(
                command(
                    "GET",
                    s.url + "/version",
                    "Connection:close",
                    times=3,
                    lines=1,
                    cert_file=cert[0],
                    key_file=cert[1],
                    **ca,
                ),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=subprocess.PIPE,
            )
            p.stdin.write(b"\n")
            p.stdin.flush()
            equal(VERSION_PAGE, p.stdout.read(len(VERSION_PAGE)).decode())
            with open(cert[0], "w", encoding="ascii") as f:
                f.write("no certificate")
            p.stdin.write(b"\n")
            p.stdin.flush()
            equal(VERSION_PAGE, p.stdout.read(len(VERSION_PAGE)).decode())
            for a, b in zip(bad, cert):
                shutil.copy(a, b)
            out, err = p.communicate(b"\n", timeout=PATIENCE)
            equal((b"", 1), (out, p.returncode))
            assert b"remote error: tls: " in err.splitlines()[-1], err


# --- a real etcd, as its members speak ----------------------------------------------------------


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
    """What comes of an endless answer until there is enough of it."""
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
    # the place of another member, which never answers
    with socket.socket() as place, Server(REAL) as s:
        place.bind(("127.0.0.1", 0))
        peer = "http://127.0.0.1:%d" % place.getsockname()[1]
        url = "http://127.0.0.1:%d" % s.peer_port
        equal(REAL_PAGE, ask("GET", url + "/version").body.decode())
        assert ask("GET", url + "/raft/probing").body.startswith(b'{"OK":true')
        answer = ask("GET", url + "/members")
        cluster = answer.fields["x-etcd-cluster-id"]
        to = "%x" % int(re.search(rb'"id":(\d+)', answer.body).group(1))
        stranger = ask(
            "GET", url + "/raft/stream/message/1234", *member_fields(cluster, "1234", to, peer)
        )
        equal((404, b"error sender not found\n"), (stranger.status, stranger.body))
        stranger = ask(
            "GET", url + "/raft/stream/message/1234", *member_fields("1", "1234", to, peer)
        )
        equal((412, b"cluster ID mismatch\n"), (stranger.status, stranger.body))
        # both streams speak to that member, for which we ask
        text = s.ctl("member", "add", "other", "--peer-urls=" + peer)[1]
        member = re.search("Member *([0-9a-f]+) added", text).group(1)
        fields = member_fields(cluster, member, to, peer)
        text = read_stream(
            url + "/raft/stream/message/" + member, fields, lambda text: len(text) > 38
        )
        size = int.from_bytes(text[:8], "big")
        assert 10 < size < 1000 and text[8] == 8, text  # a raftpb.Message begins with its type
        text = read_stream(
            url + "/raft/stream/msgapp/" + member, fields, lambda text: b"\0" in text
        )
        assert text[0] in (0, 1, 2), text
        # a message, and what is none; the answer comes while there is still much to send
        equal(
            204, ask("POST", url + "/raft", "Content-Type:application/protobuf", *fields[:4]).status
        )
        equal(400, ask("POST", url + "/raft", *fields[:4], body=b"rubbish").status)
        answer = ask("POST", url + "/raft/snapshot", *fields[:4], body=bytes(200000000))
        equal((400, ""), (answer.status, answer.error))


@thorough("asks a real etcd")
def test_real_member_with_tls():
    with Authority() as authority:
        cert = authority.give("member", "member")
        port = testlib.free_port()
        url = "https://127.0.0.1:%d" % port
        args = [
            "--peer-cert-file",
            cert[0],
            "--peer-key-file",
            cert[1],
            "--peer-trusted-ca-file",
            authority.ca,
            "--peer-client-cert-auth",
            "--peer-cert-allowed-cn",
            "member",
            "--listen-peer-urls",
            url,
            "--initial-advertise-peer-urls",
            url,
            "--initial-cluster",
            "default=" + url,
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
            # it answers, and goes, while there is still much to send
            equal(412, ask("POST", url + "/raft/snapshot", body=bytes(200000000), **ours).status)


if __name__ == "__main__":
    testlib.main(globals())
