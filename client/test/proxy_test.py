#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""bin/etcdctl behind a proxy that ends streams: only the server's own word ends a watch, a lock or
a mirror.

    BIN_DIR=build/bin client/test/proxy_test.py [-v] [PART]
"""

import os
import sys
import tempfile
import time

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import beside
import testlib
from proxy import (
    CANCEL,
    INTERNAL_ERROR,
    NO_ERROR,
    REFUSED_STREAM,
    Proxy,
    end_of_data,
    goaway,
    page,
    reset,
    trailer,
)

# What proxies say in the server's place. The pauses between them grow to a second, so these are not
# all.
WORDS = {
    **{
        "reset, %d" % code: reset(code)
        for code in (NO_ERROR, INTERNAL_ERROR, REFUSED_STREAM, CANCEL)
    },
    **{"status %d" % code: trailer(code, "upstream timed out") for code in (0, 2, 4, 7, 14)},
    "no status": end_of_data,
}


def start(proxy, *args, **more):
    return beside.Started(beside.BIN, [*beside.NO_HURRY, "--endpoints=" + proxy.ep, *args], **more)


class Behind:
    """A server of ours with a proxy; a context manager."""

    def __init__(self):
        self.server = beside.Etcd()
        self.server.wait()
        self.proxy = Proxy(self.server.port)

    def ctl(self, *args):
        """Past the proxy."""
        code, out, err = beside.run(
            beside.BIN, [*beside.NO_HURRY, "--endpoints=" + self.server.ep, *args]
        )
        assert code == 0, err
        return out.decode()

    def streams(self, n):
        """Waits until so many are open."""
        testlib.until(lambda: self.proxy.open() == n, "%d streams are not open" % n)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.proxy.__exit__()
        self.server.stop()


def words():
    """Each event is shown once, whatever ended the stream before it, or while it was there."""
    with Behind() as b:
        watch = start(b.proxy, "watch", "a")
        b.streams(1)
        b.ctl("put", "a", "first")
        watch.says(3)  # so it knows from where to go on
        expected = b"PUT\na\nfirst\n"
        for name, word in WORDS.items():
            b.streams(1)
            b.proxy.end(word)
            b.ctl("put", "a", name)
            expected += b"PUT\na\n%s\n" % name.encode()
            watch.says(expected.count(b"\n"))
            if watch.proc.poll() is not None:
                break
        watch.proc.terminate()
        got = watch.result()
        beside.check("events after each word", got[1] == expected and beside.sound(got), repr(got))


def outages():
    """No stream can be had for a while, and then neither a connection."""
    with Behind() as b:
        watch = start(b.proxy, "watch", "--prefix", "a")
        typed = start(b.proxy, "watch", "-i", typed=True)
        typed.proc.stdin.write(b"watch a1\nwatch a2\n")
        typed.proc.stdin.flush()
        b.streams(2)
        typed.asks()
        for key, lines in (("a1", 3), ("a2", 6)):
            b.ctl("put", key, "1")
            for w in (watch, typed):
                w.says(lines)  # so it knows from where to go on
        asked = b.proxy.streams
        b.proxy.refusal = page(503)
        for word in (reset(CANCEL), goaway):
            b.proxy.end(word)
        b.ctl("put", "a1", "2")
        testlib.until(lambda: b.proxy.streams > asked + 2)
        b.proxy.refusal = None
        b.streams(2)
        b.server.restart()
        b.ctl("put", "a2", "3")
        for w in (watch, typed):
            w.says(12)
            w.proc.terminate()
            got = w.result()
            events = got[1].split(b"PUT\n")[1:]
            want = [b"a1\n1\n", b"a2\n1\n", b"a1\n2\n", b"a2\n3\n"]
            if w is typed:  # has a watch for each key, and only what one of them sees has an order
                events, want = (
                    sorted(some, key=lambda event: event[:2]) for some in (events, want)
                )
            beside.check("events after outages", events == want, repr(got))


def turns():
    """Waiting for a lock or an election outlives its streams, and the command runs once."""
    with Behind() as b:
        holder = beside.Started(
            beside.BIN, [*beside.NO_HURRY, "--endpoints=" + b.server.ep, "lock", "--ttl=600", "l"]
        )
        holder.says(2)
        waiter = start(b.proxy, "lock", "--ttl=600", "l", "--", "echo", "my turn")
        b.streams(2)  # its lease has one, too
        first = start(b.proxy, "elect", "e", "first")
        first.says(2)
        listener = start(b.proxy, "elect", "-l", "e")
        second = start(b.proxy, "elect", "e", "second")
        b.streams(7)
        for word in (reset(CANCEL), trailer(4, "upstream timed out"), end_of_data):
            asked = b.proxy.streams
            b.proxy.end(word)
            testlib.until(lambda: b.proxy.streams >= asked + 7)
            b.streams(7)
        for p in (holder, first):
            p.proc.terminate()
            p.result()
        got = waiter.result()
        beside.check("the command runs once", got[:2] == (0, b"my turn\n"), repr(got))
        for p in (second, listener):
            p.says(2 if p is second else 4)
            p.proc.terminate()
            got = p.result()
            beside.check("elected", got[0] == 0 and got[1].endswith(b"\nsecond\n"), repr(got))


def leases():
    """A lease is kept alive over one stream after the other."""
    with Behind() as b:
        lease = b.ctl("lease", "grant", "600").split()[1]
        keepalive = start(b.proxy, "lease", "keep-alive", lease)
        for times in range(1, 4):
            b.streams(1)
            keepalive.says(times)
            b.proxy.end(reset(CANCEL))
        keepalive.says(4)
        keepalive.proc.terminate()
        got = keepalive.result()
        beside.check("kept alive", got[1].count(b"keepalived with TTL(600)\n") >= 4, repr(got))


def mirrors():
    """Both the source and the destination of a mirror stand behind proxies."""
    with Behind() as source, Behind() as to:
        mirror = start(source.proxy, "make-mirror", to.proxy.ep)
        wanted = ""
        for i, word in enumerate((reset(CANCEL), trailer(2, "oops"), end_of_data)):
            source.streams(1)
            source.proxy.end(word)
            to.proxy.refusal = page(502)
            source.ctl("put", "k%d" % i, "v")
            asked = to.proxy.streams
            testlib.until(lambda: to.proxy.streams > asked)
            to.proxy.refusal = None
            wanted += "k%d\nv\n" % i
            testlib.until(lambda: to.ctl("get", "k", "--prefix") == wanted)
        beside.check("mirrored", mirror.proc.poll() is None)
        mirror.proc.terminate()
        mirror.result()


def snapshots():
    """A snapshot is asked for again while nothing of it has come."""
    with Behind() as b, tempfile.TemporaryDirectory() as d:
        b.ctl("put", "a", "b")
        b.proxy.refusal = page(503)
        save = start(b.proxy, "snapshot", "save", d + "/saved")
        testlib.until(lambda: b.proxy.streams >= 2)
        b.proxy.refusal = None
        got = save.result()
        beside.check("saved", got[0] == 0 and os.listdir(d) == ["saved"], repr(got))
        b.proxy.refusal = page(503)
        got = start(b.proxy, "snapshot", "save", d + "/none").result()
        beside.check(
            "given up",
            got[0] == 5 and b"status: 503" in got[2] and os.listdir(d) == ["saved"],
            repr(got),
        )


def backoff():
    """Where no stream can be had, it asks less and less often, and says so once."""
    with Behind() as b:
        b.proxy.refusal = page(503)
        began = time.monotonic()
        watch = start(b.proxy, "watch", "a")
        testlib.until(lambda: b.proxy.streams >= 8)
        took = time.monotonic() - began
        testlib.until(lambda: watch.printed(2))
        watch.proc.terminate()
        got = watch.result()
        beside.check("pauses", took > 2.5, "8 streams in %.2f s" % took)
        beside.check("says so", got[2].count(b"\n") == 1 and b"status: 503" in got[2], repr(got))


def last_words():
    """What the server itself says, or would say again, is the end."""
    with Behind() as b:
        for name, refusal in (("no such service", page(404)), ("no access", page(403))):
            b.proxy.refusal = refusal
            got = start(b.proxy, "watch", "a").result()
            beside.check(
                name, got[0] == 5 and b"watch was canceled (rpc error" in got[2], repr(got)
            )
        b.proxy.refusal = None
        watch = start(b.proxy, "watch", "a")
        b.streams(1)
        b.proxy.end(trailer(7, "etcdserver: permission denied"))
        got = watch.result()
        beside.check(
            "the server's own word",
            got[0] == 5 and b"(etcdserver: permission denied)" in got[2],
            repr(got),
        )
        watch = start(b.proxy, "--max-recv-bytes=1000", "watch", "a")
        b.streams(1)
        b.ctl("put", "a", "x" * 2000)
        got = watch.result()
        beside.check("too large an event", got[0] == 5 and b"larger than max" in got[2], repr(got))


if __name__ == "__main__":
    beside.main(
        (words, outages, turns, leases, mirrors, snapshots, backoff, last_words), pair=False
    )
