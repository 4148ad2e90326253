# SPDX-License-Identifier: Apache-2.0
"""etcd's API for the clients of the tests: its errors, and its JSON transport. grpc_api.py has the
other transport.

Both take the paths and the messages of the JSON gateway. The clients are a large part of the
processor time of a simulated run, so a request is one send on a plain socket.

In a run with auth, all connections and streams act as root, and log in when a member demands it."""

import binascii
import contextlib
import io
import json
import socket
from typing import Any

from server.test.web_socket import WebSocket

Message = dict[str, Any]
PORT = 2379
READ_BUFFER_BYTES = 1 << 17
CRLF = b"\r\n"
UNKNOWN = 2  # gRPC's status

ROOT = {"name": "root", "password": "secret"}
NO_TOKEN = "etcdserver: user name is empty"
INVALID_TOKEN = "etcdserver: invalid auth token"
OLD_TOKEN = "etcdserver: revision of auth store is old"
TOKEN_ERRORS = (NO_TOKEN, INVALID_TOKEN, OLD_TOKEN)
LOGIN_ATTEMPTS = 3
NO_VALID_TOKEN = "the member refuses each token of root"

# By the address of each member. Only a run with auth has entries.
root_tokens: dict[str, str] = {}


class NotSent(Exception):
    """The client could not connect or log in, so the request has no effect."""


class NoAnswer(Exception):
    """The request may or may not take effect. `code` is gRPC's status, if the server gave one."""

    def __init__(self, text: str, code: int | None = None) -> None:
        super().__init__(text)
        self.code = code


class Transport:
    """A connection to one member, for one request at a time. It connects when it is used, and again
    after a failure.

    seconds: the limit of each wait for the member."""

    def __init__(self, address: str, seconds: float, port: int = PORT) -> None:
        self.address = address
        self.seconds = seconds
        self.port = port
        self.connected = False
        self.token = root_tokens.get(address, "")  # of the current request

    def ask(self, path: str, message: Message) -> Message:
        """Raises NotSent or NoAnswer. An error from the server is a NoAnswer, too, because most
        errors do not tell whether the request took effect."""
        if self.address not in root_tokens:
            return self.ask_with("", path, message)

        for _ in range(LOGIN_ATTEMPTS):
            try:
                return self.ask_with(root_tokens[self.address], path, message)
            except NoAnswer as err:
                # A lock or an election reports UNKNOWN, and may have written its key.
                if str(err) not in TOKEN_ERRORS or err.code == UNKNOWN:
                    raise
            self.log_in()
        raise NotSent(NO_VALID_TOKEN)

    def log_in(self) -> None:
        """Replaces the token that the member has refused. Raises NotSent."""
        if root_tokens[self.address] != self.token:
            return  # another client has done it
        others = [address for address in root_tokens if address != self.address]
        for address in self.address, *others:
            try:
                with contextlib.closing(Connection(address, self.seconds, self.port)) as connection:
                    answer = connection.ask_with("", "/v3/auth/authenticate", ROOT)
                root_tokens[self.address] = answer["token"]
                return
            except (NotSent, NoAnswer) as err:
                # A learner issues no tokens, but accepts those of the other members.
                if address == self.address and "learner" not in str(err):
                    raise NotSent(f"root cannot log in: {err}") from err

    def check_watch_token(self, response: Message) -> None:
        """If a watch is canceled for root's token, logs in and raises EOFError: the watcher then
        reconnects, as after any other interruption."""
        reason = response.get("cancel_reason", "")
        if self.address in root_tokens and reason.endswith(TOKEN_ERRORS):
            with contextlib.suppress(NotSent):
                self.log_in()
            raise EOFError(reason)

    def ask_with(self, token: str, path: str, message: Message) -> Message:
        """Like ask(), with the token of any user, or with none."""
        self.token = token
        try:
            if not self.connected:
                self.connect()
        except OSError as err:
            raise NotSent(str(err)) from err

        try:
            return self.exchange(path, message)
        except (OSError, EOFError, ValueError) as err:
            self.close()
            raise NoAnswer(str(err) or type(err).__name__) from err

    def exchange(self, path: str, message: Message) -> Message:
        """Sends a request and reads its response. Raises NoAnswer for an error that the server
        reports."""
        raise NotImplementedError

    def connect(self) -> None:
        self.sock = socket.socket()
        try:
            self.sock.settimeout(self.seconds)
            self.sock.connect((self.address, self.port))
            self.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        except OSError:
            self.sock.close()
            raise
        self.file = io.BufferedReader(self.sock.makefile("rb", 0), READ_BUFFER_BYTES)
        self.connected = True

    def set_timeout(self, seconds: float) -> None:
        self.seconds = seconds
        if self.connected:
            self.sock.settimeout(seconds)

    def read(self, size: int) -> bytes:
        data = self.file.read(size)
        if len(data) < size:
            raise EOFError("closed by the server")
        return data

    def close(self) -> None:
        if self.connected:
            self.connected = False
            self.file.close()
            self.sock.close()


