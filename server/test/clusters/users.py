# SPDX-License-Identifier: Apache-2.0
"""Users and roles: made at one member, they count at all."""

import contextlib
from typing import Any, Iterator, List, Optional

from clusters.members import Cluster, Headers, Member, Refused, span
from testlib import b64, equal, until


def token(m: Member, name: str, password: str) -> Headers:
    """Headers that say who asks. A member waits for a token that is on its way to it, but one of
    etcd 3.5 for the entry before it only: then the token may be refused for a moment."""
    who = {
        "Authorization": m.call("auth/authenticate", headers={}, name=name, password=password)[
            "token"
        ]
    }
    for other in m.cluster.members:
        if other.kind == "3.5" and other.runs() and not other.paused:
            until(lambda other=other: is_known(other, who), "%r does not know a token" % other)
    return who


def is_known(m: Member, who: Headers) -> bool:
    try:
        m.call("kv/range", headers=who, key="eA==", serializable=True)
    except Refused as e:
        return str(e) != "etcdserver: invalid auth token"
    return True


def may(m: Member, who: Headers, path: str, **body: Any) -> bool:
    """Returns: whether it is allowed."""
    try:
        m.call(path, headers=who, **body)
    except Refused as e:
        equal("etcdserver: permission denied", str(e))
        return False
    return True


def is_refused(m: Member) -> bool:
    """Does it want to know who asks?"""
    try:
        m.call("kv/range", headers={}, key="eA==", serializable=True)
    except Refused as e:
        equal("etcdserver: user name is empty", str(e))
        return True
    return False


@contextlib.contextmanager
def users(c: Cluster, asked: Optional[List[Member]] = None) -> Iterator[None]:
    """We are root meanwhile, and user may read and write what is below mine/. Afterwards all is as
    before."""
    asked = asked or c.members
    a = asked[0]
    b = asked[1]
    last = asked[-1]
    a.call("auth/user/add", name="root", password="rr")
    b.call("auth/user/add", name="user", password="uu")
    last.call("auth/role/add", name="root")
    a.call("auth/role/add", name="role")
    b.call("auth/role/grant", name="role", perm={"permType": "READWRITE", **span("mine/")})
    last.call("auth/user/grant", user="root", role="root")
    a.call("auth/user/grant", user="user", role="role")
    b.call("auth/enable")
    for m in asked:  # each learns it for itself
        until(lambda m=m: is_refused(m), "%r lets everybody in" % m)
    c.who = token(last, "root", "rr")
    yield
    a.call("auth/disable")
    c.who = {}
    for m in c.members:
        until(lambda m=m: not is_refused(m), "%r lets nobody in" % m)
    for name in ("user", "root"):
        b.call("auth/user/delete", name=name)
    for name in ("role", "root"):
        last.call("auth/role/delete", role=name)


def check_permissions_count_at_all(c: Cluster) -> None:
    with users(c):
        c.members[0].put("theirs", "x")
        for n, m in enumerate(c.members):
            user = token(m, "user", "uu")
            for asked in (m, c.members[n - 1]):  # the token of one is good at another
                assert may(asked, user, "kv/put", key=b64("mine/1"), value=b64("x"))
                assert may(asked, user, "kv/range", **span("mine/"))
                assert not may(asked, user, "kv/put", key=b64("theirs"), value=b64("x"))
                assert not may(asked, user, "kv/range", key=b64("theirs"))
                assert not may(asked, user, "auth/user/add", name="more", password="x")


def check_who_says_nothing_gets_nothing(c: Cluster) -> None:
    with users(c):
        for m in c.members:
            equal("etcdserver: user name is empty", m.refuses("kv/range", headers={}, key="eA=="))
            equal(
                "etcdserver: user name is empty",
                m.refuses("kv/put", headers={}, key="eA==", value="eA=="),
            )
            equal(
                "etcdserver: authentication failed, invalid user ID or password",
                m.refuses("auth/authenticate", name="user", password="rr"),
            )


def check_passwords_change_at_once(c: Cluster) -> None:
    with users(c):
        for m in c.members:
            m.call("auth/user/changepw", name="user", password="new" + m.name)
            for asked in c.members:
                token(asked, "user", "new" + m.name)
                asked.refuses("auth/authenticate", name="user", password="uu")


def check_roles_change_at_once(c: Cluster) -> None:
    with users(c):
        for n, m in enumerate(c.members):
            asked = c.members[n - 1]
            m.call("auth/user/revoke", name="user", role="role")
            assert not may(asked, token(asked, "user", "uu"), "kv/range", key=b64("mine/1"))
            m.call("auth/user/grant", user="user", role="role")
            assert may(asked, token(asked, "user", "uu"), "kv/range", key=b64("mine/1"))


def check_users_are_listed_alike(c: Cluster) -> None:
    with users(c):
        for m in c.members:
            for path, body, field, want in (
                ("auth/user/list", {}, "users", ["root", "user"]),
                ("auth/role/list", {}, "roles", ["role", "root"]),
                ("auth/user/get", {"name": "user"}, "roles", ["role"]),
            ):
                until(lambda: m.call(path, **body).get(field) == want, "%r lists others" % m)


def check_auth_needs_root(c: Cluster) -> None:
    for m in c.members:
        equal("etcdserver: root user does not exist", m.refuses("auth/enable"))


def check_users_under_each_leader(c: Cluster) -> None:
    """Who leads next knows the tokens, too."""
    with users(c):
        user = token(c.members[0], "user", "uu")
        for m in c.members:
            c.make_lead(m)
            for asked in c.members:
                assert may(asked, user, "kv/put", key=b64("mine/2"), value=b64(m.name))
                assert not may(asked, user, "kv/put", key=b64("theirs"), value=b64(m.name))
