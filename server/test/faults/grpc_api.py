# SPDX-License-Identifier: Apache-2.0
"""The transport of api.py's requests over gRPC. It does without gRPC's library, whose threads
cannot be simulated."""

import functools
import struct
import urllib.parse

from server.test import h2
from server.test.differential import protobuf
from server.test.faults.api import PORT, Message, NoAnswer, Transport

METHODS = {
    f"/v3/{path}": method
    for path, method in {
        "kv/range": "Range",
        "kv/put": "Put",
        "kv/deleterange": "DeleteRange",
        "kv/txn": "Txn",
        "kv/compaction": "Compact",
        "lease/grant": "LeaseGrant",
        "lease/revoke": "LeaseRevoke",
        "lease/keepalive": "LeaseKeepAlive",
        "lease/timetolive": "LeaseTimeToLive",
        "lease/leases": "LeaseLeases",
        "lock/lock": "Lock",
        "lock/unlock": "Unlock",
        "cluster/member/add": "MemberAdd",
        "cluster/member/remove": "MemberRemove",
        "cluster/member/list": "MemberList",
        "cluster/member/update": "MemberUpdate",
        "cluster/member/promote": "MemberPromote",
        "maintenance/alarm": "Alarm",
        "maintenance/status": "Status",
        "maintenance/defragment": "Defragment",
        "maintenance/hash": "Hash",
        "maintenance/hashkv": "HashKV",
        "maintenance/transfer-leadership": "MoveLeader",
        "maintenance/downgrade": "Downgrade",
    }.items()
}

# RFC 9113. Sizes are in bytes.
DEFAULT_WINDOW = 65535
MAX_FRAME = 16384
SETTINGS_INITIAL_WINDOW_SIZE = 4
FRAME_HEAD = struct.Struct(">IBI")  # length and type, flags, stream
RECEIVE_WINDOW = 1 << 20
HELLO = (
    h2.PREFACE
    + h2.frame(h2.SETTINGS, 0, 0, struct.pack(">HI", SETTINGS_INITIAL_WINDOW_SIZE, RECEIVE_WINDOW))
    + h2.frame(h2.WINDOW_UPDATE, 0, 0, struct.pack(">I", RECEIVE_WINDOW - DEFAULT_WINDOW))
)


@functools.cache
def request_headers(path: str, seconds: float | None) -> bytes:
    return h2.request_headers(
        path, [("grpc-timeout", f"{round(seconds * 1000)}m")] if seconds else []
    )


