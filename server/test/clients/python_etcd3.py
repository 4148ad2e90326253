# SPDX-License-Identifier: Apache-2.0
"""What python3-etcd3 sees of a server: a line for each thing looked at, its name, a
tab, and JSON. clients_test.py compares what this writes of two servers.

    /usr/bin/python3 python_etcd3.py PORT"""

import json
import os
import queue
import sys
import tempfile
import threading
import time

import etcd3
import grpc
from etcd3 import etcdrpc, exceptions
from etcd3.client import KVMetadata
from etcd3.events import Event
from etcd3.transactions import Create, Mod, Txn, Value, Version

PORT = int(sys.argv[1])
BAD = {}


def plain(v):
    if isinstance(v, bytes):
        return v.decode("latin-1")
    if isinstance(v, (list, tuple)):
        return [plain(x) for x in v]
    if isinstance(v, KVMetadata):
        return ["meta", v.create_revision, v.mod_revision, v.version, v.lease_id, v.response_header.revision]
    if isinstance(v, Event):
        return [type(v).__name__, plain(v.key), plain(v.value), v.mod_revision, v.version, plain(v.prev_value)]
    if type(v).__name__.startswith("Repeated"):
        return [plain(x) for x in v]
    if hasattr(v, "DESCRIPTOR"):
        return "<%s>" % type(v).__name__
    return v


def check(name, value, want=BAD):
    value = plain(value)
    if want is not BAD and value != plain(want):
        value = ["WRONG", value]
    print("%s\t%s" % (name, json.dumps(value, sort_keys=True)), flush=True)


def refused(name, fn, *args, **kwargs):
    """How a call fails: its status and text; or the exception that the package makes of it."""
    try:
        check(name, ["NOT REFUSED", fn(*args, **kwargs)])
    except grpc.RpcError as e:
        check(name, [e.code().name, e.details()])
    except Exception as e:  # pylint: disable=broad-except
        check(name, [type(e).__name__, str(e)])


c = etcd3.client(port=PORT, timeout=20)


