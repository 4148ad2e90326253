# SPDX-License-Identifier: Apache-2.0
"""The gRPC twin of json_api.py. It avoids gRPC's library, whose threads cannot be simulated."""

import functools
import struct
import urllib.parse

from server.test import h2
from server.test.differential import protobuf
from server.test.faults.api.json_api import PORT, Message, NoAnswer, Transport

METHODS = {
    "/v3/kv/range": "Range",
    "/v3/kv/put": "Put",
    "/v3/kv/deleterange": "DeleteRange",
    "/v3/kv/txn": "Txn",
    "/v3/kv/compaction": "Compact",
    "/v3/lease/grant": "LeaseGrant",
    "/v3/lease/revoke": "LeaseRevoke",
    "/v3/lease/keepalive": "LeaseKeepAlive",
    "/v3/lease/timetolive": "LeaseTimeToLive",
    "/v3/lease/leases": "LeaseLeases",
    "/v3/lock/lock": "Lock",
    "/v3/lock/unlock": "Unlock",
    "/v3/election/campaign": "Campaign",
    "/v3/election/proclaim": "Proclaim",
    "/v3/election/leader": "Leader",
    "/v3/election/resign": "Resign",
    "/v3/auth/enable": "AuthEnable",
    "/v3/auth/disable": "AuthDisable",
    "/v3/auth/status": "AuthStatus",
    "/v3/auth/authenticate": "Authenticate",
    "/v3/auth/user/add": "UserAdd",
    "/v3/auth/user/get": "UserGet",
    "/v3/auth/user/list": "UserList",
    "/v3/auth/user/delete": "UserDelete",
    "/v3/auth/user/changepw": "UserChangePassword",
    "/v3/auth/user/grant": "UserGrantRole",
    "/v3/auth/user/revoke": "UserRevokeRole",
    "/v3/auth/role/add": "RoleAdd",
    "/v3/auth/role/get": "RoleGet",
    "/v3/auth/role/list": "RoleList",
    "/v3/auth/role/delete": "RoleDelete",
    "/v3/auth/role/grant": "RoleGrantPermission",
    "/v3/auth/role/revoke": "RoleRevokePermission",
    "/v3/cluster/member/add": "MemberAdd",
    "/v3/cluster/member/remove": "MemberRemove",
    "/v3/cluster/member/list": "MemberList",
    "/v3/cluster/member/update": "MemberUpdate",
    "/v3/cluster/member/promote": "MemberPromote",
    "/v3/maintenance/alarm": "Alarm",
    "/v3/maintenance/status": "Status",
    "/v3/maintenance/defragment": "Defragment",
    "/v3/maintenance/hash": "Hash",
    "/v3/maintenance/hashkv": "HashKV",
    "/v3/maintenance/transfer-leadership": "MoveLeader",
    "/v3/maintenance/downgrade": "Downgrade",
}
PREFIX_BYTES = 5  # a gRPC message starts with a flag and four bytes of length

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
def request_headers(path: str, seconds: float | None, token: str) -> bytes:
    fields = []
    if token:
        fields.append(("token", token))
    if seconds:
        milliseconds = round(seconds * 1000)
        fields.append(("grpc-timeout", f"{milliseconds}m"))
    return h2.request_headers(path, fields)