class Connection(Transport):
    """JSON over HTTP/1.1."""

    def token_field(self) -> str:
        return f"Authorization: {self.token}\r\n" if self.token else ""

    def post(self, path: str, message: Message) -> None:
        body = json.dumps(message)
        head = f"POST {path} HTTP/1.1\r\nHost: {self.address}\r\nContent-Length: {len(body)}\r\n"
        head += self.token_field()
        self.sock.sendall(head.encode() + CRLF + body.encode())

    def exchange(self, path: str, message: Message) -> Message:
        self.post(path, message)
        ok, text = self.read_response()
        answer = json.loads(text.decode())
        error = answer.get("error")
        if isinstance(error, dict):  # streams report errors in this form
            code = error.get("grpc_code", error.get("code"))
            raise NoAnswer(str(error.get("message")), code)
        if not ok:
            raise NoAnswer(str(answer.get("message") or error or answer), answer.get("code"))
        return answer

    def read_response(self) -> tuple[bool, bytes]:
        """Returns: whether the status is 200, and the body."""
        ok = self.read_line().startswith(b"HTTP/1.1 200")
        fields = self.read_fields()
        if b"content-length" in fields:
            text = self.read(int(fields[b"content-length"]))
        elif fields.get(b"transfer-encoding") == b"chunked":
            text = self.read_chunks()
        else:
            text = self.file.read()

        if fields.get(b"connection") == b"close":
            self.close()
        return ok, text

    def read_line(self) -> bytes:
        line = self.file.readline()
        if not line.endswith(CRLF):
            raise EOFError("closed by the server")
        return line

    def read_fields(self) -> dict[bytes, bytes]:
        """Header or trailer fields, in lower case."""
        fields = {}
        while (line := self.read_line()) != CRLF:
            name, _, value = line.lower().partition(b":")
            fields[name] = value.strip()
        return fields

    def read_chunks(self) -> bytes:
        chunks = []
        while size := int(self.read_line(), 16):
            chunk = self.read(size + len(CRLF))
            chunks.append(chunk[:size])
        self.read_fields()
        return b"".join(chunks)


class WatchStream:
    """A Watch call over a websocket. Its methods raise OSError, EOFError or ValueError if the
    connection fails."""

    def __init__(self, address: str, seconds: float, port: int = PORT, fields: str = "") -> None:
        """fields: more header lines."""
        self.login = Connection(address, seconds, port)
        fields += self.login.token_field()
        self.socket = WebSocket(port, "/v3/watch", fields, address, seconds)

    def send(self, request: Message) -> None:
        self.socket.send(json.dumps(request))

    def next(self) -> Message:
        """Returns: {"result": response}, or {"error": {"grpc_code": code, "message": text}} at the
        end."""
        answer = self.socket.next()
        self.login.check_watch_token(answer.get("result", {}))
        return answer

    def close(self) -> None:
        self.socket.close()


def forget_root_token(address: str) -> None:
    """A member that was restored from a backup would wait for the log entry of an old token."""
    if address in root_tokens:
        root_tokens[address] = ""


def encode(text: str) -> str:
    return binascii.b2a_base64(text.encode(), newline=False).decode()


def decode(text: str) -> str:
    return binascii.a2b_base64(text).decode()


def revision(answer: Message) -> int:
    return int(answer["header"]["revision"])
