# SPDX-License-Identifier: Apache-2.0
"""Tries each service of bin/etcd, at the members that must provide it while a fault lasts."""

import contextlib
import functools
import threading
import time
from collections.abc import Callable

from server.test import waiting
from server.test.faults.api.json_api import Message, WatchStream, encode
from server.test.faults.machines.cluster import Member

KEY = {"key": encode("services/key")}
LEASED_KEY = {"key": encode("services/leased")}
LOCK_NAME = encode("services/lock")
TTL_SECONDS = 2  # the shortest one that the default timeouts allow
LONG_TTL_SECONDS = 10
RENEWALS_PER_TTL = 3  # as in etcd's client
RENEWAL_SECONDS = 10  # the server's own limit is shorter
APPLY_SECONDS = 0.1  # a leader drops a change of members until it has applied the one before

Service = Callable[[Member], bool]


def writes(member: Member) -> bool:
    return member.try_to_ask("/v3/kv/put", KEY) is not None


def reads(member: Member) -> bool:
    """The read is linearizable."""
    return member.try_to_ask("/v3/kv/range", KEY) is not None


def sends_event(member: Member) -> bool:
    try:
        with contextlib.closing(WatchStream(member.host.address, seconds=1)) as stream:
            stream.send({"create_request": KEY})
            stream.next()
            return writes(member) and "events" in stream.next().get("result", {})
    except (OSError, EOFError, ValueError):
        return False


def changes_members(member: Member) -> bool:
    """The change gives the member the URL that it has."""
    status = member.try_to_ask("/v3/maintenance/status", {})
    if not status:
        return False
    time.sleep(APPLY_SECONDS)
    member.url_was_proposed = True
    update = {"ID": status["header"]["member_id"], "peerURLs": [member.peer_url]}
    return member.try_to_ask("/v3/cluster/member/update", update) is not None


def grant(member: Member, seconds: int) -> Message:
    """Returns: the field that names the lease in a request; {} without an answer."""
    answer = member.try_to_ask("/v3/lease/grant", {"TTL": seconds})
    return {"lease": answer["ID"]} if answer else {}


def lock(member: Member, lease: Message) -> Message | None:
    return member.try_to_ask("/v3/lock/lock", {"name": LOCK_NAME, **lease})


class Services:
    """Two clients with leases. The live one renews its lease at all of `members`, until end(). The
    dead one holds a lock, and never renews."""

    def __init__(self, members: list[Member]) -> None:
        self.members = members
        self.live_lease = ""
        self.ended = threading.Event()
        self.renewers: list[threading.Thread] = []
        self.all: dict[str, Service] = {
            "write": writes,
            "read": reads,
            "watch": sends_event,
            "renewal": self.renews,
            "expiry": self.has_freed_lock,
            "change": changes_members,
        }

    def start_dead_client(self, member: Member) -> bool:
        lease = grant(member, TTL_SECONDS)
        return bool(lease and lock(member, lease))

    def start_live_client(self, member: Member) -> bool:
        assert not self.renewers
        lease = grant(member, TTL_SECONDS)
        if not lease or not member.try_to_ask("/v3/kv/put", {**LEASED_KEY, **lease}):
            return False
        self.live_lease = lease["lease"]
        for each in self.members:
            renewer = threading.Thread(target=self.keep_renewing, args=[each], daemon=True)
            renewer.start()
            self.renewers.append(renewer)
        return True

    def keep_renewing(self, member: Member) -> None:
        while not self.ended.is_set():
            member.try_to_ask("/v3/lease/keepalive", {"ID": self.live_lease}, RENEWAL_SECONDS)
            self.ended.wait(TTL_SECONDS / RENEWALS_PER_TTL)

    def renews(self, member: Member) -> bool:
        answer = member.try_to_ask("/v3/lease/keepalive", {"ID": self.live_lease}) or {}
        return "TTL" in answer.get("result", {})

    def has_freed_lock(self, member: Member) -> bool:
        """Another client gets the lock of the dead one, and releases it."""
        lease = grant(member, LONG_TTL_SECONDS)
        if not lease:
            return False
        has_locked = lock(member, lease) is not None
        member.try_to_ask("/v3/lease/revoke", {"ID": lease["lease"]})
        return has_locked

    def has_leased_key(self, member: Member) -> bool:
        return "kvs" in (member.try_to_ask("/v3/kv/range", LEASED_KEY) or {})

    def first_missing(self, seconds: float) -> str:
        """Starts both clients, and waits this long for each service at any member.

        Returns: what the members fail to do, or ""."""
        steps: dict[str, Service] = {
            "grant no lease": self.start_live_client,
            "grant no lock": self.start_dead_client,
            **{f"lack the service `{name}`": works for name, works in self.all.items()},
            "delete the key of a renewed lease": self.has_leased_key,
        }
        try:
            for what, works in steps.items():
                waiting.until(functools.partial(self.at_any, works), what, seconds, pause=0.2)
        except waiting.Stuck as stuck:
            return str(stuck)
        finally:
            self.end()
        return ""

    def at_any(self, works: Service) -> bool:
        return any(map(works, self.members))

    def end(self) -> None:
        self.ended.set()
        for renewer in self.renewers:
            renewer.join()
