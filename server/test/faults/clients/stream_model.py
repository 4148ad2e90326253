# SPDX-License-Identifier: Apache-2.0
"""A model of one watch stream. It checks the protocol, and sorts the events by their watches.
check_watches.py compares those with the store after the run."""

import dataclasses
from collections import deque

from server.test.faults.api.json_api import Message, revision
from server.test.faults.clients.watch_clients import events_of
from server.test.faults.clock import now
from server.test.faults.model.history import Notice, Watch

NO_ID = -1


class Broken(Exception):
    """The server has broken the protocol."""


@dataclasses.dataclass
class OpenWatch:
    """A watch, and the request that has created it."""

    seen: Watch
    request: Message
    reached: int = 0  # the server claims to have sent all events up to this revision


class StreamModel:
    """Call create() and cancel() in the order of the requests."""

    def __init__(self) -> None:
        self.taken: set[int] = set()  # the ids, after all requests so far
        self.next_id = 0
        # For each request: (watch_id, created, canceled) of its answer, and its new watch.
        self.expected: deque[tuple[tuple[int, bool, bool], OpenWatch | None]] = deque()
        self.open: dict[int, OpenWatch] = {}
        self.watches: list[Watch] = []
        self.fragments: list[Message] = []
        self.since = now()  # all further responses were sent after this time

    def refuse(self) -> None:
        self.expected.append(((NO_ID, True, True), None))

    def create(self, request: Message, seen: Watch) -> None:
        watch_id = int(request.get("watch_id", 0))
        if not watch_id:
            while self.next_id in self.taken:
                self.next_id += 1
            watch_id = self.next_id
            self.next_id += 1
        if watch_id in self.taken:
            self.refuse()
            return
        self.taken.add(watch_id)
        self.expected.append(((watch_id, True, False), OpenWatch(seen, request)))

    def cancel(self, watch_id: int) -> None:
        if watch_id in self.taken:
            self.taken.remove(watch_id)
            self.expected.append(((watch_id, False, True), None))

    def receive(self, response: Message) -> None:
        """Raises Broken."""
        watch_id = int(response.get("watch_id", 0))
        if self.fragments and "events" not in response:
            raise Broken("the last fragment of a response is missing")
        if "compact_revision" in response:
            self.end_compacted(watch_id, int(response["compact_revision"]))
        elif "created" in response or "canceled" in response:
            self.match_answer(watch_id, response)
        elif "events" in response:
            self.add_events(self.find(watch_id), response)
        elif watch_id == NO_ID:
            for watch in self.open.values():
                self.advance(watch, revision(response))
        else:
            self.advance(self.find(watch_id), revision(response))

    def find(self, watch_id: int) -> OpenWatch:
        if watch_id not in self.open:
            raise Broken(f"it got a response for watch {watch_id}, which is not open")
        return self.open[watch_id]

    def match_answer(self, watch_id: int, response: Message) -> None:
        if not self.expected:
            raise Broken(f"it got {response} without a request")
        wanted, watch = self.expected.popleft()
        if wanted != (watch_id, "created" in response, "canceled" in response):
            raise Broken(f"it got {response}, where (id, created, canceled) should be {wanted}")
        if not watch:
            self.open.pop(watch_id, None)
            return
        watch.seen.first = watch.seen.first or revision(response) + 1
        watch.reached = watch.seen.first - 1
        self.open[watch_id] = watch
        self.watches.append(watch.seen)

    def end_compacted(self, watch_id: int, compacted: int) -> None:
        watch = self.find(watch_id)
        if compacted <= watch.reached + 1:
            raise Broken(f"a compaction at {compacted} ended a watch that was at {watch.reached}")
        watch.seen.compacted = Notice(compacted, now(), 0, self.since)
        del self.open[watch_id]

    def add_events(self, watch: OpenWatch, response: Message) -> None:
        self.fragments += response["events"]
        if "fragment" in response:
            if not watch.request.get("fragment"):
                raise Broken("a watch got fragments without asking for them")
            return
        watch.seen.events += events_of(self.fragments, self.since)
        self.fragments = []
        if revision(response) < watch.seen.events[-1].revision:
            raise Broken(f"the header has revision {revision(response)}, and an event is newer")
        self.advance(watch, revision(response))

    def advance(self, watch: OpenWatch, reached: int) -> None:
        if reached < int(watch.request.get("start_revision", 0)):
            raise Broken(f"a watch from revision {watch.seen.first} on got revision {reached}")
        watch.reached = max(watch.reached, reached)
        watch.seen.notices.append(Notice(reached, now(), len(watch.seen.events), self.since))
