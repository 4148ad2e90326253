#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Patroni lives on our server: two PostgreSQL nodes elect a leader through it, replicate, and go on
when the leader's PostgreSQL, its whole node, or our server is killed.

    patroni_test.py [WORD...]       ETCD=/usr/bin/etcd in the environment to see the same of another"""

import contextlib
import functools
import glob
import json
import os
import pwd
import shutil
import signal
import subprocess
import sys
import tempfile

import testlib
from ports import free_port
from testlib import OURS, PATIENCE, Server, b64, equal

STORE = os.environ.get("ETCD", OURS)
PATRONI = "/usr/bin/patroni"
PATRONICTL = "/usr/bin/patronictl"
# The newest PostgreSQL there is.
POSTGRES = max(
    glob.glob("/usr/lib/postgresql/*/bin"), key=lambda path: int(path.split("/")[4]), default=None
)
# PostgreSQL refuses to be run by root: then it runs as the user that its package has made.
RUN_AS = {"user": "postgres", "group": "postgres", "extra_groups": []} if os.getuid() == 0 else {}
ENV = dict(
    {k: v for k, v in os.environ.items() if not k.startswith(("PATRONI", "PG", "ETCD"))},
    LC_ALL="C.UTF-8",
)
# The usual ticks: with long ones, leases are long, too.
TICKS = ["--heartbeat-interval=100", "--election-timeout=1000"]
until = functools.partial(testlib.until, pause=0.5)  # each question starts a psql or a patronictl


class Node:
    """One Patroni and the PostgreSQL that it runs."""

    def __init__(self, folder, name, store):
        self.name = name
        self.proc = None
        self.data = os.path.join(folder, name)
        self.log = os.path.join(folder, name + ".log")
        self.config = os.path.join(folder, name + ".json")
        self.port = free_port()
        rest = "127.0.0.1:%d" % free_port()
        settings = {"fsync": "off", "shared_buffers": "16MB", "unix_socket_directories": folder}
        config = {
            "scope": "trial",
            "name": name,
            "restapi": {"listen": rest, "connect_address": rest},
            "etcd3": store,
            # A PostgreSQL that has died is not waited for. One whose node is gone is missed after
            # ttl seconds.
            "bootstrap": {
                "dcs": {
                    "ttl": 20,
                    "loop_wait": 1,
                    "retry_timeout": 8,
                    "primary_start_timeout": 0,
                    "postgresql": {"use_pg_rewind": True},
                },
                "initdb": ["data-checksums", "no-sync", {"encoding": "UTF8"}, {"locale": "C"}],
            },
            "postgresql": {
                "listen": "127.0.0.1:%d" % self.port,
                "connect_address": "127.0.0.1:%d" % self.port,
                "data_dir": self.data,
                "bin_dir": POSTGRES,
                "pgpass": self.data + ".pgpass",
                "parameters": settings,
                "authentication": {
                    "superuser": {"username": "postgres", "password": "p"},
                    "replication": {"username": "replicator", "password": "p"},
                },
                "pg_hba": [
                    "host all all 127.0.0.1/32 trust",
                    "host replication all 127.0.0.1/32 trust",
                ],
            },
        }
        with open(self.config, "w", encoding="utf-8") as f:
            json.dump(config, f)  # which is YAML, too

    def start(self):
        with open(self.log, "ab") as log:
            self.proc = subprocess.Popen(
                [PATRONI, self.config],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=ENV,
                cwd="/",
                **RUN_AS,
            )

    def kill_postgres(self):
        """kill -9; its other processes end when they miss it. Returns whether it ran."""
        with contextlib.suppress(OSError, ValueError, IndexError):
            with open(self.data + "/postmaster.pid", encoding="utf-8") as f:
                pid = int(f.readline())
            if os.readlink("/proc/%d/cwd" % pid) == self.data:
                os.kill(pid, signal.SIGKILL)
                return True
        return False

    def kill(self):
        """The whole node is gone."""
        if self.proc:
            self.proc.kill()
            self.proc.wait()
            self.proc = None
        while self.kill_postgres():
            pass

    def sql(self, command):
        """What it answers, or None if it does not."""
        psql = [
            POSTGRES + "/psql",
            "-XAtqc",
            command,
            "-h",
            "127.0.0.1",
            "-p",
            str(self.port),
            "-U",
            "postgres",
        ]
        done = subprocess.run(
            psql,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            text=True,
            timeout=PATIENCE,
            env=ENV,
            check=False,
        )
        return None if done.returncode else done.stdout.strip()


class Cluster:
    """Two nodes. As a context manager it ends them, and shows their logs if the test fails."""

    def __init__(self, etcd, **login):
        # paths of sockets are short
        self.folder = tempfile.mkdtemp(prefix="raftlab-patroni-", dir="/tmp")
        if RUN_AS:
            user = pwd.getpwnam("postgres")
            os.chown(self.folder, user.pw_uid, user.pw_gid)
        store = dict(login, host="127.0.0.1:%d" % etcd.port)
        self.nodes = {name: Node(self.folder, name, store) for name in ("one", "two")}
        self.rows = 0

    def ctl(self, *args):
        """patronictl's output."""
        done = subprocess.run(
            [PATRONICTL, "-c", self.nodes["one"].config, *args],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=PATIENCE,
            env=ENV,
            cwd="/",
            check=False,
        )
        equal(0, done.returncode, "patronictl %s: %s" % (" ".join(args), done.stdout))
        return done.stdout

    def roles(self):
        """The names of who leads and who follows, both running, as `patronictl list` has them; or
        None."""
        members = json.loads(self.ctl("list", "trial", "-f", "json"))
        at_work = {
            m["Role"]: m["Member"] for m in members if m["State"] in ("running", "streaming")
        }
        return (
            (at_work["Leader"], at_work["Replica"])
            if len(at_work) == 2 and "Leader" in at_work
            else None
        )

    def begin(self, node):
        """Starts the first node, which makes the database."""
        node.start()
        until(
            lambda: node.sql("create table if not exists t (i int primary key)") is not None,
            "there is no leader",
        )

    def wait_for_leader(self, node):
        """Until it leads, and takes what is written."""
        until(
            lambda: node.sql("select pg_is_in_recovery()") == "f", node.name + " does not take over"
        )
        self.write(node)

    def write(self, node):
        until(
            lambda: (
                node.sql("insert into t values (%d) on conflict do nothing" % self.rows) is not None
            ),
            node.name + " takes no rows",
        )
        self.rows += 1

    def replicates(self):
        """Waits until one leads and the other follows, and has all rows, with a new one. Returns:
        (leader, replica)"""
        seen = []
        until(lambda: seen.append(self.roles()) or seen[-1], "there are no leader and replica")
        leader, replica = seen[-1]
        self.write(self.nodes[leader])
        rows = ",".join(map(str, range(self.rows)))
        for name in leader, replica:
            until(
                lambda name=name: (
                    self.nodes[name].sql("select string_agg(i::text, ',' order by i) from t")
                    == rows
                ),
                "%s has not all rows" % name,
            )
        return leader, replica

    def __enter__(self):
        return self

    def __exit__(self, *exc):
        for node in self.nodes.values():
            node.kill()
            if exc[0] and os.path.exists(node.log):
                with open(node.log, encoding="utf-8", errors="replace") as f:
                    sys.stderr.write("--- end of the log of %s\n%s" % (node.name, f.read()[-4000:]))
        shutil.rmtree(self.folder, ignore_errors=True)


