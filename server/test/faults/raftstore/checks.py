# SPDX-License-Identifier: Apache-2.0
"""Did bin/raftstore keep its promises? It has no watches and no common revision, so only its
answers are evidence."""

import itertools
from typing import Iterable, Iterator, Mapping, Sequence

from server.test.faults.check_requests import describe
from server.test.faults.history import NOTHING, Op, Pair
from server.test.faults.promises import ONCE, SAME, Violation
from server.test.faults.raftstore.clients import Request, Sighting
from server.test.faults.raftstore.nodes import Range

SCAN = "a scan has each of its keys once, in order, and counts them"
OWNER = "a key belongs to one range"
MAJORITY = "a majority of the nodes has each range"
SIZE = "a node knows the size of each range"


def per_key(ops: Sequence[Op]) -> list[Op]:
    """What requests have found out about single keys, and done to them. A write that returns the
    previous value is a swap. Ops of bin/etcd stay as they are."""
    keys = sorted({op.key for op in ops if op.kind == "put"})
    return [part for op in ops for part in (parts(op, keys) if isinstance(op, Request) else [op])]


def parts(request: Request, keys: list[str]) -> Iterator[Op]:
    writes = request.kind in ("put", "delete")
    found = dict(request.pairs)
    if request.ret is None and (request.refused or not writes):
        return
    last = request.pairs[-1][0] if request.more and request.pairs else "~"
    for key in sorted({*found, *(key for key in keys if request.covers(key) and key <= last)}):
        seen = found.get(key, NOTHING).value
        kind = (
            request.kind
            if request.ret is None
            else "swap"
            if writes and (seen or request.value)
            else "get"
        )
        yield Op(
            request.client,
            request.member,
            kind,
            key,
            request.call,
            request.value,
            seen,
            request.ret,
            request.revision,
        )


def check_scan(request: Request) -> Iterator[Violation]:
    if request.ret is None or request.kind == "put":
        return
    keys = [key for key, _ in request.pairs]
    if (
        keys != sorted(set(filter(request.covers, keys)))
        or len(keys) != min(request.count, request.limit or 1 << 63)
        or request.more != (request.count > len(keys))
    ):
        yield Violation(
            SCAN,
            f"client {request.client}'s {request.kind} from {request.key!r} to {request.end!r} with "
            f"the limit {request.limit} at member {request.member} has returned {keys}, the count "
            f"{request.count}, and more={request.more}",
            request.ret,
            request.member,
            (request,),
        )


def check_once(requests: list[Request]) -> Iterator[Violation]:
    """No two puts have the same value. So all answers show a value at one revision, and with one
    version."""
    puts = {request.value: request for request in requests if request.kind == "put"}
    first: dict[int, Pair] = {}
    for put in puts.values():
        if put.ret is not None:
            before = put.pairs[0][1] if put.pairs else NOTHING
            first[put.value] = Pair(
                put.value, before.created or put.revision, put.revision, before.version + 1
            )
    for request in requests:
        for _, pair in request.pairs:
            same = first.setdefault(pair.value, pair)
            if pair.value in puts and (same != pair or puts[pair.value].refused):
                put = puts.pop(pair.value)
                other = f", and another answer has {same}" if same != pair else ""
                yield Violation(
                    ONCE,
                    f"{describe(put)}; at {(request.ret or 0) / 1e6:.3f} s client {request.client} "
                    f"has found {pair}{other}",
                    request.ret or 0,
                    put.member,
                    (put,),
                )


def check_ranges(sightings: Iterable[Sighting]) -> Iterator[Violation]:
    """A node that has skipped a split lacks the right part for a while, but two nodes never lack a
    key together. A gap that has closed does not open again, so it lasts from its first sighting to
    its last."""
    gaps: dict[tuple[str, str, str], Sighting] = {}
    for each in sightings:
        if each.start > each.end:
            yield Violation(
                OWNER,
                f"member {each.member} has two ranges with the keys from {each.end!r} to "
                f"{each.start!r}",
                each.ret,
                each.member,
            )
            return
        place = each.node, each.start, each.end
        # the first answer, and the last call
        gaps[place] = gaps.get(place, each)._replace(call=each.call)
    for one, other in itertools.combinations(gaps.values(), 2):
        start = max(one.start, other.start)
        end = min(one.end, other.end)
        if one.node != other.node and start < end and one.ret < other.call and other.ret < one.call:
            at = max(one.ret, other.ret)
            yield Violation(
                MAJORITY,
                f"at {at / 1e6:.3f} s, both member {one.member} and member {other.member} lack "
                f"the keys from {start!r} to {end!r}",
                at,
                max(one, other, key=lambda gap: gap.ret).member,
            )


def check_databases(
    databases: Mapping[str, dict[str, bytes]], ranges: list[Range]
) -> Iterator[Violation]:
    """Only leaders answer reads, so clients cannot see what a follower has."""
    for (name, pairs), (other, others) in itertools.pairwise(databases.items()):
        if keys := sorted(
            key for key in pairs.keys() | others.keys() if pairs.get(key) != others.get(key)
        ):
            yield Violation(
                SAME, f"member {name} and member {other} differ in the keys {keys}", member=name
            )
    for name, pairs in databases.items():
        for each in ranges:
            size = sum(
                len(key) + len(value)
                for key, value in pairs.items()
                if each.start <= key < (each.end or "~")
            )
            if size != each.size:
                yield Violation(SIZE, f"member {name} has {size} bytes in {each}", member=name)