def keys_and_values():
    check("get of nothing", c.get("a"), (None, None))
    c.put("a", "1")
    check("put, get", c.get("a"))
    check("put with what was", c.put("a", "2", prev_kv=True).prev_kv.value, b"1")
    check("put without", c.put("a", "3").HasField("prev_kv"), False)
    check("get again", c.get("a"))
    check("serializable", c.get("a", serializable=True))
    check("put if not exists", c.put_if_not_exists("a", "x"), False)
    check("put if not exists, new", c.put_if_not_exists("b", "x"), True)
    check("replace", c.replace("b", "x", "y"), True)
    check("replace of another", c.replace("b", "x", "z"), False)
    check("after replace", c.get("b"))
    check("delete", c.delete("b"), True)
    check("delete of nothing", c.delete("b"), False)
    r = c.delete("a", prev_kv=True, return_response=True)
    check("delete with what was", [r.deleted, [kv.value for kv in r.prev_kvs], r.header.revision])
    for i in range(25):
        c.put("/k/%02d" % i, "v%d" % (i * 7 % 25))
    for key, value in (("empty value", ""), (b"\xff\xfe\0", b"\0\xff" * 10), ("uml\u00e4ut/\u2603", "\U0001f600"), ("big", "x" * 1000000)):
        c.put(key, value)
        check("value of %r" % key[:20], c.get(key)[0] == (value if isinstance(value, bytes) else value.encode()), True)
    check("get_prefix", list(c.get_prefix("/k/")))
    check("get_prefix, nothing", list(c.get_prefix("/none/")), [])
    check("keys only", [(v, m.key) for v, m in c.get_prefix("/k/", keys_only=True)])
    for order in ("ascend", "descend"):
        for target in ("key", "version", "create", "mod", "value"):
            # not more than 12: equal ones stand in no order else
            check("sorted %s by %s" % (order, target),
                  [m.key for _, m in c.get_range("/k/03", "/k/12", sort_order=order, sort_target=target)])
    check("get_range", list(c.get_range("/k/05", "/k/09")))
    check("get_range, backwards", list(c.get_range("/k/09", "/k/05")), [])
    check("get_all", [m.key for _, m in c.get_all()])
    r = c.get_prefix_response("/k/")
    check("count", [r.count, r.more, len(r.kvs)])
    stub = etcdrpc.KVStub(c.channel)
    for limit in (0, 1, 5, 25, 26):
        r = stub.Range(etcdrpc.RangeRequest(key=b"/k/", range_end=b"/k0", limit=limit))
        check("limit %d" % limit, [r.count, r.more, [kv.key for kv in r.kvs]])
    r = stub.Range(etcdrpc.RangeRequest(key=b"/k/", range_end=b"/k0", count_only=True))
    check("count only", [r.count, r.more, len(r.kvs)], [25, False, 0])
    for rev in (2, 5, 10, 20):
        r = stub.Range(etcdrpc.RangeRequest(key=b"\0", range_end=b"\0", revision=rev))
        check("at revision %d" % rev, [(kv.key, kv.value, kv.mod_revision) for kv in r.kvs])
    for field in ("min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision"):
        r = stub.Range(etcdrpc.RangeRequest(key=b"/k/", range_end=b"/k0", **{field: 15}))
        check(field, [r.count, [kv.key for kv in r.kvs]])
    refused("future revision", stub.Range, etcdrpc.RangeRequest(key=b"a", revision=10000))
    refused("no key", stub.Range, etcdrpc.RangeRequest())
    refused("put without key", stub.Put, etcdrpc.PutRequest())
    refused("put, ignore_value of nothing", stub.Put, etcdrpc.PutRequest(key=b"nothing", ignore_value=True))
    refused("put, ignore_lease of nothing", stub.Put, etcdrpc.PutRequest(key=b"nothing", ignore_lease=True))
    refused("put, ignore_value and value", stub.Put, etcdrpc.PutRequest(key=b"big", ignore_value=True, value=b"1"))
    refused("put, ignore_lease and lease", stub.Put, etcdrpc.PutRequest(key=b"big", ignore_lease=True, lease=1))
    refused("put with a lease that is not", stub.Put, etcdrpc.PutRequest(key=b"big", lease=12345))
    refused("request too large", c.put, "large", "x" * 1600000)
    refused("message too large", c.put, "large", "x" * 3000000)
    c.delete("big")
    check("delete_prefix", c.delete_prefix("/k/2").deleted, 5)
    check("delete_prefix of nothing", c.delete_prefix("/k/2").deleted, 0)


