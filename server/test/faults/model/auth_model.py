# SPDX-License-Identifier: Apache-2.0
"""A model of etcd's Auth service: the table of users and roles, and the requests that it permits.

Requests and responses are in the form of client.plain()."""

import copy
import dataclasses
from typing import NamedTuple

from server.test.faults.api.json_api import INVALID_TOKEN, NO_TOKEN, OLD_TOKEN, Message
from server.test.faults.model.history import Keys
from server.test.faults.model.kv_model import keys_of, parts_of

CHANGES = (
    "auth_enable",
    "auth_disable",
    "user_add",
    "user_delete",
    "user_changepw",
    "user_grant",
    "user_revoke",
    "role_add",
    "role_delete",
    "role_grant",
    "role_revoke",
)
QUERIES = ("auth_status", "authenticate", "user_get", "user_list", "role_get", "role_list")
FOR_ROOT = (*CHANGES, "user_get", "user_list", "role_get", "role_list", "hash")

PASSES = ""
DENIED = "etcdserver: permission denied"
NO_ROOT = "etcdserver: root user does not exist"
NO_ROOT_ROLE = "etcdserver: root user does not have root role"
ROOT_STAYS = "etcdserver: invalid auth management"
USER_EXISTS = "etcdserver: user name already exists"
NO_USER = "etcdserver: user name not found"
ROLE_EXISTS = "etcdserver: role name already exists"
NO_ROLE = "etcdserver: role name not found"
NO_GRANT = "etcdserver: role is not granted to the user"
NO_PERMISSION = "etcdserver: permission is not granted to the role"
DISABLED = "etcdserver: authentication is not enabled"
WRONG_PASSWORD = "etcdserver: authentication failed, invalid user ID or password"
NO_PASSWORD = "auth: authentication failed, password was given for no password user"
ERRORS = (
    NO_ROOT,
    NO_ROOT_ROLE,
    ROOT_STAYS,
    USER_EXISTS,
    NO_USER,
    ROLE_EXISTS,
    NO_ROLE,
    NO_GRANT,
    NO_PERMISSION,
    DISABLED,
    WRONG_PASSWORD,
    NO_PASSWORD,
)

Outcome = Message | str  # a response without its header, or an error
Need = tuple[str, Keys]  # READ or WRITE, and the keys


class Refused(Exception):
    """The request fails with this error, and changes nothing."""


class Account(NamedTuple):
    """A user."""

    password: str  # empty: the user cannot log in
    since: int  # simple tokens from before this revision of the table are invalid
    roles: frozenset[str] = frozenset()


class Token(NamedTuple):
    """The meaning of a token."""

    user: str  # empty: the request has no token
    revision: int = 0  # of the table, when the token was issued
    is_jwt: bool = False


def require(condition: bool, error: str) -> None:
    if not condition:
        raise Refused(error)


def epoch_of(status: Message) -> int:
    """A number that grows with each change. The revision does not grow when auth is enabled."""
    return 2 * status.get("authRevision", 0) + int(status.get("enabled", False))


def in_order(permissions: list[Message]) -> list[Message]:
    """etcd sorts permissions by their first key only, and its sort is not stable."""
    return sorted(permissions, key=lambda permission: sorted(permission.items()))


