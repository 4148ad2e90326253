# SPDX-License-Identifier: Apache-2.0
"""A careful student, who solves a question from its printed English text by the paper's rules.

It shares no code with the versions of Raft, and takes a question as to_json() gives it. With a
belief, it makes the mistake that a sentence describes. So it can tell whether the sentence
explains an option."""

import re
from collections.abc import Callable, Collection
from dataclasses import dataclass, field, replace
from typing import Any

Json = dict[str, Any]


def numbers(text: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", text)]


def search(pattern: str, text: str) -> re.Match[str]:
    found = re.search(pattern, text)
    assert found, f"{pattern} is not in {text}"
    return found


def find(pattern: str, text: str, default: int = 0) -> int:
    found = re.search(pattern, text)
    return int(found[1]) if found else default


@dataclass
class State:
    role: str
    term: int
    vote: int
    commit: int
    log: list[int]
    match: dict[int, int]
    snapshot: int = 0
    agrees: bool = False
    voters: list[int] = field(default_factory=list)  # of the last election
    votes: frozenset[int] = frozenset()
    confirmed: frozenset[int] = frozenset()
    is_reading: bool = False
    read: str = "nothing yet"


class Student:
    """states: the described node before the first event, and after each event."""

    now: State

    def __init__(self, question: Json, beliefs: str = "", change: str = "") -> None:
        self.beliefs = set(beliefs.split(","))
        self.ask = question["ask"]["en"]
        start, *events = [line["en"] for line in question["situation"]]
        self.events = [event.split(" ", 1)[1] for event in events]
        self.logs = {log["label"]["en"]: list(log["terms"]) for log in question["logs"]}
        self.read_members(start)
        self.read_node(start)
        self.change(change)
        self.disk = replace(self.now)
        self.states = [self.now]
        for event in self.events:
            self.now = replace(self.now, log=list(self.now.log), match=dict(self.now.match))
            self.play(event)
            self.states.append(self.now)

    def believes(self, *names: str) -> bool:
        return bool(self.beliefs.intersection(names))

    def read_members(self, text: str) -> None:
        self.halves = [set(numbers(ids)) for ids in re.findall(r"\{(.*?)\}", text)]
        self.is_joint = bool(self.halves)
        if not self.halves:
            learner = 0 if self.believes("learners") else find(r"node (\d) is a non-voting", text)
            self.halves = [set(range(1, find(r"(\d) nodes", text) + 1)) - {learner}]
        self.ids = set(range(1, find(r"(\d) nodes", text, 0) + 1)).union(*self.halves)

    def read_node(self, text: str) -> None:
        node, role, term = search(r"Node (\d) is \w+ (\w+) in term (\d+)", text).groups()
        self.id = int(node)
        log = self.logs.get(f"node {node}") or self.logs.get("all nodes") or []
        is_converged = "All have committed" in text
        match = dict.fromkeys(self.ids, len(log) if is_converged else 0)
        clauses = re.search(r"matchIndex: (.*?)\.", text)
        for clause in reversed(clauses[1].split("; ") if clauses else []):
            index, *ids = numbers(clause)
            match |= dict.fromkeys(ids or self.ids, index)
        vote = find(r"votedFor node (\d)", text, 0 if role == "follower" else self.id)
        commit = len(log) if is_converged else find(r"commitIndex (\d+)", text, 0)
        self.values = {len(log): find(r"sets a=(\d+)", text)}
        self.now = State(role, int(term), vote, commit, log, match, votes=frozenset([self.id]))

    def change(self, text: str) -> None:
        """Applies an "And if ...?"."""
        if not text:
            return
        if found := re.search(r"began as \w+ (\w+) in term (\d+)", text):
            self.now.role, self.now.term = found[1], int(found[2])
            return
        if "log ended at" in text:
            node, last = numbers(text)
            del self.logs[f"node {node}"][last:]
            if node == self.id:
                self.now.role = "follower"
            return

        at, *values = numbers(text)
        event = self.events[at - 1]
        head, *tail = re.split(r"(?<=with )|(?<=reaches )", event)
        edits: dict[str, Callable[[re.Match[str]], str]] = {
            r"(lastLog\w+|leaderCommit)": lambda m: re.sub(
                rf"{m[1]} \d+", f"{m[1]} {values[0]}", event
            ),
            r"were (granted|refused)": lambda m: re.sub("granted|refused", m[1], event),
            r"success through": lambda _: f"{event.rsplit(',', 1)[0]}, success {values[0]}",
            r"reach": lambda _: f"{head}{set(numbers(tail[0])) ^ set(values)}",
            r"all heartbeats": lambda _: head,
            r"were lost|did not happen": lambda _: "",
            r"acknowledged B": lambda _: event.replace(" A.", " B."),
            r"no entries": lambda _: event.replace("entries and", "only"),
            r"the entries, too": lambda _: event.replace("only", "entries and"),
        }
        pattern = next(pattern for pattern in edits if re.search(pattern, text))
        self.events[at - 1] = edits[pattern](search(pattern, text))

    # --- counting ---

    def is_enough(self, group: Collection[int], what: str) -> bool:
        """what: "votes", "copies" or "read"."""
        halves = self.halves
        if self.believes("union"):
            halves = [set().union(*halves)]
        if self.believes("only-new"):
            halves = halves[-1:]

        def needed(size: int) -> int:
            if self.believes("all-copies" if what == "copies" else "all-votes"):
                return size
            if self.believes("half-copies" if what == "copies" else "half"):
                return (size + 1) // 2
            if what != "copies" and self.believes("half-or-fewer"):
                return size // 2
            if what != "copies" and self.believes("one-more-if-odd"):
                return (size + 1) // 2 + 1
            return size // 2 + 1 + (what != "copies" and self.believes("one-more"))

        join = any if self.believes("either") else all
        return join(len(half & set(group)) >= needed(len(half)) for half in halves)

    def holders(self, state: State, index: int) -> set[int]:
        return {self.id} | {one for one, match in state.match.items() if match >= index}

    def has_copies(self, index: int) -> bool:
        holders = self.holders(self.now, index)
        if self.believes("one-copy", "two-copies"):
            return len(holders) >= (1 if self.believes("one-copy") else 2)
        if self.believes("no-own-copy"):
            holders.discard(self.id)
        return self.is_enough(holders, "copies")

    def advance(self) -> None:
        now = self.now
        indexes = range(1, len(now.log) + 1)
        index = max([0, *filter(self.has_copies, indexes)])
        is_own = index and now.log[index - 1] == now.term
        if is_own and self.believes("entry-less"):
            index -= 1
        elif is_own and self.believes("entry-more"):
            index = min(index + 1, len(now.log))
        if index and (now.log[index - 1] == now.term or self.believes("old-entries")):
            now.commit = max(now.commit, index)

    # --- events ---

    def play(self, event: str) -> None:
        self.now.agrees = False
        handlers = {
            "RequestVote from": self.request,
            "Its RequestVote": self.election,
            "AppendEntries from": self.append,
            "InstallSnapshot": self.install,
            "takes a snapshot": self.compact,
            "replies: .* vote": self.vote_reply,
            "replies": self.append_reply,
            "times out": self.timeout,
            "crashes": self.restart,
            "^Write": self.write,
            "read|acknowledges|exchanges": self.reading,
        }
        for pattern, handler in handlers.items():
            if re.search(pattern, event):
                handler(event)
                return
        assert not event or "cut off" in event, event

    def save(self, *names: str) -> None:
        for name in names:
            setattr(self.disk, name, getattr(self.now, name))

    def enter(self, term: int) -> None:
        now = self.now
        if not self.believes("old-term"):
            now.term = term
        if not self.believes("vote-stays", "old-term"):
            now.vote = 0
        if not (now.role == "leader" and self.believes("leads-on")):
            now.role = "follower"
        if not self.believes("step-unsaved"):
            self.save("term", "vote")

    def is_up_to_date(self, term: int, index: int, log: list[int], current_term: int) -> bool:
        own_term, own_index = log[-1] if log else 0, len(log)
        if self.believes("short-count"):
            own_index -= self.now.snapshot
        if self.believes("snapshot-term") and len(log) == self.now.snapshot:
            own_term = 0
        rules = {
            "length": index >= own_index,
            "last-term": term >= own_term,
            "as-long": term >= own_term and index >= own_index,
            "ahead": (term, index) > (own_term, own_index),
            "no-look": True,
            "current-term": (current_term, index) >= (own_term, own_index),
        }
        found = [result for name, result in rules.items() if self.believes(name)]
        return found[0] if found else (term, index) >= (own_term, own_index)

    def request(self, event: str) -> None:
        now = self.now
        sender, term, index, last_term = numbers(event)
        is_fit = self.is_up_to_date(last_term, index, now.log, term)
        if term < now.term and self.believes("lower-term"):
            self.enter(term)
        if term < now.term and not self.believes("old-candidates"):
            return
        stays = self.believes("deaf-to-requests") or (self.believes("refusal-stays") and not is_fit)
        if term > now.term and not stays:
            self.enter(term)
        elif term == now.term and now.role == "candidate" and self.believes("gives-way"):
            now.role = "follower"
        is_repeat = now.vote == sender and not self.believes("no-repeat")
        is_free = not now.vote or is_repeat or self.believes("two-votes")
        now.agrees = is_free and is_fit
        if now.agrees:
            now.vote = sender
            self.save("term", "vote")
        elif is_free and self.believes("refusal-uses"):
            now.vote = now.vote or -1

    def election(self, _: str) -> None:
        now = self.now
        for label, log in self.logs.items():
            (node,) = numbers(label)
            if node != self.id and self.is_up_to_date(now.log[-1], len(now.log), log, now.term):
                now.voters = [*now.voters, node]

    def follows(self, term: int) -> bool:
        """Whether the node obeys a leader of this term."""
        now = self.now
        if term < now.term and self.believes("deposed", "obeys"):
            now.role = "follower"
            return self.believes("obeys")
        if term > now.term or (term < now.term and self.believes("lower-term")):
            self.enter(term)
        elif term < now.term:
            return False
        elif not self.believes("stands-on"):
            now.role = "follower"
        return True

    def append(self, event: str) -> None:
        now = self.now
        _, term, at, at_term = numbers(event)[:4]
        entries = numbers(search(r"\[.*\]", event)[0])
        commit = find(r"leaderCommit (\d+)", event, 0)
        if not self.follows(term):
            return
        if at > len(now.log) and self.believes("gaps"):
            now.log += [at_term] * (at - len(now.log))
        is_unchecked = self.believes("no-check") and at <= len(now.log)
        now.agrees = now.log[at - 1 : at] == [at_term] or is_unchecked
        if not now.agrees:
            return

        end = at + len(entries)
        if self.believes("at-the-end"):
            now.log += entries
        elif self.believes("keeps-conflict"):
            now.log += entries[len(now.log) - at :]
        elif self.believes("keeps-rest"):
            now.log[at:end] = entries
        elif now.log[at:end] != entries or self.believes("cuts"):
            now.log[at:] = entries
        if not self.believes("entries-unsaved"):
            self.disk.log = list(now.log)

        if self.believes("commit-falls"):
            now.commit = min(commit, end)
        elif self.believes("commits-all"):
            now.commit = max(now.commit, end)
        elif not self.believes("no-commit"):
            now.commit = max(
                now.commit, commit if self.believes("copies-commit") else min(commit, end)
            )

    def install(self, event: str) -> None:
        now = self.now
        _, term, at, at_term = numbers(event)
        if not self.follows(term) or at <= now.commit:
            return
        has_entry = now.log[at - 1 : at] == [at_term]
        keeps = has_entry and not self.believes("snapshot-cuts")
        keeps = keeps or self.believes("snapshot-keeps")
        now.log = [at_term] * at + (now.log[at:] if keeps else [])
        now.snapshot = now.commit = at

    def compact(self, event: str) -> None:
        self.now.snapshot = numbers(event)[1]
        if self.believes("own-snapshot-cuts"):
            del self.now.log[self.now.snapshot :]
            self.disk.log = list(self.now.log)

    def vote_reply(self, event: str) -> None:
        now = self.now
        sender, term = numbers(event)
        is_current = term == now.term or self.believes("old-votes")
        if is_current and ("granted" in event or self.believes("replies")):
            now.votes |= {sender}
        counted = now.votes - {self.id} if self.believes("no-own-vote") else now.votes
        if self.is_enough(counted, "votes"):
            now.role = "leader"

    def append_reply(self, event: str) -> None:
        now = self.now
        sender, _, index = numbers(event)
        if "failure" in event and not self.believes("refusal-matches"):
            return
        if self.believes("match-all"):
            index = len(now.log)
        now.match[sender] = index if self.believes("match-falls") else max(now.match[sender], index)
        self.advance()

    def timeout(self, _: str) -> None:
        now = self.now
        if now.role == "leader":
            return
        if not self.believes("plus-0"):
            now.term += 2 if self.believes("plus-2") else 1
        now.role, now.vote = "candidate", self.id
        if not self.believes("election-unsaved"):
            self.save("term", "vote")

    def restart(self, _: str) -> None:
        now = self.now
        now.role = "follower"
        now.term = 0 if self.believes("lost-term") else self.disk.term
        now.vote = 0 if self.believes("lost-vote") else self.disk.vote
        now.log = [] if self.believes("lost-log") else list(self.disk.log)

    def write(self, event: str) -> None:
        value, *reached = numbers(event)
        self.now.log.append(self.now.term)
        self.values[len(self.now.log)] = value
        self.replicate(reached)

    def replicate(self, reached: list[int]) -> None:
        self.now.match |= dict.fromkeys(reached, len(self.now.log))
        self.advance()

    def reading(self, event: str) -> None:
        now = self.now
        if re.search("gets (a|another) read", event):
            now.confirmed, now.read = frozenset(), "nothing yet"
            now.is_reading = "heartbeat A" not in event
        if "exchanges" in event:
            reached = numbers(event.split("with")[1])
            now.confirmed |= set(reached)
            if "entries and" in event:
                self.replicate(reached)
        elif "acknowledges" in event:
            is_after_the_read = "acknowledges B" in event
            if is_after_the_read or self.believes("old-heartbeats"):
                now.confirmed |= set(numbers(event))

        own = set() if self.believes("read-without-leader") else {self.id}
        is_confirmed = self.is_enough(now.confirmed | own, "read") or self.believes("no-reply")
        if self.believes("one-reply") and now.confirmed:
            is_confirmed = True
        knows_all = now.log[now.commit - 1] == now.term or self.believes("reads-early")
        if now.is_reading and is_confirmed and knows_all:
            now.read = f"a={self.values.get(now.commit)}"

    # --- the answer ---

    def first(self, has_happened: Callable[[State], bool], since: int = 0) -> str:
        for at, state in enumerate(self.states):
            if at >= since and has_happened(state):
                return f"in ({at})"
        return "not yet"

    def part(self, ask: str, at: int) -> str:
        state = self.states[at]
        vote = f"node {state.vote}" if state.vote else "nobody"
        subject = numbers(ask)
        answers: dict[str, Callable[[], str]] = {
            "grant its vote": lambda: "grants" if state.agrees else "denies",
            "accept": lambda: "accepts" if state.agrees else "refuses",
            "'s term": lambda: f"term {state.term}",
            "'s role": lambda: state.role,
            "'s votedFor": lambda: f"votedFor {vote}",
            "'s commitIndex": lambda: f"commitIndex {state.commit}",
            "'s last index": lambda: f"last index {len(state.log)}",
            "'s log": lambda: f"[{' '.join(map(str, state.log))}]",
            "matchIndex": lambda: f"{state.match[subject[0]]} for node {subject[0]}",
            "Which other": lambda: listed(state.voters),
            "become the leader": lambda: self.first(lambda one: one.role == "leader"),
            "commit entry": lambda: self.first(lambda one: one.commit >= subject[1]),
            "answered": lambda: self.first(lambda one: one.read != "nothing yet", at),
            "read return": lambda: state.read,
        }
        return next(answer() for words, answer in answers.items() if words in ask)

    @property
    def answer(self) -> str:
        asks = re.findall(r"\S[^?]*\?", self.ask)
        is_series = asks[-1].startswith("And")
        found = [
            self.part(asks[0] if is_series else ask, find(r"\((\d)\)", ask, -1)) for ask in asks
        ]
        return (", then " if is_series else "; ").join(found)


def listed(ids: list[int]) -> str:
    if len(ids) < 2:
        return f"node {ids[0]}" if ids else "none"
    return f"nodes {', '.join(map(str, ids[:-1]))} and {ids[-1]}"
