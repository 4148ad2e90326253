# SPDX-License-Identifier: Apache-2.0
"""The server's rows of bench_growth.py. The work in each is proportional to n: either n small
calls on a state of size n, or a fixed number of calls that each cover the whole state."""

import dataclasses
from collections.abc import Sequence

from server.test.bench import growth_steps as steps
from server.test.bench.growth_client import Message
from server.test.bench.growth_steps import (
    ALL,
    LOCK,
    VALUE,
    Step,
    b64,
    each,
    in_turn,
    key,
    name,
    number,
    once,
    times,
)


@dataclasses.dataclass(frozen=True)
class Row:
    name: str  # "METHOD, METHOD: job"
    setup: Sequence[Step]  # not measured
    job: Step
    n: int = 2000
    flags: Sequence[str] = ()


def revision(i: int) -> int:
    """The revision of put number i. A new server is at revision 2."""
    return i + 3


def key_end(i: int) -> str:
    return b64(name(i) + "z")


def puts(n: int) -> list[Message]:
    return [{"request_put": {"key": key(i)}} for i in range(n)]


def deletes(n: int) -> list[Message]:
    return [{"request_delete_range": {"key": key(i), "range_end": key_end(i)}} for i in range(n)]


def nested_puts(n: int) -> list[Message]:
    return [{"request_txn": {"success": [put]}} for put in puts(n)]


def compares(n: int) -> list[Message]:
    return [{"key": key(i), "version": 1} for i in range(n)]


def permission(i: int) -> Message:
    return {"permType": "READWRITE", "key": key(i)}


KEYS = each("Put", key=key, value=VALUE)
VERSIONS = each("Put", key=key(0), value=VALUE)
DELETE_ALL = once("DeleteRange", prev_kv=True, **ALL)
COMPACT = once("Compact", revision=number, physical=True)
RECREATE = each("Txn", compare=compares(1), success=deletes(1), failure=puts(1))

KV_ROWS = [
    Row("Put: n keys", [], KEYS),
    Row("Put: n versions of a key", [], VERSIONS),
    Row("Range: each of n keys", [KEYS], each("Range", key=key)),
    Row("Range: each of n versions", [VERSIONS], each("Range", key=key(0), revision=revision)),
    Row(
        "Range: each of n versions of a key that is often deleted",
        [RECREATE],
        each("Range", key=key(0), revision=revision),
    ),
    Row("Range: all n keys", [KEYS], times(10, "Range", **ALL)),
    Row(
        "Range: all n keys, sorted by revision",
        [KEYS],
        times(10, "Range", sort_target="MOD", sort_order="DESCEND", **ALL),
    ),
    Row("Range: n counts of n keys", [KEYS], each("Range", count_only=True, **ALL), n=500),
    Row("Range: n keys in pages", [KEYS], steps.list_in_pages("NONE")),
    Row("Range: n keys in pages, ASCEND by key", [KEYS], steps.list_in_pages("ASCEND"), n=1000),
    Row("Range: n keys in pages, DESCEND by key", [KEYS], steps.list_in_pages("DESCEND"), n=1000),
    Row("RangeStream: all n keys", [KEYS], steps.download("RangeStream", **ALL)),
    Row("DeleteRange: each of n keys", [KEYS], each("DeleteRange", key=key)),
    Row("DeleteRange: all n keys", [KEYS], DELETE_ALL),
    Row("Txn: n that create or delete one key", [], RECREATE),
    Row(
        "Txn: one with n compares and n puts",
        [KEYS],
        once("Txn", compare=compares, success=puts),
        n=1000,
    ),
    Row("Txn: one with n deletes", [KEYS], once("Txn", success=deletes)),
    Row("Txn: one with n nested transactions", [], once("Txn", success=nested_puts)),
    Row("Compact: n versions of a key", [VERSIONS], COMPACT),
    Row(
        "Compact: n deleted keys",
        [KEYS, DELETE_ALL],
        once("Compact", revision=revision, physical=True),
    ),
]

STREAM = steps.open_stream("Watch")
WATCHERS = steps.watch(key=key)
RANGE_WATCHERS = steps.watch(key=key, range_end=key_end)