def transactions():
    t = c.transactions
    c.put("t", "5")
    for i, (compare, name) in enumerate([
            (t.value("t") == "5", "value =="), (t.value("t") > "4", "value >"), (t.value("t") < "4", "value <"),
            (t.value("t") != "5", "value !="), (t.version("t") == 1, "version =="), (t.version("t") > 0, "version >"),
            (t.version("none") == 0, "version of nothing"), (t.create("t") > 0, "create >"), (t.create("none") == 0, "create of nothing"),
            (t.mod("t") < 5, "mod <"), (t.mod("t") != 1, "mod !="), (t.value("none") == "", "value of nothing"),
            (Value("/k/", "/k0") > "", "values of a range"), (Version("/k/", "/k0") == 1, "versions of a range"),
            (Mod("/k/", "/k0") > 20, "mods of a range"), (Create("/none/", "/none0") == 0, "creates of no range")]):
        check("txn, " + name, [c.transaction([compare], [t.put("s%d" % i, "yes")], [t.put("f%d" % i, "no")])[0], i])
    ok, out = c.transaction([t.value("t") == "5"], [t.put("t", "6", prev_kv=True), t.get("t"), t.delete("s0", prev_kv=True), t.get("s1")], [])
    check("txn answers", [ok, [plain(o) for o in out]])
    ok, out = c.transaction([], [t.get("t"), Txn([t.value("t") == "6"], [t.get("t")], [t.put("t", "bad")])], [])
    check("nested", [ok, len(out), plain(out[0])])
    check("neither", c.transaction([t.value("t") == "no"], [t.get("t")], []), (False, []))
    refused("duplicate key", c.transaction, [], [t.put("d", "1"), t.put("d", "2")], [])
    refused("put and delete", c.transaction, [], [t.put("d", "1"), t.delete("d")], [])
    refused("duplicate in nested", c.transaction, [], [t.put("d", "1"), Txn([], [t.put("d", "2")], [])], [])
    refused("too many operations", c.transaction, [], [t.get("d")] * 129, [])
    refused("too many compares", c.transaction, [t.version("d") == 0] * 129, [], [])
    check("as many as allowed", len(c.transaction([t.version("d") == 0] * 128, [t.get("d")] * 128, [])[1]), 128)
    check("same key in both branches", c.transaction([], [t.put("d", "1")], [t.put("d", "2")])[0], True)
    refused("empty key in txn", c.transaction, [], [t.put("", "1")], [])
    refused("empty key in compare", c.transaction, [t.value("") == "1"], [], [])
    check("empty txn", c.transaction([], [], []), (True, []))
    check("revision after", c.get("d"))


def leases():
    lease = c.lease(1000, lease_id=4711)
    check("lease", [lease.id, lease.ttl], [4711, 1000])
    c.put("l/1", "x", lease=lease)
    c.put("l/2", "x", lease)
    c.put("l/3", "x", lease=4711)
    check("key with lease", c.get("l/1"))
    check("granted", lease.granted_ttl, 1000)
    check("remaining", 990 < lease.remaining_ttl <= 1000, True)
    check("keys", sorted(lease.keys), [b"l/1", b"l/2", b"l/3"])
    check("refresh", [(r.ID, r.TTL) for r in lease.refresh()], [[4711, 1000]])
    check("refresh_lease of nothing", [(r.ID, r.TTL) for r in c.refresh_lease(99)], [[99, 0]])
    info = c.get_lease_info(4711)
    check("info", [info.ID, info.grantedTTL, sorted(info.keys)])
    info = c.get_lease_info(99)
    check("info of nothing", [info.ID, info.TTL, info.grantedTTL, list(info.keys)], [99, -1, 0, []])
    drawn = c.lease(500)
    check("drawn id", drawn.id > 0, True)
    c.put("l/3", "other", lease=drawn)
    check("keys after another lease", sorted(lease.keys), [b"l/1", b"l/2"])
    c.put("l/2", "none")
    check("keys after none", lease.keys, [b"l/1"])
    check("keys of the other", drawn.keys, [b"l/3"])
    refused("lease again", c.lease, 1000, 4711)
    refused("too long", c.lease, 9000000001)
    check("as long as allowed", c.lease(9000000000, lease_id=4712).ttl, 9000000000)
    check("short", c.lease(0, lease_id=4713).ttl)
    check("negative", c.lease(-5, lease_id=4714).ttl)
    check("leases", sorted(l.ID for l in c.leasestub.LeaseLeases(etcdrpc.LeaseLeasesRequest()).leases if l.ID in (4711, 4712)))
    lease.revoke()
    check("revoked", [c.get("l/1")[0], c.get("l/2")[0], c.get("l/3")[0]], [None, b"none", b"other"])
    refused("revoke again", lease.revoke)
    refused("put with it", c.put, "l/1", "x", lease=4711)
    t = c.transactions
    refused("put with it in a txn", c.transaction, [], [t.put("l/1", "x", lease=4711)], [])
    short = c.lease(2, lease_id=4715)
    c.put("l/short", "x", lease=short)
    seen = c.watch_once("l/short", timeout=20, prev_kv=True)
    check("expired", seen)
    check("gone", c.get("l/short")[0], None)
    check("remaining of what expired", c.get_lease_info(4715).TTL, -1)
    drawn.revoke()
    c.revoke_lease(4712)