@dataclasses.dataclass
class Table:
    """Only execute() calls the methods that are named after requests, and does so on a copy."""

    enabled: bool = False
    revision: int = 1
    users: dict[str, Account] = dataclasses.field(default_factory=dict)
    roles: dict[str, list[Message]] = dataclasses.field(default_factory=dict)  # their permissions

    @property
    def epoch(self) -> int:
        return epoch_of(self.auth_status({}))

    def execute(self, kind: str, request: Message) -> tuple["Table", Outcome]:
        """Returns: the table after the request, and the outcome."""
        after = copy.copy(self)
        after.users = dict(self.users)
        after.roles = dict(self.roles)
        try:
            response = getattr(after, kind)(request) or {}
        except Refused as error:
            return self, str(error)
        return after, {name: value for name, value in response.items() if value}

    def account(self, name: str) -> Account:
        require(name in self.users, NO_USER)
        return self.users[name]

    def permissions(self, role: str) -> list[Message]:
        require(role in self.roles, NO_ROLE)
        return self.roles[role]

    def protect_root(self, *names: str) -> None:
        require(not self.enabled or set(names) != {"root"}, ROOT_STAYS)

    def auth_status(self, _: Message) -> Message:
        return {"enabled": self.enabled, "authRevision": self.revision}

    def auth_enable(self, _: Message) -> None:
        require("root" in self.users, NO_ROOT)
        require("root" in self.users["root"].roles, NO_ROOT_ROLE)
        self.enabled = True

    def auth_disable(self, _: Message) -> None:
        if not self.enabled:
            return
        self.enabled = False
        self.revision += 1
        for name, account in self.users.items():
            self.users[name] = account._replace(since=self.revision)

    def authenticate(self, request: Message) -> None:
        require(self.enabled, DISABLED)
        require(request["name"] in self.users, WRONG_PASSWORD)
        password = self.users[request["name"]].password
        require(password != "", NO_PASSWORD)
        require(password == request["password"], WRONG_PASSWORD)

    def user_add(self, request: Message) -> None:
        require(request["name"] not in self.users, USER_EXISTS)
        self.revision += 1
        password = "" if "options" in request else request["password"]
        self.users[request["name"]] = Account(password, self.revision)

    def user_delete(self, request: Message) -> None:
        self.protect_root(request["name"])
        require(request["name"] in self.users, NO_USER)
        self.revision += 1
        del self.users[request["name"]]

    def user_changepw(self, request: Message) -> None:
        account = self.account(request["name"])
        self.revision += 1
        password = request["password"] if account.password else ""
        self.users[request["name"]] = Account(password, self.revision, account.roles)

    def user_grant(self, request: Message) -> None:
        account = self.account(request["user"])
        role = request["role"]
        require(role == "root" or role in self.roles, NO_ROLE)
        if role not in account.roles:
            self.revision += 1
            self.users[request["user"]] = account._replace(roles=account.roles | {role})

    def user_revoke(self, request: Message) -> None:
        role = request["role"]
        self.protect_root(request["name"], role)
        account = self.account(request["name"])
        require(role in account.roles, NO_GRANT)
        self.revision += 1
        self.users[request["name"]] = account._replace(roles=account.roles - {role})

    def user_get(self, request: Message) -> Message:
        return {"roles": sorted(self.account(request["name"]).roles)}

    def user_list(self, _: Message) -> Message:
        return {"users": sorted(self.users)}

    def role_add(self, request: Message) -> None:
        require(request["name"] not in self.roles, ROLE_EXISTS)
        self.revision += 1
        self.roles[request["name"]] = []

    def role_delete(self, request: Message) -> None:
        role = request["role"]
        self.protect_root(role)
        require(role in self.roles, NO_ROLE)
        self.revision += 1
        del self.roles[role]
        for name, account in self.users.items():
            self.users[name] = account._replace(roles=account.roles - {role})

    def role_grant(self, request: Message) -> None:
        """etcd replaces a permission for the same range only if it is the first one of its key."""
        new = request["perm"]
        permissions = list(self.permissions(request["name"]))
        similar = [old for old in permissions if old["key"] == new["key"]]
        if similar and keys_of(similar[0]) == keys_of(new):
            permissions[permissions.index(similar[0])] = new
        else:
            permissions.append(new)
        self.revision += 1
        self.roles[request["name"]] = permissions

    def role_revoke(self, request: Message) -> None:
        permissions = self.permissions(request["role"])
        kept = [each for each in permissions if keys_of(each) != keys_of(request)]
        require(kept != permissions, NO_PERMISSION)
        self.revision += 1
        self.roles[request["role"]] = kept

    def role_get(self, request: Message) -> Message:
        return {"perm": in_order(self.permissions(request["role"]))}

    def role_list(self, _: Message) -> Message:
        return {"roles": sorted(self.roles)}


# --- permissions ----------------------------------------------------------------------------------


def needs_of(kind: str, request: Message) -> list[Need]:
    """A transaction needs the permissions for all its branches, whichever it takes."""
    needs = []
    for name, part in parts_of(kind, request):
        if name in ("put", "delete_range"):
            needs.append(("WRITE", keys_of(part)))
        if name == "range" or "prev_kv" in part:
            needs.append(("READ", keys_of(part)))
        needs += [("READ", keys_of(compare)) for compare in part.get("compare", [])]
    return needs


def lease_need_of(kind: str, request: Message) -> tuple[str, int]:
    """The access that a request needs to all keys of a lease, and that lease or 0."""
    if kind in ("lease_renew", "lease_revoke"):
        return "WRITE", request["ID"]
    if kind == "lease_ttl" and "keys" in request:
        return "READ", request["ID"]
    leases = {part.get("lease", 0) for _, part in parts_of(kind, request)} - {0}
    assert len(leases) <= 1  # a client uses one lease at a time
    return "WRITE", max(leases, default=0)


def covers(table: Table, account: Account, need: Need) -> bool:
    """Several permissions, also of several roles, may cover a range together."""
    access, (start, end) = need
    ranges = []
    for role in account.roles:
        for permission in table.roles.get(role, []):
            if permission.get("permType", "READ") in (access, "READWRITE"):
                ranges.append(keys_of(permission))
    for low, high in sorted(ranges):
        if low <= start:
            start = max(start, high)
    return start >= end


def verdict(table: Table, token: Token, kind: str, request: Message, leased: list[Need]) -> str:
    """leased: the needs for the keys of the request's lease. Returns: PASSES or an error."""
    if not table.enabled:
        return PASSES
    if not token.user:
        return NO_TOKEN
    account = table.users.get(token.user)
    if not account:
        return DENIED if token.is_jwt else INVALID_TOKEN
    if not token.is_jwt and token.revision < account.since:
        return INVALID_TOKEN

    is_root = "root" in account.roles
    needs = needs_of(kind, request)
    if not is_root:
        needs += leased
    if needs and token.is_jwt and token.revision < table.revision:
        return OLD_TOKEN
    if is_root:
        return PASSES

    if kind == "user_get" and request["name"] == token.user:
        return PASSES
    if kind == "role_get" and request["role"] in account.roles:
        return PASSES
    if kind in FOR_ROOT:
        return DENIED
    return PASSES if all(covers(table, account, need) for need in needs) else DENIED