WATCH_ROWS = [
    Row("Watch: create n watchers of keys", [STREAM], WATCHERS),
    Row("Watch: create n watchers of ranges", [STREAM], RANGE_WATCHERS),
    Row(
        "Watch: cancel n watchers",
        [STREAM, RANGE_WATCHERS],
        steps.exchange("canceled", cancel_request=lambda i: {"watch_id": i}),
    ),
    Row(
        "Watch: a put for each of n watchers of a slow client",
        [STREAM, RANGE_WATCHERS],
        steps.with_events(KEYS),
    ),
    Row(
        "Watch: one put of 4 KB for all n watchers",
        [STREAM, steps.watch(key=key(0))],
        steps.with_events(once("Put", key=key(0), value=b64("v" * 4096))),
    ),
    Row(
        "Watch: one watcher catches up on n versions",
        [VERSIONS, STREAM],
        steps.with_events(steps.watch_history),
    ),
    Row(
        "Watch: each of n watchers catches up on one of n keys",
        [KEYS, STREAM],
        steps.watch("events", key=key, start_revision=1),
        n=1000,
    ),
    Row(
        "Watch: n watchers of one key catch up on ten versions",
        [times(10, "Put", key=key(0)), STREAM],
        steps.watch("events", key=key(0), start_revision=1),
        n=1000,
    ),
    Row("Watch: n watchers resume at n revisions", [KEYS, STREAM], steps.resume_watchers, n=1000),
    Row(
        "Watch: n progress requests for n watchers",
        [STREAM, WATCHERS],
        steps.exchange("header", progress_request={}),
        n=1000,
    ),
    Row(
        "Watch: open and close n streams",
        [],
        in_turn(steps.watch_in_own_streams, steps.cancel_all),
        n=1000,
    ),
    Row(
        "Watch: a progress notification in each of n streams",
        [],
        in_turn(steps.watch_in_own_streams, steps.receive_from_all),
        n=1000,
        flags=["--watch-progress-notify-interval=3s"],
    ),
]

LEASE = once("LeaseGrant", ID=1, TTL=3600)
LEASES = each("LeaseGrant", ID=number, TTL=3600)
LEASE_KEYS = each("Put", key=key, lease=1)
KEEP_ALIVE = steps.open_stream("LeaseKeepAlive")

LEASE_ROWS = [
    Row("LeaseGrant: n leases", [], LEASES),
    Row(
        "LeaseGrant: n leases that expire",
        [],
        in_turn(each("LeaseGrant", TTL=2), steps.wait_for_expiry),
        n=500,
    ),
    Row("LeaseKeepAlive: each of n leases", [LEASES, KEEP_ALIVE], steps.exchange("TTL", ID=number)),
    Row("LeaseLeases: all n leases", [LEASES], times(10, "LeaseLeases")),
    Row("LeaseRevoke: each of n leases", [LEASES], each("LeaseRevoke", ID=number)),
    Row("LeaseRevoke: a lease of n keys", [LEASE, LEASE_KEYS], once("LeaseRevoke", ID=1)),
    Row(
        "LeaseTimeToLive: n times, a lease of n keys",
        [LEASE, LEASE_KEYS],
        each("LeaseTimeToLive", ID=1),
    ),
    Row(
        "LeaseTimeToLive: all n keys of a lease",
        [LEASE, LEASE_KEYS],
        times(10, "LeaseTimeToLive", ID=1, keys=True),
    ),
    Row("Put: n keys of a lease", [LEASE], LEASE_KEYS),
    Row("Put: n keys leave their lease", [LEASE, LEASE_KEYS], KEYS),
]

ROOT_USER = in_turn(
    once("UserAdd", name="root", password="secret"), once("UserGrantRole", user="root", role="root")
)
ALICE = in_turn(
    once("UserAdd", name="alice", password="secret"),
    once("RoleAdd", name="staff"),
    once("UserGrantRole", user="alice", role="staff"),
)
ALLOW_ALL = once("RoleGrantPermission", name="staff", perm={"permType": "READWRITE", **ALL})
AUTH = in_turn(ROOT_USER, once("AuthEnable"))
AS_ALICE = in_turn(AUTH, steps.log_in("alice"))
USERS = each("UserAdd", name=name, options={"no_password": True})
ROLES = each("RoleAdd", name=name)
OWN_ROLES = each("UserGrantRole", user=name, role=name)
OWN_PERMISSIONS = each("RoleGrantPermission", name=name, perm=permission)
TENANTS = [ROLES, OWN_PERMISSIONS, USERS, OWN_ROLES]
STAFF = each("UserGrantRole", user=name, role="staff")
STAFF_PERMISSIONS = each("RoleGrantPermission", name="staff", perm=permission)
TOKENS = each("Authenticate", name="alice", password="secret")

