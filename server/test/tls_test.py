#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""HTTP and gRPC on one port with TLS: who gets what, certificates of clients, and
certificates that are renewed. `ETCD=/usr/bin/etcd` runs the same against Debian's."""

import http.client
import json
import os
import resource
import shutil
import socket
import ssl
import time

import testlib
from grpc_test import BINARY, Authority, TlsServer, until
from testlib import OURS, PATIENCE, VERSION_PAGE, b64, equal


def context(ca, cert=None, protocols=()):
    c = ssl.create_default_context(cafile=ca)
    if cert:
        c.load_cert_chain(*cert)
    if protocols:
        c.set_alpn_protocols(list(protocols))
    return c


def ask(s, c, method="GET", path="/version", message=None):
    """One request over TLS; gives (status, body)."""
    conn = http.client.HTTPSConnection("127.0.0.1", s.port, timeout=PATIENCE, context=c)
    try:
        conn.request(method, path, None if message is None else json.dumps(message))
        r = conn.getresponse()
        return r.status, r.read().decode()
    finally:
        conn.close()


def refused(s, c):
    """Asks what must not be answered; gives what the client says to that."""
    try:
        ask(s, c)
    except (OSError, http.client.HTTPException) as e:
        return str(e) or type(e).__name__
    raise AssertionError("served")


def test_one_port():
    with Authority() as authority, TlsServer(authority.give("server", "server")) as s:
        ca = "--cacert", authority.ca
        for protocols in ((), ("http/1.1",)):
            c = context(authority.ca, protocols=protocols)
            equal((200, VERSION_PAGE), ask(s, c))
            until(lambda: ask(s, c, path="/health") == (200, '{"health":"true","reason":""}'), "it is not healthy")
            assert "etcd_server_has_leader 1" in ask(s, c, path="/metrics")[1]
            equal(200, ask(s, c, "POST", "/v3/kv/put", {"key": b64("a"), "value": b64("".join(protocols))})[0])
            equal((0, "a\n%s\n" % "".join(protocols), ""), s.ctl(*ca, "get", "a"))
        # much at once, both ways
        text = "x" * 1000000
        for i in range(3):
            equal((0, "OK\n", ""), s.ctl(*ca, "put", "big%d" % i, stdin=text))
        equal((0, (text + "\n") * 3, ""), s.ctl(*ca, "get", "big", "--prefix", "--print-value-only"))
        equal(0 if BINARY == OURS else -15, s.stop()[0])


def shake_hands(conn, tls, incoming, outgoing):
    """A handshake whose bytes are sent a few at a time."""
    while True:
        try:
            tls.do_handshake()
            return
        except ssl.SSLWantReadError:
            data = outgoing.read()
            for at in range(0, len(data), 200):
                conn.sendall(data[at:at + 200])
                time.sleep(0.002)
            data = conn.recv(65536)
            assert data, "the server has closed"
            incoming.write(data)


def test_hello_in_pieces():
    """A client's first message may come in several packets."""
    with Authority() as authority, TlsServer(authority.give("server", "server")) as s:
        for protocol in ("http/1.1", "h2"):
            incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
            tls = context(authority.ca, protocols=[protocol]).wrap_bio(incoming, outgoing, server_hostname="127.0.0.1")
            with socket.create_connection(("127.0.0.1", s.port), timeout=PATIENCE) as conn:
                conn.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                shake_hands(conn, tls, incoming, outgoing)
                # the real one speaks HTTP/1.1 without saying so
                assert tls.selected_alpn_protocol() in (protocol, "h2" if protocol == "h2" else None)


def test_certificates_of_clients():
    with Authority() as authority, Authority() as stranger:
        good, bad = authority.give("client", "somebody"), stranger.give("client", "somebody")
        cert = authority.give("server", "server")
        # as in etcd, naming an authority is enough
        for args in (["--trusted-ca-file", authority.ca], ["--trusted-ca-file", authority.ca, "--client-cert-auth"]):
            with TlsServer(cert, args) as s:
                equal(200, ask(s, context(authority.ca, good))[0])
                refused(s, context(authority.ca))
                refused(s, context(authority.ca, bad))
                equal(200, ask(s, context(authority.ca, good))[0])


def test_renewed():
    """A new certificate serves without a restart, a broken one does no harm."""
    with Authority() as old, Authority() as new:
        cert = old.give("server", "server")
        with TlsServer(cert) as s:
            equal(200, ask(s, context(old.ca))[0])
            with open(cert[0], "w") as f:
                f.write("no certificate")
            if BINARY == OURS:
                equal(200, ask(s, context(old.ca))[0])
            for source, target in zip(new.give("server", "server"), cert):
                shutil.copy(source, target)
            equal(200, ask(s, context(new.ca))[0])
            assert "verify failed" in refused(s, context(old.ca))


@testlib.slow
def test_out_of_files():
    """Without file descriptors nobody can connect; with some again, everybody can."""
    with Authority() as authority, TlsServer(authority.give("server", "server")) as s:
        def files():
            return len(os.listdir("/proc/%d/fd" % s.proc.pid))
        ca = "--cacert", authority.ca
        equal((0, "OK\n", ""), s.ctl(*ca, "put", "a", "1"))
        before = files()
        resource.prlimit(s.proc.pid, resource.RLIMIT_NOFILE, (64, 64))
        clients = [socket.create_connection(("127.0.0.1", s.port), timeout=PATIENCE) for _ in range(100)]
        hello = ssl.MemoryBIO()
        tls = context(authority.ca, protocols=["h2"]).wrap_bio(ssl.MemoryBIO(), hello, server_hostname="127.0.0.1")
        try:
            tls.do_handshake()
        except ssl.SSLWantReadError:
            pass
        hello = hello.read()
        for c in clients:
            c.sendall(hello)
        until(lambda: files() > 45, "no more connections than %d files" % files())
        for c in clients:
            c.close()
        until(lambda: s.ctl(*ca, "--command-timeout=20s", "put", "a", "2")[0] == 0, "nobody can connect any more")
        until(lambda: files() <= before + 3, "connections are left behind")


if __name__ == "__main__":
    testlib.main(globals())
