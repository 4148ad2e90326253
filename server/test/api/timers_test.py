# SPDX-License-Identifier: Apache-2.0
# needs: simulation
"""A member's timers: leases and tokens expire, progress is reported, history is compacted, and a
jump of the wall clock disturbs none of them."""

import json
import time

from server.simulation import simulation
from server.test import simulated, testlib
from server.test.differential import protobuf
from server.test.faults import clock
from server.test.faults.api.grpc_api import GrpcConnection, GrpcWatchStream
from server.test.faults.api.json_api import decode
from server.test.h2 import field, message
from server.test.simulated_server import Server, error, ok, takes
from server.test.testlib import b64, equal

PUT = "/etcdserverpb.KV/Put"
LEASE = "/etcdserverpb.Lease/Lease"
DAY = 86400


def grant(s, lease, seconds, keys="", **more):
    ok(s.post("lease/grant", TTL=seconds, ID=lease, **more))
    for key in keys:
        ok(s.put(key, lease=lease, **more))


def leases(s):
    return [lease["ID"] for lease in ok(s.post("lease/leases")).get("leases", [])]


def watch(s, *requests):
    """Returns: a function that sends requests, and gives the next response as (watch ID, revision,
    keys of events)."""

    def receive(*more):
        for request in more:
            stream.send(request)
        result = stream.next()["result"]
        keys = "".join(decode(event["kv"]["key"]) for event in result.get("events", []))
        return int(result.get("watch_id", 0)), int(result["header"]["revision"]), keys

    stream = GrpcWatchStream(s.address, 60)
    for request in requests:
        stream.send({"create_request": request})
        assert stream.next()["result"]["created"]
    return receive


def expect_lifetime(s, key, seconds, **more):
    """The key exists for so many seconds more, give or take 30 ms."""
    time.sleep(seconds - 0.03)
    equal("", s.get(key, **more))
    time.sleep(0.06)
    equal(None, s.get(key, **more))


@simulated.test
def test_expiry_deletes_the_keys():
    """The keys are deleted in one revision, in key order."""
    s = Server()
    ok(s.put("other"))
    with takes(5):
        grant(s, 7, 5, "bca")
        receive = watch(s, {"key": b64("a"), "range_end": b64("z")})
        equal((0, 6, "abc"), receive())
    equal(None, s.get("a"))
    equal("", s.get("other"))
    equal([], leases(s))


@simulated.test
def test_a_keepalive_or_a_restart_gives_the_whole_time_again():
    s = Server()
    grant(s, 7, 5, "a")
    for _ in range(3):
        time.sleep(4.9)
        equal("5", ok(s.post("lease/keepalive", ID=7))["result"]["TTL"])
    expect_lifetime(s, "a", 5)

    grant(s, 7, 5, "a")
    for end in s.kill, s.stop:
        time.sleep(4)
        end()
        s.launch()
    # a new leader adds an election timeout; launch() has taken the rest
    expect_lifetime(s, "a", 5.95)

    s.restart()
    equal("5", ok(s.range("a"))["header"]["revision"])
    equal([], leases(s))


@simulated.test
def test_keepalive_waits_for_the_revocation():
    """An expired lease is not renewed, and its keys are gone when the client learns of that."""
    s = Server()
    grant(s, 8, 100)
    grant(s, 7, 2, "a")
    c = GrpcConnection(s.address, 60)
    c.connect()
    c.open(LEASE + "KeepAlive", None)
    c.send(field(1, 8), last=False)
    c.receive()

    s.pause()
    time.sleep(2.1)
    for lease in 7, 8:
        c.send(field(1, lease), last=False)
    s.faults.sync_delay_ns = 200_000_000
    s.pause(False)

    for want in ("7", None), ("8", "100"):
        answer = protobuf.decode("LeaseKeepAliveResponse", c.receive(), as_json=True)
        equal(want, (answer["ID"], answer.get("TTL")))
    equal(None, s.get("a", serializable=True))


def call_all_at_once(c, path, requests):
    calls = [c.open(path, message(request)) for request in requests]
    for call in calls:
        equal("0", c.wait(call).result[0])


@simulated.test
def test_many_leases_expire_at_once():
    """At most 500 are revoked each half second, while a client revokes some too. A key that has
    moved stays."""
    s = Server()
    c = s.grpc()
    many = range(1, 1201)
    grant(s, 5000, 1000)
    clock.restart()
    call_all_at_once(c, LEASE + "Grant", [field(1, 2) + field(2, n) for n in many])  # TTL, ID
    call_all_at_once(c, PUT, [field(1, f"k{n}") + field(3, n) for n in many])  # key, lease
    ok(s.put("k1", lease=5000))

    for second, least, most in (1.99, 1201, 1201), (2.49, 701, 1200), (2.99, 201, 700):
        clock.sleep_until(second * 1e6)
        assert least <= len(leases(s)) <= most, (second, len(leases(s)))
    for n in many[::10]:
        c.open(LEASE + "Revoke", message(field(1, n)))

    clock.sleep_until(3.6e6)
    for _ in range(2):
        equal(["5000"], leases(s))
        kvs = ok(s.range("k", range_end=b64("l")))["kvs"]
        equal(["5000"], [kv["lease"] for kv in kvs])
        s.restart()
    equal(0, s.stop())


