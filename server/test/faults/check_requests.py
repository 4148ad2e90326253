# SPDX-License-Identifier: Apache-2.0
"""Checks reads and writes of single keys.

The simulator's checker (lab/judge/linearizable.h) judges their order in real time."""

import os
import subprocess
from collections import deque
from typing import Iterator

from server.simulation.simulation import BUILD
from server.test.faults.clock import format_time
from server.test.faults.history import NOTHING, Op, twin
from server.test.faults.promises import COMPACT, DURABLE, FORWARD, ONCE, ORDER, TRUE, Violation
from server.test.faults.truth import Truth

CHECKER = os.path.join(BUILD, "linearizable")
ANY_MEMBER = ""


def writes(op: Op) -> bool:
    """Whether the answer acknowledged a change."""
    if op.ret is None:
        return False
    if op.kind == "delete":
        return op.seen > 0
    return op.kind in ("put", "swap")


def check_write(op: Op, truth: Truth) -> Iterator[Violation]:
    """An acknowledged write is stored in the revision that its answer named."""
    if not writes(op):
        return

    wanted = {op.key: op.value}
    deleted_twin = op.kind == "delete" and op.seen > 1
    if op.kind == "swap" or deleted_twin:
        wanted[twin(op.key)] = op.value

    changes = {key: pair.value for key, pair in truth.events.get(op.revision, {}).items()}
    if changes != wanted:
        found = changes or "nothing"
        yield Violation.of(op, DURABLE, f"{describe(op)}; but that revision has {found}")


def check_effects(ops: list[Op], truth: Truth) -> Iterator[Violation]:
    """Each change of the clients' keys is the only effect of a request that was not refused."""
    possible = [op for op in ops if op.refused is None]
    unapplied = {op.value: op for op in possible if op.value}
    for key in sorted({op.key for op in ops}):
        deletes = [op for op in possible if op.kind == "delete" and op.key == key]
        acknowledged = {op.revision for op in deletes if writes(op)}
        unanswered = [op for op in deletes if op.ret is None]

        for revision, pair in truth.keys.get(key, []):
            if pair.value in unapplied:
                op = unapplied.pop(pair.value)
                yield from check_swap(op, key, revision, truth)
            elif pair != NOTHING:
                yield unexplained_write(ops, key, pair.value, revision)
            elif revision in acknowledged:
                continue
            elif unanswered:
                unanswered.pop()  # each one can explain one deletion
            else:
                what = f"revision {revision} deletes {key}, and no request is left to explain it"
                yield Violation(ONCE, what)
                break


def check_swap(op: Op, key: str, revision: int, truth: Truth) -> Iterator[Violation]:
    """A swap that wrote the key in this revision has replaced the value that it expected."""
    if op.kind != "swap":
        return
    before = truth.pair(key, revision - 1)
    if before.value != op.seen:
        what = f"{describe(op)}; but before revision {revision} there was {before}"
        yield Violation.of(op, TRUE, what, at=op.call)


def unexplained_write(ops: list[Op], key: str, value: int, revision: int) -> Violation:
    requests = tuple(op for op in ops if op.value == value)
    what = f"revision {revision} writes {key} = {value}"
    if requests and requests[0].refused is None:
        what += " again"
    else:
        what += " though no request may do so"
    for op in requests:
        what += f": {describe(op)}"

    member = requests[0].member if requests else ""
    return Violation(ONCE, what, member=member, ops=requests)


def check_old_read(op: Op, truth: Truth) -> Iterator[Violation]:
    """A read at a past revision fails if, and only if, that revision is compacted."""
    if op.kind != "old":
        return
    if op.ret is not None and op.at < truth.surely_compacted(op.call):
        yield Violation.of(op, COMPACT, f"{describe(op)}; but that was compacted")
    if op.refused is None:
        return

    # A client asks only for revisions that it has seen.
    if "future revision" in op.error:
        yield Violation.of(op, FORWARD, describe(op), at=op.refused)
    if "compacted" in op.error and op.at >= truth.maybe_compacted(op.refused):
        what = f"{describe(op)}; but nobody had compacted that"
        yield Violation.of(op, COMPACT, what, at=op.refused)