def watches():
    got = queue.Queue()
    number = c.add_watch_callback("w/a", got.put)
    c.put("w/a", "1")
    c.put("w/a", "2")
    c.put("w/b", "other")
    c.delete("w/a")
    seen = []
    while len(seen) < 3:
        seen += got.get(timeout=20).events
    first = seen[0].mod_revision
    check("callback", seen)
    c.cancel_watch(number)
    c.put("w/a", "after cancel")
    time.sleep(0.1)
    check("nothing after cancel", got.qsize(), 0)
    events, cancel = c.watch("w/a", start_revision=first)
    seen = [next(events) for _ in range(4)]
    check("from the past", seen)
    cancel()
    events, cancel = c.watch_prefix("w/", start_revision=first, prev_kv=True)
    check("prefix, with what was", [next(events) for _ in range(5)])
    c.put("w/c", "live")
    check("prefix, live", next(events))
    t = c.transactions
    c.transaction([], [t.put("w/d", "1"), t.put("w/e", "2"), t.delete("w/c")], [])
    check("of a txn", [next(events) for _ in range(3)])
    c.delete_prefix("w/d")
    check("of a delete", next(events))
    cancel()
    for name in ("NOPUT", "NODELETE"):
        # the package cannot: it assigns the list of filters
        create = etcdrpc.WatchCreateRequest(key=b"w/", range_end=b"w0", start_revision=first,
                                            filters=[etcdrpc.WatchCreateRequest.FilterType.Value(name)])
        requests = queue.Queue()
        requests.put(etcdrpc.WatchRequest(create_request=create))
        stream = etcdrpc.WatchStub(c.channel).Watch(iter(requests.get, None))
        check(name + " created", next(stream).created, True)
        check(name, [(e.type, e.kv.key, e.kv.mod_revision) for e in next(stream).events])
        stream.cancel()
    threading.Timer(0.2, c.put, ("w/once", "x")).start()
    check("once", c.watch_once("w/once", timeout=20))
    threading.Timer(0.2, c.put, ("w/once/2", "x")).start()
    check("prefix once", c.watch_prefix_once("w/once", timeout=20))
    try:
        c.watch_once("w/never", timeout=0.2)
        check("timeout", "no timeout", "a timeout")
    except exceptions.WatchTimedOut:
        check("timeout", "timeout")
    many = [c.watch("w/m%d" % i) for i in range(50)]
    for i in range(50):
        c.put("w/m%d" % i, str(i))
    check("fifty watches", [next(events).value for events, _ in many], [str(i) for i in range(50)])
    for _, cancel in many:
        cancel()
    c.compact(c.get("w/m49")[1].mod_revision)
    try:
        events, cancel = c.watch("w/a", start_revision=first)
        check("compacted", next(events))
    except exceptions.RevisionCompactedError as e:
        check("compacted", e.compacted_revision)
    responses, cancel = c.watch_response("w/x", progress_notify=True)
    c.put("w/x", "1")
    check("response", next(responses).events)
    cancel()


def acquire(lock, timeout=20.0):
    """The package cannot wait with the tenacity that Debian has: it raises TypeError."""
    end = time.time() + timeout
    while time.time() < end:
        try:
            return lock.acquire(timeout=1)
        except TypeError:
            time.sleep(0.05)
    return False


