# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: clusters
# packages: patroni
"""Runs Patroni on our server. Two PostgreSQL nodes elect a leader through it, replicate, and
recover when the leader's PostgreSQL, its whole node, or our server is killed.

    python3 -B -m server.test.clients.patroni_test [NAME...]

ETCD=/usr/bin/etcd in the environment tests another server"""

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

from server.test import testlib
from server.test.ports import free_port
from server.test.testlib import OURS, PATIENCE, Server, b64, equal

STORE = os.environ.get("ETCD", OURS)
PATRONI = "/usr/bin/patroni"
PATRONICTL = "/usr/bin/patronictl"
# The newest installed PostgreSQL.
POSTGRES = max(
    glob.glob("/usr/lib/postgresql/*/bin"), key=lambda path: int(path.split("/")[4]), default=None
)
# PostgreSQL refuses to run as root, so root runs it as the user that its package has created.
RUN_AS = {"user": "postgres", "group": "postgres", "extra_groups": []} if os.getuid() == 0 else {}
ENV = {k: v for k, v in os.environ.items() if not k.startswith(("PATRONI", "PG", "ETCD"))}
ENV["LC_ALL"] = "C.UTF-8"
# The default timing: a long election timeout would make the leases long, too.
TICKS = ["--heartbeat-interval=100", "--election-timeout=1000"]
until = functools.partial(testlib.until, pause=0.5)  # each poll starts a psql or a patronictl


class Node:
    """One Patroni and the PostgreSQL that it runs."""

    def __init__(self, folder, name, store):
        self.name = name
        self.proc = None
        self.data = os.path.join(folder, name)
        self.log = os.path.join(folder, name + ".log")
        self.config = os.path.join(folder, name + ".json")
        self.port = free_port()
        rest = f"127.0.0.1:{free_port()}"
        settings = {"fsync": "off", "shared_buffers": "16MB", "unix_socket_directories": folder}
        config = {
            "scope": "trial",
            "name": name,
            "restapi": {"listen": rest, "connect_address": rest},
            "etcd3": store,
            # Patroni fails over at once if PostgreSQL dies, and after ttl seconds if a node dies.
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
                "listen": f"127.0.0.1:{self.port}",
                "connect_address": f"127.0.0.1:{self.port}",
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
        """Kills the postmaster, whose children then exit. Returns whether it was running."""
        with contextlib.suppress(OSError, ValueError, IndexError):
            with open(self.data + "/postmaster.pid", encoding="utf-8") as f:
                pid = int(f.readline())
            if os.readlink(f"/proc/{pid}/cwd") == self.data:
                os.kill(pid, signal.SIGKILL)
                return True
        return False

    def kill(self):
        """Kills Patroni and PostgreSQL."""
        if self.proc:
            self.proc.kill()
            self.proc.wait()
            self.proc = None
        while self.kill_postgres():
            pass

    def sql(self, command):
        """Runs a statement. Returns its output, or None if it fails."""
        connection = ["-h", "127.0.0.1", "-p", str(self.port), "-U", "postgres"]
        psql = [POSTGRES + "/psql", "-XAtqc", command, *connection]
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

    def retry(self, command, failure):
        """Repeats a statement until it succeeds."""
        until(lambda: self.sql(command) is not None, failure)

    def wait_for_result(self, query, want, failure):
        until(lambda: self.sql(query) == want, failure)


class Cluster:
    """Two nodes. As a context manager it ends them, and shows their logs if the test fails."""

    def __init__(self, etcd, **login):
        # In /tmp, because the path of a unix socket must be short.
        self.folder = tempfile.mkdtemp(prefix="raftlab-patroni-", dir="/tmp")
        if RUN_AS:
            user = pwd.getpwnam("postgres")
            os.chown(self.folder, user.pw_uid, user.pw_gid)
        store = dict(login, host=f"127.0.0.1:{etcd.port}")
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
        """The names of the leader and the replica; None unless patronictl lists both as running."""
        members = json.loads(self.ctl("list", "trial", "-f", "json"))
        running = [member for member in members if member["State"] in ("running", "streaming")]
        by_role = {member["Role"]: member["Member"] for member in running}
        if len(by_role) != 2 or "Leader" not in by_role:
            return None
        return by_role["Leader"], by_role["Replica"]

    def begin(self, node):
        """Starts the first node, which makes the database."""
        node.start()
        node.retry("create table if not exists t (i int primary key)", "there is no leader")

    def wait_for_leader(self, node):
        """Waits until the node leads and accepts a write."""
        node.wait_for_result("select pg_is_in_recovery()", "f", node.name + " does not take over")
        self.write(node)

    def write(self, node):
        insert = f"insert into t values ({self.rows}) on conflict do nothing"
        node.retry(insert, node.name + " takes no rows")
        self.rows += 1

    def replicates(self):
        """Writes a row, and waits until both nodes have all rows. Returns (leader, replica)."""
        roles = None

        def has_roles():
            nonlocal roles
            roles = self.roles()
            return roles is not None

        until(has_roles, "there are no leader and replica")
        leader, replica = roles

        self.write(self.nodes[leader])
        rows = ",".join(map(str, range(self.rows)))
        query = "select string_agg(i::text, ',' order by i) from t"
        for name in leader, replica:
            self.nodes[name].wait_for_result(query, rows, f"{name} lacks some rows")
        return leader, replica

    def __enter__(self):
        return self

    def __exit__(self, *exc):
        for node in self.nodes.values():
            node.kill()
            if exc[0] and os.path.exists(node.log):
                with open(node.log, encoding="utf-8", errors="replace") as f:
                    tail = f.read()[-4000:]
                sys.stderr.write(f"--- end of the log of {node.name}\n{tail}")
        shutil.rmtree(self.folder, ignore_errors=True)


def need_patroni():
    """Skips the test if Patroni or PostgreSQL is not installed."""
    absent = []
    if not os.path.exists(PATRONI):
        absent.append("patroni")
    if not POSTGRES:
        absent.append("postgresql")
    if absent:
        names = " and no ".join(absent)
        testlib.skip(f"there is no {names} (./build.sh --deps test-all)")


def test_patroni():
    need_patroni()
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
    """Enables authentication, with a user who may access only Patroni's keys."""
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
    need_patroni()
    # Without use_proxies, Patroni lists the members before it has a token, which is refused.
    with (
        Server(STORE, TICKS) as etcd,
        Cluster(etcd, username="u", password="p", use_proxies=True) as cluster,
    ):
        demand_login(etcd, "u", "p")
        one = cluster.nodes["one"]
        cluster.begin(one)
        etcd.kill()
        etcd.start()

        def stored_status():  # only Patroni writes this
            return etcd.ctl("--user=u:p", "get", "/service/trial/status")[1]

        before = stored_status()
        cluster.wait_for_leader(one)
        until(lambda: stored_status() != before, "Patroni does not write any more")


if __name__ == "__main__":
    testlib.main(globals())