class GrpcConnection(Transport):
    """gRPC over HTTP/2, with one stream at a time."""

    def connect(self) -> None:
        super().connect()
        self.output = [HELLO]  # goes out with the next request, or before the next read
        self.decoder = h2.Decoder()
        self.stream = -1
        self.initial_window = DEFAULT_WINDOW  # this window and the next limit what we send
        self.connection_window = DEFAULT_WINDOW
        self.received = 0  # bytes since our last WINDOW_UPDATE
        self.reusable = True

    def exchange(self, path: str, message: Message) -> Message:
        grpc_path, request, response = protobuf.METHODS[METHODS[path]]
        self.open(grpc_path, self.seconds)
        self.send(protobuf.encode(request, message), last=True)
        self.wait_for_end()
        answer = protobuf.decode(response, self.receive(), as_json=True)
        if response == "LeaseKeepAliveResponse":  # the gateway wraps the messages of a stream
            return {"result": answer}
        return answer

    def open(self, path: str, seconds: float | None) -> None:
        """Starts a call, with a deadline or without."""
        self.stream += 2
        self.stream_window = self.initial_window
        self.data = bytearray()
        self.headers: dict[str, str] = {}
        self.ended = False
        headers = request_headers(path, seconds, self.token)
        self.output.append(h2.frame(h2.HEADERS, h2.END_HEADERS, self.stream, headers))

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
        while len(self.data) < self.message_end():
            if self.ended:
                self.check_status()
                raise EOFError("the call has ended without a message")
            self.read_frame()

        end = self.message_end()
        message = bytes(self.data[PREFIX_BYTES:end])
        del self.data[:end]
        return message

    def message_end(self) -> int:
        """The offset in `data` at which the next message ends, as far as its prefix has arrived."""
        return PREFIX_BYTES + int.from_bytes(self.data[1:PREFIX_BYTES], "big")

    def check_status(self) -> None:
        if "grpc-status" not in self.headers:
            raise EOFError("the call has ended without a status")
        code = int(self.headers["grpc-status"])
        if code:
            raise NoAnswer(urllib.parse.unquote(self.headers.get("grpc-message", "")), code)

    def flush(self) -> None:
        self.sock.sendall(b"".join(self.output))
        self.output = []

    def read_frame(self) -> None:
        """Neither our server nor Go's pads frames, or has headers that need a CONTINUATION."""
        if self.output:
            self.flush()
        length_and_kind, flags, stream = FRAME_HEAD.unpack(self.read(FRAME_HEAD.size))
        length, kind = divmod(length_and_kind, 256)
        payload = self.read(length)

        if kind == h2.HEADERS:  # the server sends no more of them on a stream that has ended
            self.headers.update(self.decoder.decode(payload))
            self.ended = bool(flags & h2.END_STREAM)
        elif kind == h2.DATA:
            self.data += payload
            self.ended = bool(flags & h2.END_STREAM)
            self.refill_windows(stream, len(payload))
        elif kind == h2.WINDOW_UPDATE and stream == 0:
            self.connection_window += int.from_bytes(payload, "big")
        elif kind == h2.WINDOW_UPDATE and stream == self.stream:
            self.stream_window += int.from_bytes(payload, "big")
        elif kind == h2.RST_STREAM and stream == self.stream:
            code = int.from_bytes(payload, "big")
            raise EOFError(f"RST_STREAM with code {code}")
        elif kind == h2.GOAWAY:
            self.reusable = False
            last_stream = int.from_bytes(payload[:4], "big")
            if last_stream < self.stream:
                raise EOFError("GOAWAY")
        elif kind == h2.SETTINGS and not flags & h2.ACK:
            self.apply_settings(payload)
        elif kind == h2.PING and not flags & h2.ACK:
            self.output.append(h2.frame(h2.PING, h2.ACK, 0, payload))

    def refill_windows(self, stream: int, size: int) -> None:
        """Counts received bytes, and lets the server send more when half of the window is used."""
        self.received += size
        if self.received < RECEIVE_WINDOW // 2:
            return
        increment = struct.pack(">I", self.received)
        self.output.append(h2.frame(h2.WINDOW_UPDATE, 0, 0, increment))
        self.output.append(h2.frame(h2.WINDOW_UPDATE, 0, stream, increment))
        self.received = 0

    def apply_settings(self, payload: bytes) -> None:
        for setting, value in struct.iter_unpack(">HI", payload):
            if setting == SETTINGS_INITIAL_WINDOW_SIZE:
                self.stream_window += value - self.initial_window
                self.initial_window = value
        self.output.append(h2.frame(h2.SETTINGS, h2.ACK, 0))


class GrpcWatchStream:
    """The same as api.WatchStream, over gRPC."""

    def __init__(self, address: str, seconds: float, port: int = PORT) -> None:
        self.connection = GrpcConnection(address, seconds, port)
        self.connection.connect()
        path, _, _ = protobuf.METHODS["Watch"]
        self.connection.open(path, seconds=None)

    def send(self, request: Message) -> None:
        self.connection.send(protobuf.encode("WatchRequest", request), last=False)

    def next(self) -> Message:
        try:
            message = self.connection.receive()
        except NoAnswer as err:
            return {"error": {"grpc_code": err.code, "message": str(err)}}
        response = protobuf.decode("WatchResponse", message, as_json=True)
        self.connection.check_watch_token(response)
        return {"result": response}

    def close(self) -> None:
        self.connection.close()
