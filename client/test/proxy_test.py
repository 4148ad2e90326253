# SPDX-License-Identifier: Apache-2.0
"""bin/etcdctl behind a proxy that ends streams. Only an error from the server itself ends a watch,
a lock or a mirror.

    python3 -B -m client.test.proxy_test [-v] [PART]
"""

import os
import tempfile
import time

from client.test import beside
from client.test.proxy import (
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
from server.test import testlib

RESET_CODES = (NO_ERROR, INTERNAL_ERROR, REFUSED_STREAM, CANCEL)
# Ways in which proxies end a stream. This is a sample, since etcdctl's backoff grows to a second.
ENDINGS = {
    **{f"reset, {code}": reset(code) for code in RESET_CODES},
    **{f"status {code}": trailer(code, "upstream timed out") for code in (0, 2, 4, 7, 14)},
    "no status": end_of_data,
}


def start(target, *args, **more):
    """Starts etcdctl against a proxy or a server."""
    return beside.Started(beside.BIN, [*beside.NO_HURRY, "--endpoints=" + target.ep, *args], **more)


class ProxiedServer:
    """A server of ours with a proxy; a context manager."""

    def __init__(self):
        self.server = beside.Etcd()
        self.server.wait()
        self.proxy = Proxy(self.server.port)

    def ctl(self, *args):
        """Runs etcdctl directly against the server."""
        flags = [*beside.NO_HURRY, "--endpoints=" + self.server.ep]
        code, out, err = beside.run(beside.BIN, [*flags, *args])
        assert code == 0, err
        return out.decode()

    def streams(self, n):
        """Waits until n streams are open."""
        testlib.until(lambda: self.proxy.open() == n, f"{n} streams are not open")

    def await_attempts(self, n):
        """Waits until clients have tried to open n streams in all."""
        testlib.until(lambda: self.proxy.streams >= n)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.proxy.__exit__()
        self.server.stop()


def words():
    """Each event is shown once, however the stream before it ended."""
    with ProxiedServer() as proxied:
        watch = start(proxied.proxy, "watch", "a")
        proxied.streams(1)
        proxied.ctl("put", "a", "first")
        watch.says(3)  # now it has a revision to resume from

        expected = b"PUT\na\nfirst\n"
        for name, ending in ENDINGS.items():
            proxied.streams(1)
            proxied.proxy.end(ending)
            proxied.ctl("put", "a", name)
            expected += b"PUT\na\n%s\n" % name.encode()
            watch.says(expected.count(b"\n"))
            if watch.proc.poll() is not None:
                break

        watch.proc.terminate()
        got = watch.result()
        beside.check("events after each word", got[1] == expected and beside.sound(got), repr(got))


def sorted_by_key(events):
    return sorted(events, key=lambda event: event[:2])


def outages():
    """First the proxy refuses streams for a while, and then the server restarts."""
    with ProxiedServer() as proxied:
        watch = start(proxied.proxy, "watch", "--prefix", "a")
        typed = start(proxied.proxy, "watch", "-i", typed=True)
        typed.proc.stdin.write(b"watch a1\nwatch a2\n")
        typed.proc.stdin.flush()
        proxied.streams(2)
        typed.asks()
        for key, lines in (("a1", 3), ("a2", 6)):
            proxied.ctl("put", key, "1")
            for w in (watch, typed):
                w.says(lines)  # now it has a revision to resume from

        asked = proxied.proxy.streams
        proxied.proxy.refusal = page(503)
        for ending in (reset(CANCEL), goaway):
            proxied.proxy.end(ending)
        proxied.ctl("put", "a1", "2")
        proxied.await_attempts(asked + 3)
        proxied.proxy.refusal = None
        proxied.streams(2)

        proxied.server.restart()
        proxied.ctl("put", "a2", "3")

        for w in (watch, typed):
            w.says(12)
            w.proc.terminate()
            got = w.result()
            events = got[1].split(b"PUT\n")[1:]
            want = [b"a1\n1\n", b"a2\n1\n", b"a1\n2\n", b"a2\n3\n"]
            if w is typed:  # it has a watch for each key, so only the events of one key are ordered
                events = sorted_by_key(events)
                want = sorted_by_key(want)
            beside.check("events after outages", events == want, repr(got))


def turns():
    """Waiting for a lock or an election outlives its streams, and the command runs once."""
    with ProxiedServer() as proxied:
        holder = start(proxied.server, "lock", "--ttl=600", "l")
        holder.says(2)
        waiter = start(proxied.proxy, "lock", "--ttl=600", "l", "--", "echo", "my turn")
        proxied.streams(2)  # its watch and its lease
        first = start(proxied.proxy, "elect", "e", "first")
        first.says(2)
        listener = start(proxied.proxy, "elect", "-l", "e")
        second = start(proxied.proxy, "elect", "e", "second")
        proxied.streams(8)  # the same two for each of the four

        for ending in (reset(CANCEL), trailer(4, "upstream timed out"), end_of_data):
            asked = proxied.proxy.streams
            proxied.proxy.end(ending)
            proxied.await_attempts(asked + 8)
            proxied.streams(8)

        for p in (holder, first):
            p.proc.terminate()
            p.result()
        got = waiter.result()
        beside.check("the command runs once", got[:2] == (0, b"my turn\n"), repr(got))
        for p, lines in ((second, 2), (listener, 4)):
            p.says(lines)
            p.proc.terminate()
            got = p.result()
            beside.check("elected", got[0] == 0 and got[1].endswith(b"\nsecond\n"), repr(got))


def leases():
    """A lease is kept alive over one stream after the other."""
    with ProxiedServer() as proxied:
        lease = proxied.ctl("lease", "grant", "600").split()[1]
        keepalive = start(proxied.proxy, "lease", "keep-alive", lease)
        for times in range(1, 4):
            proxied.streams(1)
            keepalive.says(times)
            proxied.proxy.end(reset(CANCEL))
        keepalive.says(4)
        keepalive.proc.terminate()
        got = keepalive.result()
        beside.check("kept alive", got[1].count(b"keepalived with TTL(600)\n") >= 4, repr(got))


def mirrors():
    """Both the source and the destination of a mirror are behind proxies."""
    with ProxiedServer() as source, ProxiedServer() as to:
        mirror = start(source.proxy, "make-mirror", to.proxy.ep)
        wanted = ""

        def is_mirrored():
            return to.ctl("get", "k", "--prefix") == wanted

        for i, ending in enumerate((reset(CANCEL), trailer(2, "oops"), end_of_data)):
            source.streams(1)
            source.proxy.end(ending)
            to.proxy.refusal = page(502)
            source.ctl("put", f"k{i}", "v")
            to.await_attempts(to.proxy.streams + 1)
            to.proxy.refusal = None
            wanted += f"k{i}\nv\n"
            testlib.until(is_mirrored)

        beside.check("mirrored", mirror.proc.poll() is None)
        mirror.proc.terminate()
        mirror.result()


def snapshots():
    """etcdctl retries a snapshot as long as it has received none of it."""
    with ProxiedServer() as proxied, tempfile.TemporaryDirectory() as d:
        proxied.ctl("put", "a", "b")
        proxied.proxy.refusal = page(503)
        save = start(proxied.proxy, "snapshot", "save", d + "/saved")
        proxied.await_attempts(2)
        proxied.proxy.refusal = None
        got = save.result()
        beside.check("saved", got[0] == 0 and os.listdir(d) == ["saved"], repr(got))

        proxied.proxy.refusal = page(503)
        got = start(proxied.proxy, "snapshot", "save", d + "/none").result()
        gave_up = got[0] == 5 and b"status: 503" in got[2]
        beside.check("given up", gave_up and os.listdir(d) == ["saved"], repr(got))


def backoff():
    """If all streams are refused, etcdctl retries less and less often, and warns once."""
    with ProxiedServer() as proxied:
        proxied.proxy.refusal = page(503)
        began = time.monotonic()
        watch = start(proxied.proxy, "watch", "a")
        proxied.await_attempts(8)
        took = time.monotonic() - began
        testlib.until(lambda: watch.printed(2))
        watch.proc.terminate()
        got = watch.result()
        beside.check("pauses", took > 2.5, f"8 streams in {took:.2f} s")
        beside.check("says so", got[2].count(b"\n") == 1 and b"status: 503" in got[2], repr(got))


def check_fails(name, program, error):
    got = program.result()
    beside.check(name, got[0] == 5 and error in got[2], repr(got))


def last_words():
    """A watch ends on an error from the server itself, or on one that a retry would repeat."""
    with ProxiedServer() as proxied:
        for name, refusal in (("no such service", page(404)), ("no access", page(403))):
            proxied.proxy.refusal = refusal
            check_fails(name, start(proxied.proxy, "watch", "a"), b"watch was canceled (rpc error")

        proxied.proxy.refusal = None
        watch = start(proxied.proxy, "watch", "a")
        proxied.streams(1)
        proxied.proxy.end(trailer(7, "etcdserver: permission denied"))
        check_fails("the server's own word", watch, b"(etcdserver: permission denied)")

        watch = start(proxied.proxy, "--max-recv-bytes=1000", "watch", "a")
        proxied.streams(1)
        proxied.ctl("put", "a", "x" * 2000)
        check_fails("too large an event", watch, b"larger than max")


if __name__ == "__main__":
    parts = (words, outages, turns, leases, mirrors, snapshots, backoff, last_words)
    beside.main(parts, pair=False)
