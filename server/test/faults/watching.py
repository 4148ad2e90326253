# SPDX-License-Identifier: Apache-2.0
"""Clients that watch, and one that lists and watches as Kubernetes does."""

import contextlib
import dataclasses
from typing import Any

from server.test.faults.api import Message, NoAnswer, NotSent, WatchStream, decode, encode, revision
from server.test.faults.client import Client, pair_of
from server.test.faults.clock import now
from server.test.faults.cluster import Member
from server.test.faults.grpc_api import GrpcWatchStream
from server.test.faults.history import ALL, NOTHING, Event, Keys, Listing, Notice, Watch

NOT_NOW = (9, 14)  # gRPC's codes of a server that is still a learner, and of one that ends
SILENCE = 5.0  # in seconds: it is long where a member hangs, or hears nothing new
TRANSPORTS: list[type[GrpcWatchStream] | type[WatchStream]] = [GrpcWatchStream, WatchStream]
PAGE = 2  # keys
LISTED = (ALL, ("k", "l"), ("s1", "s2"), ("s1-twin", "s2"))


class Watcher(Client):
    """Sees all that changes from a revision on, or from now on if that is 0. It goes on where it
    was when it is interrupted, and begins a new watch at the compacted revision if it has fallen
    behind that.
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

    def step(self) -> None:
        transport = self.rng.choice(TRANSPORTS)
        try:
            stream = transport(self.member.host.address, SILENCE)
            with contextlib.closing(stream):
                stream.send(
                    {
                        "create_request": {
                            **span(self.seen.keys),
                            "start_revision": str(self.next),
                            "prev_kv": True,
                            "progress_notify": True,
                        }
                    }
                )
                while self.take(answer := stream.next()) and not self.ends.is_set():
                    if self.rng.random() < (0.5 if "created" in answer["result"] else 0.1):
                        stream.send({"progress_request": {}})
        except (OSError, ValueError, EOFError):
            pass
        self.wait_for_member()

    def take(self, answer: Message) -> bool:
        """Returns: whether more may come."""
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
                self.next = self.seen.first = revision(result) + 1
        else:
            self.seen.notices.append(Notice(revision(result), now(), len(self.seen.events)))
            self.next = max(self.next, revision(result) + 1)  # clients rely on it
        return True

    def begin_again(self, compacted: int) -> None:
        """Etcds before 3.5.16 lose the deletions of the compacted revision itself."""
        self.canceled.append(
            dataclasses.replace(self.seen, ends=True, compacted=Notice(compacted, now(), 0))
        )
        self.next = compacted + (not self.member.is_ours)
        self.seen = Watch(self.member.name, self.next, self.seen.keys, self.seen.ends)

    def note(self, events: list[Any]) -> None:
        """All events of one revision come together."""
        new: dict[int, Event] = {}
        for told in events:
            entry = told["kv"]
            key = decode(told["kv"]["key"])
            event = new.setdefault(
                int(entry["mod_revision"]), Event(int(entry["mod_revision"]), now(), {})
            )
            event.changes[key] = NOTHING if told.get("type") == "DELETE" else pair_of(entry)
            event.before[key] = pair_of(told["prev_kv"]) if "prev_kv" in told else NOTHING
        self.seen.events += new.values()
        self.next = max(new) + 1


class Lister(Client):
    """Reads many keys page by page, all at the revision of the first page, and watches them: mostly
    from there, but also from now, from the past and from the future."""

    def __init__(self, member: Member, seed: int) -> None:
        super().__init__(f"{member.name}-lister", member, seed)
        self.listings: list[Listing] = []
        self.watches: list[Watch] = []

    def step(self) -> None:
        try:
            listing = self.list(self.rng.choice(LISTED))
        except (NotSent, NoAnswer):  # it may be compacted by now
            self.ends.wait(0.2)
            return
        self.listings.append(listing)
        first = listing.at + 1
        if self.member.is_ours:
            first = self.rng.choice(
                (first, first, 0, max(2, first - self.rng.randint(1, 30)), first + 10)
            )
        watcher = Watcher(
            self.member, first, "reflector", listing.keys, ends=True, seed=self.rng.getrandbits(32)
        )
        watcher.start()
        self.ends.wait(self.rng.uniform(0, 4))
        watcher.ends.set()
        watcher.join()
        self.watches += [*watcher.canceled, watcher.seen]

    def list(self, keys: Keys) -> Listing:
        """Raises NotSent, NoAnswer."""
        listing = Listing(self.member.name, keys, 0, 0)
        page: Message = {"more": True}
        while page.get("more"):
            first = listing.pairs[-1][0] + "\0" if listing.pairs else keys[0]
            page = self.connection.ask(
                "/v3/kv/range",
                {**span((first, keys[1])), "limit": str(PAGE), "revision": str(listing.at)},
            )
            listing.revision = revision(page)
            listing.at = listing.at or listing.revision
            listing.counts.append((len(listing.pairs), int(page.get("count", 0))))
            listing.pairs += [(decode(each["key"]), pair_of(each)) for each in page.get("kvs", [])]
        return listing


def span(keys: Keys) -> Message:
    return {"key": encode(keys[0]), "range_end": encode(keys[1])}
