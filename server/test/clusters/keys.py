# SPDX-License-Identifier: Apache-2.0
"""Keys, transactions, reads and watches, asked of each member."""

import concurrent.futures
from typing import Any

from server.test.clusters.members import (
    COMPACTED,
    Cluster,
    Member,
    Refused,
    b64,
    revision_of,
    span,
    text,
    until_each,
)
from server.test.clusters.watching import Watch
from server.test.testlib import equal, until

MAX_TXN_OPS = 128
MAX_REQUEST_BYTES = 1536 * 1024


def put_op(key: str, value: str) -> dict[str, Any]:
    return {"request_put": {"key": b64(key), "value": b64(value)}}


def check_put_is_read_at_once_at_all(cluster: Cluster) -> None:
    for writer in cluster.members:
        for n in range(5):
            writer.put("at-once", f"{writer.name} {n}")
            for reader in cluster.members:
                equal(f"{writer.name} {n}", reader.get("at-once"), reader)


def check_serializable_read_comes_to_it(cluster: Cluster) -> None:
    def wait_for(value: str) -> None:
        until_each(
            cluster.members,
            lambda reader: reader.get("slowly", serializable=True) == value,
            "stays behind",
        )

    for member in cluster.members:
        member.put("slowly", member.name)
        wait_for(member.name)


def check_delete_through_each(cluster: Cluster) -> None:
    for member in cluster.members:
        for n in range(3):
            member.put(f"delete/{n}", "x")
        equal(3, member.delete("delete/"))
        for reader in cluster.members:
            equal([], reader.range("delete/"))


def check_ranges_are_the_same_at_all(cluster: Cluster) -> None:
    for n, word in enumerate(("one", "two", "three", "four", "five")):
        cluster.members[n % 3].put("range/" + word, str(n))
    options: tuple[dict[str, Any], ...] = (
        {},
        {"limit": "2"},
        {"sort_order": "DESCEND", "sort_target": "VALUE"},
        {"keys_only": True},
        {"sort_order": "ASCEND", "sort_target": "MOD", "limit": "3"},
    )
    for more in options:
        answers = [member.range("range/", **more) for member in cluster.members]
        assert answers[0] and answers[0] == answers[1] == answers[2], answers


def check_count_at_each(cluster: Cluster) -> None:
    for n in range(7):
        cluster.members[n % 3].put(f"count/{n}", "x")
    for member in cluster.members:
        answer = member.call("kv/range", **span("count/"), count_only=True)
        equal(("7", []), (answer["count"], answer.get("kvs", [])))


def check_old_revisions_at_all(cluster: Cluster) -> None:
    revisions = {member: revision_of(member.put("old", member.name)) for member in cluster.members}
    for reader in cluster.members:
        for member, revision in revisions.items():
            equal(member.name, reader.get("old", revision=str(revision)))


def check_put_returns_prev_kv(cluster: Cluster) -> None:
    for n, member in enumerate(cluster.members):
        cluster.members[n - 1].put("before", member.name)
        answer = member.put("before", "x", prev_kv=True)
        equal(member.name, text(answer["prev_kv"]["value"]))


def create(key: str, value: str) -> dict[str, Any]:
    """A transaction that puts the key if there is none."""
    return {
        "compare": [{"key": b64(key), "target": "CREATE", "create_revision": "0"}],
        "success": [put_op(key, value)],
        "failure": [{"request_range": {"key": b64(key)}}],
    }


def check_only_one_creates_a_key(cluster: Cluster) -> None:
    """Three clients race at three members, and all members agree on the winner."""
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        for n in range(10):
            key = f"race/{n}"
            racing = []
            for member in cluster.members:
                racing.append(pool.submit(member.call, "kv/txn", **create(key, member.name)))
            for request in racing:
                request.result()

            for member in cluster.members:
                answer = member.call("kv/txn", **create(key, "late"))
                assert not answer.get("succeeded"), answer
                found = answer["responses"][0]["response_range"]["kvs"][0]
                equal("1", found["version"])
                equal(cluster.members[0].get(key), text(found["value"]))


def add_one(member: Member, key: str, mark: str) -> None:
    """Increments a number once. The mark shows that a transaction without an answer took effect."""
    while True:
        kv = member.call("kv/range", key=b64(key))["kvs"][0]
        number = int(text(kv["value"]).split()[0])
        if member.get(key + "/" + mark):
            return
        member.call(
            "kv/txn",
            compare=[{"key": b64(key), "target": "MOD", "mod_revision": kv["mod_revision"]}],
            success=[put_op(key, str(number + 1)), put_op(f"{key}/{mark}", "done")],
        )


def check_counting_through_all_loses_nothing(cluster: Cluster) -> None:
    cluster.members[0].put("counter", "0")
    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        jobs = [pool.submit(add_one, cluster.members[n % 3], "counter", str(n)) for n in range(30)]
        for job in jobs:
            job.result()
    for member in cluster.members:
        equal("30", member.get("counter"))