@simulated.test
def test_a_lease_expires_while_it_waits_for_a_lock():
    s = Server()
    grant(s, 5, 100)
    ok(s.post("lock/lock", name=b64("n"), lease=5))
    with takes(3):
        grant(s, 6, 3)
        answer = s.post("lock/lock", name=b64("n"), lease=6)
        equal((500, "mutex: session is expired"), error(answer))
    equal(("", None), (s.get("n/5"), s.get("n/6")))


@simulated.test
def test_an_unused_token_expires():
    """A lease expires, too, although the server has no permission to delete its keys."""
    s = Server("--bcrypt-cost=4", "--auth-token-ttl=10")
    ok(s.post("auth/user/add", name="root", password="x"))
    ok(s.post("auth/user/grant", user="root", role="root"))
    ok(s.post("auth/enable"))
    token = {"Authorization": ok(s.post("auth/authenticate", name="root", password="x"))["token"]}

    grant(s, 5, 5, "a", headers=token)
    expect_lifetime(s, "a", 5, headers=token)
    for seconds, answer in (
        (9.99, (200, None)),
        (9.99, (200, None)),
        (10.01, (401, "etcdserver: invalid auth token")),
    ):
        time.sleep(seconds)
        equal(answer, error(s.range("a", headers=token)))


@simulated.test
def test_progress_notify():
    """Only a watch that asks for them gets notices, and only after an interval without events. As
    in etcd, the server adds up to a tenth to the interval."""
    s = Server("--experimental-watch-progress-notify-interval=2s")
    with takes(2, 2.21):
        receive = watch(s, {"key": b64("a"), "progress_notify": True}, {"key": b64("b")})
        ok(s.put("b"))
        equal([(1, 2, "b"), (0, 2, "")], [receive(), receive()])
    with takes(2, 2.21):
        equal((0, 2, ""), receive())
    with takes(4, 4.41):
        ok(s.put("a"))
        equal([(0, 3, "a"), (0, 3, "")], [receive(), receive()])


@simulated.test
def test_no_progress_before_the_beginning():
    """A client would resume from the notice's revision, and get events that it did not ask for."""
    s = Server("--experimental-watch-progress-notify-interval=2s")
    receive = watch(
        s,
        {"key": b64("a"), "start_revision": 5, "progress_notify": True},
        {"key": b64("b"), "progress_notify": True},
    )
    equal([(1, 1, "")] * 2, [receive(), receive()])
    equal((1, 1, ""), receive({"progress_request": {}}))

    for _ in range(4):
        ok(s.put("c"))
    equal({(0, 5, ""), (1, 5, "")}, {receive(), receive()})
    with takes(0):
        equal((-1, 5, ""), receive({"progress_request": {}}))


@simulated.test
def test_physical_compaction_frees_space():
    s = Server()
    for _ in range(50):
        ok(s.put("a", "x" * 10000))
    time.sleep(11)  # until the database has committed them
    before = int(s.state()["dbSizeInUse"])
    ok(s.post("kv/compaction", revision=51, physical=True))
    assert before > 400_000 > int(s.state()["dbSizeInUse"])


@simulated.test
def test_periodic_compaction():
    """Revision 11 is the latest at second 10. The first compaction, at that second, has nothing to
    remove."""

    def oldest():
        return next(n for n in range(1, 30) if "compacted" not in str(s.range("a", revision=n)))

    s = Server("--auto-compaction-retention=10s")
    seen = []
    for second in range(25):
        clock.sleep_until((second + 0.5) * 1e6)
        ok(s.put("a"))
        seen.append(oldest())
    equal([1] * 21 + [11] * 4, seen)

    s.stop()
    s.launch()
    equal(seen[-1], oldest())


@simulated.test
def test_the_wall_clock_jumps():
    """By days and by years, and back across a restart."""

    def year():
        last_line = json.loads(s.log_text().splitlines()[-1])
        return int(last_line["ts"][:4])

    s = Server()
    c = s.grpc()
    grant(s, 1, 1000, "l")
    clock.restart()
    grant(s, 2, 10, "s")
    for n, days in enumerate((2, -3, 3650, -7300, 0)):
        s.faults.wall_offset_ns = days * DAY * 10**9
        time.sleep(1)
        ok(s.put("a"))
        equal("0", c.call(PUT, field(1, "b"), extra=[("grpc-timeout", "1S")]).result[0])
        equal(str(998 - n), ok(s.post("lease/timetolive", ID=1))["TTL"])
    expect_lifetime(s, "s", 10 - clock.now() / 1e6)

    before = year()
    s.faults.wall_offset_ns = -400 * DAY * 10**9
    s.restart()
    assert year() < before
    equal("5", ok(s.range("a"))["kvs"][0]["version"])
    equal("", s.get("l"))


if __name__ == "__main__":
    simulation.preload()
    testlib.main(globals())