def locks():
    lock = c.lock("lock", ttl=30)
    check("acquire", lock.acquire(timeout=5), True)
    check("is acquired", lock.is_acquired(), True)
    other = c.lock("lock", ttl=30)
    check("acquire what is taken", acquire(other, 0.3), False)
    check("refresh", [r.TTL for r in lock.refresh()], [30])
    check("key of the lock", [m.key for _, m in c.get_prefix("/locks/")])
    check("release", lock.release(), True)
    check("acquire after release", acquire(other), True)
    check("release what is not held", lock.release(), False)
    check("release other", other.release(), True)
    order = []

    def one(i):
        turn = c.lock("queue", ttl=30)
        acquire(turn)
        order.append(("in", i))
        order.append(("out", i))
        turn.release()
    threads = [threading.Thread(target=one, args=(i,)) for i in range(5)]
    for t in threads:
        t.start()
    for t in threads:
        t.join()
    check("one at a time", all(order[i][1] == order[i + 1][1] for i in range(0, 10, 2)), True)


def cluster():
    members = list(c.members)
    check("members", [[m.name, len(m.peer_urls), len(m.client_urls), m.id == c.status().leader.id] for m in members])
    s = c.status()
    check("status", [s.version, s.db_size > 0, s.raft_index > 0, s.raft_term > 1])
    refused("add the same peer", c.add_member, list(members[0].peer_urls))
    refused("add a bad URL", c.add_member, ["nonsense"])
    refused("add no URL", c.add_member, [])
    refused("remove another", c.remove_member, 12345)
    refused("update another", c.update_member, 12345, ["http://127.0.0.1:9"])
    urls = list(members[0].peer_urls)
    c.update_member(members[0].id, ["http://127.0.0.1:9"])
    check("updated", [list(m.peer_urls) for m in c.members], [["http://127.0.0.1:9"]])
    c.update_member(members[0].id, urls)
    check("updated back", [list(m.peer_urls) == urls for m in c.members], [True])
    check("alarms", list(c.list_alarms()), [])
    c.create_alarm()
    check("alarm", [a.alarm_type for a in c.list_alarms()])
    check("alarm of the member", [a.alarm_type for a in members[0].active_alarms])
    refused("put with an alarm", c.put, "a", "b")
    check("get with an alarm", c.get("t")[0], b"6")
    c.disarm_alarm()
    check("disarmed", list(c.list_alarms()), [])
    c.put("a", "b")
    c.defragment()
    check("after defragmentation", c.get("a")[0], b"b")
    check("hash", isinstance(c.hash(), int), True)
    # the hashes themselves have drawn ids of leases in them
    r = etcdrpc.MaintenanceStub(c.channel).HashKV(etcdrpc.HashKVRequest())
    check("hash of the keys", [r.hash > 0, r.compact_revision])
    with tempfile.TemporaryFile() as f:
        c.snapshot(f)
        size = f.seek(0, os.SEEK_END)
        check("snapshot", [size > 20000, size % 512], [True, 32])
        f.seek(16)
        check("its magic", f.read(4).hex(), "edda0ced")
    refused("compact the future", c.compact, 100000)
    rev = c.get("a")[1].mod_revision
    c.compact(rev, physical=True)
    refused("compact again", c.compact, rev)
    refused("range of what is compacted", etcdrpc.KVStub(c.channel).Range, etcdrpc.RangeRequest(key=b"a", revision=rev - 1))


