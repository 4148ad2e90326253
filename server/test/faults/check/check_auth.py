# SPDX-License-Identifier: Apache-2.0
"""Compares the answers of a run with the model of auth.

One client makes all changes, so their order is known, except for those without an answer. A replay
of its calls yields the table of each epoch. The answers to AuthStatus around any other call limit
the epochs that this call can have seen, and its outcome must be right in one of them."""

import itertools
from collections import defaultdict
from typing import Iterator, NamedTuple

from server.test.faults.api.json_api import INVALID_TOKEN, OLD_TOKEN, TOKEN_ERRORS
from server.test.faults.check.check_calls import (
    Revisions,
    broken,
    has_written,
    is_serializable,
    shorten,
)
from server.test.faults.check.check_leases import LeaseKeys
from server.test.faults.check.revision_bounds import Bounds
from server.test.faults.model import auth_model
from server.test.faults.model.auth_model import (
    CHANGES,
    DENIED,
    PASSES,
    QUERIES,
    Outcome,
    Table,
    Token,
)
from server.test.faults.model.history import Call
from server.test.faults.model.promises import ACCESS, USERS, Violation
from server.test.faults.model.store_history import StoreHistory


class Replay(NamedTuple):
    """One order of the changes that explains all answers so far."""

    tables: list[Table]
    pending: list[Call]  # changes without an answer, which may still take effect

    def continuations(self) -> Iterator["Replay"]:
        """Applies any of the pending changes, in any order."""
        yield self
        for call in self.pending:
            after, _ = self.tables[-1].execute(call.kind, call.request)
            if after.epoch > self.tables[-1].epoch:
                rest = [other for other in self.pending if other is not call]
                yield from Replay([*self.tables, after], rest).continuations()

    def after(self, call: Call) -> Iterator["Replay"]:
        outcome = outcome_of(call)
        if outcome is None:
            is_pending = call.kind in CHANGES and not call.refused
            yield Replay(self.tables, [*self.pending, call]) if is_pending else self
            return
        for tables, pending in self.continuations():
            after, wanted = tables[-1].execute(call.kind, call.request)
            if wanted == outcome:
                yield Replay([*tables, after], pending)


def outcome_of(call: Call) -> Outcome | None:
    """None: the outcome says nothing about the table."""
    if call.token and call.error == auth_model.NO_USER:
        return None  # the error may mean the caller
    if not call.answer:
        return call.error if call.error in auth_model.ERRORS else None
    answer = {name: call.answer[name] for name in call.answer if name not in ("revision", "token")}
    if "perm" in answer:
        answer["perm"] = auth_model.in_order(answer["perm"])
    return answer


def wrong_outcome(call: Call, table: Table) -> Violation:
    _, wanted = table.execute(call.kind, call.request)
    return broken(call, USERS, f"its outcome is {outcome_of(call)!r}, and should be {wanted!r}")


def check_auth(calls: list[Call], store_history: StoreHistory) -> Iterator[Violation]:
    administrators = {call.client for call in calls if call.kind in CHANGES}
    if not administrators:
        return
    assert len(administrators) == 1

    replays = [Replay([Table()], [])]
    for call in calls:
        if call.client in administrators and call.kind in (*CHANGES, *QUERIES):
            remaining = [after for replay in replays for after in replay.after(call)]
            if not remaining:
                yield wrong_outcome(call, replays[0].tables[-1])
                return
            replays = remaining

    checker = Checker(replays, calls, store_history)
    for call in calls:
        if call.kind in QUERIES:
            yield from checker.check_query(call)
        if call.token is not None and call.kind != "authenticate":
            yield from checker.check_access(call)


