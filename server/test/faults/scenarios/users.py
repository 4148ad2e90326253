# SPDX-License-Identifier: Apache-2.0
"""Scenarios for tokens, and for permissions that change during a call."""

import contextlib
import time

from server.test.faults.api.json_api import (
    INVALID_TOKEN,
    ROOT,
    Message,
    NoAnswer,
    encode,
    root_tokens,
)
from server.test.faults.clients.watch_clients import span
from server.test.faults.inject import inject
from server.test.faults.machines.cluster import JWT_KEY, Member
from server.test.faults.model.auth_model import DENIED, ROOT_STAYS
from server.test.faults.model.promises import ACCESS, USERS
from server.test.faults.scenarios.context import (
    NO_KEY,
    Broken,
    Context,
    ask,
    expect,
    is_refusal,
    pair,
    refusal_of,
)
from server.test.faults.scenarios.watches import expect_events, watch

LOGIN = {"name": "viewer", "password": "blue"}
GRANTED = span(("q/2", "q/6"))
READ: Message = {"key": encode("q/3")}
TOKEN_SECONDS = 4
# Each of these takes the permission from the user.
REVOCATIONS: list[tuple[str, Message]] = [
    ("auth/role/revoke", {"role": "view", **GRANTED}),
    ("auth/role/delete", {"role": "view"}),
    ("auth/user/revoke", {"name": "viewer", "role": "view"}),
    ("auth/user/delete", {"name": "viewer"}),
]
FOR_ROOT: dict[str, Message] = {
    "Compact": {"revision": 1},
    "Defragment": {},
    "Snapshot": {},
    "Hash": {},
    "HashKV": {},
    "MoveLeader": {"targetID": 77},
    "Downgrade": {},
    "Alarm": {"action": "DEACTIVATE", "alarm": "NOSPACE"},
    "MemberAdd": {},
    "MemberRemove": {"ID": 77},
    "MemberUpdate": {"ID": 77},
    "MemberPromote": {"ID": 77},
    "AuthDisable": {},
    "UserAdd": {"name": "guest", "password": "red"},
    "UserGet": {"name": "root"},
    "UserList": {},
    "UserDelete": {"name": "viewer"},
    "UserChangePassword": ROOT,
    "UserGrantRole": {"user": "viewer", "role": "root"},
    "UserRevokeRole": {"name": "viewer", "role": "view"},
    "RoleAdd": {"name": "guest"},
    "RoleGet": {"role": "root"},
    "RoleList": {},
    "RoleDelete": {"role": "view"},
    "RoleGrantPermission": {"name": "view", "perm": NO_KEY},
    "RoleRevokePermission": {"role": "view", **GRANTED},
}


def enable_auth(c: Context) -> None:
    for member in c.members:
        root_tokens.setdefault(member.host.address, "")
    refusal_of(c.other, "auth/user/add", ROOT)
    ask(c.other, "auth/user/grant", {"user": "root", "role": "root"})
    ask(c.other, "auth/enable", {})


def add_user(c: Context, access: str = "READWRITE") -> None:
    """Also enables auth. The user and its role may exist."""
    enable_auth(c)
    refusal_of(c.other, "auth/user/add", LOGIN)
    refusal_of(c.other, "auth/role/add", {"name": "view"})
    ask(c.other, "auth/role/grant", {"name": "view", "perm": {**GRANTED, "permType": access}})
    ask(c.other, "auth/user/grant", {"user": "viewer", "role": "view"})


def log_in(c: Context, member: Member | None = None) -> str:
    return c.call("Authenticate", LOGIN, member, token="").next()["token"]


def expect_access(c: Context, token: str, method: str, request: Message, wanted: str) -> None:
    """wanted: the error, or ""."""
    try:
        c.call(method, request, token=token).receive()
        found = ""
    except NoAnswer as error:
        found = str(error)
        if not is_refusal(error) and found != DENIED:  # a lock has no status for that error
            raise
    expect(ACCESS, c.member, f"the error of a user's {method} {request}", found, wanted)


def watch_as_user(c: Context) -> None:
    """A watch needs a permission for all its keys, and for as long as it lasts."""
    access = c.rng.choice(("READ", "READWRITE", "WRITE"))
    with c.outage():
        add_user(c, access)
    stream = c.open("Watch", token=log_in(c))
    for _ in range(20):
        low, high = sorted(c.rng.sample(range(1, 8), 2))
        start = f"q/{low}"
        end = c.rng.choice((f"q/{high}", f"q/{high}", start + "\0", "\0"))
        is_allowed = access != "WRITE" and "q/2" <= start < end <= "q/6"
        stream.send({"create_request": span((start, end))})
        answer = stream.next()
        if is_allowed == (DENIED in str(answer)):
            what = f"answers a watch of {start, end} with {answer}"
            raise Broken(ACCESS, c.member, f"{what}; the user may {access} q/2 to q/6")

    for path, request in REVOCATIONS:
        add_user(c)
        stream = watch(c, READ, log_in(c))
        ask(c.other, "auth/role/grant", {"name": "view", "perm": {"key": encode("q/9")}})
        expect_events(stream, [(c.put("q/3"), READ["key"])])
        ask(c.other, path, request)
        c.put("q/3")
        expect(ACCESS, c.member, f"a watch after {path}", stream.next().get("events"), None)


