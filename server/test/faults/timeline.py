# SPDX-License-Identifier: Apache-2.0
"""A run, as a page for the browser: the simulator's timeline (lab/timeline/format.md), made of
what the members have logged, of the faults, and of the requests for the key that is in question."""

import json
import re
import subprocess
from typing import Any, Iterator

from server.simulation.simulation import BUILD
from server.test.faults.check_requests import describe
from server.test.faults.history import Op
from server.test.faults.inject import Played
from server.test.faults.promises import Violation
from server.test.faults.raft_log import Part, changes, number, read, votes
from server.test.faults.raftstore.checks import per_key
from server.test.faults.schedule import NAMES
from server.test.faults.trial import Trial

PAGE = f"{BUILD}/timeline-page"
MOST_OPS = 60  # around the violation: more of them hide what happens
ENDS = ("kill", "stop", "power", "blackout", "replace", "relearn")  # a process


def in_numbers(text: str) -> str:
    """A text with the members as the page has them."""
    return re.sub(r"\bmember ([abc])\b", lambda found: f"node {number(found[1])}", text)


# --- events ---------------------------------------------------------------------------------


def event(at: int, name: str, kind: str, text: str, **state: Any) -> Part:
    return {"t": at, "n": number(name), "k": kind, "x": text, "l": [[0, text, 0]], "s": state}


def fault_events(played: list[Played], members: list[str]) -> Iterator[Part]:
    """The faults, as notes at the members that they befell, and the links that were cut."""
    for fault in played:
        kind, *names = fault.text.split()
        words = " ".join([kind, *(str(number(name)) if name in NAMES else name for name in names)])
        for name in [name for name in names if name in NAMES] or members:
            for at, text in (fault.began, words), (fault.ended, f"end of {words}"):
                note = event(at, name, "trouble", text)
                note["l"][0][2] = 1
                if at == fault.began and kind in ENDS and fault.took_place:
                    note |= {"k": "crash", "s": {"role": "-"}}
                yield note
        for sender, receiver in links(kind, names):
            yield {**event(fault.began, receiver, "cut", ""), "p": number(sender), "l": []}
            yield {**event(fault.ended, receiver, "heal", ""), "p": number(sender), "l": []}


def links(kind: str, names: list[str]) -> list[tuple[str, str]]:
    if kind == "cut":
        return [
            pair
            for other in NAMES
            if other != names[0]
            for pair in ((names[0], other), (other, names[0]))
        ]
    if kind in ("cut-from", "cut-to"):
        return [pair for pair in links("cut", names) if pair[kind == "cut-to"] == names[0]]
    if kind == "cut-between":
        return [(names[0], names[1]), (names[1], names[0])]
    return [(names[0], names[1])] if kind == "cut-one-way" else []


# --- requests -----------------------------------------------------------------------------------


def in_question(ops: list[Op], violation: Violation) -> list[Op]:
    """Those for the same key that are nearest to the violation."""
    if not violation.ops:
        return []
    wrong = violation.ops[0]
    same = [op for op in ops if op.key == wrong.key and op.call <= (wrong.ret or wrong.call)]
    return same[-MOST_OPS:]


def asked(ops: list[Op]) -> Iterator[Part]:
    for place, op in enumerate(ops):
        kind = "put" if op.kind in ("put", "delete", "swap") else "get"
        yield {
            **event(op.call, op.member, kind, in_numbers(describe(op))),
            "o": place,
            "asks": place,
        }
        if op.ret is not None:
            yield {**event(op.ret, op.member, "answer", in_numbers(describe(op))), "answers": place}


def request(op: Op) -> Part:
    """As the page has it; the events of its call and return are still to be found."""
    client = number(op.client[0]) * 10 + int(op.client[1])
    reads = op.kind in ("get", "stale", "old")
    return {
        "c": client,
        "k": "get" if reads else "put",
        "key": op.key,
        "v": op.seen if reads else op.value,
        "n": number(op.member),
        "call": 0,
    }


# --- the page -------------------------------------------------------------------------------------


def failure(violation: Violation, events: list[Part]) -> Part:
    at = violation.at or events[-1]["t"]
    return {
        "property": violation.promise.partition(":")[0],
        "event": max(place for place, each in enumerate(events) if each["t"] <= at),
        "text": {"en": violation.promise, "zh": violation.promise},
        "detail": in_numbers(violation.what),
        "nodes": [number(violation.member)] if violation.member else [],
    }


def write(folder: str, title: str, again: str, began: float, trial: Trial) -> None:
    """Writes timeline.html beside the members' logs. It shows the first violation, if there is one.
    began: the beginning of the run by the clock of the logs."""
    shown = in_question(per_key(trial.history.ops), trial.violations[0]) if trial.violations else []
    members = list(trial.cluster.members)
    nodes = [number(name) for name in members]
    conf = {"v": nodes, "o": [], "l": [], "ln": []}
    beginning: list[Part] = [
        {**event(0, name, "start", "", conf=conf), "l": []} for name in members
    ]
    lines = read(folder, began)
    happened = [*changes(lines), *fault_events(trial.played, members), *asked(shown)]
    events = beginning + sorted(happened, key=lambda e: e["t"])
    requests = [request(op) for op in shown]
    for place, each in enumerate(events):
        if "asks" in each:
            requests[each.pop("asks")]["call"] = place
        if "answers" in each:
            requests[each.pop("answers")]["ret"] = place
    run = {
        "format": 1,
        "title": {"en": title, "zh": title},
        "command": again,
        "tick": 100_000,
        "options": {},
        "nodes": nodes,
        "end": events[-1]["t"],
        "events": events,
        "messages": votes(lines),
        "ops": requests,
        "story": {"en": [], "zh": []},
        "failure": failure(trial.violations[0], events) if trial.violations else None,
    }
    with open(f"{folder}/timeline.html", "wb") as page:
        subprocess.run([PAGE], input=json.dumps(run).encode(), stdout=page, check=True)