def users():
    auth = etcdrpc.AuthStub(c.channel)
    refused("enable without root", auth.AuthEnable, etcdrpc.AuthEnableRequest())
    refused("authenticate without auth", auth.Authenticate, etcdrpc.AuthenticateRequest(name="root", password="r"))
    auth.UserAdd(etcdrpc.AuthUserAddRequest(name="root", password="r"))
    refused("user again", auth.UserAdd, etcdrpc.AuthUserAddRequest(name="root", password="r"))
    refused("no name", auth.UserAdd, etcdrpc.AuthUserAddRequest(name="", password="r"))
    auth.UserAdd(etcdrpc.AuthUserAddRequest(name="u", password="p"))
    refused("enable without role root", auth.AuthEnable, etcdrpc.AuthEnableRequest())
    auth.RoleAdd(etcdrpc.AuthRoleAddRequest(name="root"))
    auth.RoleAdd(etcdrpc.AuthRoleAddRequest(name="reader"))
    refused("role again", auth.RoleAdd, etcdrpc.AuthRoleAddRequest(name="reader"))
    perm = etcdrpc.AuthRoleGrantPermissionRequest(name="reader")
    perm.perm.permType, perm.perm.key, perm.perm.range_end = 0, b"r/", b"r0"
    auth.RoleGrantPermission(perm)
    perm.perm.permType, perm.perm.key, perm.perm.range_end = 2, b"rw/", b"rw0"
    auth.RoleGrantPermission(perm)
    perm.name = "none"
    refused("permission for no role", auth.RoleGrantPermission, perm)
    auth.UserGrantRole(etcdrpc.AuthUserGrantRoleRequest(user="root", role="root"))
    auth.UserGrantRole(etcdrpc.AuthUserGrantRoleRequest(user="u", role="reader"))
    refused("grant to nobody", auth.UserGrantRole, etcdrpc.AuthUserGrantRoleRequest(user="nobody", role="reader"))
    refused("grant no role", auth.UserGrantRole, etcdrpc.AuthUserGrantRoleRequest(user="u", role="none"))
    check("users", list(auth.UserList(etcdrpc.AuthUserListRequest()).users), ["root", "u"])
    check("roles", list(auth.RoleList(etcdrpc.AuthRoleListRequest()).roles), ["reader", "root"])
    check("user", list(auth.UserGet(etcdrpc.AuthUserGetRequest(name="u")).roles), ["reader"])
    check("role", [[p.permType, p.key, p.range_end] for p in auth.RoleGet(etcdrpc.AuthRoleGetRequest(role="reader")).perm])
    refused("no such user", auth.UserGet, etcdrpc.AuthUserGetRequest(name="nobody"))
    refused("no such role", auth.RoleGet, etcdrpc.AuthRoleGetRequest(role="none"))
    c.put("r/1", "readable")
    c.put("x", "secret")
    auth.AuthEnable(etcdrpc.AuthEnableRequest())
    refused("without a token", etcdrpc.KVStub(c.channel).Range, etcdrpc.RangeRequest(key=b"a"))
    refused("with a wrong token", etcdrpc.KVStub(c.channel).Range, etcdrpc.RangeRequest(key=b"a"), metadata=(("token", "nonsense.1"),))
    refused("wrong password", etcd3.client, port=PORT, user="u", password="wrong")
    refused("no such name", etcd3.client, port=PORT, user="nobody", password="wrong")
    u = etcd3.client(port=PORT, user="u", password="p", timeout=20)
    root = etcd3.client(port=PORT, user="root", password="r", timeout=20)
    meta = u.metadata
    kv = etcdrpc.KVStub(c.channel)

    def ask(name, method, request, metadata=None):
        try:
            r = method(request, metadata=metadata or meta)
            check(name, [[kv.value for kv in getattr(r, "kvs", [])], getattr(r, "deleted", None)])
        except grpc.RpcError as e:
            check(name, [e.code().name, e.details()])
    ask("reads what it may", kv.Range, etcdrpc.RangeRequest(key=b"r/1"))
    ask("reads its prefix", kv.Range, etcdrpc.RangeRequest(key=b"r/", range_end=b"r0"))
    ask("reads more", kv.Range, etcdrpc.RangeRequest(key=b"r/", range_end=b"r1"))
    ask("reads a secret", kv.Range, etcdrpc.RangeRequest(key=b"x"))
    ask("reads a secret, serializable", kv.Range, etcdrpc.RangeRequest(key=b"x", serializable=True))
    ask("writes what it reads", kv.Put, etcdrpc.PutRequest(key=b"r/1", value=b"no"))
    ask("writes what it may", kv.Put, etcdrpc.PutRequest(key=b"rw/1", value=b"yes"))
    ask("deletes what it may", kv.DeleteRange, etcdrpc.DeleteRangeRequest(key=b"rw/", range_end=b"rw0"))
    ask("deletes more", kv.DeleteRange, etcdrpc.DeleteRangeRequest(key=b"\0", range_end=b"\0"))
    txn = etcdrpc.TxnRequest(success=[etcdrpc.RequestOp(request_put=etcdrpc.PutRequest(key=b"rw/1", value=b"1")),
                                      etcdrpc.RequestOp(request_range=etcdrpc.RangeRequest(key=b"x"))])
    ask("txn with a secret", kv.Txn, txn)
    ask("txn without", kv.Txn, etcdrpc.TxnRequest(success=txn.success[:1]))
    ask("compacts", kv.Compact, etcdrpc.CompactionRequest(revision=3))
    ask("adds a user", auth.UserAdd, etcdrpc.AuthUserAddRequest(name="v", password="v"))
    ask("asks for itself", auth.UserGet, etcdrpc.AuthUserGetRequest(name="u"))
    ask("asks for another", auth.UserGet, etcdrpc.AuthUserGetRequest(name="root"))
    ask("asks for its role", auth.RoleGet, etcdrpc.AuthRoleGetRequest(role="reader"))
    ask("asks for another's role", auth.RoleGet, etcdrpc.AuthRoleGetRequest(role="root"))
    ask("lists users", auth.UserList, etcdrpc.AuthUserListRequest())
    ask("lists roles", auth.RoleList, etcdrpc.AuthRoleListRequest())
    ask("defragments", etcdrpc.MaintenanceStub(c.channel).Defragment, etcdrpc.DefragmentRequest())
    ask("root reads", kv.Range, etcdrpc.RangeRequest(key=b"x"), root.metadata)
    ask("root adds a user", auth.UserAdd, etcdrpc.AuthUserAddRequest(name="v", password="v"), root.metadata)
    ask("root deletes itself", auth.UserDelete, etcdrpc.AuthUserDeleteRequest(name="root"), root.metadata)
    ask("root revokes its role", auth.UserRevokeRole, etcdrpc.AuthUserRevokeRoleRequest(name="root", role="root"), root.metadata)
    ask("root deletes root", auth.RoleDelete, etcdrpc.AuthRoleDeleteRequest(role="root"), root.metadata)
    ask("revokes what is not granted", auth.UserRevokeRole, etcdrpc.AuthUserRevokeRoleRequest(name="v", role="reader"), root.metadata)
    ask("a new password", auth.UserChangePassword, etcdrpc.AuthUserChangePasswordRequest(name="u", password="new"), root.metadata)
    ask("the token after it", kv.Range, etcdrpc.RangeRequest(key=b"r/1"))
    refused("the old password", etcd3.client, port=PORT, user="u", password="p")
    meta = etcd3.client(port=PORT, user="u", password="new").metadata
    ask("the new password", kv.Range, etcdrpc.RangeRequest(key=b"r/1"))
    revoke = etcdrpc.AuthRoleRevokePermissionRequest(role="reader", key=b"r/", range_end=b"r0")
    ask("revoke a permission", auth.RoleRevokePermission, revoke, root.metadata)
    ask("revoke it again", auth.RoleRevokePermission, revoke, root.metadata)
    ask("reads no more", kv.Range, etcdrpc.RangeRequest(key=b"r/1"))
    ask("root disables auth", auth.AuthDisable, etcdrpc.AuthDisableRequest(), root.metadata)
    ask("reads without auth", kv.Range, etcdrpc.RangeRequest(key=b"x"), (("token", ""),))
    for name in ("root", "u", "v"):
        auth.UserDelete(etcdrpc.AuthUserDeleteRequest(name=name))
    check("no users", list(auth.UserList(etcdrpc.AuthUserListRequest()).users), [])


for part in (keys_and_values, transactions, leases, watches, locks, cluster, users):
    part()
print("end\t0", flush=True)
os._exit(0)  # not waiting for the package's threads