def exceed_permissions(c: Context) -> None:
    """A user tries root's methods, and each indirect way to a forbidden key."""
    add_user(c)
    token = log_in(c)
    for method, request in FOR_ROOT.items():
        expect_access(c, token, method, request, DENIED)
    expect_access(c, token, "RangeStream", span(("q/3", "q/7")), DENIED)
    expect_access(c, token, "Lock", {"name": encode("q/7")}, DENIED)
    expect_access(c, token, "Lock", {"name": encode("q/4")}, "")

    lease = c.grant()
    for number in range(c.rng.choice((1, 20))):
        c.put(f"q/3/{number}", lease=lease)
    put = {**pair("q/3"), "lease": lease}
    nested = {"request_txn": {"failure": [{"request_put": put}]}}
    forbidden = c.rng.choice(("q/1", "q/6"))
    for its_lease, error in ("0", ""), (lease, DENIED), ("0", ""), (lease, DENIED):
        c.put(forbidden, lease=its_lease)
        c.settle([c.member])
        expect_access(c, token, "Put", put, error)
        expect_access(c, token, "Txn", {"success": [nested]}, error)
        expect_access(c, token, "LeaseKeepAlive", {"ID": lease}, error)
        expect_access(c, token, "LeaseTimeToLive", {"ID": lease, "keys": True}, error)
    expect_access(c, token, "LeaseRevoke", {"ID": lease}, DENIED)

    add_user(c, "WRITE")
    token = log_in(c)
    for method in "Put", "DeleteRange":
        expect_access(c, token, method, READ, "")
        expect_access(c, token, method, {**READ, "prev_kv": True}, DENIED)
    removals: dict[str, Message] = {"delete": {}, "revoke": {"role": "root"}}
    for path, request in removals.items():
        error = refusal_of(c.member, f"auth/user/{path}", {"name": "root", **request})
        expect(USERS, c.member, f"the error of root's {path}", error, ROOT_STAYS)


def revoke_during_call(c: Context) -> None:
    """A member that is behind waits for a new token, and does not rely on an old permission."""
    add_user(c)
    ask(c.other, "auth/user/changepw", {**LOGIN, "password": "old"})
    c.lead(c.other)
    with inject.slow_link(c.cluster, c.other, c.member, "100"):
        ask(c.other, "auth/user/changepw", LOGIN)
        log_in(c)
        token = log_in(c, c.other)
        expect_access(c, token, "Range", READ, "")

    requests: dict[str, Message] = {
        "Put": READ,
        "Range": READ,
        "DeleteRange": READ,
        "Txn": {"success": [{"request_range": READ}]},
        "Authenticate": LOGIN,
    }
    with inject.refuse(c.cluster, c.member):
        time.sleep(0.5)
        ask(c.other, "auth/user/changepw", {**LOGIN, "password": "new"})
        if c.rng.random() < 0.5:
            ask(c.other, *c.rng.choice(REVOCATIONS))
        calls = [c.call(method, request, token=token) for method, request in requests.items()]
        time.sleep(0.1)
    for call in calls:
        if not call.error():
            raise Broken(ACCESS, c.member, f"allows {call.method} after a change of the password")
    refusal_of(c.other, "auth/user/delete", {"name": "viewer"})


def end_tokens(c: Context) -> None:
    """All tokens of a user end with its password, with the user, and with auth."""
    endings: list[tuple[str, Message]] = [
        ("auth/user/changepw", LOGIN),
        ("auth/user/delete", {"name": "viewer"}),
        ("auth/disable", {}),
    ]
    missed, _ = c.rng.choice(endings)
    add_user(c)
    for path, request in endings:
        tokens = [log_in(c, member) for member in (c.other, c.member, c.member)]
        with c.outage() if path == missed else contextlib.nullcontext():
            ask(c.other, path, request)
            add_user(c)
        for token in tokens:
            if not c.call("Range", READ, token=token).error():
                raise Broken(ACCESS, c.member, f"accepts a token from before {path}")


def expire_tokens(c: Context) -> None:
    """Each use renews a simple token, but no JWT. An open watch outlives its token."""
    is_jwt = c.rng.random() < 0.5
    jwt = f"jwt,sign-method=HS256,ttl={TOKEN_SECONDS}s,priv-key={JWT_KEY}"
    kind = jwt if is_jwt else "simple"
    add_user(c)
    c.restart_all(f"--auth-token={kind}", f"--auth-token-ttl={TOKEN_SECONDS}")
    idle = log_in(c)
    stream = watch(c, READ, idle)
    used = log_in(c)
    read = {**READ, "serializable": True}
    expect_access(c, used[:-8] + "A" * 8, "Range", read, INVALID_TOKEN)
    for second in range(1, TOKEN_SECONDS + 3):
        time.sleep(1)
        if not is_jwt or second < TOKEN_SECONDS - 1:
            expect_access(c, used, "Range", read, "")
    if c.rng.random() < 0.5:
        log_in(c)  # sweeps the expired tokens
    expect_access(c, used, "Range", read, INVALID_TOKEN if is_jwt else "")
    expect_access(c, idle, "Range", read, INVALID_TOKEN)
    expect_events(stream, [(c.put("q/3"), READ["key"])])
    c.restart_all()
