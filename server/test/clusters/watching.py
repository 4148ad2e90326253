# SPDX-License-Identifier: Apache-2.0
"""A watch through the JSON gateway, which remembers what it has seen."""

import dataclasses
import http.client
import json
import socket
import threading
from typing import Any

from server.test import http1
from server.test.clusters.members import Headers, Member, span, text
from server.test.testlib import until


@dataclasses.dataclass(frozen=True)
class Event:
    kind: str  # PUT or DELETE
    key: str
    value: str
    revision: int

    @classmethod
    def from_json(cls, event: dict[str, Any]) -> "Event":
        kv = event["kv"]
        return cls(
            kind=event.get("type", "PUT"),
            key=text(kv["key"]),
            value=text(kv.get("value", "")),
            revision=int(kv["mod_revision"]),
        )

    def is_retry_of(self, other: "Event") -> bool:
        return (
            self.key == other.key and self.value == other.value and self.revision > other.revision
        )


class Watch(threading.Thread):
    """Watches a key, or a prefix that ends with /, at one member. It is a context manager."""

    def __init__(
        self, member: Member, key: str, headers: Headers | None = None, **more: Any
    ) -> None:
        super().__init__(daemon=True)
        self.events: list[Event] = []
        self.answers: list[dict[str, Any]] = []
        self.end: str | None = None

        member.status()  # it may just be starting
        request = json.dumps({"create_request": {**span(key), **more}})
        self.conn = http1.send(f"http://{member.address}/v3/watch", request, headers)
        self.sock = self.conn.sock
        self.start()
        until(lambda: self.answers or self.end, f"{member!r} answers no watch")

    def __enter__(self) -> "Watch":
        return self

    def __exit__(self, *exc: Any) -> None:
        self.sock.shutdown(socket.SHUT_RDWR)
        self.join()
        self.conn.close()

    def run(self) -> None:
        """Reads until the stream ends."""
        try:
            for line in self.conn.getresponse():
                answer = json.loads(line)
                if "error" in answer:
                    self.end = json.dumps(answer["error"])
                    return
                answer = answer["result"]
                for event in answer.get("events", []):
                    self.events.append(Event.from_json(event))
                self.answers.append(answer)
        except (OSError, ValueError, http.client.HTTPException, AttributeError) as e:
            self.end = self.end or repr(e)

    def values(self) -> list[str]:
        """The written values, in order. A write that was retried counts once."""
        events = list(self.events)
        values = []
        for place, event in enumerate(events):
            last_two = events[max(place - 2, 0) : place]
            if not any(event.is_retry_of(earlier) for earlier in last_two):
                values.append(event.value)
        return values

    def wait_for_end(self) -> str:
        """Returns: why the stream has ended."""
        return until(lambda: self.end, "the watch goes on")

    def wait_for_cancel(self) -> None:
        until(lambda: self.answers[-1].get("canceled"), "the watch goes on")

    def wait_for_event(self) -> None:
        until(lambda: self.events, "no event")

    def sees(self, *values: str) -> None:
        """Waits for these values, and checks that exactly they have arrived, in this order."""
        until(
            lambda: len(self.values()) >= len(values) or self.end,
            f"events are missing: {self.events}",
        )
        assert self.values() == list(values), (list(values), self.events, self.end)
