# SPDX-License-Identifier: Apache-2.0
"""The base class of all clients, and helpers that read an answer."""

import itertools
import os
import random
import threading
import traceback
from typing import Any

from server.test.faults.api.grpc_api import GrpcConnection
from server.test.faults.api.json_api import (
    Connection,
    Message,
    NoAnswer,
    NotSent,
    Transport,
    decode,
)
from server.test.faults.clock import SECOND_US, now
from server.test.faults.machines.cluster import Member
from server.test.faults.model.history import EMPTY, Call, Op, Pair

MIN_RETRY_SECONDS = 0.002
MAX_RETRY_SECONDS = 0.2
PATHS = {
    "range": "/v3/kv/range",
    "put": "/v3/kv/put",
    "delete_range": "/v3/kv/deleterange",
    "txn": "/v3/kv/txn",
    "lease_grant": "/v3/lease/grant",
    "lease_revoke": "/v3/lease/revoke",
    "lease_renew": "/v3/lease/keepalive",
    "lease_ttl": "/v3/lease/timetolive",
    "lease_list": "/v3/lease/leases",
    "alarm": "/v3/maintenance/alarm",
    "hash": "/v3/maintenance/hashkv",
    "lock": "/v3/lock/lock",
    "unlock": "/v3/lock/unlock",
    "campaign": "/v3/election/campaign",
    "proclaim": "/v3/election/proclaim",
    "leader": "/v3/election/leader",
    "resign": "/v3/election/resign",
    "auth_enable": "/v3/auth/enable",
    "auth_disable": "/v3/auth/disable",
    "auth_status": "/v3/auth/status",
    "authenticate": "/v3/auth/authenticate",
    "user_add": "/v3/auth/user/add",
    "user_get": "/v3/auth/user/get",
    "user_list": "/v3/auth/user/list",
    "user_delete": "/v3/auth/user/delete",
    "user_changepw": "/v3/auth/user/changepw",
    "user_grant": "/v3/auth/user/grant",
    "user_revoke": "/v3/auth/user/revoke",
    "role_add": "/v3/auth/role/add",
    "role_get": "/v3/auth/role/get",
    "role_list": "/v3/auth/role/list",
    "role_delete": "/v3/auth/role/delete",
    "role_grant": "/v3/auth/role/grant",
    "role_revoke": "/v3/auth/role/revoke",
}

# gRPC's status codes.
INVALID_ARGUMENT = 3
DEADLINE_EXCEEDED = 4
NOT_FOUND = 5
PERMISSION_DENIED = 7
FAILED_PRECONDITION = 9
OUT_OF_RANGE = 11
UNAUTHENTICATED = 16
REFUSALS = (
    INVALID_ARGUMENT,
    DEADLINE_EXCEEDED,
    NOT_FOUND,
    PERMISSION_DENIED,
    FAILED_PRECONDITION,
    OUT_OF_RANGE,
    UNAUTHENTICATED,
)

event_numbers = itertools.count(1)


