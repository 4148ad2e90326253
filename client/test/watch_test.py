#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""bin/etcdctl beside the real one: watch, on the command line and interactively,
and across a restart of the server.

    BIN_DIR=build/bin client/test/watch_test.py [-v] [PART]
"""
import contextlib
import os
import re
import signal
import subprocess
import sys
import time
import urllib.request

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import beside
import records
import testlib


def ctl(server, *args):
    return beside.run(beside.REAL_CTL, beside.NO_HURRY + ["--endpoints=" + server.ep] + list(args))[1]


class Watch:
    """The same watch by both programs, or, by lines that are typed, so many of them."""

    def __init__(self, p, args, env=None, lines="", watches=1):
        self.p, self.lines, self.watches = p, lines, watches
        self.name = "watch %s %s %s" % (" ".join(args), env or "", lines)
        self.started = []
        for binary, server in p.sides:
            s = beside.Started(binary, beside.NO_HURRY + ["--endpoints=" + server.ep, "watch"] + args, env=env, typed=bool(lines))
            if lines:
                s.proc.stdin.write(lines.encode())
                s.proc.stdin.flush()
            self.started.append(s)

    def end(self):
        """Ends both, by a signal or at the end of the lines, and compares."""
        for s in self.started:
            if self.lines:
                s.proc.stdin.close()
            elif s.proc.poll() is None:
                s.proc.send_signal(signal.SIGINT)
        results = [s.result() for s in self.started]
        if self.watches > 1: # which may tell what they see in any order
            results = [(code, b"\n".join(sorted(out.split(b"\n"))), err) for code, out, err in results]
        beside.compare(self.name, *results, ports=self.p.ports)

    def told(self):
        """Whether as much has been said as is on record, or all have ended. A watch that ends by itself
        must have ended, because the signal could still hit it after its last line."""
        code, out, err = beside.RECORDS.known.get("%s: %s" % (beside.running, self.name), (-signal.SIGINT, "", ""))
        if self.lines: # the last error comes at their end
            err = "".join(err.splitlines(keepends=True)[:-1])
        asked = self.started[-1:] if beside.RECORDS.asks != records.VERSION else self.started
        if not self.lines and code != -signal.SIGINT:
            return all(s.proc.poll() is not None for s in asked)
        return all(s.proc.poll() is not None or all(
            len(records.plain(beside.normalize(s.printed(stream), ports, False))) >= len(known)
            for stream, known in ((1, out), (2, err))) for s, ports in zip(asked, self.p.ports[-len(asked):]))


def watchers(server):
    """How many watches the server has."""
    with urllib.request.urlopen(server.url + "/metrics", timeout=beside.PATIENCE) as r:
        return int(re.search(rb"etcd_debugging_mvcc_watcher_total (\d+)", r.read()).group(1))


def begun(p, watches):
    """Waits until each program has its watches, or has ended."""
    for w in watches:
        for s in w.started:
            if w.lines:
                s.asks()
            if "--prefix w\nprogress" in w.lines:
                s.says(1) # which revision it tells depends on when
    for i, server in enumerate(p.servers):
        testlib.until(lambda i=i, server=server: watchers(server) == sum(
            w.watches for w in watches if w.started[i].proc.poll() is None), "watches do not begin")


def batch(p, watches, change=True):
    """Watches, all at the same time, and what changes meanwhile."""
    begun(p, watches)
    if change:
        for server in p.servers:
            for c in (("put", "wa", "1"), ("put", "wb", "x y"), ("put", "wa", "2"), ("del", "wa")):
                ctl(server, *c)
    with contextlib.suppress(AssertionError): # it will be seen what differs
        testlib.until(lambda: all(w.told() for w in watches))
    if beside.RECORDS.asks:
        time.sleep(3) # for what is not on record yet
    for w in watches:
        w.end()


def on_the_command_line(p):
    def watch(args, env=None):
        return Watch(p, args, env)
    rows = [watch(["-w", w, "--prefix", "w", "--prev-kv"])
            for w in ("simple", "json", "fields", "protobuf", "table")]
    rows += [watch(args) for args in (
        ["wa", "wc"], ["wa", "--hex"], ["wa", "--", "sh", "-c", "env | grep ETCD_WATCH | sort"],
        ["wa", "--", "sh", "-c", "exit 3"], ["wa", "--", "no-such-program"], ["--prefix", ""],
        ["wa", "--rev", "2", "wc", "--", "echo", "x"])]
    batch(p, rows)
    rows = [watch(args, env) for args, env in (
        (["wa"], {"ETCDCTL_WATCH_KEY": ""}), ([], {"ETCDCTL_WATCH_KEY": "wa"}),
        (["--", "echo", "hi"], {"ETCDCTL_WATCH_KEY": "wa", "ETCDCTL_WATCH_RANGE_END": "wz"}),
        ([], {}), (["a", "--"], {}), (["--prefix", "a", "b"], {}), ([], {"ETCDCTL_WATCH_RANGE_END": "x"}),
        (["f"], {"ETCDCTL_WATCH_KEY": "a"}), (["f", "--", "echo"], {"ETCDCTL_WATCH_KEY": "a"}),
        (["--bogus"], {}))]
    batch(p, rows)


def by_lines(p):
    batch(p, [Watch(p, ["-i"], lines=lines, watches=watches) for lines, watches in (
        ("watch wa\nwatch wb\n", 2), ("bogus\n\nwatch\n", 0), ("watch --bogus\n", 0), ("watch a b --prefix\n", 0),
        ("watch wa -- echo hello\n", 1), ("watch wa --\n", 0), ("watch --prefix w\nprogress\n", 1),
        ("progress\n", 0), ("watch wa", 0), ("watch --help\n", 0), ("watch a -h\n", 0), ("watch -w json a\n", 0))])


def compacted(p):
    for server in p.servers:
        for value in "123":
            ctl(server, "put", "wa", value)
        rev = re.search(rb'revision":(\d+)', ctl(server, "get", "a", "-w", "json")).group(1)
        ctl(server, "compaction", rev.decode())
    batch(p, [Watch(p, ["--rev=1", "wa", "-w", w]) for w in ("simple", "json", "fields", "protobuf")] +
          [Watch(p, ["-i"], lines="watch --rev=1 wa\n", watches=0)], change=False)


def resume(_):
    """A watch goes on when its server has been away."""
    for _, binary in beside.SIDES:
        etcd = beside.Etcd(binary=binary)
        etcd.wait()
        watch = beside.Started(beside.BIN, beside.NO_HURRY + ["--endpoints=" + etcd.ep, "watch", "a"])
        testlib.until(lambda: watchers(etcd) == 1)
        ctl(etcd, "put", "a", "before")
        watch.says(3) # it knows now from where to go on
        etcd.proc.kill()
        etcd.proc.wait()
        etcd.proc = subprocess.Popen(etcd.proc.args, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        etcd.wait()
        ctl(etcd, "put", "a", "after")
        watch.says(6)
        watch.proc.terminate()
        got = watch.result()
        beside.check("resume, " + binary, got[1] == b"PUT\na\nbefore\nPUT\na\nafter\n", repr(got))
        etcd.stop()


if __name__ == "__main__":
    beside.main((on_the_command_line, by_lines, compacted, resume))