AUTH_ROWS = [
    Row("UserAdd: n users", [], USERS, n=1000),
    Row("UserGet: each of n users", [USERS], each("UserGet", name=name), n=1000),
    Row("UserList: all n users", [USERS], times(10, "UserList"), n=1000),
    Row(
        "UserChangePassword: each of n users",
        [USERS],
        each("UserChangePassword", name=name, password="secret"),
        n=100,
    ),
    Row("UserDelete: each of n users", [USERS], each("UserDelete", name=name), n=1000),
    Row(
        "UserDelete: each of n users, beside n tokens",
        [USERS, ALICE, AUTH, TOKENS, steps.log_in("root")],
        each("UserDelete", name=name),
        n=300,
    ),
    Row(
        "UserGrantRole: n users get a role each", [ROLES, OWN_PERMISSIONS, USERS], OWN_ROLES, n=500
    ),
    Row("UserGrantRole: n users get the same role", [USERS, ALICE, ALLOW_ALL], STAFF, n=500),
    Row(
        "UserGrantRole: one user gets n roles",
        [ROLES, ALICE],
        each("UserGrantRole", user="alice", role=name),
        n=200,
    ),
    Row(
        "UserRevokeRole: n users lose a role each",
        TENANTS,
        each("UserRevokeRole", name=name, role=name),
        n=500,
    ),
    Row("RoleAdd: n roles, beside n users", [USERS], ROLES, n=1000),
    Row("RoleGet: each of n roles", [ROLES], each("RoleGet", role=name), n=1000),
    Row("RoleList: all n roles", [ROLES], times(10, "RoleList"), n=1000),
    Row("RoleDelete: n roles of a user each", TENANTS, each("RoleDelete", role=name), n=500),
    Row("RoleDelete: a role of n users", [USERS, ALICE, STAFF], once("RoleDelete", role="staff")),
    Row(
        "RoleGrantPermission: n roles of a user each",
        [ROLES, USERS, OWN_ROLES],
        OWN_PERMISSIONS,
        n=500,
    ),
    Row("RoleGrantPermission: one role gets n permissions", [ALICE], STAFF_PERMISSIONS, n=200),
    Row(
        "RoleRevokePermission: n roles of a user each",
        TENANTS,
        each("RoleRevokePermission", role=name, key=key),
        n=500,
    ),
    Row("Authenticate: n tokens", [ALICE, AUTH], TOKENS, n=100),
    Row("AuthEnable, AuthDisable: beside n users", [USERS, ROOT_USER], steps.switch_auth, n=1000),
    Row("AuthStatus: n times, beside n users", [USERS], each("AuthStatus"), n=1000),
    Row("Put: n keys, beside n tokens", [ALICE, ALLOW_ALL, AS_ALICE, TOKENS], KEYS, n=200),
    Row(
        "Put: n keys, by a user with n permissions",
        [ALICE, STAFF_PERMISSIONS, AS_ALICE],
        KEYS,
        n=200,
    ),
    Row(
        "Put: n keys of a lease, by a user", [LEASE, ALICE, ALLOW_ALL, AS_ALICE], LEASE_KEYS, n=500
    ),
    Row(
        "LeaseKeepAlive: n times, a lease of n keys, by a user",
        [LEASE, LEASE_KEYS, ALICE, ALLOW_ALL, AS_ALICE, KEEP_ALIVE],
        steps.exchange("TTL", ID=1),
        n=500,
    ),
]

WAITERS = in_turn(steps.begin_each("Lock", name=LOCK, lease=number), steps.wait_for_keys)
CANDIDATES = in_turn(steps.begin_each("Campaign", name=LOCK, lease=number), steps.wait_for_keys)

LOCK_ROWS = [
    Row("Lock: n locks", [LEASES], each("Lock", name=key, lease=number), n=1000),
    Row(
        "Lock, Unlock: n waiters for one lock",
        [LEASES],
        in_turn(WAITERS, steps.release_each("Unlock", "key")),
        n=400,
    ),
    Row("Lock: n waiters give up", [LEASES, WAITERS], steps.cancel_all, n=100),
    Row(
        "Campaign, Resign: n waiters in one election",
        [LEASES],
        in_turn(CANDIDATES, steps.release_each("Resign", "leader")),
        n=400,
    ),
    Row(
        "Leader: n times, beside n waiters", [LEASES, CANDIDATES], each("Leader", name=LOCK), n=100
    ),
    Row("Proclaim: n times, beside n waiters", [LEASES, CANDIDATES], steps.proclaim, n=100),
    Row(
        "Observe: n observers of one election",
        [LEASE, once("Campaign", name=LOCK, lease=1)],
        in_turn(steps.begin_each("Observe", name=LOCK), steps.receive_from_all),
        n=200,
    ),
]

MAINTENANCE_ROWS = [
    Row("Status: n times, beside n keys", [KEYS], each("Status"), n=1000),
    Row("Alarm: n times, beside n keys", [KEYS], each("Alarm"), n=1000),
    Row("Hash: n keys", [KEYS], times(10, "Hash")),
    Row("HashKV: n keys", [KEYS], times(10, "HashKV")),
    Row("Snapshot: n keys", [KEYS], steps.download("Snapshot")),
    Row("Defragment: n keys", [KEYS], once("Defragment")),
    Row("MoveLeader: n times, to the leader itself", [], steps.move_leader, n=1000),
    Row("Downgrade: n validations", [], steps.validate_downgrade, n=1000),
    Row("MemberList: n times", [], each("MemberList"), n=1000),
    Row(
        "MemberAdd, MemberPromote, MemberUpdate, MemberRemove: n learners",
        [],
        steps.change_members,
        n=10,
        flags=["--strict-reconfig-check=false"],
    ),
]

ROWS = KV_ROWS + WATCH_ROWS + LEASE_ROWS + AUTH_ROWS + LOCK_ROWS + MAINTENANCE_ROWS
