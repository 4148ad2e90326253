# SPDX-License-Identifier: Apache-2.0
"""Streaming requests through the JSON gateway, over each transport. The server must handle each
message when it arrives, so these tests wait for its answer before they send more."""

import json
import socket

from server.test import h2, testlib
from server.test.testlib import PATIENCE, Server, b64, equal, until
from server.test.web_socket import WebSocket

WINDOW = 256 * 1024  # the initial window of an HTTP/2 stream
MAX_FRAME_BYTES = 16384


class Http1:
    """An HTTP/1.1 request whose body is sent in parts: chunked, or with a Content-Length."""

    def __init__(self, s, path, length=None):
        self.sock = socket.create_connection(("127.0.0.1", s.port), timeout=PATIENCE)
        self.file = self.sock.makefile("rb")
        self.chunked = length is None
        self.head = None
        self.rest = b""
        how = "Transfer-Encoding: chunked" if self.chunked else f"Content-Length: {length}"
        self.sock.sendall((f"POST {path} HTTP/1.1\r\nHost: x\r\n{how}\r\n\r\n").encode())

    def send(self, text):
        data = text.encode()
        if self.chunked:
            data = b"%x\r\n%s\r\n" % (len(data), data)
        self.sock.sendall(data)

    def end(self):
        if self.chunked:
            self.sock.sendall(b"0\r\n\r\n")

    def next(self):
        """The next line of the answer, as JSON; None at its end."""
        if self.head is None:
            self.head = b"".join(iter(self.file.readline, b"\r\n")).decode()
        while b"\n" not in self.rest:
            size = int(self.file.readline(), 16)
            chunk = self.file.read(size + 2)[:-2]  # without its CRLF
            if not chunk:
                return json.loads(self.rest) if self.rest else None
            self.rest += chunk
        line, self.rest = self.rest.split(b"\n", 1)
        return json.loads(line)

    def close(self):
        self.file.close()
        self.sock.close()


class WithLength(Http1):
    """Announces a longer body than it ever sends. The server must not wait for the rest."""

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

    def window_left(self):
        return WINDOW + self.stream.granted - self.sent

    def send(self, text):
        for at in range(0, len(text), MAX_FRAME_BYTES):
            piece = text[at : at + MAX_FRAME_BYTES].encode()
            while len(piece) > self.window_left() and not self.stream.done:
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


TRANSPORTS = (Http1, WithLength, Http2, Socket)


def grant(s, number):
    equal(200, s.post("/v3/lease/grant", {"ID": number, "TTL": 600})[0])


def keepalive(number):
    return '{"ID":"%d"}' % number


def renewed(stream):
    """The ID and the TTL in the next response."""
    answer = stream.next()["result"]
    return answer["ID"], answer.get("TTL")


def test_each_message_counts_as_it_comes():
    with Server() as s:
        grant(s, 7)
        for transport in TRANSPORTS:
            stream = transport(s, "/v3/lease/keepalive")
            for _ in range(3):
                stream.send(keepalive(7) + "\n")
                equal(("7", "600"), renewed(stream), transport)

            # One message in several pieces; then several messages, and half of one, in one piece.
            for piece in ("{", '"ID":', '"7"'):
                stream.send(piece)
            stream.send("}" + keepalive(7) + keepalive(8) + '\n{"ID":')
            for want in (("7", "600"), ("7", "600"), ("8", None)):
                equal(want, renewed(stream), transport)
            stream.send('"7"}')
            equal(("7", "600"), renewed(stream), transport)
            stream.close()


def test_watch_begins_at_once():
    with Server() as s:
        for transport in TRANSPORTS:
            stream = transport(s, "/v3/watch")
            stream.send(json.dumps({"create_request": {"key": b64("a")}}))
            equal(True, stream.next()["result"]["created"], transport)
            s.put("a", "1")
            equal(b64("1"), stream.next()["result"]["events"][0]["kv"]["value"], transport)
            stream.send(json.dumps({"create_request": {"key": b64("b"), "watch_id": 5}}))
            equal("5", stream.next()["result"]["watch_id"], transport)
            stream.send('{"cancel_request":{"watch_id":5}}')
            equal(True, stream.next()["result"]["canceled"], transport)
            stream.close()
        until(lambda: "etcd_debugging_mvcc_watch_stream_total 0" in s.http("GET", "/metrics")[2])


def test_end_of_the_request():
    """When the request ends, a keep-alive stream ends after its last answer. A watch continues."""
    with Server() as s:
        grant(s, 7)
        for transport in (Http1, Http2):
            stream = transport(s, "/v3/lease/keepalive")
            stream.send(keepalive(7))
            stream.end()
            equal("7", stream.next()["result"]["ID"], transport)
            equal(None, stream.next(), transport)
            stream.close()

            stream = transport(s, "/v3/watch")
            stream.send(json.dumps({"create_request": {"key": b64("a")}}))
            stream.end()
            equal(True, stream.next()["result"]["created"], transport)
            s.put("a", "1")
            equal(1, len(stream.next()["result"]["events"]), transport)
            stream.close()


@testlib.slow
def test_limits_are_those_of_a_message():
    spaces = " " * 60000
    with Server(args=["--max-request-bytes=1000"]) as s:  # about 1.1 MB of JSON
        grant(s, 7)
        for transport in TRANSPORTS:
            stream = transport(s, "/v3/lease/keepalive")
            for i in range(40):  # 2.4 MB of messages; spaces between them do not count
                stream.send(spaces)
                stream.send('{"ID":"7"' + spaces + "}")
                equal("7", stream.next()["result"]["ID"], (transport, i))
            for _ in range(20):
                stream.send(spaces)
            stream.send(keepalive(7))
            equal("7", stream.next()["result"]["ID"], transport)

            # A single message beyond the limit gets an error.
            stream.send("{")
            for _ in range(20):
                stream.send(spaces)
            equal(8, stream.next()["error"]["grpc_code"], transport)
            stream.close()


def test_invalid_json():
    """The server refuses invalid JSON at once, and not only when the request ends."""
    with Server() as s:
        grant(s, 7)
        for transport in TRANSPORTS:
            stream = transport(s, "/v3/lease/keepalive")
            stream.send(keepalive(7))
            equal("7", stream.next()["result"]["ID"], transport)
            stream.send(keepalive(7) + '{"ID":nonsense"')
            equal("7", stream.next()["result"]["ID"], transport)
            error = stream.next()["error"]
            equal(3, error["grpc_code"], transport)
            assert "invalid character" in error["message"], error
            stream.close()
            equal(200, s.http("GET", "/health")[0])


if __name__ == "__main__":
    testlib.main(globals())
