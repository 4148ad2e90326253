# SPDX-License-Identifier: Apache-2.0
"""Writes a run as a timeline for the browser (lab/timeline/format.md).

The page shows the members' logs, the faults, and the requests for the key of a violation."""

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
from server.test.faults.trial import Trial

PAGE = f"{BUILD}/timeline-page"
MOST_OPS = 60  # around the violation: more of them hide what happens
ENDS_PROCESS = ("kill", "stop", "power", "blackout", "replace", "relearn")


def in_numbers(text: str) -> str:
    """Replaces "member a" with "node 1", as the page calls it."""
    return re.sub(r"\bmember ([a-e])\b", lambda found: f"node {number(found[1])}", text)


# --- events ---------------------------------------------------------------------------------


def event(at: int, name: str, kind: str, text: str, **state: Any) -> Part:
    return {"t": at, "n": number(name), "k": kind, "x": text, "l": [[0, text, 0]], "s": state}


def fault_note(at: int, name: str, text: str) -> Part:
    return {**event(at, name, "trouble", text), "l": [[0, text, 1]]}


def link_event(at: int, kind: str, sender: str, receiver: str) -> Part:
    return {**event(at, receiver, kind, ""), "p": number(sender), "l": []}


def fault_events(fault: Played, members: list[str]) -> Iterator[Part]:
    """Notes at the victims of a fault, and the links that it cut."""
    kind, *words = fault.text.split()
    numbered = [str(number(word)) if word in members else word for word in words]
    title = " ".join([kind, *numbered])
    victims = [word for word in words if word in members]
    is_crash = kind in ENDS_PROCESS and fault.took_place

    for name in victims or members:
        for at, text in (fault.began, title), (fault.ended, f"end of {title}"):
            note = fault_note(at, name, text)
            if is_crash and at == fault.began:
                note |= {"k": "crash", "s": {"role": "-"}}
            yield note

    for sender, receiver in cut_links(kind, victims, members):
        yield link_event(fault.began, "cut", sender, receiver)
        yield link_event(fault.ended, "heal", sender, receiver)


def cut_links(kind: str, victims: list[str], members: list[str]) -> Iterator[tuple[str, str]]:
    """The sender and the receiver of each link that a fault cuts."""
    if not victims:
        return
    victim, *peers = victims
    if not peers:
        peers = [name for name in members if name != victim]

    for peer in peers:
        if kind in ("cut", "cut-between", "cut-from", "cut-one-way"):
            yield victim, peer
        if kind in ("cut", "cut-between", "cut-to"):
            yield peer, victim


# --- requests -----------------------------------------------------------------------------------


def in_question(ops: list[Op], violation: Violation) -> list[Op]:
    """The last requests before a violation that are for the same key."""
    if not violation.ops:
        return []
    wrong = violation.ops[0]
    until = wrong.ret or wrong.call
    same = [op for op in ops if op.key == wrong.key and op.call <= until]
    return same[-MOST_OPS:]


def request_events(ops: list[Op]) -> Iterator[Part]:
    """The calls and the answers. link_requests() removes the fields "asks" and "answers"."""
    for place, op in enumerate(ops):
        kind = "put" if op.kind in ("put", "delete", "swap") else "get"
        text = in_numbers(describe(op))
        yield {**event(op.call, op.member, kind, text), "o": place, "asks": place}
        if op.ret is not None:
            yield {**event(op.ret, op.member, "answer", text), "answers": place}


def request(op: Op) -> Part:
    """A request in the format of the page, not yet linked to its events."""
    client = number(op.client[0]) * 10 + int(op.client[1])  # "b3" becomes 23
    reads = op.kind in ("get", "stale", "old")
    return {
        "c": client,
        "k": "get" if reads else "put",
        "key": op.key,
        "v": op.seen if reads else op.value,
        "n": number(op.member),
        "call": 0,
    }


def link_requests(requests: list[Part], events: list[Part]) -> None:
    """Gives each request the positions of its call and its answer among the events."""
    for place, each in enumerate(events):
        if "asks" in each:
            index = each.pop("asks")
            requests[index]["call"] = place
        if "answers" in each:
            index = each.pop("answers")
            requests[index]["ret"] = place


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
    violation = trial.violations[0] if trial.violations else None
    shown = in_question(per_key(trial.history.ops), violation) if violation else []
    members = list(trial.cluster.members)
    nodes = [number(name) for name in members]
    conf = {"v": nodes, "o": [], "l": [], "ln": []}
    lines = read(folder, began)

    events: list[Part] = [{**event(0, name, "start", "", conf=conf), "l": []} for name in members]
    events += changes(lines)
    for fault in trial.played:
        events += fault_events(fault, members)
    events += request_events(shown)
    events.sort(key=lambda each: each["t"])

    requests = [request(op) for op in shown]
    link_requests(requests, events)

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
        "failure": failure(violation, events) if violation else None,
    }
    with open(f"{folder}/timeline.html", "wb") as page:
        subprocess.run([PAGE], input=json.dumps(run).encode(), stdout=page, check=True)
