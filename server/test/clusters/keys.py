# SPDX-License-Identifier: Apache-2.0
"""Keys, transactions, reads and watches, asked of each member."""

import concurrent.futures
from typing import Any, Dict, List, Tuple

from clusters.members import Cluster, Member, Refused, b64, span, text
from clusters.watching import Watch
from testlib import equal, until


def check_put_is_read_at_once_at_all(c: Cluster) -> None:
    for writer in c.members:
        for n in range(5):
            writer.put("at-once", "%s %d" % (writer.name, n))
            for reader in c.members:
                equal("%s %d" % (writer.name, n), reader.get("at-once"), reader)


def check_serializable_read_comes_to_it(c: Cluster) -> None:
    for m in c.members:
        m.put("slowly", m.name)
        for reader in c.members:
            until(
                lambda r=reader, m=m: r.get("slowly", serializable=True) == m.name,
                "%r stays behind" % reader,
            )


def check_delete_through_each(c: Cluster) -> None:
    for m in c.members:
        for n in range(3):
            m.put("delete/%d" % n, "x")
        equal(3, m.delete("delete/"))
        for reader in c.members:
            equal([], reader.range("delete/"))


def check_ranges_are_the_same_at_all(c: Cluster) -> None:
    for n, word in enumerate(("one", "two", "three", "four", "five")):
        c.members[n % 3].put("range/" + word, str(n))
    for more in (
        {},
        {"limit": "2"},
        {"sort_order": "DESCEND", "sort_target": "VALUE"},
        {"keys_only": True},
        {"sort_order": "ASCEND", "sort_target": "MOD", "limit": "3"},
    ):
        answers = [m.range("range/", **more) for m in c.members]
        assert answers[0] and answers[0] == answers[1] == answers[2], answers


def check_count_at_each(c: Cluster) -> None:
    for n in range(7):
        c.members[n % 3].put("count/%d" % n, "x")
    for m in c.members:
        answer = m.call("kv/range", **span("count/"), count_only=True)
        equal(("7", []), (answer["count"], answer.get("kvs", [])))


def check_old_revisions_at_all(c: Cluster) -> None:
    revisions = [int(m.put("old", m.name)["header"]["revision"]) for m in c.members]
    for reader in c.members:
        for m, revision in zip(c.members, revisions):
            equal(m.name, reader.get("old", revision=str(revision)))


def check_put_returns_prev_kv(c: Cluster) -> None:
    for n, m in enumerate(c.members):
        c.members[n - 1].put("before", m.name)
        equal(m.name, text(m.put("before", "x", prev_kv=True)["prev_kv"]["value"]))


def create(key: str, value: str) -> Dict[str, Any]:
    """A transaction that puts the key if there is none."""
    return {
        "compare": [{"key": b64(key), "target": "CREATE", "create_revision": "0"}],
        "success": [{"request_put": {"key": b64(key), "value": b64(value)}}],
        "failure": [{"request_range": {"key": b64(key)}}],
    }


def check_only_one_creates_a_key(c: Cluster) -> None:
    """Three ask at three members at once; all learn who has won."""
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        for n in range(10):
            key = "race/%d" % n
            list(pool.map(lambda m, key=key: m.call("kv/txn", **create(key, m.name)), c.members))
            for m in c.members:
                answer = m.call("kv/txn", **create(key, "late"))
                assert not answer.get("succeeded"), answer
                found = answer["responses"][0]["response_range"]["kvs"][0]
                equal(("1", c.members[0].get(key)), (found["version"], text(found["value"])))


def add_one(m: Member, key: str, mark: str) -> None:
    """Adds one to a number. A transaction whose answer was lost is known by its mark."""
    while True:
        kv = m.call("kv/range", key=b64(key))["kvs"][0]
        number = int(text(kv["value"]).split()[0])
        if m.get(key + "/" + mark):
            return
        m.call(
            "kv/txn",
            compare=[{"key": b64(key), "target": "MOD", "mod_revision": kv["mod_revision"]}],
            success=[
                {"request_put": {"key": b64(key), "value": b64(str(number + 1))}},
                {"request_put": {"key": b64(key + "/" + mark), "value": b64("done")}},
            ],
        )


def check_counting_through_all_loses_nothing(c: Cluster) -> None:
    c.members[0].put("counter", "0")
    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        list(pool.map(lambda n: add_one(c.members[n % 3], "counter", str(n)), range(30)))
    for m in c.members:
        equal("30", m.get("counter"))