def is_absent():
    """Says so, if Patroni or PostgreSQL is not there."""
    absent = [
        what
        for what, there in (("patroni", os.path.exists(PATRONI)), ("postgresql", POSTGRES))
        if not there
    ]
    if absent:
        print("skip Patroni: no %s (./build.sh --deps test-all)" % " and no ".join(absent))
    return bool(absent)


def test_patroni():
    if is_absent():
        return
    with Server(STORE, TICKS) as etcd, Cluster(etcd) as cluster:
        one, two = cluster.nodes.values()
        cluster.begin(one)
        two.start()
        equal(("one", "two"), cluster.replicates())

        assert one.kill_postgres()
        cluster.wait_for_leader(two)
        equal(("two", "one"), cluster.replicates())

        etcd.kill()
        etcd.start()
        equal(("two", "one"), cluster.replicates())

        cluster.ctl("switchover", "trial", "--candidate", "one", "--force")
        cluster.wait_for_leader(one)
        equal(("one", "two"), cluster.replicates())

        one.kill()  # its lease ends
        cluster.wait_for_leader(two)
        one.start()
        equal(("two", "one"), cluster.replicates())


def demand_login(etcd, name, password):
    """From now on, who has no password is refused. This user may touch Patroni's keys alone."""
    keys = {"key": b64("/service/"), "range_end": b64("/service0")}
    for path, message in (
        ("user/add", {"name": "root", "password": "root"}),
        ("role/add", {"name": "root"}),
        ("user/grant", {"user": "root", "role": "root"}),
        ("role/add", {"name": "ha"}),
        ("role/grant", {"name": "ha", "perm": {"permType": "READWRITE", **keys}}),
        ("user/add", {"name": name, "password": password}),
        ("user/grant", {"user": name, "role": "ha"}),
        ("enable", {}),
    ):
        equal(200, etcd.post("/v3/auth/" + path, message)[0], path)


def test_patroni_with_password():
    """The server forgets its tokens when it is killed: Patroni gets a new one."""
    if is_absent():
        return
    # Without use_proxies, Patroni asks for the members first, before it has a token: that is
    # refused.
    with (
        Server(STORE, TICKS) as etcd,
        Cluster(etcd, username="u", password="p", use_proxies=True) as cluster,
    ):
        demand_login(etcd, "u", "p")
        one = cluster.nodes["one"]
        cluster.begin(one)
        etcd.kill()
        etcd.start()

        def how_far():  # only Patroni writes this
            return etcd.ctl("--user=u:p", "get", "/service/trial/status")[1]

        before = how_far()
        cluster.wait_for_leader(one)
        until(lambda: how_far() != before, "Patroni does not write any more")


if __name__ == "__main__":
    testlib.main(globals())
