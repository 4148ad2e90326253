#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Three nodes of bin/raftstore, asked by etcdctl."""

import json
import os
import resource
import shutil
import signal
import subprocess
import sys
import tempfile

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../test"))
import h2  # noqa: E402 (the path comes first)
from testlib import BIN, PATIENCE, equal, free_port, main, until  # noqa: E402 (the path comes first)

PROGRAM = os.path.join(BIN, "raftstore")
OURS = os.path.join(BIN, "etcdctl")
REAL = shutil.which("etcdctl")
NAMES = "abc"


class Cluster:
    """A context manager. Nobody is taken for dead, unless a test wants that: machines may be slow."""

    def __init__(self, *flags):
        self.dir = tempfile.mkdtemp(prefix="raftlab-")
        self.ports = {n: free_port() for n in NAMES}
        self.urls = ",".join("%s=http://127.0.0.1:%d" % (n, free_port()) for n in NAMES)
        self.flags = ["--election-timeout=50000", *flags]
        self.processes = {}
        for name in NAMES:
            self.start(name)

    def command(self, name):
        return [PROGRAM, "--name", name, "--data-dir", "%s/%s" % (self.dir, name), "--initial-cluster", self.urls,
                "--listen-client-urls", "http://127.0.0.1:%d" % self.ports[name], *self.flags]

    def start(self, name):
        with open("%s/%s.log" % (self.dir, name), "ab") as log:
            self.processes[name] = subprocess.Popen(self.command(name), stdout=log, stderr=log)

    def log(self, name):
        with open("%s/%s.log" % (self.dir, name), encoding="utf-8") as f:
            return f.read()

    def end(self, name, how=signal.SIGTERM):
        process = self.processes.pop(name)
        process.send_signal(how)
        return process.wait(PATIENCE)

    def ctl(self, name, *args, program=OURS):
        """Returns: the exit status, and what was said."""
        env = dict(os.environ, ETCDCTL_API="3")
        where = ["--endpoints=127.0.0.1:%d" % self.ports[name], "--dial-timeout=100s", "--command-timeout=100s"]
        done = subprocess.run([program, *where, *args], env=env, capture_output=True, text=True, timeout=PATIENCE)
        return done.returncode, done.stdout + done.stderr

    def must(self, name, *args, **options):
        status, said = self.ctl(name, *args, **options)
        equal(0, status, said)
        return said

    def __enter__(self):
        return self

    def __exit__(self, *exc):
        logs = {name: self.log(name) for name in NAMES}
        for name in list(self.processes):
            self.end(name, signal.SIGKILL)
        if exc[0]:
            print("\n".join("--- %s\n%s" % (n, text[-1500:]) for n, text in logs.items()))
        shutil.rmtree(self.dir)
        for text in logs.values():
            assert "Sanitizer" not in text and "runtime error" not in text, text[-5000:]


def page(cluster, name, path):
    done = subprocess.run(["curl", "-s", "http://127.0.0.1:%d%s" % (cluster.ports[name], path)],
                          capture_output=True, text=True, check=False)
    return done.stdout


def test_put_get_del_by_any_node():
    with Cluster("--initial-ranges=100") as c:
        for i, key in enumerate(("00", "07", "42", "99", "words, too")):
            equal("OK\n", c.must(NAMES[i % 3], "put", key, "of " + key))
        equal("42\nof 42\n", c.must("c", "get", "42"))
        equal("00\n\n07\n\n", c.must("a", "get", "", "--prefix", "--keys-only", "--limit=2"))
        answer = json.loads(c.must("b", "get", "0", "9", "-w", "json"))
        equal((3, 3), (answer["count"], len(answer["kvs"])))
        equal("2\n", c.must("b", "del", "0", "--prefix"))
        equal("42\n99\nwords, too\n", c.must("a", "get", "", "--prefix", "--keys-only").replace("\n\n", "\n"))
        for name in NAMES:
            equal(0, c.end(name))
        for name in NAMES:
            c.start(name)
        equal("99\nof 99\n", c.must("b", "get", "99"))


def test_real_etcdctl():
    if not REAL:
        print("skip: there is no other etcdctl")
        return
    with Cluster() as c:
        equal("OK\n", c.must("a", "put", "k", "v", program=REAL))
        equal("k\nv\n", c.must("b", "get", "k", program=REAL))
        equal("1\n", c.must("c", "del", "k", program=REAL))