class Checker:
    """Checks single calls against the tables of a run."""

    def __init__(
        self, replays: list[Replay], calls: list[Call], store_history: StoreHistory
    ) -> None:
        self.tables: dict[int, list[Table]] = defaultdict(list)  # by epoch
        endings = [ending for replay in replays for ending in replay.continuations()]
        for table in itertools.chain.from_iterable(ending.tables for ending in endings):
            if table not in self.tables[table.epoch]:
                self.tables[table.epoch].append(table)

        # check_query() reports a status that fits no table.
        statuses = [call for call in calls if call.kind == "auth_status" and call.answer]
        seen = {call: auth_model.epoch_of(call.answer) for call in statuses}
        valid = {call: epoch for call, epoch in seen.items() if epoch in self.tables}
        self.epochs = Bounds(valid, min(self.tables), max(self.tables))
        self.revisions = Revisions(calls, store_history)
        self.lease_keys = LeaseKeys(store_history)
        self.logins = {call.answer["token"]: call for call in calls if "token" in call.answer}

    def tables_during(self, call: Call, is_local: bool = False) -> list[Table]:
        epochs = self.epochs.during(call, is_local)
        return [table for epoch in epochs for table in self.tables[epoch]]

    def check_query(self, call: Call) -> Iterator[Violation]:
        outcome = outcome_of(call)
        if outcome is None:
            return
        tables = self.tables_during(call)
        if all(table.execute(call.kind, call.request)[1] != outcome for table in tables):
            yield wrong_outcome(call, tables[0])

    def check_access(self, call: Call) -> Iterator[Violation]:
        """A member first checks a request against its own table, which may be behind. Only the
        permissions for the keys of a linearizable request are checked again, in log order."""
        if call.answer:
            is_local = is_serializable(call) or not auth_model.needs_of(call.kind, call.request)
        elif call.error in (DENIED, *TOKEN_ERRORS):
            is_local = True
            if len(self.epochs.during(call, is_local)) > 1:
                return  # a change between two checks of one request can cause any of these errors
        else:
            return

        tables = self.tables_during(call, is_local)
        if call.error not in self.verdicts(call, tables, is_local):
            wanted = next(self.verdicts(call, tables, is_local))
            what = "it should pass" if wanted == PASSES else f'it should fail with "{wanted}"'
            what += f": it has {self.tokens_of(call)[0]}, and meets {shorten(tables[0])}"
            yield broken(call, ACCESS, what)

    def tokens_of(self, call: Call) -> list[Token]:
        """The possible meanings of the call's token."""
        if not call.token:
            return [Token("")]
        login = self.logins[call.token]
        is_jwt = call.token.count(".") == 2
        user = login.request["name"]
        return [Token(user, table.revision, is_jwt) for table in self.tables_during(login)]

    def verdicts(self, call: Call, tables: list[Table], is_local: bool) -> Iterator[str]:
        """All verdicts that would be right."""
        access, lease = auth_model.lease_need_of(call.kind, call.request)
        revisions = self.revisions.during(call, is_local)
        if call.answer and (call.kind == "lease_revoke" or has_written(call.kind, call.answer)):
            revisions = range(call.revision - 1, call.revision)
        key_sets = self.lease_keys.during(lease, revisions)

        for table, token, keys in itertools.product(tables, self.tokens_of(call), key_sets):
            leased = [(access, (key, key + "\0")) for key in keys]
            yield auth_model.verdict(table, token, call.kind, call.request, leased)
            if not table.enabled or not token.user:
                continue

            # etcd accepts the JWT of a deleted user where no permission is needed. Ours does not.
            needs = leased + auth_model.needs_of(call.kind, call.request)
            is_deleted = token.user not in table.users
            if token.is_jwt and is_deleted and call.kind not in auth_model.FOR_ROOT:
                yield OLD_TOKEN if needs else PASSES

            is_old = token.revision < table.revision
            if token.is_jwt and is_old:
                yield OLD_TOKEN
            # Simple tokens live in memory, so a restart or a snapshot may lose them.
            may_be_lost = is_old or not self.is_at_issuer(call)
            if not token.is_jwt and may_be_lost:
                yield INVALID_TOKEN

    def is_at_issuer(self, call: Call) -> bool:
        assert call.token
        login = self.logins[call.token]
        is_same = (login.member, login.process) == (call.member, call.process)
        return is_same and call.process is not None
