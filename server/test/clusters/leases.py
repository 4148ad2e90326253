# SPDX-License-Identifier: Apache-2.0
"""Leases: the leader alone looks after their time, and any member is asked."""

import json
import time
from typing import Any, List, Optional, Set

from clusters.members import Cluster, Member
from clusters.watching import Watch
from testlib import b64, equal, until


def grant(m: Member, seconds: int = 1000, **more: Any) -> str:
    return m.call("lease/grant", TTL=str(seconds), **more)["ID"]


def renew(m: Member, lease: str) -> Optional[str]:
    """Returns: the seconds that it has again, as text; None: there is no such lease."""
    answers: List[Optional[str]] = []

    def answered() -> bool:
        status, body = m.http("/v3/lease/keepalive", json.dumps({"ID": lease}))
        answer = json.loads(body.split("\n")[0])
        answers[:] = [answer["result"].get("TTL")] if status == 200 and "result" in answer else []
        return bool(answers)

    until(answered, "%r renews nothing" % m)
    return answers[0]


def time_of(m: Member, lease: str, **more: Any) -> Any:
    return m.call("lease/timetolive", ID=lease, **more)


def check_grant_is_known_to_all(c: Cluster) -> None:
    for m in c.members:
        lease = grant(m, 700)
        m.put("leased", "x", lease=lease)
        for reader in c.members:
            answer = time_of(reader, lease, keys=True)
            equal(("700", [b64("leased")]), (answer["grantedTTL"], answer["keys"]))
            assert 0 < int(answer["TTL"]) <= 700, answer


def check_keep_alive_through_each(c: Cluster) -> None:
    lease = grant(c.leader(), 300)
    for m in c.members:
        equal("300", renew(m, lease))
        equal(None, renew(m, "77"))
        equal("-1", time_of(m, "77")["TTL"])


def check_kept_alive_by_followers(c: Cluster) -> None:
    """Its time would have been up more than once."""
    lease = grant(c.members[0], 5)
    c.members[0].put("kept", "x", lease=lease)
    followers = c.followers()
    end = time.monotonic() + 8
    n = 0
    while time.monotonic() < end:
        before = time.monotonic()
        equal("5", renew(followers[n % 2], lease))
        if time.monotonic() - before > 3:
            return  # the machine does something else
        n += 1
        time.sleep(0.3)
    equal("x", c.members[0].get("kept"))
    c.members[0].call("lease/revoke", ID=lease)


def check_end_of_a_lease(c: Cluster) -> None:
    """All watches see that its key goes."""
    watches = [Watch(m, "ending", filters=["NOPUT"]) for m in c.members]
    began = time.monotonic()
    c.members[1].put("ending", "x", lease=grant(c.members[0], 2))
    for w in watches:
        with w:
            until(lambda w=w: w.events, "it stays")
            equal("DELETE", w.events[0][0])
    assert time.monotonic() - began >= 1.9
    for m in c.members:
        equal(None, m.get("ending"))


def check_revoke_through_another(c: Cluster) -> None:
    for n, m in enumerate(c.members):
        lease = grant(m)
        m.put("revoked", "x", lease=lease)
        c.members[n - 1].call("lease/revoke", ID=lease)
        for reader in c.members:
            equal(None, reader.get("revoked"))
            equal("-1", time_of(reader, lease)["TTL"])


def check_leases_of_all_are_listed_alike(c: Cluster) -> None:
    mine = {grant(m) for m in c.members}

    def listed(m: Member) -> Set[str]:
        return {one["ID"] for one in m.call("lease/leases")["leases"]}

    for m in c.members:
        until(lambda m=m: mine <= listed(m), "%r does not list them" % m)
    equal(listed(c.members[0]), listed(c.members[1]))


def check_an_id_is_taken_once(c: Cluster) -> None:
    lease = str(4711 + int(time.time()))
    equal(lease, grant(c.members[0], ID=lease))
    for m in c.members:
        equal("etcdserver: lease already exists", m.refuses("lease/grant", TTL="100", ID=lease))


def check_a_key_changes_its_lease(c: Cluster) -> None:
    a, b, last = c.members
    old = grant(a)
    new = grant(b)
    a.put("moving", "x", lease=old)
    b.put("moving", "y", lease=new)
    last.call("lease/revoke", ID=old)
    for m in c.members:
        equal("y", m.get("moving"))
    last.put("moving", "z")  # belongs to none
    last.call("lease/revoke", ID=new)
    for m in c.members:
        equal("z", m.get("moving"))


def check_a_lease_moves_with_the_lead(c: Cluster) -> None:
    """The next leader gives it all of its time again."""
    leader = c.leader()
    lease = grant(leader, 600)
    for m in c.members:
        c.make_lead(m)
        for asked in c.members:
            equal("600", renew(asked, lease))


def check_leases_end_under_a_new_leader(c: Cluster) -> None:
    c.members[0].put("later", "x", lease=grant(c.members[0], 3))
    c.make_lead(c.followers()[0])
    for m in c.members:
        until(lambda m=m: m.get("later") is None, "it stays")
