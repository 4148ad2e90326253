# SPDX-License-Identifier: Apache-2.0
"""Did the cluster keep what it promised? What clients were told is compared with what the members
say, afterwards, that has happened: the changes of each revision, as the watches of all keys show
them."""

from server.test.faults.check_leases import check_lease, check_lease_keys, check_lock
from server.test.faults.check_members import check_logs, check_member_lists, check_state
from server.test.faults.check_requests import (
    check_effects,
    check_old_read,
    check_order,
    check_read,
    check_revisions,
    check_write,
)
from server.test.faults.check_watches import check_listing, check_watch
from server.test.faults.history import ALL, History
from server.test.faults.promises import SAME, Violation
from server.test.faults.truth import Truth


def judge(history: History) -> tuple[str, list[Violation]]:
    """Returns: what the checker says of the order, and all violations."""
    word, found = check_order(history.ops)
    found += [*check_revisions(history.ops), *check_lock(history.leases), *check_logs(history.logs)]
    if not history.watches:
        return word, found
    events = {
        e.revision: e
        for watch in reversed(history.watches)
        if watch.keys == ALL
        for e in watch.events
    }
    truth = Truth(list(events.values()), history.compactions)
    seen: dict[int, int] = {}
    for event in sorted((e for watch in history.watches for e in watch.events), key=lambda e: e.at):
        seen.setdefault(event.revision, event.at)
    for op in history.ops:
        found += [*check_write(op, truth), *check_read(op, truth), *check_old_read(op, truth)]
    found += check_effects(history.ops, truth)
    for lease in history.leases:
        found += [*check_lease(lease, truth, seen), *check_lease_keys(lease, truth)]
    for listing in history.listings:
        found += check_listing(listing, truth)
    for watch in history.watches:
        found += check_watch(watch, truth)
    for name, state in history.states.items():
        found += check_state(name, state, truth)
    if len(set(history.hashes)) > 1:
        found.append(Violation(SAME, f"at revision {truth.last} their hashes are {history.hashes}"))
    return word, [*found, *check_member_lists(history.member_lists)]
