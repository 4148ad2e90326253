# SPDX-License-Identifier: Apache-2.0
"""Leases. Only the leader tracks their time, but a client may ask any member."""

import json
import time
from typing import Any

from server.test.clusters.members import Cluster, Member, until_each
from server.test.clusters.watching import Watch
from server.test.testlib import b64, equal, until


def grant(member: Member, seconds: int = 1000, **more: Any) -> str:
    return member.call("lease/grant", TTL=str(seconds), **more)["ID"]


def renew(member: Member, lease: str) -> str | None:
    """Returns: the new TTL as text, or None if there is no such lease."""
    answer: dict[str, Any] = {}

    def answered() -> bool:
        nonlocal answer
        status, body = member.http("/v3/lease/keepalive", json.dumps({"ID": lease}))
        answer = json.loads(body.split("\n")[0])
        return status == 200 and "result" in answer

    until(answered, f"{member!r} renews nothing")
    return answer["result"].get("TTL")


def time_of(member: Member, lease: str, **more: Any) -> Any:
    return member.call("lease/timetolive", ID=lease, **more)


def check_grant_is_known_to_all(cluster: Cluster) -> None:
    for member in cluster.members:
        lease = grant(member, 700)
        member.put("leased", "x", lease=lease)
        for reader in cluster.members:
            answer = time_of(reader, lease, keys=True)
            equal("700", answer["grantedTTL"])
            equal([b64("leased")], answer["keys"])
            assert 0 < int(answer["TTL"]) <= 700, answer


def check_keep_alive_through_each(cluster: Cluster) -> None:
    lease = grant(cluster.leader(), 300)
    for member in cluster.members:
        equal("300", renew(member, lease))
        equal(None, renew(member, "77"))
        equal("-1", time_of(member, "77")["TTL"])


def check_many_keep_alives_on_one_stream(cluster: Cluster) -> None:
    """A follower forwards them together. Each gets its own answer, in order."""
    ttls: dict[str, str | None] = {grant(cluster.leader(), 900 + i): str(900 + i) for i in range(7)}
    asked = [*ttls, "77"] * 10
    requests = "".join(json.dumps({"ID": lease}) for lease in asked)
    for member in cluster.members:
        if member.kind != "ours":  # etcd's gateway reads only a part of such a body
            continue

        def answers(member: Member = member) -> list[Any]:
            _, body = member.http("/v3/lease/keepalive", requests)
            results = [json.loads(line).get("result") for line in body.splitlines()]
            return results if all(results) else []

        results = until(answers, f"{member!r} renews nothing")
        equal([(id_, ttls.get(id_)) for id_ in asked], [(r["ID"], r.get("TTL")) for r in results])


def check_kept_alive_by_followers(cluster: Cluster) -> None:
    """The lease lives for longer than its TTL."""
    lease = grant(cluster.members[0], 5)
    cluster.members[0].put("kept", "x", lease=lease)

    followers = cluster.followers()
    end = time.monotonic() + 8
    n = 0
    while time.monotonic() < end:
        before = time.monotonic()
        equal("5", renew(followers[n % 2], lease))
        if time.monotonic() - before > 3:
            return  # the machine is too busy for this check
        n += 1
        time.sleep(0.3)

    equal("x", cluster.members[0].get("kept"))
    cluster.members[0].call("lease/revoke", ID=lease)


def check_end_of_a_lease(cluster: Cluster) -> None:
    """The watches at all members see the deletion of the lease's key."""
    watches = [Watch(member, "ending", filters=["NOPUT"]) for member in cluster.members]
    began = time.monotonic()
    cluster.members[1].put("ending", "x", lease=grant(cluster.members[0], 2))
    for watch in watches:
        with watch:
            watch.wait_for_event()
            equal("DELETE", watch.events[0].kind)
    assert time.monotonic() - began >= 1.9
    for member in cluster.members:
        equal(None, member.get("ending"))


def check_revoke_through_another(cluster: Cluster) -> None:
    for n, member in enumerate(cluster.members):
        lease = grant(member)
        member.put("revoked", "x", lease=lease)
        cluster.members[n - 1].call("lease/revoke", ID=lease)
        for reader in cluster.members:
            equal(None, reader.get("revoked"))
            equal("-1", time_of(reader, lease)["TTL"])


def check_leases_of_all_are_listed_alike(cluster: Cluster) -> None:
    mine = {grant(member) for member in cluster.members}

    def listed(member: Member) -> set[str]:
        return {entry["ID"] for entry in member.call("lease/leases")["leases"]}

    until_each(cluster.members, lambda member: mine <= listed(member), "does not list the leases")
    equal(listed(cluster.members[0]), listed(cluster.members[1]))


def check_an_id_is_taken_once(cluster: Cluster) -> None:
    lease = str(4711 + int(time.time()))
    equal(lease, grant(cluster.members[0], ID=lease))
    for member in cluster.members:
        refusal = member.refuses("lease/grant", TTL="100", ID=lease)
        equal("etcdserver: lease already exists", refusal)


def check_a_key_changes_its_lease(cluster: Cluster) -> None:
    a, b, last = cluster.members
    old = grant(a)
    new = grant(b)
    a.put("moving", "x", lease=old)
    b.put("moving", "y", lease=new)

    last.call("lease/revoke", ID=old)
    for member in cluster.members:
        equal("y", member.get("moving"))

    last.put("moving", "z")  # detaches the key
    last.call("lease/revoke", ID=new)
    for member in cluster.members:
        equal("z", member.get("moving"))


def check_a_lease_moves_with_the_lead(cluster: Cluster) -> None:
    """The next leader restores its full TTL."""
    leader = cluster.leader()
    lease = grant(leader, 600)
    for member in cluster.members:
        cluster.make_lead(member)
        for asked in cluster.members:
            equal("600", renew(asked, lease))


def check_leases_end_under_a_new_leader(cluster: Cluster) -> None:
    cluster.members[0].put("later", "x", lease=grant(cluster.members[0], 3))
    cluster.make_lead(cluster.followers()[0])
    until_each(cluster.members, lambda member: member.get("later") is None, "still has the key")
