# SPDX-License-Identifier: Apache-2.0
"""An administrator changes users and roles during the faults, and users send requests."""

import contextlib
import random

from server.test.faults.api.json_api import ROOT, TOKEN_ERRORS, Message, NoAnswer, NotSent, encode
from server.test.faults.clients.client import Client, plain, value_base
from server.test.faults.clients.lease_client import LeaseClient
from server.test.faults.clients.random_requests import RandomRequests, key_name
from server.test.faults.machines.cluster import Member
from server.test.faults.model import auth_model
from server.test.faults.model.auth_model import Table
from server.test.faults.model.history import Lease
from server.test.faults.model.kv_model import keys_of

Request = tuple[str, Message]  # with its kind

USERS = ("ann", "bob")
ROLES = ("dev", "ops", "test")
PASSWORDS = ("red", "green")
KEY_COUNT = 8
USER = 7  # the user's number among the clients of its member
CHANGE_SECONDS = 5  # the least timeout of a change
MAX_UNANSWERED = 4  # changes; the judge tries all their orders
MANY_KEYS = 17  # the server keeps an index for a lease with so many keys
WEIGHTS = {
    "auth_enable": 1,
    "auth_disable": 1,
    "user_add": 12,
    "user_delete": 2,
    "user_changepw": 3,
    "user_grant": 16,
    "user_revoke": 4,
    "role_add": 10,
    "role_delete": 2,
    "role_grant": 10,
    "role_revoke": 5,
}
ENABLE: list[Request] = [
    ("user_add", ROOT),
    ("user_grant", {"user": "root", "role": "root"}),
    ("auth_enable", {}),
]
QUERIES: list[Request] = [
    ("user_list", {}),
    ("role_list", {}),
    *[("user_get", {"name": name}) for name in USERS],
    *[("role_get", {"role": role}) for role in ROLES],
]
# Only these ranges share their first key, and each keeps its type. Otherwise a grant could take two
# entries of the log (v3rpc/auth_service.c). They include the first keys of all leases.
WIDE_PERMISSIONS = [
    {"key": encode("l"), "range_end": encode("m"), "permType": "READWRITE"},
    {"key": encode("l"), "range_end": encode(key_name(4)), "permType": "READWRITE"},
    {"key": encode("l"), "range_end": encode(key_name(6)), "permType": "WRITE"},
    {"key": encode("l"), "range_end": encode("\0")},
]


def keys_from(start: int, rng: random.Random, max_width: int) -> Message:
    """One key, a range, or all keys from there on."""
    keys = {"key": encode(key_name(start))}
    end = key_name(start + rng.randint(1, max_width))
    [chosen] = rng.choices(("", end, "\0"), (3, 6, 1))
    if chosen:
        keys["range_end"] = encode(chosen)
    return keys


class SmallRequests(RandomRequests):
    """Short requests for a few keys, so that a single permission often decides."""

    blocks = KEY_COUNT // 2
    block_keys = 2
    branch_sizes = (0, 1, 1, 2)

    def keys(self, widths: tuple[int, ...]) -> Message:
        return keys_from(self.rng.randrange(KEY_COUNT), self.rng, 3)


