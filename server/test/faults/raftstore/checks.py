# SPDX-License-Identifier: Apache-2.0
"""Did bin/raftstore keep its promises? It has no watches and no common revision, so only its
answers are evidence."""

import itertools
from typing import Iterable, Iterator, Mapping, Sequence

from server.test.faults.check.check_requests import describe
from server.test.faults.clock import format_time
from server.test.faults.model.history import NOTHING, Op, Pair
from server.test.faults.model.promises import ONCE, SAME, Violation
from server.test.faults.raftstore.clients import Request, Sighting
from server.test.faults.raftstore.nodes import AFTER_ALL_KEYS, Range

SCAN = "a scan has each of its keys once, in order, and counts them"
OWNER = "a key belongs to one range"
MAJORITY = "a majority of the nodes has each range"
SIZE = "a node knows the size of each range"


def per_key(ops: Sequence[Op]) -> list[Op]:
    """Splits requests into operations on single keys. A write that returns the previous value
    becomes a swap. Ops of bin/etcd stay as they are."""
    keys = sorted({op.key for op in ops if op.kind == "put"})
    single: list[Op] = []
    for op in ops:
        if isinstance(op, Request):
            single += parts(op, keys)
        else:
            single.append(op)
    return single


def parts(request: Request, keys: list[str]) -> Iterator[Op]:
    writes = request.kind in ("put", "delete")
    found = dict(request.pairs)
    if request.ret is None and (request.refused or not writes):
        return

    # An answer that was cut off at its limit tells nothing about later keys.
    last = AFTER_ALL_KEYS
    if request.more and request.pairs:
        last, _ = request.pairs[-1]
    covered = {key for key in keys if request.covers(key) and key <= last}

    for key in sorted(covered | found.keys()):
        seen = found.get(key, NOTHING).value
        if request.ret is None:
            kind = request.kind
        elif writes and (seen or request.value):
            kind = "swap"
        else:
            kind = "get"
        yield Op(
            client=request.client,
            member=request.member,
            kind=kind,
            key=key,
            call=request.call,
            value=request.value,
            seen=seen,
            ret=request.ret,
            revision=request.revision,
        )


def check_scan(request: Request) -> Iterator[Violation]:
    if request.ret is None or request.kind == "put":
        return

    keys = [key for key, _ in request.pairs]
    wanted_keys = sorted({key for key in keys if request.covers(key)})
    wanted_length = min(request.count, request.limit) if request.limit else request.count
    wanted_more = request.count > len(keys)
    if keys == wanted_keys and len(keys) == wanted_length and request.more == wanted_more:
        return

    what = (
        f"client {request.client}'s {request.kind} from {request.key!r} to {request.end!r} "
        f"with the limit {request.limit} at member {request.member} "
        f"has returned {keys}, the count {request.count}, and more={request.more}"
    )
    yield Violation.of(request, SCAN, what)


def written_pair(put: Request) -> Pair:
    """The pair that an acknowledged put has stored."""
    before = put.pairs[0][1] if put.pairs else NOTHING
    created = before.created or put.revision
    return Pair(put.value, created=created, modified=put.revision, version=before.version + 1)


def check_once(requests: list[Request]) -> Iterator[Violation]:
    """No two puts have the same value. So all answers show a value at one revision, and with one
    version."""
    puts = {request.value: request for request in requests if request.kind == "put"}
    first = {value: written_pair(put) for value, put in puts.items() if put.ret is not None}

    for request in requests:
        for _, pair in request.pairs:
            known = first.setdefault(pair.value, pair)
            put = puts.get(pair.value)
            if not put or (known == pair and not put.refused):
                continue

            del puts[pair.value]  # report each put once
            at = request.ret or 0
            what = f"{describe(put)}; at {format_time(at)} client {request.client} has found {pair}"
            if known != pair:
                what += f", and another answer has {known}"
            yield Violation.of(put, ONCE, what, at=at)


def check_ranges(sightings: Iterable[Sighting], nodes: int = 3) -> Iterator[Violation]:
    """A node that has skipped a split lacks the right part for a while, but only a minority lacks a
    key together. A gap that has closed does not open again, so it lasts from its first sighting to
    its last."""
    gaps: dict[tuple[str, str, str], Sighting] = {}
    for each in sightings:
        if each.start > each.end:
            what = (
                f"member {each.member} has two ranges "
                f"with the keys from {each.end!r} to {each.start!r}"
            )
            yield Violation(OWNER, what, each.ret, each.member)
            return
        place = each.node, each.start, each.end
        # A gap keeps the time of its first answer, and of its last call.
        gaps[place] = gaps.get(place, each)._replace(call=each.call)

    too_many = max(2, (nodes + 1) // 2)
    for some in itertools.combinations(gaps.values(), too_many):
        start = max(gap.start for gap in some)
        end = min(gap.end for gap in some)
        pairs = itertools.permutations(some, 2)
        at_same_time = all(one.node != other.node and one.ret < other.call for one, other in pairs)
        if start < end and at_same_time:
            later = max(some, key=lambda gap: gap.ret)
            members = " and ".join(f"member {gap.member}" for gap in some)
            what = f"at {format_time(later.ret)}, {members} lack the keys from {start!r} to {end!r}"
            yield Violation(MAJORITY, what, later.ret, later.member)


def check_databases(
    databases: Mapping[str, dict[str, bytes]], ranges: list[Range]
) -> Iterator[Violation]:
    """Only leaders answer reads, so clients cannot see what a follower has."""
    for (name, pairs), (other, others) in itertools.pairwise(databases.items()):
        keys = sorted(pairs.keys() | others.keys())
        different = [key for key in keys if pairs.get(key) != others.get(key)]
        if different:
            what = f"member {name} and member {other} differ in the keys {different}"
            yield Violation(SAME, what, member=name)

    for name, pairs in databases.items():
        for each in ranges:
            size = sum(len(key) + len(value) for key, value in pairs.items() if each.covers(key))
            if size != each.size:
                yield Violation(SIZE, f"member {name} has {size} bytes in {each}", member=name)
