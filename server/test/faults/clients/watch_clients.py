# SPDX-License-Identifier: Apache-2.0
"""Clients that watch, and one that lists and watches as Kubernetes does."""

import contextlib
import dataclasses
import threading
from typing import Any

from server.test.faults.api.grpc_api import GrpcWatchStream
from server.test.faults.api.json_api import (
    Message,
    NoAnswer,
    NotSent,
    WatchStream,
    decode,
    encode,
    revision,
)
from server.test.faults.clients.client import Client, pair_of
from server.test.faults.clock import now
from server.test.faults.machines.cluster import Member
from server.test.faults.model.history import (
    ALL,
    FIRST_REVISION,
    NOTHING,
    Event,
    Keys,
    Notice,
    Watch,
)

NOT_NOW = (9, 14)  # gRPC's codes from a learner, and from a server that shuts down
SILENCE = 5.0  # seconds without a message, after which a watcher reconnects
TRANSPORTS: list[type[GrpcWatchStream] | type[WatchStream]] = [GrpcWatchStream, WatchStream]
PAGE = 2  # keys; the pages of a long list are larger
LISTED = (ALL, ("k", "l"), ("s1", "s2"), ("s1-twin", "s2"))


class Watcher(Client):
    """Records all changes from a revision on, or from now on if that revision is 0.

    After an interruption, it resumes where it was. If that revision is compacted, it begins a new
    watch at the compacted revision.

    Each of its streams uses gRPC or a websocket, as its seed decides."""

    def __init__(
        self,
        member: Member,
        first: int,
        name: str = "watcher",
        keys: Keys = ALL,
        ends: bool = False,
        seed: int = 0,
    ) -> None:
        super().__init__(f"{member.name}-{name}", member, first + seed)
        self.seen = Watch(member.name, first, keys, ends)
        self.canceled: list[Watch] = []  # its earlier watches
        self.next = first
        self.reads = threading.Event()  # while this is clear, responses pile up in the server
        self.reads.set()

    def step(self) -> None:
        transport = self.rng.choice(TRANSPORTS)
        try:
            stream = transport(self.member.host.address, SILENCE)
            with contextlib.closing(stream):
                self.follow(stream)
        except (OSError, ValueError, EOFError):
            pass
        self.wait_for_member()

    def follow(self, stream: GrpcWatchStream | WatchStream) -> None:
        """Creates the watch, and reads its responses. Sometimes asks for a progress notice."""
        request = {
            **span(self.seen.keys),
            "start_revision": str(self.next),
            "prev_kv": True,
            "progress_notify": True,
        }
        if self.seen.filter:
            request["filters"] = [self.seen.filter]
        stream.send({"create_request": request})

        while True:
            self.reads.wait()
            answer = stream.next()
            is_open = self.take(answer)
            if not is_open or self.ends.is_set():
                return
            chance = 0.5 if "created" in answer["result"] else 0.1
            if self.rng.random() < chance:
                stream.send({"progress_request": {}})

    def take(self, answer: Message) -> bool:
        """Records a response. Returns: whether the watch is still open."""
        if answer.get("error", {}).get("grpc_code") in NOT_NOW:
            return False
        result = answer.get("result", {})
        if "compact_revision" in result:
            self.begin_again(int(result["compact_revision"]))
            return False
        if "error" in answer or result.get("canceled"):
            self.seen.errors.append(f"revision {self.next}: {answer}")
            return False

        if "events" in result:
            self.note(result["events"])
        elif result.get("created"):
            if not self.next:
                self.next = revision(result) + 1
                self.seen.first = self.next
        else:
            self.seen.notices.append(Notice(revision(result), now(), len(self.seen.events)))
            self.next = max(self.next, revision(result) + 1)  # clients rely on it
        return True

    def begin_again(self, compacted: int) -> None:
        notice = Notice(compacted, at=now(), told=0)
        self.canceled.append(dataclasses.replace(self.seen, ends=True, compacted=notice))

        # Before 3.5.16, etcd loses the deletions of the compacted revision itself.
        self.next = compacted if self.member.is_ours else compacted + 1
        self.seen = dataclasses.replace(
            self.seen, first=self.next, events=[], notices=[], errors=[]
        )

    def note(self, events: list[Any]) -> None:
        """All events of one revision come together."""
        self.seen.events += events_of(events)
        self.next = self.seen.events[-1].revision + 1


def events_of(messages: list[Message], since: int = 0) -> list[Event]:
    """Groups the events of a response by revision, and keeps their order."""
    events: list[Event] = []
    for told in messages:
        entry = told["kv"]
        key = decode(entry["key"])
        modified = int(entry["mod_revision"])
        if not events or events[-1].revision != modified or key in events[-1].changes:
            events.append(Event(modified, at=now(), changes={}, since=since))
        event = events[-1]
        event.changes[key] = NOTHING if told.get("type") == "DELETE" else pair_of(entry)
        event.before[key] = pair_of(told["prev_kv"]) if "prev_kv" in told else NOTHING
    return events


class Lister(Client):
    """Reads many keys page by page, all at the revision of the first page, and watches them: mostly
    from there, but also from now, from the past and from the future."""

    def __init__(self, member: Member, seed: int) -> None:
        super().__init__(f"{member.name}-lister", member, seed)
        self.watchers: list[Watcher] = []

    def step(self) -> None:
        keys = self.rng.choice(LISTED)
        try:
            first = self.list(keys) + 1
        except (NotSent, NoAnswer):  # the revision of the first page may be compacted by now
            self.ends.wait(0.2)
            return

        if self.member.is_ours:
            past = max(FIRST_REVISION, first - self.rng.randint(1, 30))
            future = first + 10
            first = self.rng.choice((first, first, 0, past, future))

        seed = self.rng.getrandbits(32)
        watcher = Watcher(self.member, first, "reflector", keys, ends=True, seed=seed)
        watcher.start()
        self.ends.wait(self.rng.uniform(0, 4))
        watcher.ends.set()
        watcher.join()
        self.watchers.append(watcher)

    def list(self, keys: Keys) -> int:
        """Returns: the revision of the list. Raises NotSent, NoAnswer."""
        _, end = keys
        page = self.call("range", {**span(keys), "limit": str(PAGE)})
        at = page["revision"]
        limit = max(PAGE, page.get("count", 0) // 3)
        while "more" in page:
            last_key, _ = page["kvs"][-1]
            rest = span((last_key + "\0", end))
            page = self.call("range", {**rest, "limit": str(limit), "revision": str(at)})
        return at


def span(keys: Keys) -> Message:
    start, end = keys
    if end == start + "\0":
        return {"key": encode(start)}
    return {"key": encode(start), "range_end": encode(end)}