def check_read(op: Op, truth: Truth) -> Iterator[Violation]:
    """An answer shows the key as it was at the named revision, which need not be the latest."""
    if op.ret is None:
        return

    if op.at:
        revision = op.at
    elif writes(op):
        revision = op.revision - 1  # a write returns the previous value
    else:
        revision = op.revision
    stored = truth.pair(op.key, revision)

    if op.kind == "swap":
        is_right = op.seen == stored.value
    else:
        is_right = op.pair == stored
    if not is_right:
        what = f"{describe(op)}; it got {op.pair}, but the store had {stored}"
        yield Violation.of(op, TRUE, what)


def check_revisions(ops: list[Op]) -> Iterator[Violation]:
    """A request that follows an answer gets no older revision, and a write gets a newer one.

    A serializable read is compared only with the answers of its own member."""
    answered = sorted((op for op in ops if op.ret is not None), key=lambda op: op.ret or 0)
    pending = deque(answered)
    latest: dict[str, Op] = {}  # by member: the answer with the highest revision so far

    def note(member: str, answer: Op) -> None:
        if member not in latest or latest[member].revision < answer.revision:
            latest[member] = answer

    for op in sorted(answered, key=lambda op: op.call):
        while pending and pending[0].ret and pending[0].ret < op.call:
            answer = pending.popleft()
            note(answer.member, answer)
            if answer.kind != "stale":
                note(ANY_MEMBER, answer)

        known = latest.get(op.member if op.kind == "stale" else ANY_MEMBER)
        if not known:
            continue
        lowest = known.revision + 1 if writes(op) else known.revision
        if op.revision < lowest:
            what = f"{describe(op)}; but before, {describe(known)}"
            yield Violation(FORWARD, what, at=op.ret or 0, member=op.member, ops=(op, known))


def checker_input(ops: list[Op]) -> str:
    """One line for each request."""
    key_numbers: dict[str, int] = {}
    lines = []
    for op in ops:
        key = key_numbers.setdefault(op.key, len(key_numbers))
        ret = "-" if op.ret is None else str(op.ret)
        if op.kind == "swap":
            lines.append(f"swap {key} {op.seen} {op.value} {op.call} {ret}\n")
        elif op.kind == "get":
            lines.append(f"get {key} {op.seen} {op.call} {ret}\n")
        else:
            lines.append(f"put {key} {op.value} {op.call} {ret}\n")
    return "".join(lines)


def check_order(ops: list[Op]) -> tuple[str, list[Violation]]:
    """Each read sees the latest write. Returns: "yes", "no" or "unknown", and the violations."""
    checked = [op for op in ops if op.kind not in ("stale", "old") and op.refused is None]
    ran = subprocess.run(
        [CHECKER], input=checker_input(checked), capture_output=True, text=True, check=False
    )
    verdict, _, line = ran.stdout.strip().partition(" ")
    if verdict in ("yes", "unknown"):
        return verdict, []
    if verdict != "no":
        raise RuntimeError(f"{CHECKER} ended with {ran.returncode}: {ran.stderr}")

    op = checked[int(line) - 1]
    what = f"no order of the writes explains this: {describe(op)}"
    return verdict, [Violation.of(op, ORDER, what)]


def describe(op: Op) -> str:
    """A request and its answer, as a sentence."""
    return (
        f"client {op.client} {describe_action(op)} at member {op.member}, "
        f"asked at {format_time(op.call)}, {describe_answer(op)}"
    )


def describe_action(op: Op) -> str:
    if op.kind == "put":
        return f"put {op.key} = {op.value}"
    if op.kind == "delete":
        return f"deleted {op.key}"
    if op.kind == "swap":
        return f"swapped {op.key} from {op.seen} to {op.value}"
    if op.kind == "stale":
        return f"read {op.key} = {op.seen} (serializable)"
    if op.kind == "old":
        return f"read {op.key} = {op.seen} at revision {op.at}"
    return f"read {op.key} = {op.seen}"


def describe_answer(op: Op) -> str:
    if op.refused is not None:
        return f"refused at {format_time(op.refused)}: {op.error}"
    if op.ret is None:
        return "without an answer"
    return f"answered at {format_time(op.ret)} with revision {op.revision}"