def check_transaction_is_one_revision(cluster: Cluster) -> None:
    for member in cluster.members:
        operations = [
            put_op("txn/1", member.name),
            put_op("txn/2", member.name),
            {"request_delete_range": {"key": b64("txn/none")}},
        ]
        answer = member.call("kv/txn", success=operations)
        assert answer["succeeded"], answer
        for reader in cluster.members:
            kvs = reader.call("kv/range", **span("txn/"))["kvs"]
            equal({answer["header"]["revision"]}, {kv["mod_revision"] for kv in kvs})
            equal({b64(member.name)}, {kv["value"] for kv in kvs})


def check_nested_transaction(cluster: Cluster) -> None:
    inner = create("nested/in", "x")
    inner["success"].append({"request_range": {"key": b64("nested/in")}})
    for member in cluster.members:
        member.delete("nested/")
        answer = member.call("kv/txn", success=[put_op("nested/out", "y"), {"request_txn": inner}])
        inner_answer = answer["responses"][1]["response_txn"]
        got = inner_answer["responses"][1]["response_range"]["kvs"][0]
        equal("x", text(got["value"]))
        for reader in cluster.members:
            equal([("nested/in", "x"), ("nested/out", "y")], reader.range("nested/"))


def check_large_value_through_each(cluster: Cluster) -> None:
    for member in cluster.members:
        big = member.name * (1 << 20)
        member.put("big", big)
        for reader in cluster.members:
            assert reader.get("big") == big, reader


def check_full_transaction_through_each(cluster: Cluster) -> None:
    puts = [put_op(f"full/{n}", "x") for n in range(MAX_TXN_OPS + 1)]
    for member in cluster.members:
        member.delete("full/")
        refusal = member.refuses("kv/txn", success=puts)
        equal("etcdserver: too many operations in txn request", refusal)
        member.call("kv/txn", success=puts[:MAX_TXN_OPS])
        equal(MAX_TXN_OPS, len(member.range("full/")))


def check_all_refuse_alike(cluster: Cluster) -> None:
    """An invalid request gets the same error at each member, and changes nothing."""
    key = b64("refused")
    none = b64("refused/none")
    wrong: list[tuple[str, dict[str, Any]]] = [
        ("kv/put", {"value": key}),
        ("kv/range", {}),
        ("kv/deleterange", {}),
        ("kv/range", {"key": key, "revision": "1000000000"}),
        ("kv/put", {"key": none, "ignore_value": True}),
        ("kv/put", {"key": none, "ignore_lease": True}),
        ("kv/put", {"key": key, "ignore_value": True, "value": key}),
        ("kv/txn", {"success": 2 * [{"request_put": {"key": key, "value": key}}]}),
        ("kv/compaction", {"revision": "1000000000"}),
        ("lease/revoke", {"ID": "123456"}),
        ("lease/grant", {"TTL": "10000000000"}),
        ("kv/put", {"key": key, "value": key, "lease": "123456"}),
    ]
    for path, body in wrong:
        errors = {member.refuses(path, **body) for member in cluster.members}
        equal(1, len(errors), errors)
        [error] = errors
        assert error.startswith("etcdserver: "), error
    for member in cluster.members:
        equal([], member.range("refused"))


def check_too_large_a_request(cluster: Cluster) -> None:
    for member in cluster.members:
        refusal = member.refuses("kv/put", key=b64("large"), value=b64("x" * MAX_REQUEST_BYTES))
        equal("etcdserver: request is too large", refusal)


def check_headers_say_who_answers(cluster: Cluster) -> None:
    cluster.ids()
    answers = [member.put("header", "x")["header"] for member in cluster.members]
    equal([member.id for member in cluster.members], [a["member_id"] for a in answers])
    equal(1, len({a["cluster_id"] for a in answers}), answers)
    revisions = [int(a["revision"]) for a in answers]
    assert revisions[0] < revisions[1] < revisions[2], revisions


def check_watch_through_each(cluster: Cluster) -> None:
    watches = [Watch(member, "watch") for member in cluster.members]
    for member in cluster.members:
        member.put("watch", member.name)
    for watch in watches:
        with watch:
            watch.sees("a", "b", "c")


def check_watch_from_the_past(cluster: Cluster) -> None:
    first = min(revision_of(member.put("past", member.name)) for member in cluster.members)
    for member in cluster.members:
        with Watch(member, "past", start_revision=str(first)) as watch:
            watch.sees("a", "b", "c")


def check_watch_from_the_future(cluster: Cluster) -> None:
    start = cluster.members[0].revision() + 3
    watches = [Watch(member, "future/", start_revision=str(start)) for member in cluster.members]
    want = []
    for n in range(6):
        answer = cluster.members[n % 3].put(f"future/{n}", str(n))
        if revision_of(answer) >= start:
            want.append(str(n))

    for watch in watches:
        with watch:
            watch.sees(*want)


