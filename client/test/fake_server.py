# SPDX-License-Identifier: Apache-2.0
"""A server that answers as it is told: with nonsense, with errors, or not at all."""
import socket
import struct
import threading

from client.test.listener import Listener, start_thread


class FakeServer:
    """Just enough HTTP/2 to answer any call with one message of given bytes."""

    def __init__(self, message, status=b"0", text=b"", unix=None, raw=None, drop=False,
                 silent=False, recovers=False):
        """recovers: the second call and those after it get an empty answer."""
        self.message, self.status, self.text = message, status, text
        self.raw, self.drop, self.silent, self.recovers, self.calls = raw, drop, silent, recovers, 0
        self.asked = threading.Event() # somebody has begun a call
        self.requests = [] # what it was sent, in bytes, by each call
        self.sock = socket.socket(socket.AF_UNIX if unix else socket.AF_INET)
        self.sock.bind(unix or ("127.0.0.1", 0))
        self.sock.listen(8)
        if not unix:
            self.port = self.sock.getsockname()[1]
            self.ep = "127.0.0.1:%d" % self.port
        self.listener = Listener(self.sock, lambda c: start_thread(self.serve, c))

    def stop(self):
        self.listener.stop()

    @staticmethod
    def frame(kind, flags, stream, payload):
        return struct.pack(">I", len(payload))[1:] + bytes([kind, flags]) + \
            struct.pack(">I", stream) + payload

    @staticmethod
    def header(name, value):
        return b"\0" + bytes([len(name)]) + name + bytes([len(value)]) + value

    def answer(self, c, stream):
        self.calls += 1
        if self.recovers and self.calls > 1:
            self.message, self.status, self.text, self.drop = b"", b"0", b"", False
        if self.silent:
            return
        if self.drop:
            c.shutdown(socket.SHUT_RDWR)
            return
        h = self.header
        head = b"\x88" + h(b"content-type", b"application/grpc")
        c.sendall(self.frame(1, 4, stream, head))
        if self.message is not None:
            body = b"\0" + struct.pack(">I", len(self.message)) + self.message
            for i in range(0, len(body), 16384):
                c.sendall(self.frame(0, 0, stream, body[i:i + 16384]))
        trailer = h(b"grpc-status", self.status) + h(b"grpc-message", self.text)
        c.sendall(self.frame(1, 5, stream, trailer))

    def serve(self, c):
        try:
            if self.raw is not None:
                c.sendall(self.raw)
                c.recv(1000)
                c.close()
                return
            f = c.makefile("rb")
            f.read(24) # the preface
            c.sendall(self.frame(4, 0, 0, b""))
            while True:
                head = f.read(9)
                if len(head) < 9:
                    return
                size, kind, flags = int.from_bytes(head[:3], "big"), head[3], head[4]
                stream = int.from_bytes(head[5:], "big")
                payload = f.read(size)
                if kind == 1:
                    self.asked.set()
                    request = b""
                if kind == 0:
                    request += payload
                if kind == 4 and not flags & 1:
                    c.sendall(self.frame(4, 1, 0, b""))
                if kind == 6 and not flags & 1:
                    c.sendall(self.frame(6, 1, 0, b"\0" * 8))
                if kind == 0 and flags & 1:
                    self.requests.append(request)
                    self.answer(c, stream)
        except OSError:
            pass


def varint(n):
    out = b""
    while n > 127:
        out += bytes([n & 127 | 128])
        n >>= 7
    return out + bytes([n])


def field(number, payload):
    """A field of a message: bytes or a number."""
    if isinstance(payload, int):
        return varint(number << 3) + varint(payload)
    return varint(number << 3 | 2) + varint(len(payload)) + payload
