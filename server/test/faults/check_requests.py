# SPDX-License-Identifier: Apache-2.0
"""Reads and writes of single keys. Their order in real time is judged by the simulator's checker,
too (lab/judge/linearizable.h)."""

import os
import subprocess
from typing import Iterator

from server.simulation.simulation import BUILD
from server.test.faults.history import NOTHING, Op, twin
from server.test.faults.promises import COMPACT, DURABLE, FORWARD, ONCE, ORDER, TRUE, Violation
from server.test.faults.truth import Truth

CHECKER = os.path.join(BUILD, "linearizable")


def writes(op: Op) -> bool:
    """Whether it was acknowledged that it has changed something."""
    return op.ret is not None and (
        op.kind in ("put", "swap") or op.kind == "delete" and op.seen > 0
    )


def check_write(op: Op, truth: Truth) -> Iterator[Violation]:
    """What was acknowledged is there, at the revision that was named."""
    if not writes(op):
        return
    keys = (
        (op.key, twin(op.key))
        if op.kind == "swap" or op.kind == "delete" and op.seen > 1
        else (op.key,)
    )
    changes = {key: pair.value for key, pair in truth.events.get(op.revision, {}).items()}
    if changes != dict.fromkeys(keys, op.value):
        yield Violation(
            DURABLE,
            f"{describe(op)}; but in that revision there is {changes or 'nothing'}",
            op.ret or 0,
            op.member,
            (op,),
        )


def check_effects(ops: list[Op], truth: Truth) -> Iterator[Violation]:
    """Each change of the clients' keys is the only effect of a request that was not refused."""
    possible = [op for op in ops if op.refused is None]
    unapplied = {op.value: op for op in possible if op.value}
    for key in sorted({op.key for op in ops}):
        deletes = [op for op in possible if op.kind == "delete" and op.key == key]
        acknowledged = {op.revision for op in deletes if writes(op)}
        unanswered = sum(op.ret is None for op in deletes)
        for revision, pair in truth.keys.get(key, []):
            if pair == NOTHING:
                unanswered -= revision not in acknowledged
                if unanswered < 0:
                    yield Violation(
                        ONCE,
                        f"revision {revision} deletes {key}, and no request is left to explain it",
                    )
                    break
            elif not (op := unapplied.pop(pair.value, None)):
                asked = tuple(op for op in ops if op.value == pair.value)
                how = (
                    "again" if asked and asked[0].refused is None else "though no request may do so"
                )
                yield Violation(
                    ONCE,
                    f"revision {revision} writes {key} = {pair.value} {how}"
                    + "".join(f": {describe(op)}" for op in asked),
                    member=asked[0].member if asked else "",
                    ops=asked,
                )
            elif op.kind == "swap" and truth.pair(key, revision - 1).value != op.seen:
                yield Violation(
                    TRUE,
                    f"{describe(op)}; but before revision {revision} there was "
                    f"{truth.pair(key, revision - 1)}",
                    op.call,
                    op.member,
                    (op,),
                )


def check_old_read(op: Op, truth: Truth) -> Iterator[Violation]:
    """A client reads only at revisions that it has heard of. Such a read fails just if they are
    compacted."""
    if op.kind != "old":
        return
    if op.ret is not None and op.at < truth.surely_compacted(op.call):
        yield Violation(
            COMPACT, f"{describe(op)}; but that was compacted", op.ret, op.member, (op,)
        )
    if op.refused is not None and "future revision" in op.error:
        yield Violation(FORWARD, describe(op), op.refused, op.member, (op,))
    if (
        op.refused is not None
        and "compacted" in op.error
        and op.at >= truth.maybe_compacted(op.refused)
    ):
        yield Violation(
            COMPACT, f"{describe(op)}; but nobody had compacted that", op.refused, op.member, (op,)
        )


def check_read(op: Op, truth: Truth) -> Iterator[Violation]:
    """What was read was there, at the revision that was named. Here it need not be the latest."""
    if op.ret is None:
        return
    was = truth.pair(op.key, op.at or op.revision - writes(op))
    if op.seen != was.value if op.kind == "swap" else op.pair != was:
        yield Violation(
            TRUE,
            f"{describe(op)}; of {op.pair}; but what was there was {was}",
            op.ret,
            op.member,
            (op,),
        )


def check_revisions(ops: list[Op]) -> Iterator[Violation]:
    """What is asked after an answer has come has no older revision; a write has a newer one. Those
    that may be answered without the others only keep to what their member has said."""
    latest: dict[str, Op] = {}
    answered = sorted((op for op in ops if op.ret is not None), key=lambda op: op.ret or 0)
    before = iter(answered)
    next_answer = next(before, None)
    for op in sorted(answered, key=lambda op: op.call):
        while next_answer and next_answer.ret and next_answer.ret < op.call:
            for where in (
                ("", next_answer.member) if next_answer.kind != "stale" else (next_answer.member,)
            ):
                if where not in latest or latest[where].revision < next_answer.revision:
                    latest[where] = next_answer
            next_answer = next(before, None)
        known = latest.get(op.member if op.kind == "stale" else "")
        if known and op.revision < known.revision + writes(op):
            yield Violation(
                FORWARD,
                f"{describe(op)}; but before, {describe(known)}",
                op.ret or 0,
                op.member,
                (op, known),
            )


def check_order(ops: list[Op]) -> tuple[str, list[Violation]]:
    """Has each read seen the latest write? Returns: the checker's word, too."""
    keys: dict[str, int] = {}
    lines = []
    of = []
    for op in ops:
        if op.kind in ("stale", "old") or op.refused is not None:
            continue
        ends = "-" if op.ret is None else str(op.ret)
        key = keys.setdefault(op.key, len(keys))
        if op.kind == "swap":
            lines.append(f"swap {key} {op.seen} {op.value} {op.call} {ends}")
        elif op.kind == "get":
            lines.append(f"get {key} {op.seen} {op.call} {ends}")
        else:
            lines.append(f"put {key} {op.value} {op.call} {ends}")
        of.append(op)
    ran = subprocess.run(
        [CHECKER],
        input="".join(f"{line}\n" for line in lines),
        capture_output=True,
        text=True,
        check=False,
    )
    word, _, line = ran.stdout.strip().partition(" ")
    if word == "no":
        op = of[int(line) - 1]
        return word, [
            Violation(
                ORDER,
                f"no order of the writes explains this: {describe(op)}",
                op.ret or 0,
                op.member,
                (op,),
            )
        ]
    if word not in ("yes", "unknown"):
        raise RuntimeError(f"{CHECKER} ended with {ran.returncode}: {ran.stderr}")
    return word, []


def describe(op: Op) -> str:
    """In words."""
    did = {
        "put": f"put {op.key} = {op.value}",
        "delete": f"deleted {op.key}",
        "swap": f"swapped {op.key} from {op.seen} to {op.value}",
    }.get(op.kind, f"read {op.key} = {op.seen}")
    how = (
        " (serializable)"
        if op.kind == "stale"
        else f" at revision {op.at}"
        if op.kind == "old"
        else ""
    )
    ends = (
        "without an answer"
        if op.ret is None
        else f"answered at {op.ret / 1e6:.3f} s with revision {op.revision}"
    )
    if op.refused is not None:
        ends = f"refused at {op.refused / 1e6:.3f} s: {op.error}"
    return f"client {op.client} {did}{how} at member {op.member}, asked at {op.call / 1e6:.3f} s, {ends}"
