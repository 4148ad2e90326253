# SPDX-License-Identifier: Apache-2.0
"""The cluster of a scenario, and the steps that several scenarios share."""

import contextlib
import random
import time
from typing import Any, Iterator

from server.test.differential import protobuf
from server.test.faults.api.grpc_api import GrpcConnection
from server.test.faults.api.json_api import (
    NO_VALID_TOKEN,
    Message,
    NoAnswer,
    NotSent,
    decode,
    encode,
    revision,
)
from server.test.faults.check.check_calls import shorten
from server.test.faults.clients.client import DEADLINE_EXCEEDED, REFUSALS
from server.test.faults.clients.watch_clients import span
from server.test.faults.clock import now
from server.test.faults.inject import inject
from server.test.faults.inject.recovery import WRITE, crash
from server.test.faults.machines.cluster import Cluster, Member, until
from server.test.faults.model.promises import ACCESS, VALID, WAKES, Violation

OWN_KEYS = span(("q/", "q0"))
NO_KEY: Message = {"key": encode("q/none")}
TIMEOUT_SECONDS = 30
LARGE_BYTES = 100_000
MANY_CHANGES = 1200
# Options with which a member catches up by a snapshot, or by the log.
SHORT_LOG = {"snapshot_count": 5, "catchup_entries": 1}
LONG_LOG = {"snapshot_count": 100_000, "catchup_entries": 5000}
Change = tuple[int, str]  # a revision, and an encoded key


class Broken(Exception):
    """Ends the scenarios with a violation."""

    def __init__(self, promise: str, member: Member, what: str) -> None:
        super().__init__(what)
        self.violation = Violation(promise, f"member {member.name} {what}", now(), member.name)


def expect(promise: str, member: Member, subject: str, found: object, wanted: object) -> None:
    """Raises Broken."""
    if found != wanted:
        what = f"gives {shorten(found)} for {subject}, in place of {shorten(wanted)}"
        raise Broken(promise, member, what)


def is_refusal(error: NoAnswer) -> bool:
    """Whether the request or the data has caused the error, and no election or lost message."""
    is_alarm = str(error).endswith(("space exceeded", "corrupt cluster"))
    return is_alarm or (error.code in REFUSALS and error.code != DEADLINE_EXCEEDED)


def ask(member: Member, path: str, request: Message) -> Message:
    """Sends a valid request. path: without "/v3/". Raises Broken, NotSent, NoAnswer."""
    try:
        return member.ask(f"/v3/{path}", request, TIMEOUT_SECONDS)
    except NotSent as error:
        if str(error) == NO_VALID_TOKEN:
            raise Broken(ACCESS, member, f"refuses each token of root for {path}") from error
        raise
    except NoAnswer as error:
        if is_refusal(error):
            raise Broken(VALID, member, f"refuses {path} {shorten(request)}: {error}") from error
        if isinstance(error.__cause__, TimeoutError):
            raise Broken(WAKES, member, f"never answers {path} {shorten(request)}") from error
        raise


def refusal_of(member: Member, path: str, request: Message) -> str:
    """Returns: the error, or "" after a success. Raises NotSent, NoAnswer."""
    try:
        member.ask(f"/v3/{path}", request)
    except NoAnswer as error:
        if not is_refusal(error):
            raise
        return str(error)
    return ""


def pair(key: str, value: str = "1") -> Message:
    return {"key": encode(key), "value": encode(value)}


def own_keys(member: Member) -> list[str]:
    answer = ask(member, "kv/range", {**OWN_KEYS, "keys_only": True})
    return [decode(entry["key"]) for entry in answer.get("kvs", [])]


def term_of(member: Member) -> int:
    return int(ask(member, "maintenance/status", {})["raftTerm"])


class Stream:
    """A gRPC call without a deadline. The scenario goes on while the call waits."""

    def __init__(self, member: Member, method: str, token: str | None) -> None:
        self.member = member
        self.method = method
        path, self.request_type, self.response_type = protobuf.METHODS[method]
        self.connection = GrpcConnection(member.host.address, TIMEOUT_SECONDS)
        if token is not None:
            self.connection.token = token
        self.connection.connect()
        self.connection.open(path, seconds=None)

    def send(self, request: Message, last: bool = False) -> None:
        self.connection.send(protobuf.encode(self.request_type, request), last)

    def receive(self) -> Message:
        """Raises Broken after a silence, and NoAnswer after an error."""
        try:
            return protobuf.decode(self.response_type, self.connection.receive(), as_json=True)
        except TimeoutError as error:
            raise Broken(WAKES, self.member, f"lets a call of {self.method} go silent") from error
        except (OSError, EOFError) as error:
            raise Broken(WAKES, self.member, f"drops a call of {self.method}: {error}") from error

    def next(self) -> Message:
        """Like receive(), for a valid request."""
        try:
            return self.receive()
        except NoAnswer as error:
            if is_refusal(error):
                raise Broken(VALID, self.member, f"refuses {self.method}: {error}") from error
            raise

    def error(self) -> str:
        """Returns: the error of the next answer, or "" after a success."""
        try:
            self.receive()
        except NoAnswer as error:
            return str(error)
        return ""

    def close(self) -> None:
        self.connection.close()