def check_watch_sees_a_transaction_whole(cluster: Cluster) -> None:
    watches = [Watch(member, "whole/") for member in cluster.members]
    for member in cluster.members:
        puts = [put_op("whole/1", member.name), put_op("whole/2", member.name)]
        member.call("kv/txn", success=puts)
    for watch in watches:
        with watch:
            watch.sees(*"aabbcc")
            revisions = [event.revision for event in watch.events]
            equal(revisions[::2], revisions[1::2])


def check_watch_returns_prev_kv(cluster: Cluster) -> None:
    cluster.members[0].put("replaced", "old")
    watches = [Watch(member, "replaced", prev_kv=True) for member in cluster.members]
    cluster.members[1].delete("replaced")
    for watch in watches:
        with watch:
            watch.wait_for_event()
            event = watch.answers[-1]["events"][0]
            equal(("DELETE", "old"), (event["type"], text(event["prev_kv"]["value"])))


def check_watch_without_deletions(cluster: Cluster) -> None:
    watches = [Watch(member, "filtered", filters=["NODELETE"]) for member in cluster.members]
    for member in cluster.members:
        member.put("filtered", member.name)
        member.delete("filtered")
    for watch in watches:
        with watch:
            watch.sees("a", "b", "c")


def check_compaction_is_known_to_all(cluster: Cluster) -> None:
    """The compacted revision is not a deletion, because etcd before 3.5.18 would drop that."""
    for member in cluster.members:
        old = revision_of(member.put("compacted", "old"))
        now = member.put("compacted", member.name)["header"]["revision"]
        member.call("kv/compaction", revision=now, physical=True)
        for reader in cluster.members:
            equal(member.name, reader.get("compacted"))  # so it has applied the compaction
            error = reader.refuses("kv/range", key=b64("compacted"), revision=str(old))
            equal(COMPACTED, error)
            with Watch(reader, "compacted", start_revision=str(old)) as watch:
                watch.wait_for_cancel()
                equal(now, watch.answers[-1]["compact_revision"])
            equal(COMPACTED, reader.refuses("kv/compaction", revision=str(old)))


def check_hashes_after_deletions_and_compactions(cluster: Cluster) -> None:
    for n in range(60):
        member = cluster.members[n % 3]
        member.put(f"hashed/{n % 7}", str(n))
        if n % 5 == 0:
            member.delete(f"hashed/{n % 3}")
    revision = cluster.members[0].put("hashed/last", "x")["header"]["revision"]
    cluster.members[1].call("kv/compaction", revision=revision, physical=True)
    cluster.same()


def check_lock_passes_on(cluster: Cluster) -> None:
    """A waiter at one member gets the lock when the owner releases it at another."""
    first, second, third = cluster.members
    name = b64("lock")
    leases = [member.call("lease/grant", TTL="300")["ID"] for member in cluster.members]
    key = first.call("lock/lock", name=name, lease=leases[0])["key"]
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        waiting = pool.submit(second.call, "lock/lock", name=name, lease=leases[1])
        until(lambda: len(third.range("lock/")) == 2, "nobody waits")
        assert not waiting.done()
        third.call("lock/unlock", key=key)
        third.call("lock/unlock", key=waiting.result()["key"])
    for lease in leases:
        third.call("lease/revoke", ID=lease)


def check_election_is_seen_at_all(cluster: Cluster) -> None:
    name = b64("election")
    for member in cluster.members:
        lease = member.call("lease/grant", TTL="300")["ID"]
        won = member.call("election/campaign", name=name, lease=lease, value=b64(member.name))[
            "leader"
        ]
        for reader in cluster.members:
            equal(b64(member.name), reader.call("election/leader", name=name)["kv"]["value"])
        member.call("election/resign", leader=won)
        member.call("lease/revoke", ID=lease)
    assert "no leader" in error_of(cluster.members[0], "election/leader", name=name)


def error_of(member: Member, path: str, **body: Any) -> str:
    """Does not retry, because here "no leader" refers to the clients' election."""
    try:
        return str(member.ask(path, **body))
    except Refused as e:
        return str(e)


def check_a_compacted_read_beside_a_write(cluster: Cluster) -> None:
    """Our members refuse such a transaction before it gets into the log. A real etcd checks the
    read only at the member that was asked, so the members would diverge."""
    ours = [member for member in cluster.members if member.kind == "ours"]
    for member in ours:
        member.put("read", "old")
        then = member.revision()
        member.put("read", "new")
        member.call("kv/compaction", revision=str(then + 1))

        write = put_op("read", "written")
        read = {"request_range": {"key": b64("read"), "revision": str(then)}}
        ahead = {"request_range": {"key": b64("read"), "revision": str(then + 1000000)}}
        for ops in ([write, read], [{"request_txn": {"success": [write, read]}}], [write, ahead]):
            assert "required revision" in member.refuses("kv/txn", success=ops)
            equal({"new"}, {reader.get("read") for reader in cluster.members})
        member.call("kv/txn", success=[write], failure=[read])
        equal({"written"}, {reader.get("read") for reader in cluster.members})