def check_transaction_is_one_revision(c: Cluster) -> None:
    for m in c.members:
        answer = m.call(
            "kv/txn",
            success=[
                {"request_put": {"key": b64("txn/1"), "value": b64(m.name)}},
                {"request_put": {"key": b64("txn/2"), "value": b64(m.name)}},
                {"request_delete_range": {"key": b64("txn/none")}},
            ],
        )
        assert answer["succeeded"], answer
        for reader in c.members:
            kvs = reader.call("kv/range", **span("txn/"))["kvs"]
            equal(
                {(answer["header"]["revision"], b64(m.name))},
                {(kv["mod_revision"], kv["value"]) for kv in kvs},
            )


def check_nested_transaction(c: Cluster) -> None:
    inner = create("nested/in", "x")
    inner["success"].append({"request_range": {"key": b64("nested/in")}})
    for m in c.members:
        m.delete("nested/")
        answer = m.call(
            "kv/txn",
            success=[
                {"request_put": {"key": b64("nested/out"), "value": b64("y")}},
                {"request_txn": inner},
            ],
        )
        got = answer["responses"][1]["response_txn"]["responses"][1]["response_range"]["kvs"][0]
        equal("x", text(got["value"]))
        for reader in c.members:
            equal([("nested/in", "x"), ("nested/out", "y")], reader.range("nested/"))


def check_large_value_through_each(c: Cluster) -> None:
    for m in c.members:
        big = m.name * (1 << 20)
        m.put("big", big)
        for reader in c.members:
            assert reader.get("big") == big, reader


def check_full_transaction_through_each(c: Cluster) -> None:
    puts = [{"request_put": {"key": b64("full/%d" % n), "value": b64("x")}} for n in range(129)]
    for m in c.members:
        m.delete("full/")
        equal("etcdserver: too many operations in txn request", m.refuses("kv/txn", success=puts))
        m.call("kv/txn", success=puts[:128])
        equal(128, len(m.range("full/")))


