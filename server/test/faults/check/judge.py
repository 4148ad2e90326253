# SPDX-License-Identifier: Apache-2.0
"""Decides whether the cluster kept its promises.

The watches of all keys show the changes of each revision. The judge replays all calls on a model,
and compares their answers and effects, and the final state of the members, with these changes."""

from collections import Counter, defaultdict
from typing import Iterator

from server.test.faults.check.check_calls import check_calls, check_revisions, is_serializable
from server.test.faults.check.check_leases import check_lease
from server.test.faults.check.check_members import check_logs, check_member_lists, check_state
from server.test.faults.check.check_requests import check_order
from server.test.faults.check.check_services import check_services
from server.test.faults.check.check_watches import check_watch
from server.test.faults.model.history import ALL, Event, History, Watch
from server.test.faults.model.promises import SAME, Violation
from server.test.faults.model.store_history import StoreHistory


def judge(history: History) -> tuple[str, list[Violation]]:
    """Returns: the verdict of the linearizability checker, and all violations."""
    verdict, violations = check_order(history.ops)
    violations += check_revisions(history.calls)
    violations += check_logs(history.logs)

    if history.aborted:
        violations += check_beginning(history, store_history_of(history))
    elif history.watches:
        store_history = store_history_of(history)
        violations += check_answers(history, store_history)
        violations += check_final_state(history, store_history)
    return verdict, violations


def store_history_of(history: History) -> StoreHistory:
    """If watches disagree about a revision, most members win, and then the earliest event."""
    reports: dict[int, list[tuple[str, Event]]] = defaultdict(list)
    for watch in history.watches:
        if watch.keys == ALL and not watch.filter:
            for event in watch.events:
                reports[event.revision].append((watch.member, event))
    return StoreHistory([most_reported(each) for each in reports.values()], history.compactions)


def most_reported(reports: list[tuple[str, Event]]) -> Event:
    def rank(event: Event) -> tuple[int, int]:
        members = {member for member, other in reports if other.changes == event.changes}
        return -len(members), event.at

    return min((event for _, event in reports), key=rank)


def check_beginning(history: History, store_history: StoreHistory) -> list[Violation]:
    """Judges an aborted run, as far as the watches certainly have all revisions."""
    answered = [call for call in history.calls if call.answer and not is_serializable(call)]
    end = max((call.began for call in answered if call.revision <= store_history.last), default=0)
    return [
        violation for violation in check_answers(history, store_history) if 0 < violation.at < end
    ]


def first_seen(watches: list[Watch]) -> dict[int, int]:
    """For each revision, the earliest time at which a watch received it."""
    seen: dict[int, int] = {}
    for watch in watches:
        for event in watch.events:
            if event.revision not in seen or event.at < seen[event.revision]:
                seen[event.revision] = event.at
    return seen


def check_answers(history: History, store_history: StoreHistory) -> Iterator[Violation]:
    yield from check_calls(history.calls, store_history)
    yield from check_services(history, store_history)

    seen = first_seen(history.watches)
    for lease in history.leases:
        yield from check_lease(lease, store_history, seen)

    for watch in history.watches:
        yield from check_watch(watch, store_history)


def check_final_state(history: History, store_history: StoreHistory) -> Iterator[Violation]:
    for name, state in history.states.items():
        yield from check_state(name, state, store_history)
    if len(set(history.hashes)) > 1:
        rarest, _ = Counter(history.hashes).most_common()[-1]
        owners = dict(zip(history.hashes, history.states, strict=False))
        what = f"at revision {store_history.last} their hashes are {history.hashes}"
        yield Violation(SAME, what, member=owners.get(rarest, ""))

    # The check blames the later one of two members, so the majority comes first.
    lists = list(history.member_lists.values())
    ranked = sorted(history.member_lists.items(), key=lambda entry: -lists.count(entry[1]))
    yield from check_member_lists(dict(ranked))