class Client(threading.Thread):
    """Repeats step() until `ends` is set. Its seed decides whether it uses gRPC or JSON."""

    def __init__(self, name: str, member: Member, seed: int) -> None:
        super().__init__(name=name, daemon=True)
        self.member = member
        self.rng = random.Random(f"{name} {seed}")
        transport = GrpcConnection if self.rng.random() < 0.5 else Connection
        timeout_seconds = member.options.request_timeout_ms / 1000
        self.connection: Transport = transport(member.host.address, timeout_seconds)
        self.ends = threading.Event()
        self.calls: list[Call] = []

    def run(self) -> None:
        try:
            while not self.ends.is_set():
                self.step()
            self.finish()
        except (LookupError, ValueError, TypeError) as error:
            place = traceback.extract_tb(error.__traceback__)[-1]
            file = os.path.basename(place.filename)
            self.member.bad_answers.append((now(), f"{error!r} in {file}:{place.lineno}"))
        self.connection.close()

    def call(
        self, kind: str, request: Message, op: Op | None = None, token: str | None = None
    ) -> Message:
        """Sends a request, and records it for the model. Raises NotSent, NoAnswer.

        token: that of a user, or "" for none. By default, the client acts as root.
        Returns: the answer, in the form of plain()."""
        call = Call(self.name, self.member.name, kind, plain(request), began=now(), op=op)
        call.began_order = next(event_numbers)
        call.token = token
        call.process = self.member.started
        try:
            if token is None:
                answer = self.connection.ask(PATHS[kind], request)
            else:
                answer = self.connection.ask_with(token, PATHS[kind], request)
            call.answer = plain(answer.get("result", answer))
        except NoAnswer as err:
            call.error = str(err)
            call.refused = self.is_refusal(err)
            self.record(call)
            raise
        self.record(call)
        return call.answer

    def attempt(self, kind: str, request: Message, token: str | None = None) -> Message:
        """Like call(), but returns {} after an error."""
        try:
            return self.call(kind, request, token=token)
        except (NotSent, NoAnswer):
            return {}

    def move_to(self, member: Member) -> None:
        if member is not self.member:
            self.member = member
            self.connection.close()
            self.connection.address = member.host.address

    def record(self, call: Call) -> None:
        if call.process != self.member.started:
            call.process = None
        call.ended = now()
        call.ended_order = next(event_numbers)
        self.calls.append(call)

    def is_refusal(self, error: NoAnswer) -> bool:
        """Whether our server promises that the request has no effect (server/api/rpctypes.h)."""
        if not self.member.is_ours:
            return False
        return error.code in REFUSALS or str(error) == "raft proposal dropped"

    def wait_for_member(self) -> None:
        """Backs off after a refused connection. The first requests after a restart are the most
        interesting ones, so the delay grows with the member's uptime."""
        self.member.was_started.wait(0.5)
        delay = 0.0
        if self.member.was_started.is_set():
            uptime = (now() - (self.member.started or 0)) / SECOND_US
            delay = min(MAX_RETRY_SECONDS, max(MIN_RETRY_SECONDS, uptime))
        self.ends.wait(delay)

    def step(self) -> None:
        """Does one unit of the client's work."""
        raise NotImplementedError

    def finish(self) -> None:
        """Runs after the last step."""


def value_base(member: Member, number: int) -> int:
    """The member's writer with this number counts up from here, so that all values are unique."""
    member_number = ord(member.name) - ord("a") + 1
    return member_number * 10_000_000 + number * 1_000_000


def pair_of(entry: Message) -> Pair:
    text = decode(entry.get("value", ""))
    return Pair(
        value=int(text or EMPTY),
        created=int(entry["create_revision"]),
        modified=int(entry["mod_revision"]),
        version=int(entry["version"]),
        lease=int(entry.get("lease", 0)),
    )


def plain(message: Message) -> Message:
    """Keys become text, values and numbers become integers, and a KeyValue becomes (key, Pair).
    Only the revision remains of a header. Fields with default values are left out."""
    fields = {name: plain_field(name, value) for name, value in message.items()}
    if "header" in fields:
        header = fields.pop("header")
        fields["revision"] = header.get("revision", 0)
    return {name: value for name, value in fields.items() if value not in (0, [], "NONE")}


def plain_field(name: str, value: Any) -> Any:
    if isinstance(value, list):
        return [plain_field(name, each) for each in value]
    if isinstance(value, dict):
        is_pair = name in ("kv", "kvs", "prev_kv", "prev_kvs")
        return (decode(value["key"]), pair_of(value)) if is_pair else plain(value)
    if name in ("key", "keys", "range_end") and isinstance(value, str):
        return decode(value)
    if name == "value":
        return int(decode(value))
    is_number = isinstance(value, str) and value.removeprefix("-").isdecimal()
    return int(value) if is_number else value
