# SPDX-License-Identifier: Apache-2.0
"""The base class of all clients, and helpers that read an answer."""

import os
import random
import threading
import traceback

from server.test.faults.api import Connection, Message, Transport, decode
from server.test.faults.clock import SECOND_US, now
from server.test.faults.cluster import Member
from server.test.faults.grpc_api import GrpcConnection
from server.test.faults.history import NOTHING, Pair

MIN_RETRY_SECONDS = 0.002
MAX_RETRY_SECONDS = 0.2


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

    def run(self) -> None:
        try:
            while not self.ends.is_set():
                self.step()
        except (LookupError, ValueError, TypeError) as error:
            place = traceback.extract_tb(error.__traceback__)[-1]
            file = os.path.basename(place.filename)
            self.member.bad_answers.append((now(), f"{error!r} in {file}:{place.lineno}"))
        self.connection.close()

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


def value_base(member: Member, number: int) -> int:
    """The member's writer with this number counts up from here, so that all values are unique."""
    member_number = ord(member.name) - ord("a") + 1
    return member_number * 10_000_000 + number * 1_000_000


def pair_of(entry: Message) -> Pair:
    """A lock's key has no value. It gets 1, because 0 stands for a missing key."""
    text = decode(entry.get("value", ""))
    return Pair(
        value=int(text or 1),
        created=int(entry["create_revision"]),
        modified=int(entry["mod_revision"]),
        version=int(entry["version"]),
    )


def pair_in(found: list[Message]) -> Pair:
    """The pair in an answer about a single key."""
    return pair_of(found[0]) if found else NOTHING
