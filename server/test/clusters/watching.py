# SPDX-License-Identifier: Apache-2.0
"""A watch through the JSON gateway, which remembers what it has seen."""

import http.client
import json
import threading
from typing import Any, Dict, List, Optional, Tuple

from clusters.members import Headers, Member, span, text
from testlib import PATIENCE, until


class Watch(threading.Thread):
    """Events of a key, or of all that begin with a/, through one member; a context manager."""

    def __init__(
        self, member: Member, key: str, headers: Optional[Headers] = None, **more: Any
    ) -> None:
        super().__init__(daemon=True)
        self.events: List[Tuple[str, str, str, int]] = []
        self.answers: List[Dict[str, Any]] = []
        self.end: Optional[str] = None
        member.status()  # it may just be starting
        self.conn = http.client.HTTPConnection(member.client.split("/")[2], timeout=PATIENCE)
        self.conn.request(
            "POST",
            "/v3/watch",
            json.dumps({"create_request": {**span(key), **more}}),
            headers or {},
        )
        self.sock = self.conn.sock
        self.start()
        until(lambda: self.answers or self.end, "%r answers no watch" % member)

    def __enter__(self) -> "Watch":
        return self

    def __exit__(self, *exc: Any) -> None:
        self.sock.shutdown(2)
        self.join()
        self.conn.close()

    def run(self) -> None:
        """Reads until the stream ends. An event is (kind, key, value, revision)."""
        try:
            for line in self.conn.getresponse():
                answer = json.loads(line)
                if "error" in answer:
                    self.end = json.dumps(answer["error"])
                    return
                answer = answer["result"]
                for e in answer.get("events", []):
                    kv = e["kv"]
                    self.events.append(
                        (
                            e.get("type", "PUT"),
                            text(kv["key"]),
                            text(kv.get("value", "")),
                            int(kv["mod_revision"]),
                        )
                    )
                self.answers.append(answer)
        except (OSError, ValueError, http.client.HTTPException, AttributeError) as e:
            self.end = self.end or repr(e)

    def values(self) -> List[str]:
        """What was written, in order. A write whose answer was lost has been repeated: that counts
        once."""
        events = list(self.events)
        return [
            value
            for n, (_, key, value, revision) in enumerate(events)
            if not any(
                e[1:3] == (key, value) and e[3] < revision for e in events[max(n - 2, 0) : n]
            )
        ]

    def sees(self, *values: str) -> None:
        """Waits for the last of these: then they have come in this order, and nothing else."""
        until(
            lambda: len(self.values()) >= len(values) or self.end,
            "events are missing: %s" % self.events,
        )
        assert self.values() == list(values), (list(values), self.events, self.end)
