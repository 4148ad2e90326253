# SPDX-License-Identifier: Apache-2.0
"""What all clients have in common, and how they read an answer."""

import os
import random
import threading
import traceback

from server.test.faults.api import Connection, Message, Transport, decode
from server.test.faults.clock import now
from server.test.faults.cluster import Member
from server.test.faults.grpc_api import GrpcConnection
from server.test.faults.history import NOTHING, Pair


class Client(threading.Thread):
    """Goes on until it is told to end. Its seed decides whether it speaks gRPC or JSON."""

    def __init__(self, name: str, member: Member, seed: int) -> None:
        super().__init__(name=name, daemon=True)
        self.member = member
        self.rng = random.Random(f"{name} {seed}")
        transport = GrpcConnection if self.rng.random() < 0.5 else Connection
        self.connection: Transport = transport(
            member.host.address, member.options.request_timeout_ms / 1000
        )
        self.ends = threading.Event()

    def run(self) -> None:
        try:
            while not self.ends.is_set():
                self.step()
        except (LookupError, ValueError, TypeError) as error:
            place = traceback.extract_tb(error.__traceback__)[-1]
            self.member.bad_answers.append(
                (now(), f"{error!r} in {os.path.basename(place.filename)}:{place.lineno}")
            )
        self.connection.close()

    def wait_for_member(self) -> None:
        """After a connection was refused. The first requests after a restart are the most
        interesting ones, so a client retries often just then."""
        self.member.was_started.wait(0.5)
        age = now() - (self.member.started or 0)
        self.ends.wait(min(0.2, max(0.002, age / 1e6)) if self.member.was_started.is_set() else 0)

    def step(self) -> None:
        """One thing that it does."""
        raise NotImplementedError


def pair_of(entry: Message) -> Pair:
    """A lock's key has no value: then it counts that it is there."""
    return Pair(
        int(decode(entry.get("value", "")) or 1),
        int(entry["create_revision"]),
        int(entry["mod_revision"]),
        int(entry["version"]),
    )


def pair_in(found: list[Message]) -> Pair:
    """Of the key that was asked for."""
    return pair_of(found[0]) if found else NOTHING