def test_what_there_is_not():
    with Cluster() as c:
        c.must("a", "put", "k", "v")
        for args, said in ((("get", "k", "--rev=1"), "there is no history"),
                           (("get", "", "--prefix", "--order=DESCEND"), "in their own order only"),
                           (("get", "", "--prefix", "--sort-by=VALUE"), "in their own order only"),
                           (("put", "k", "v", "--lease=123"), "there are no leases"),
                           (("put", "k" * 501, "v"), "at most 500 bytes"),
                           (("put", "none", "--ignore-value"), "key not found"),
                           (("lease", "grant", "10"), "unknown service etcdserverpb.Lease"),
                           (("compaction", "1"), "unknown method Compact")):
            status, answer = c.ctl("b", *args)
            assert status and said in answer, (args, status, answer)
        assert "raftstore_ranges 1\n" in page(c, "a", "/metrics")
        equal('{"health":"true"}\n', page(c, "a", "/health"))


def test_a_clients_time_is_up():
    """etcd's clients make a call again after DEADLINE_EXCEEDED: so a write ends with another code."""
    with Cluster() as c:
        c.must("a", "put", "k", "v")
        c.end("b")
        c.end("c")
        with h2.Connection(c.ports["a"]) as client:
            for method, code in (("Range", "4"), ("Put", "14"), ("DeleteRange", "14")):
                answer = client.call("/etcdserverpb.KV/" + method, h2.field(1, "k"), extra=[("grpc-timeout", "300m")])
                equal(code, answer.result[0], method)


def test_a_node_is_killed():
    """What is written meanwhile is there when it is back."""
    with Cluster("--initial-ranges=10", "--election-timeout=1000") as c:
        until(lambda: all(c.ctl("a", "put", str(i), "before")[0] == 0 for i in range(10)))
        c.end("b", signal.SIGKILL)
        until(lambda: all(c.ctl("c", "put", str(i), "after")[0] == 0 for i in range(10)))
        c.start("b")
        until(lambda: c.ctl("b", "get", "", "--prefix", "--print-value-only") == (0, "after\n" * 10))


def test_a_node_without_its_data_is_not_believed():
    with Cluster("--election-timeout=1000") as c:
        until(lambda: c.ctl("a", "put", "k", "v")[0] == 0)
        equal(0, c.end("c"))
        c.start("c")
        until(lambda: c.ctl("c", "get", "k") == (0, "k\nv\n"))
        c.end("c", signal.SIGKILL)
        shutil.rmtree(c.dir + "/c")
        c.start("c")
        until(lambda: "has lost its data" in c.log("a"))


def test_a_full_disk():
    """Files may not grow, as if there were no room. Whoever looks is told; what waits is done when there is."""
    with Cluster() as c:
        c.must("a", "put", "k", "v")
        free = resource.getrlimit(resource.RLIMIT_FSIZE)
        for process in c.processes.values():
            resource.prlimit(process.pid, resource.RLIMIT_FSIZE, (64 << 10, free[1]))
        with subprocess.Popen([OURS, "--endpoints=127.0.0.1:%d" % c.ports["a"], "--command-timeout=100s", "put", "k",
                               "x" * 100000], stdout=subprocess.DEVNULL) as put:
            until(lambda: any('"false"' in page(c, name, "/health") for name in NAMES))
            until(lambda: any("free some space" in c.log(name) for name in NAMES))
            for process in c.processes.values():
                resource.prlimit(process.pid, resource.RLIMIT_FSIZE, free)
            equal(0, put.wait(PATIENCE))
        until(lambda: all('"true"' in page(c, name, "/health") for name in NAMES))
        equal("k\n" + "x" * 100000 + "\n", c.must("b", "get", "k"))


def test_data_that_is_not_replaced():
    with Cluster() as c:
        c.must("a", "put", "k", "v")
        c.end("a")
        os.rename(c.dir + "/a/db", c.dir + "/a.db")
        c.start("a")
        assert c.processes.pop("a").wait(PATIENCE) != 0
        assert "a/db is gone" in c.log("a"), c.log("a")[-500:]
        os.rename(c.dir + "/a.db", c.dir + "/a/db")
        c.start("a")
        equal("k\nv\n", c.must("a", "get", "k"))


def test_another_clusters_data():
    with Cluster() as c:
        c.must("a", "put", "k", "v")
        c.end("a")
        c.urls = c.urls.replace("c=", "d=")
        c.start("a")
        assert c.processes.pop("a").wait(PATIENCE) != 0
        assert "belongs to another node or cluster" in c.log("a"), c.log("a")[-500:]


main(globals())
