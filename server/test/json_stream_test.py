#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Requests through the JSON gateway that stay open: each message counts as soon as it has come, by
each version of HTTP. Nothing more is sent here before the answer to what was sent."""

import json
import socket

import h2
import testlib
from testlib import PATIENCE, Server, b64, equal, until
from web_socket import WebSocket

WINDOW = 256 * 1024  # of a stream over HTTP/2, at first


class Http1:
    """A request over HTTP/1.1 whose body comes little by little: in chunks, or with its length said
    before."""

    def __init__(self, s, path, length=None):
        self.sock = socket.create_connection(("127.0.0.1", s.port), timeout=PATIENCE)
        self.file = self.sock.makefile("rb")
        self.chunked = length is None
        self.head = None
        self.rest = b""
        how = "Transfer-Encoding: chunked" if self.chunked else "Content-Length: %d" % length
        self.sock.sendall(("POST %s HTTP/1.1\r\nHost: x\r\n%s\r\n\r\n" % (path, how)).encode())

    def send(self, text):
        self.sock.sendall(
            b"%x\r\n%s\r\n" % (len(text), text.encode()) if self.chunked else text.encode()
        )

    def end(self):
        self.sock.sendall(b"0\r\n\r\n" if self.chunked else b"")

    def next(self):
        """The next line of the answer, as JSON; None at its end."""
        if self.head is None:
            self.head = b"".join(iter(self.file.readline, b"\r\n")).decode()
        while b"\n" not in self.rest:
            chunk = self.file.read(int(self.file.readline(), 16) + 2)[:-2]
            if not chunk:
                return json.loads(self.rest) if self.rest else None
            self.rest += chunk
        line, self.rest = self.rest.split(b"\n", 1)
        return json.loads(line)

    def close(self):
        self.file.close()
        self.sock.close()


class WithLength(Http1):
    """More than is ever sent: nobody waits for the rest."""

    def __init__(self, s, path):
        super().__init__(s, path, 1 << 30)


class Http2:
    def __init__(self, s, path):
        self.connection = h2.Connection(s.port, timeout=PATIENCE)
        self.read = 0
        self.connection.step()  # the settings, with the size of windows
        self.sent = 0
        self.number = self.connection.open(path, b"", end=False, content_type="application/json")
        self.stream = self.connection.streams[self.number]

    def send(self, text):
        for at in range(0, len(text), 16384):
            piece = text[at : at + 16384].encode()
            while self.sent + len(piece) > WINDOW + self.stream.granted and not self.stream.done:
                self.connection.step()
            self.connection.send(h2.frame(h2.DATA, 0, self.number, piece))
            self.sent += len(piece)

    def end(self):
        self.connection.send(h2.frame(h2.DATA, h2.END_STREAM, self.number))

    def next(self):
        while b"\n" not in self.stream.data[self.read :] and not self.stream.done:
            self.connection.step()
        line = self.stream.data[self.read :].split(b"\n", 1)[0]
        self.read += len(line) + 1
        return json.loads(line) if line else None

    def close(self):
        self.connection.sock.close()


class Socket(WebSocket):
    def __init__(self, s, path):
        super().__init__(s.port, path)


WAYS = (Http1, WithLength, Http2, Socket)


def grant(s, number):
    equal(200, s.post("/v3/lease/grant", {"ID": number, "TTL": 600})[0])


def keep(number):
    return '{"ID":"%d"}' % number


def test_each_message_counts_as_it_comes():
    with Server() as s:
        grant(s, 7)
        for way in WAYS:
            stream = way(s, "/v3/lease/keepalive")

            def renewed(stream=stream):
                answer = stream.next()["result"]
                return answer["ID"], answer.get("TTL")

            for _ in range(3):
                stream.send(keep(7) + "\n")
                equal(("7", "600"), renewed(), way)
            # one in several pieces, several in one piece, and the beginning of the next one
            for piece in ("{", '"ID":', '"7"'):
                stream.send(piece)
            stream.send("}" + keep(7) + keep(8) + '\n{"ID":')
            equal([("7", "600"), ("7", "600"), ("8", None)], [renewed() for _ in range(3)], way)
            stream.send('"7"}')
            equal(("7", "600"), renewed(), way)
            stream.close()


def test_watch_begins_at_once():
    with Server() as s:
        for way in WAYS:
            stream = way(s, "/v3/watch")
            stream.send(json.dumps({"create_request": {"key": b64("a")}}))
            equal(True, stream.next()["result"]["created"], way)
            s.put("a", "1")
            equal(b64("1"), stream.next()["result"]["events"][0]["kv"]["value"], way)
            stream.send(json.dumps({"create_request": {"key": b64("b"), "watch_id": 5}}))
            equal("5", stream.next()["result"]["watch_id"], way)
            stream.send('{"cancel_request":{"watch_id":5}}')
            equal(True, stream.next()["result"]["canceled"], way)
            stream.close()
        until(lambda: "etcd_debugging_mvcc_watch_stream_total 0" in s.http("GET", "/metrics")[2])


def test_end_of_the_request():
    """A watch goes on without more requests; who keeps leases alive has all answers then."""
    with Server() as s:
        grant(s, 7)
        for way in (Http1, Http2):
            stream = way(s, "/v3/lease/keepalive")
            stream.send(keep(7))
            stream.end()
            equal("7", stream.next()["result"]["ID"], way)
            equal(None, stream.next(), way)
            stream.close()
            stream = way(s, "/v3/watch")
            stream.send(json.dumps({"create_request": {"key": b64("a")}}))
            stream.end()
            equal(True, stream.next()["result"]["created"], way)
            s.put("a", "1")
            equal(1, len(stream.next()["result"]["events"]), way)
            stream.close()


def test_limits_are_those_of_a_message():
    blanks = " " * 60000
    with Server(args=["--max-request-bytes=1000"]) as s:  # about 1.1 MB of JSON
        grant(s, 7)
        for way in WAYS:
            stream = way(s, "/v3/lease/keepalive")
            for i in range(40):  # 2.4 MB in all, and some may send blanks for as long as they like
                stream.send(blanks)
                stream.send('{"ID":"7"' + blanks + "}")
                equal("7", stream.next()["result"]["ID"], (way, i))
            for _ in range(20):
                stream.send(blanks)
            stream.send(keep(7))
            equal("7", stream.next()["result"]["ID"], way)
            # one that has no end in sight is refused, and told so
            stream.send("{")
            for _ in range(20):
                stream.send(blanks)
            equal(8, stream.next()["error"]["grpc_code"], way)
            stream.close()


def test_what_is_no_message():
    """It is refused as soon as that is clear, not when the request ends."""
    with Server() as s:
        grant(s, 7)
        for way in WAYS:
            stream = way(s, "/v3/lease/keepalive")
            stream.send(keep(7))
            equal("7", stream.next()["result"]["ID"], way)
            stream.send(keep(7) + '{"ID":nonsense"')
            equal("7", stream.next()["result"]["ID"], way)
            error = stream.next()["error"]
            equal(3, error["grpc_code"], way)
            assert "invalid character" in error["message"], error
            stream.close()
            equal(200, s.http("GET", "/health")[0])


if __name__ == "__main__":
    testlib.main(globals())