def check_all_refuse_alike(c: Cluster) -> None:
    """What makes no sense gets the same answer everywhere, and changes nothing."""
    key = b64("refused")
    none = b64("refused/none")
    wrong: List[Tuple[str, Dict[str, Any]]] = [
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
        errors = {m.refuses(path, **body) for m in c.members}
        equal(1, len(errors), errors)
        assert errors.pop().startswith("etcdserver: "), errors
    for m in c.members:
        equal([], m.range("refused"))


def check_too_large_a_request(c: Cluster) -> None:
    for m in c.members:
        equal(
            "etcdserver: request is too large",
            m.refuses("kv/put", key=b64("large"), value=b64("x" * (3 << 19))),
        )


def check_headers_say_who_answers(c: Cluster) -> None:
    c.ids()
    answers = [m.put("header", "x")["header"] for m in c.members]
    equal([m.id for m in c.members], [a["member_id"] for a in answers])
    equal(1, len({a["cluster_id"] for a in answers}), answers)
    revisions = [int(a["revision"]) for a in answers]
    assert revisions[0] < revisions[1] < revisions[2], revisions


def check_watch_through_each(c: Cluster) -> None:
    watches = [Watch(m, "watch") for m in c.members]
    for m in c.members:
        m.put("watch", m.name)
    for w in watches:
        with w:
            w.sees("a", "b", "c")


def check_watch_from_the_past(c: Cluster) -> None:
    first = min(int(m.put("past", m.name)["header"]["revision"]) for m in c.members)
    for m in c.members:
        with Watch(m, "past", start_revision=str(first)) as w:
            w.sees("a", "b", "c")


def check_watch_from_the_future(c: Cluster) -> None:
    start = c.members[0].revision() + 3
    watches = [Watch(m, "future/", start_revision=str(start)) for m in c.members]
    revisions = [
        int(c.members[n % 3].put("future/%d" % n, str(n))["header"]["revision"]) for n in range(6)
    ]
    want = [str(n) for n, revision in enumerate(revisions) if revision >= start]
    for w in watches:
        with w:
            w.sees(*want)


def check_watch_sees_a_transaction_whole(c: Cluster) -> None:
    watches = [Watch(m, "whole/") for m in c.members]
    for m in c.members:
        m.call(
            "kv/txn",
            success=[
                {"request_put": {"key": b64("whole/%d" % n), "value": b64(m.name)}} for n in (1, 2)
            ],
        )
    for w in watches:
        with w:
            w.sees(*"aabbcc")
            revisions = [revision for _, _, _, revision in w.events]
            equal(revisions[::2], revisions[1::2])


def check_watch_returns_prev_kv(c: Cluster) -> None:
    c.members[0].put("replaced", "old")
    watches = [Watch(m, "replaced", prev_kv=True) for m in c.members]
    c.members[1].delete("replaced")
    for w in watches:
        with w:
            until(lambda w=w: w.events, "no event")
            event = w.answers[-1]["events"][0]
            equal(("DELETE", "old"), (event["type"], text(event["prev_kv"]["value"])))


def check_watch_without_deletions(c: Cluster) -> None:
    watches = [Watch(m, "filtered", filters=["NODELETE"]) for m in c.members]
    for m in c.members:
        m.put("filtered", m.name)
        m.delete("filtered")
    for w in watches:
        with w:
            w.sees("a", "b", "c")


def check_compaction_is_known_to_all(c: Cluster) -> None:
    """A deletion is not what is compacted at: members older than 3.5.18 keep less of it."""
    for m in c.members:
        old = int(m.put("compacted", "old")["header"]["revision"])
        now = m.put("compacted", m.name)["header"]["revision"]
        m.call("kv/compaction", revision=now, physical=True)
        for reader in c.members:
            equal(m.name, reader.get("compacted"))  # from here on it knows
            error = reader.refuses("kv/range", key=b64("compacted"), revision=str(old))
            equal("etcdserver: mvcc: required revision has been compacted", error)
            with Watch(reader, "compacted", start_revision=str(old)) as w:
                until(lambda w=w: w.answers[-1].get("canceled"), "the watch goes on")
                equal(now, w.answers[-1]["compact_revision"])
            equal(
                "etcdserver: mvcc: required revision has been compacted",
                reader.refuses("kv/compaction", revision=str(old)),
            )


def check_hashes_after_deletions_and_compactions(c: Cluster) -> None:
    for n in range(60):
        m = c.members[n % 3]
        m.put("hashed/%d" % (n % 7), str(n))
        if n % 5 == 0:
            m.delete("hashed/%d" % (n % 3))
    revision = c.members[0].put("hashed/last", "x")["header"]["revision"]
    c.members[1].call("kv/compaction", revision=revision, physical=True)
    c.same()


def check_lock_passes_on(c: Cluster) -> None:
    """Who waits for a lock at one member has it when it is given back at another."""
    first, second, third = c.members
    name = b64("lock")
    leases = [m.call("lease/grant", TTL="300")["ID"] for m in c.members]
    key = first.call("lock/lock", name=name, lease=leases[0])["key"]
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        waiting = pool.submit(second.call, "lock/lock", name=name, lease=leases[1])
        until(lambda: len(third.range("lock/")) == 2, "nobody waits")
        assert not waiting.done()
        third.call("lock/unlock", key=key)
        third.call("lock/unlock", key=waiting.result()["key"])
    for lease in leases:
        third.call("lease/revoke", ID=lease)


def check_election_is_seen_at_all(c: Cluster) -> None:
    name = b64("election")
    for m in c.members:
        lease = m.call("lease/grant", TTL="300")["ID"]
        won = m.call("election/campaign", name=name, lease=lease, value=b64(m.name))["leader"]
        for reader in c.members:
            equal(b64(m.name), reader.call("election/leader", name=name)["kv"]["value"])
        m.call("election/resign", leader=won)
        m.call("lease/revoke", ID=lease)
    assert "no leader" in error_of(c.members[0], "election/leader", name=name)


def error_of(m: Member, path: str, **body: Any) -> str:
    """That says itself "no leader", which is no reason to ask again."""
    try:
        return str(m.ask(path, **body))
    except Refused as e:
        return str(e)


def check_a_compacted_read_beside_a_write(c: Cluster) -> None:
    """Ours refuse it before it gets into the log: there, only the member that is asked looks at
    what it reads, if it is a real one, and the members would differ."""
    for m in [m for m in c.members if m.kind == "ours"]:
        m.put("read", "old")
        then = m.revision()
        m.put("read", "new")
        m.call("kv/compaction", revision=str(then + 1))
        write = {"request_put": {"key": b64("read"), "value": b64("written")}}
        read = {"request_range": {"key": b64("read"), "revision": str(then)}}
        ahead = {"request_range": {"key": b64("read"), "revision": str(then + 1000000)}}
        for ops in ([write, read], [{"request_txn": {"success": [write, read]}}], [write, ahead]):
            assert "required revision" in m.refuses("kv/txn", success=ops)
            equal({"new"}, {reader.get("read") for reader in c.members})
        m.call("kv/txn", success=[write], failure=[read])
        equal({"written"}, {reader.get("read") for reader in c.members})