class Context:
    """Its methods raise Broken or Stuck. They raise NotSent or NoAnswer if a request is in
    doubt."""

    def __init__(self, cluster: Cluster, rng: random.Random) -> None:
        self.cluster = cluster
        self.rng = rng
        self.members = cluster.present()
        self.member = rng.choice(self.members)  # the one that is tested
        self.peers = cluster.peers_of(self.member)
        self.other = rng.choice(self.peers or self.members)
        self.streams: list[Stream] = []  # they are closed after the scenario

    # --- requests ---

    def open(self, method: str, member: Member | None = None, token: str | None = None) -> Stream:
        """By default, root calls the tested member."""
        self.streams.append(Stream(member or self.member, method, token))
        return self.streams[-1]

    def call(
        self, method: str, request: Message, member: Member | None = None, token: str | None = None
    ) -> Stream:
        stream = self.open(method, member, token)
        stream.send(request, last=True)
        return stream

    def put(self, key: str, value: str = "1", lease: str = "0") -> int:
        """Returns: the revision."""
        return revision(ask(self.other, "kv/put", {**pair(key, value), "lease": lease}))

    def grant(self, seconds: int = 10_000, lease: int = 0) -> str:
        return ask(self.other, "lease/grant", {"TTL": str(seconds), "ID": str(lease)})["ID"]

    def write(self, count: int, size: int = 1, first: int = 0) -> list[Change]:
        puts = [pair(f"q/{number:05}", "1" * size) for number in range(first, first + count)]
        request = {"success": [{"request_put": put} for put in puts]}
        written = revision(ask(self.other, "kv/txn", request))
        return [(written, put["key"]) for put in puts]

    def write_many(self) -> list[Change]:
        """More changes than the server reads or compacts in one slice."""
        changes: list[Change] = []
        while len(changes) < MANY_CHANGES:
            changes += self.write(self.rng.randint(60, 128))
        return changes

    def inflate(self, copies: int, size: int = LARGE_BYTES) -> list[Change]:
        """Makes the database large, with little work for the client and the WAL."""
        changes = self.write(1, size)
        [(_, key)] = changes
        for _ in range(copies - 1):
            answer = ask(self.other, "kv/put", {"key": key, "ignore_value": True})
            changes.append((revision(answer), key))
        return changes

    def compact(self) -> int:
        """Discards all history. Returns: the revision."""
        at = revision(ask(self.other, "kv/put", WRITE))
        ask(self.other, "kv/compaction", {"revision": str(at), "physical": True})
        return at

    def alarms(self) -> list[Message]:
        return ask(self.other, "maintenance/alarm", {}).get("alarms", [])

    def clear_alarms(self) -> None:
        for alarm in self.alarms():
            ask(self.other, "maintenance/alarm", {**alarm, "action": "DEACTIVATE"})

    # --- members ---

    def settle(self, members: list[Member] | None = None) -> None:
        """Waits until each member has a leader, and has applied all changes."""
        for member in members or self.members:
            self.cluster.ask_one_of([member], "/v3/kv/range", NO_KEY)

    def lead(self, member: Member) -> None:
        def leads() -> bool:
            with inject.lead(self.cluster, member):
                return self.cluster.leader() is member

        until(leads, lambda: f"member {member.name} does not get the leadership")
        self.settle()

    def restart(self, members: list[Member], *flags: str) -> None:
        """The flags last until the next start."""
        for member in members:
            end = self.rng.choice((Member.kill, Member.stop, crash))
            end(member)
        for member in members:
            self.cluster.start(member, *flags)
        self.settle(members)

    def restart_all(self, *flags: str) -> None:
        self.restart(self.members, *flags)

    def set_options(self, options: dict[str, Any]) -> None:
        """They apply from the next start on, also in later scenarios."""
        for member in self.members:
            member.options = member.options._replace(**options)

    def configure(self, options: dict[str, Any], *flags: str) -> None:
        self.set_options(options)
        self.restart_all(*flags)

    def expect_exit(self, reason: str) -> None:
        """The tested member must end by itself."""
        member = self.member
        until(lambda: not member.runs(), lambda: f"member {member.name} runs though {reason}")
        member.note_end(0, 1)

    @contextlib.contextmanager
    def falling_behind(self) -> Iterator[None]:
        """The tested member misses the changes, and then needs a snapshot. Its peers restart first,
        because a leader keeps its log for a while after it has sent a snapshot."""
        with inject.refuse(self.cluster, self.member):
            if self.peers:
                self.set_options(SHORT_LOG)
                self.restart(self.peers)
            yield
            for _ in range(sum(SHORT_LOG.values()) + 1):
                self.alarms()  # an entry that no alarm refuses
            time.sleep(0.2)

    @contextlib.contextmanager
    def outage(self) -> Iterator[None]:
        with self.falling_behind():
            yield
        self.settle()

    @contextlib.contextmanager
    def busy_applying(self) -> Iterator[None]:
        """Reads and writes queue up for the tested member's apply thread. So a write can come
        between the first two steps of a call."""
        self.settle([self.member])
        with inject.stall(self.cluster, self.member, "apply_before_index", "200"):
            call = self.call("DeleteRange", NO_KEY)
            time.sleep(0.05)
            yield
            time.sleep(0.05)
        call.next()

    @contextlib.contextmanager
    def preemption(self) -> Iterator[None]:
        """The threads of the tested member overtake each other."""
        faults = self.member.host.simulated.faults
        faults.preempt_per_mille = 500
        faults.preempt_max_ns = 5 * inject.MS_NS
        yield
        faults.preempt_per_mille = self.member.options.preempt_per_mille
        faults.preempt_max_ns = 0
