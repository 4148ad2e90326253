# SPDX-License-Identifier: Apache-2.0
"""A client with a list of endpoints. Like etcd's, it moves only if its connection ends."""

import contextlib
import itertools
import json
import threading
import time
from collections.abc import Callable

from server.test.faults.api.json_api import PORT, Message, revision
from server.test.faults.clients import services
from server.test.faults.machines.cluster import Member
from server.test.web_socket import WebSocket

TTL_SECONDS = 6
RENEWAL_PAUSE_SECONDS = TTL_SECONDS / services.RENEWALS_PER_TTL
RECONNECT_SECONDS = 0.05
EVENT_SECONDS = 0.2
NO_TIMEOUT_SECONDS = 3600


class FailoverClient:
    """It keeps a watch and a keep-alive stream until the simulation ends. Both begin at `home`."""

    def __init__(self, home: Member, members: list[Member]) -> None:
        self.endpoints = [home, *(member for member in members if member is not home)]
        self.member = home  # of the watch; all other requests go there, too
        self.watch_streams = 0
        granted = home.ask("/v3/lease/grant", {"TTL": TTL_SECONDS})
        self.lease = granted["ID"]
        self.renewed_at = time.monotonic()
        self.longest_gap_seconds = 0.0  # between two renewals
        self.revision = revision(granted)  # of the last event
        for path, use in ("/v3/watch", self.watch), ("/v3/lease/keepalive", self.keep_alive):
            threading.Thread(target=self.keep_stream, args=[path, use], daemon=True).start()

    def keep_stream(self, path: str, use: Callable[[Member, WebSocket], None]) -> None:
        for member in itertools.cycle(self.endpoints):
            address = member.host.address
            with (
                contextlib.suppress(OSError, EOFError),
                WebSocket(PORT, path, "", address, NO_TIMEOUT_SECONDS) as stream,
            ):
                use(member, stream)
            time.sleep(RECONNECT_SECONDS)

    def watch(self, member: Member, stream: WebSocket) -> None:
        self.member = member
        self.watch_streams += 1
        request: Message = {**services.KEY, "start_revision": self.revision + 1}
        stream.send(json.dumps({"create_request": request}))
        while True:
            for event in next_result(stream).get("events", []):
                self.revision = int(event["kv"]["mod_revision"])

    def keep_alive(self, _: Member, stream: WebSocket) -> None:
        while True:
            stream.send(json.dumps({"ID": self.lease}))
            if "TTL" in next_result(stream):
                now = time.monotonic()
                self.longest_gap_seconds = max(self.longest_gap_seconds, now - self.renewed_at)
                self.renewed_at = now
            time.sleep(RENEWAL_PAUSE_SECONDS)

    def gets_event(self, writer: Member) -> bool:
        answer = writer.try_to_ask("/v3/kv/put", services.KEY)
        time.sleep(EVENT_SECONDS)
        return answer is not None and self.revision >= revision(answer)

    def lost_services(self, others: services.Services, writer: Member) -> set[str]:
        """Tries each service once. Requires: the lock of the others' dead client has expired."""
        attempts: dict[str, services.Service] = {
            **others.all,
            "watch": lambda _: self.gets_event(writer),
            "renewal": lambda _: time.monotonic() < self.renewed_at + TTL_SECONDS,
        }
        return {name for name, works in attempts.items() if not works(self.member)}


def next_result(stream: WebSocket) -> Message:
    answer = stream.next()
    if "result" not in answer:
        raise EOFError(answer)
    return dict(answer["result"])