class Administrator(Client):
    """Makes all changes of auth, each at any member, and asks for the status around each."""

    def __init__(self, members: list[Member], seed: int) -> None:
        super().__init__("administrator", members[0], seed)
        self.members = members
        self.table = Table()  # a guess, which only guides the choice of requests
        self.tokens = [""]  # that users have got
        self.unanswered = 0
        self.pause_seconds = self.rng.choice((0.3, 1, 2))
        self.connection.seconds = max(self.connection.seconds, CHANGE_SECONDS)
        max_width = self.rng.choice((1, 2, 5))
        self.ranges = [keys_from(start, self.rng, max_width) for start in range(KEY_COUNT)]

        self.plan: list[Request] = []
        for user, role in zip(USERS, ROLES, strict=False):
            self.plan += [
                ("user_add", {"name": user, "password": PASSWORDS[0]}),
                ("role_add", {"name": role}),
                ("user_grant", {"user": user, "role": role}),
                ("role_grant", {"name": role, "perm": self.rng.choice(WIDE_PERMISSIONS)}),
                *[("role_grant", {"name": role, "perm": self.permission()}) for _ in range(3)],
            ]
        self.plan += ENABLE

    def step(self) -> None:
        self.move_to(self.rng.choice(self.members))
        status = self.probe()
        if not status or self.unanswered == MAX_UNANSWERED:
            self.ends.wait(0.3)
            return

        if self.plan:
            self.change(self.plan.pop(0))
        elif "enabled" not in status and self.rng.random() < 0.6:
            self.plan += ENABLE
        elif self.rng.random() < 0.15:
            self.change(self.draw(), self.rng.choice(self.tokens[-4:]))
        else:
            self.change(self.draw_effective())

        if not self.plan:
            self.attempt("auth_status", {})
            self.ends.wait(self.rng.uniform(0, self.pause_seconds))

    def probe(self) -> Message:
        """Asks for the status with a short timeout, so that the changes go on while a member is cut
        off."""
        seconds = self.connection.seconds
        self.connection.set_timeout(seconds / 10)
        status = self.attempt("auth_status", {})
        self.connection.set_timeout(seconds)
        return status

    def change(self, change: Request, token: str | None = None) -> None:
        kind, request = change
        try:
            self.call(kind, request, token=token)
        except NotSent:
            return
        except NoAnswer as err:
            if self.is_refusal(err):
                return
            self.unanswered += 1
        self.table, _ = self.table.execute(kind, plain(request))

    def draw_effective(self) -> Request:
        """Most of these changes succeed."""
        while True:
            kind, request = self.draw()
            after, _ = self.table.execute(kind, plain(request))
            if after != self.table or self.rng.random() < 0.15:
                return kind, request

    def draw(self) -> Request:
        [kind] = self.rng.choices(list(WEIGHTS), list(WEIGHTS.values()))
        user = self.rng.choice(USERS)
        role = self.rng.choice(ROLES)
        any_user = "root" if self.rng.random() < 0.1 else user
        any_role = "root" if self.rng.random() < 0.05 or any_user == "root" else role
        login: Message = {"name": user, "password": self.rng.choice(PASSWORDS)}
        options = {"options": {"no_password": True}} if self.rng.random() < 0.15 else {}
        requests: dict[str, Message] = {
            "user_add": login | options,
            "user_delete": {"name": any_user},
            "user_changepw": login,
            "user_grant": {"user": any_user, "role": any_role},
            "user_revoke": {"name": any_user, "role": any_role},
            "role_add": {"name": role},
            "role_delete": {"role": any_role},
            "role_grant": {"name": role, "perm": self.permission()},
            "role_revoke": {"role": role, **self.keys_to_revoke(role)},
        }
        return kind, requests.get(kind, {})

    def permission(self) -> Message:
        if self.rng.random() < 0.25:
            return self.rng.choice(WIDE_PERMISSIONS)
        keys = self.rng.choice(self.ranges)
        access = self.rng.choice(("READ", "WRITE", "READWRITE"))
        return keys if access == "READ" else {**keys, "permType": access}

    def keys_to_revoke(self, role: str) -> Message:
        permission = self.rng.choice([*self.table.roles.get(role, []), plain(self.permission())])
        return {name: encode(key) for name, key in permission.items() if name != "permType"}