class GrpcConnection(Transport):
    """gRPC over HTTP/2, with one stream at a time."""

    def connect(self) -> None:
        super().connect()
        self.output = [HELLO]  # goes out with the next request, or before the next read
        self.decoder = h2.Decoder()
        self.stream = -1
        self.initial_window = self.connection_window = DEFAULT_WINDOW  # for sending
        self.received = 0  # bytes since our last WINDOW_UPDATE
        self.reusable = True

    def exchange(self, path: str, message: Message) -> Message:
        grpc_path, request, response = protobuf.METHODS[METHODS[path]]
        self.open(grpc_path, self.seconds)
        self.send(protobuf.encode(request, message), last=True)
        self.wait_for_end()
        answer = protobuf.decode(response, self.receive(), as_json=True)
        return {"result": answer} if response == "LeaseKeepAliveResponse" else answer

    def open(self, path: str, seconds: float | None) -> None:
        """Starts a call, with a deadline or without."""
        self.stream += 2
        self.stream_window = self.initial_window
        self.data = bytearray()
        self.headers: dict[str, str] = {}
        self.ended = False
        self.output.append(
            h2.frame(h2.HEADERS, h2.END_HEADERS, self.stream, request_headers(path, seconds))
        )

    def send(self, message: bytes, last: bool) -> None:
        """Sends one message as flow control allows, unless the server ends the call first."""
        data = h2.message(message)
        at = 0
        while at < len(data):
            size = min(len(data) - at, MAX_FRAME, self.stream_window, self.connection_window)
            if self.ended:
                self.reusable = False  # our half of the stream stays open
                return
            if size <= 0:
                self.read_frame()
                continue
            flags = h2.END_STREAM if last and at + size == len(data) else 0
            self.output.append(h2.frame(h2.DATA, flags, self.stream, data[at : at + size]))
            self.stream_window -= size
            self.connection_window -= size
            at += size
        self.flush()

    def wait_for_end(self) -> None:
        """Reads the rest of the call; its messages stay for receive(). Raises NoAnswer for an error
        status."""
        while not self.ended:
            self.read_frame()
        if not self.reusable:
            self.close()
        self.check_status()

    def receive(self) -> bytes:
        """The next message. If the call ends first, raises NoAnswer for an error status, and else
        EOFError."""
        while len(self.data) < (end := 5 + int.from_bytes(self.data[1:5], "big")):
            if self.ended:
                self.check_status()
                raise EOFError("the call has ended without a message")
            self.read_frame()
        message = bytes(self.data[5:end])
        del self.data[:end]
        return message

    def check_status(self) -> None:
        if "grpc-status" not in self.headers:
            raise EOFError("the call has ended without a status")
        if code := int(self.headers["grpc-status"]):
            raise NoAnswer(urllib.parse.unquote(self.headers.get("grpc-message", "")), code)

    def flush(self) -> None:
        self.sock.sendall(b"".join(self.output))
        self.output = []

    def read_frame(self) -> None:
        """Neither our server nor Go's pads frames, or has headers that need a CONTINUATION."""
        if self.output:
            self.flush()
        first, flags, stream = FRAME_HEAD.unpack(self.read(FRAME_HEAD.size))
        kind = first & 0xFF
        payload = self.read(first >> 8)
        if kind == h2.HEADERS:  # the server sends no more of them on a stream that has ended
            self.headers.update(self.decoder.decode(payload))
            self.ended = bool(flags & h2.END_STREAM)
        elif kind == h2.DATA:
            self.data += payload
            self.ended = bool(flags & h2.END_STREAM)
            self.received += len(payload)
            if self.received >= RECEIVE_WINDOW // 2:
                self.output += [
                    h2.frame(h2.WINDOW_UPDATE, 0, n, struct.pack(">I", self.received))
                    for n in (0, stream)
                ]
                self.received = 0
        elif kind == h2.WINDOW_UPDATE and stream == 0:
            self.connection_window += int.from_bytes(payload, "big")
        elif kind == h2.WINDOW_UPDATE and stream == self.stream:
            self.stream_window += int.from_bytes(payload, "big")
        elif kind == h2.RST_STREAM and stream == self.stream:
            raise EOFError(f"RST_STREAM with code {int.from_bytes(payload, 'big')}")
        elif kind == h2.GOAWAY:
            self.reusable = False
            if int.from_bytes(payload[:4], "big") < self.stream:
                raise EOFError("GOAWAY")
        elif kind == h2.SETTINGS and not flags & h2.ACK:
            for setting, value in struct.iter_unpack(">HI", payload):
                if setting == SETTINGS_INITIAL_WINDOW_SIZE:
                    self.stream_window += value - self.initial_window
                    self.initial_window = value
            self.output.append(h2.frame(h2.SETTINGS, h2.ACK, 0))
        elif kind == h2.PING and not flags & h2.ACK:
            self.output.append(h2.frame(h2.PING, h2.ACK, 0, payload))


class GrpcWatchStream:
    """The same as api.WatchStream, over gRPC."""

    def __init__(self, address: str, seconds: float, port: int = PORT) -> None:
        self.connection = GrpcConnection(address, seconds, port)
        self.connection.connect()
        self.connection.open(protobuf.METHODS["Watch"][0], None)

    def send(self, request: Message) -> None:
        self.connection.send(protobuf.encode("WatchRequest", request), last=False)

    def next(self) -> Message:
        try:
            return {
                "result": protobuf.decode("WatchResponse", self.connection.receive(), as_json=True)
            }
        except NoAnswer as err:
            return {"error": {"grpc_code": err.code, "message": str(err)}}

    def close(self) -> None:
        self.connection.close()
