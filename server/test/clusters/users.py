# SPDX-License-Identifier: Apache-2.0
"""Users and roles. A change at one member applies to all members."""

import contextlib
import functools
from typing import Any, Iterator

from server.test.clusters.members import Cluster, Headers, Member, Refused, span, until_each
from server.test.testlib import b64, equal, until


def token(member: Member, name: str, password: str) -> Headers:
    """Logs in. Returns: the headers with the token."""
    answer = member.call("auth/authenticate", headers={}, name=name, password=password)
    who = {"Authorization": answer["token"]}

    # A member should wait for the entry of a new token. etcd 3.5 waits only for the entry before
    # it, and so may refuse the token for a moment.
    for other in member.cluster.members:
        if other.kind == "3.5" and other.runs() and not other.paused:
            until(functools.partial(is_known, other, who), f"{other!r} does not know a token")
    return who


def is_known(member: Member, who: Headers) -> bool:
    try:
        member.call("kv/range", headers=who, key=b64("x"), serializable=True)
    except Refused as e:
        return str(e) != "etcdserver: invalid auth token"
    return True


def may(member: Member, who: Headers, path: str, **body: Any) -> bool:
    """Returns: whether it is allowed."""
    try:
        member.call(path, headers=who, **body)
    except Refused as e:
        equal("etcdserver: permission denied", str(e))
        return False
    return True


def is_refused(member: Member) -> bool:
    """Whether the member refuses requests without a token."""
    try:
        member.call("kv/range", headers={}, key=b64("x"), serializable=True)
    except Refused as e:
        equal("etcdserver: user name is empty", str(e))
        return True
    return False


@contextlib.contextmanager
def users(cluster: Cluster, asked: list[Member] | None = None) -> Iterator[None]:
    """Enables authentication during the block, and logs in as root.

    A second user, "user", may read and write the keys below mine/."""
    asked = asked or cluster.members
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
    until_each(asked, is_refused, "lets everybody in")
    cluster.who = token(last, "root", "rr")
    yield

    a.call("auth/disable")
    cluster.who = {}
    until_each(cluster.members, lambda member: not is_refused(member), "lets nobody in")
    for name in ("user", "root"):
        b.call("auth/user/delete", name=name)
    for name in ("role", "root"):
        last.call("auth/role/delete", role=name)


def check_permissions_count_at_all(cluster: Cluster) -> None:
    with users(cluster):
        cluster.members[0].put("theirs", "x")
        for n, member in enumerate(cluster.members):
            user = token(member, "user", "uu")
            for asked in (member, cluster.members[n - 1]):  # a token is valid at all members
                assert may(asked, user, "kv/put", key=b64("mine/1"), value=b64("x"))
                assert may(asked, user, "kv/range", **span("mine/"))
                assert not may(asked, user, "kv/put", key=b64("theirs"), value=b64("x"))
                assert not may(asked, user, "kv/range", key=b64("theirs"))
                assert not may(asked, user, "auth/user/add", name="more", password="x")


def check_who_says_nothing_gets_nothing(cluster: Cluster) -> None:
    with users(cluster):
        for member in cluster.members:
            refusal = member.refuses("kv/range", headers={}, key=b64("x"))
            equal("etcdserver: user name is empty", refusal)
            refusal = member.refuses("kv/put", headers={}, key=b64("x"), value=b64("x"))
            equal("etcdserver: user name is empty", refusal)
            refusal = member.refuses("auth/authenticate", name="user", password="rr")
            equal("etcdserver: authentication failed, invalid user ID or password", refusal)


def check_passwords_change_at_once(cluster: Cluster) -> None:
    with users(cluster):
        for member in cluster.members:
            member.call("auth/user/changepw", name="user", password="new" + member.name)
            for asked in cluster.members:
                token(asked, "user", "new" + member.name)
                asked.refuses("auth/authenticate", name="user", password="uu")


def check_roles_change_at_once(cluster: Cluster) -> None:
    with users(cluster):
        for n, member in enumerate(cluster.members):
            asked = cluster.members[n - 1]
            member.call("auth/user/revoke", name="user", role="role")
            assert not may(asked, token(asked, "user", "uu"), "kv/range", key=b64("mine/1"))
            member.call("auth/user/grant", user="user", role="role")
            assert may(asked, token(asked, "user", "uu"), "kv/range", key=b64("mine/1"))


def check_users_are_listed_alike(cluster: Cluster) -> None:
    def wait_for(member: Member, path: str, field: str, want: list[str], **body: Any) -> None:
        until(lambda: member.call(path, **body).get(field) == want, f"{member!r} lists others")

    with users(cluster):
        for member in cluster.members:
            wait_for(member, "auth/user/list", "users", ["root", "user"])
            wait_for(member, "auth/role/list", "roles", ["role", "root"])
            wait_for(member, "auth/user/get", "roles", ["role"], name="user")


def check_auth_needs_root(cluster: Cluster) -> None:
    for member in cluster.members:
        equal("etcdserver: root user does not exist", member.refuses("auth/enable"))


def check_users_under_each_leader(cluster: Cluster) -> None:
    """A token stays valid when the leader changes."""
    with users(cluster):
        user = token(cluster.members[0], "user", "uu")
        for member in cluster.members:
            cluster.make_lead(member)
            for asked in cluster.members:
                assert may(asked, user, "kv/put", key=b64("mine/2"), value=b64(member.name))
                assert not may(asked, user, "kv/put", key=b64("theirs"), value=b64(member.name))
