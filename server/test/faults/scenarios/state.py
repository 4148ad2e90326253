# SPDX-License-Identifier: Apache-2.0
"""All that a member has built from the log survives a snapshot, a restart and a restore."""

import binascii
import pathlib
import random
from typing import Iterator

from server.test.faults.api.json_api import Message, NoAnswer, encode, revision
from server.test.faults.clients.watch_clients import span
from server.test.faults.inject.recovery import run_restore
from server.test.faults.machines.cluster import Member
from server.test.faults.model.auth_model import NO_PASSWORD, WRONG_PASSWORD
from server.test.faults.model.promises import DURABLE
from server.test.faults.scenarios.context import (
    NO_KEY,
    OWN_KEYS,
    Context,
    ask,
    expect,
    pair,
    refusal_of,
)
from server.test.faults.scenarios.users import enable_auth

NAMES = ["x" * length for length in range(1, 10)]  # of users, roles and keys; one for each removal
PASSWORDS = ("red", "green")


def draw_changes(rng: random.Random, name: str, removal: int) -> Iterator[tuple[str, Message]]:
    """Requests that create something of each kind, and one that removes something. Some are
    invalid. A later change of the same name would hide that the removal was not saved."""
    key = f"q/{name}"
    lease = len(name)
    keys = span((key, rng.choice((key + "\0", "q/y", "\0"))))
    login = {"name": name, "password": rng.choice(PASSWORDS)}
    permission = {**keys, "permType": rng.choice(("READ", "WRITE", "READWRITE"))}
    yield "lease/grant", {"ID": lease, "TTL": rng.randint(5000, 9000)}
    yield "kv/put", {**pair(key, rng.choice(("", "1"))), "lease": lease}
    yield "auth/user/add", {**login, "options": {"no_password": rng.random() < 0.2}}
    yield "auth/role/add", {"name": name}
    yield "auth/role/grant", {"name": name, "perm": permission}
    for granted in name, rng.choice(NAMES):
        yield "auth/user/grant", {"user": name, "role": granted}

    removals: list[tuple[str, Message]] = [
        ("kv/put", pair(key)),
        ("kv/deleterange", {"key": encode(key)}),
        ("lease/revoke", {"ID": lease}),
        ("auth/user/changepw", {**login, "password": rng.choice(PASSWORDS)}),
        ("auth/user/revoke", {"name": name, "role": name}),
        ("auth/user/delete", {"name": name}),
        ("auth/role/grant", {"name": name, "perm": keys}),
        ("auth/role/revoke", {"role": name, **keys}),
        ("auth/role/delete", {"role": name}),
    ]
    assert len(removals) == len(NAMES)
    yield removals[removal]


def change(c: Context) -> None:
    c.clear_alarms()
    for removal, name in enumerate(c.rng.sample(NAMES, len(NAMES))):
        if c.rng.random() < 0.1:
            c.compact()
        for path, request in draw_changes(c.rng, name, removal):
            refusal_of(c.other, path, request)
    enable_auth(c)
    if c.rng.random() < 0.3:
        ask(c.other, "auth/disable", {})
    for _ in range(c.rng.randint(0, 4)):
        alarm = {"memberID": c.rng.randint(1, 2), "alarm": c.rng.choice(("NOSPACE", "CORRUPT"))}
        action = c.rng.choice(("ACTIVATE", "ACTIVATE", "DEACTIVATE"))
        ask(c.other, "maintenance/alarm", {**alarm, "action": action})


def state_of(c: Context, member: Member) -> Message:
    """Returns: the answers to many reads, by their descriptions."""
    state: Message = {}

    def read(path: str, request: Message) -> Message:
        answer = ask(member, path, request)
        answer["header"] = revision(answer)
        state[f"{path} {request}"] = answer
        return answer

    read("kv/range", OWN_KEYS)
    state["the revision of its status"] = revision(ask(member, "maintenance/status", {}))
    read("maintenance/hashkv", {})
    read("maintenance/alarm", {}).get("alarms", []).sort(key=str)
    state["a write"] = refusal_of(member, "kv/put", {**NO_KEY, "ignore_value": True})
    leases = read("lease/leases", {}).get("leases", [])
    leases.sort(key=str)
    for lease in leases:
        read("lease/timetolive", {**lease, "keys": True}).pop("TTL", None)

    is_enabled = read("auth/status", {}).get("enabled")
    for role in read("auth/role/list", {}).get("roles", []):
        read("auth/role/get", {"role": role})
    for user in read("auth/user/list", {}).get("users", []):
        read("auth/user/get", {"name": user})
        if is_enabled and user in NAMES:
            state[f"the access of {user}"] = access_of(c, member, user)
    return state


def access_of(c: Context, member: Member, user: str) -> list[str]:
    """Returns: the errors of its logins and of its reads."""
    errors = []
    for password in PASSWORDS:
        try:
            answer = c.call("Authenticate", {"name": user, "password": password}, member).receive()
        except NoAnswer as error:
            if str(error) not in (WRONG_PASSWORD, NO_PASSWORD):
                raise
            errors.append(str(error))
            continue
        for key in f"q/{user}", "q/z":
            request = {"key": encode(key), "serializable": True}
            errors.append(c.call("Range", request, member, answer["token"]).error())
    return errors


def expect_state(c: Context, wanted: Message, event: str) -> None:
    c.lead(c.member)  # only a leader shows its own leases
    found = state_of(c, c.member)
    for subject, answer in wanted.items():
        expect(DURABLE, c.member, f"{subject} after {event}", found.get(subject), answer)


def keep_state(c: Context) -> None:
    change(c)
    with c.outage():
        change(c)
        wanted = state_of(c, c.other)
    expect_state(c, wanted, "a snapshot")
    if c.rng.random() < 0.5:
        ask(c.member, "maintenance/defragment", {})
    c.restart_all()
    expect_state(c, wanted, "a restart")
    c.clear_alarms()


def restore_state(c: Context) -> None:
    """A backup has the state at its beginning, whatever happens while the client reads it."""
    c.inflate(c.rng.choice((1, 1, 25)))
    change(c)
    c.clear_alarms()
    wanted = state_of(c, c.member)
    stream = c.call("Snapshot", {})
    answers = [stream.next()]
    ask(c.other, "kv/deleterange", OWN_KEYS)
    c.compact()
    if c.rng.random() < 0.5:
        ask(c.member, "maintenance/defragment", {})
    while "remaining_bytes" in answers[-1]:
        answers.append(stream.next())
    answers.append(stream.next())  # the checksum
    blobs = [binascii.a2b_base64(answer["blob"]) for answer in answers]
    pathlib.Path("backup").write_bytes(b"".join(blobs))

    for member in c.members:
        member.kill()
    c.cluster.removed_ids = []
    for member in c.members:
        member.host.clear_disk()
        expect(DURABLE, c.member, "the error of a restore", run_restore(c.cluster, member), "")
        c.cluster.start(member)
    c.settle()
    expect_state(c, wanted, "a restore")