class User(LeaseClient):
    """Sends random requests to one member, with fresh tokens, old ones, and those of other members.
    Whenever the member has been away, it reads the whole table there."""

    def __init__(self, member: Member, seed: int, administrator: Administrator) -> None:
        super().__init__(member, seed, "user")
        self.administrator = administrator
        self.requests = SmallRequests(self.rng, value_base(member, USER))
        self.tokens: dict[str, str] = {}  # by user
        self.lease: Lease | None = None
        self.audited: int | None = None  # the process whose table it has read

    def step(self) -> None:
        self.ends.wait(self.rng.uniform(0, 0.4 * self.member.options.members))
        if not self.read_status():
            self.audited = None
            self.send(self.draw(), self.any_token())
            return
        if self.audited != self.member.started:
            self.audit()
        if not self.lease or self.rng.random() < 0.2:
            with contextlib.suppress(NotSent, NoAnswer):
                self.replace_lease()

        self.send(self.draw(), self.any_token())
        self.act_as(self.rng.choice(USERS))
        self.read_status()

    def finish(self) -> None:
        self.audit()

    def read_status(self) -> bool:
        status = self.attempt("auth_status", {})
        self.requests.revision = status.get("revision", self.requests.revision)
        return bool(status)

    def audit(self) -> None:
        self.audited = self.member.started
        for query in QUERIES:
            if self.send(query, None) not in ("", *auth_model.ERRORS):
                self.audited = None
                return

    def replace_lease(self) -> None:
        """As root, it attaches keys that the users may lack the permissions for."""
        self.lease = self.grant()
        self.requests.lease = self.lease.id
        puts = [self.requests.write(self.rng.randrange(KEY_COUNT))]
        if self.rng.random() < 0.15:
            keys = [f"many/{number}" for number in range(MANY_KEYS)]
            puts += [{"key": encode(key), "value": encode("1")} for key in keys]
        branch = [{"request_put": {**put, "lease": self.lease.id}} for put in puts]
        self.call("txn", {"success": branch})

    def any_token(self) -> str:
        return self.rng.choice(["", *self.administrator.tokens[-8:]])

    def act_as(self, user: str) -> None:
        if user not in self.tokens or self.rng.random() < 0.1:
            self.log_in(user)
        for _ in range(self.rng.randint(2, 8)):
            if user not in self.tokens or self.ends.is_set():
                return
            request = self.draw_at_limits(user) if self.rng.random() < 0.3 else self.draw()
            if self.send(request, self.tokens[user]) in TOKEN_ERRORS:
                self.log_in(user)

    def draw_at_limits(self, user: str) -> Request:
        """A range that begins and ends where permissions of the user do."""
        table = self.administrator.table
        roles = table.users[user].roles if user in table.users else ()
        limits = {key_name(0), key_name(KEY_COUNT)}
        for role in roles:
            for permission in table.roles.get(role, []):
                limits.update(key for key in keys_of(permission) if key.startswith("~"))
        start, end = sorted(self.rng.sample(sorted(limits), 2))
        kind = self.rng.choice(("range", "range", "delete_range"))
        return kind, {"key": encode(start), "range_end": encode(end)}

    def log_in(self, user: str) -> None:
        self.tokens.pop(user, "")
        for password in self.rng.sample(PASSWORDS, len(PASSWORDS)):
            answer = self.attempt("authenticate", {"name": user, "password": password}, token="")
            if answer:
                self.tokens[user] = answer["token"]
                self.administrator.tokens.append(answer["token"])
                return

    def draw(self) -> Request:
        if self.rng.random() < 0.1:
            choices: list[Request] = [*QUERIES, ("hash", {})]
            return self.rng.choice(choices)
        if self.lease and self.rng.random() < 0.15:
            [kind] = self.rng.choices(("lease_ttl", "lease_renew", "lease_revoke"), (2, 2, 1))
            flags = self.requests.flags(keys=0.8) if kind == "lease_ttl" else {}
            return kind, {"ID": self.lease.id, **flags}
        return self.requests.any_request()

    def send(self, request: Request, token: str | None) -> str:
        """Returns: the error, or ""."""
        try:
            self.call(*request, token=token)
        except (NotSent, NoAnswer) as err:
            return str(err)
        return ""
