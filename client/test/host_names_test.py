# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: clock
"""How etcdctl finds a server by its name. The test has its own network, /etc/hosts and name server.

python3 -B -m client.test.host_names_test [NAME...]"""

import contextlib
import os
import subprocess
from pathlib import Path

from client.test.health_test import CTL, resolver_may_leak
from server.test import dns, http1, testlib
from server.test.testlib import PATIENCE, Server, b64, equal, until

# With these limits, the system's resolver waits longer for a silent name than any command.
RESOLV_CONF = "options timeout:30 attempts:5\n" + "nameserver 127.0.0.1\n" * 3
SILENT = "far.test"
ONE_WAIT = "--command-timeout=10s"  # for a command that waits for the silent name
# gRPC's default is to look a name up again after 30 s. A lock with this TTL is lost by then.
TTL = "--ttl=25"


def write_config(path, text):
    assert dns.is_in_own_network()
    Path(path).write_text(text, encoding="ascii")


@contextlib.contextmanager
def name_server(hosts, sources="files dns"):
    write_config("/etc/resolv.conf", RESOLV_CONF)
    write_config("/etc/hosts", hosts)
    write_config("/etc/nsswitch.conf", f"hosts: {sources}\n")
    with dns.NameServer() as names, resolver_may_leak():
        names.add_address("good.test")
        names.silent.add(SILENT)
        yield names


def endpoints(server, *hosts):
    return "--endpoints=" + ",".join(f"{host}:{server.port}" for host in hosts)


@contextlib.contextmanager
def start(*args, **variables):
    usual = {
        name: value
        for name, value in os.environ.items()
        if not name.startswith(("GRPC", "RESOLV")) and not name.lower().endswith("_proxy")
    }
    with subprocess.Popen(
        [CTL, "--command-timeout=60s", *args],
        env=usual | variables,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as process:
        try:
            yield process
        finally:
            process.kill()


def ctl(*args, **variables):
    with start(*args, **variables) as process:
        return process.communicate(timeout=PATIENCE)[0]


class MovingServer(Server):
    """Its client port is open only at `host`."""

    def __init__(self, host):
        self.host = host
        super().__init__(args=testlib.TICKS)

    @property
    def url(self):
        return f"http://{self.host}:{self.port}"

    def http(self, method, path, body=None):
        return http1.request(self.url + path, body, method=method)


# --- /etc/hosts --------------------------------------------------------------------------------


def test_the_name_server_is_not_asked_for_listed_names():
    hosts = "# 127.0.0.9 db\n127.0.0.1\tlocalhost other  DB # a comment\n"
    with name_server(hosts) as names, Server() as s:
        for listed in ["db"], ["other", "db"], ["localhost", "127.0.0.1", "db"], ["localhost"]:
            equal("OK\n", ctl(endpoints(s, *listed), "put", "k", "v"))
        assert "is healthy" in ctl(endpoints(s, "db"), "endpoint", "health")
        equal(set(), names.asked)


def test_each_address_of_a_listed_name_is_tried():
    """/etc/host.conf is empty here, so by default glibc would read only the first line."""
    with name_server("::1 db\n127.0.0.9 db\n127.0.0.2 db\n"), MovingServer("127.0.0.2") as s:
        equal("OK\n", ctl(endpoints(s, "db"), "put", "k", "v"))


def test_a_listed_name_is_found_if_the_system_ignores_the_hosts_file():
    with name_server("127.0.0.1 db\n", sources="myhostname"), Server() as s:
        equal("OK\n", ctl(endpoints(s, "db"), "put", "k", "v"))


def test_localhost_needs_no_hosts_file():
    with name_server(""), Server() as s:
        for host in "localhost", "":
            equal("OK\n", ctl(endpoints(s, host), "put", "k", "v"))


def test_the_command_of_a_lock_gets_the_users_environment():
    with name_server("127.0.0.1 db\n"), Server() as s:
        variables = ctl(endpoints(s, "db"), "lock", "l", "env")
        assert "ETCD_LOCK_KEY=" in variables and "GRPC" not in variables, variables
        assert "RESOLV_MULTI" not in variables, variables
        variables = ctl(endpoints(s, "db"), "lock", "l", "env", GRPC_DNS_RESOLVER="ares")
        assert "GRPC_DNS_RESOLVER=ares\n" in variables, variables


def test_a_watch_follows_the_hosts_file():
    with name_server("127.0.0.2 db\n"), MovingServer("127.0.0.2") as s:
        s.put("k", "before")
        with start(endpoints(s, "db"), "watch", "k", "--rev=1") as watch:
            assert "before\n" in watch.stdout
            s.stop()
            s.host = "127.0.0.3"
            write_config("/etc/hosts", "127.0.0.3 db\n")
            s.start()
            s.put("k", "after")
            assert "after\n" in watch.stdout


# --- a name without an answer ------------------------------------------------------------------


def test_a_silent_name_blocks_no_other_endpoint():
    """It is not listed, or the system would ask the DNS first."""
    for hosts, sources in (
        ("", "files dns"),
        (f"127.0.0.1 other # {SILENT}\nno-address {SILENT}\n", "files dns"),
        (f"127.0.0.9 {SILENT}\n", "dns files"),
    ):
        with name_server(hosts, sources), Server() as s:
            equal("OK\n", ctl(endpoints(s, SILENT, "127.0.0.1"), "put", "k", "v"), hosts)


def test_a_silent_name_fails_only_its_own_check():
    with name_server("127.0.0.1 near\n::1 near\n"), Server() as s:
        output = ctl(endpoints(s, SILENT, "good.test", "near"), ONE_WAIT, "endpoint", "health")
        equal(2, output.count("is healthy"), output)
        output = ctl(endpoints(s, SILENT, "near"), ONE_WAIT, "endpoint", "status")
        assert f"near:{s.port}, " in output, output


def test_a_silent_member_of_the_cluster_fails_only_its_own_check():
    with name_server("127.0.0.1 db\n"), Server() as s:
        s.stop()
        s.args = [f"--advertise-client-urls=http://{SILENT}:{s.port},http://good.test:{s.port}"]
        s.start()
        output = ctl(endpoints(s, "db"), ONE_WAIT, "endpoint", "health", "--cluster")
        equal(1, output.count("is healthy"), output)


def test_a_silent_proxy_blocks_no_direct_endpoint():
    with name_server("127.0.0.1 db\n127.0.0.9 remote\n"), Server() as s:
        proxy = {"HTTPS_PROXY": SILENT + ":3128", "NO_PROXY": "db"}
        equal("OK\n", ctl(endpoints(s, "remote", "db"), "put", "k", "v", **proxy))


def test_the_destination_of_a_mirror_counts_as_an_endpoint():
    with name_server("127.0.0.1 copy\n") as names, Server() as source, Server() as copy:
        source.put("k", "v")
        with start(endpoints(source, "127.0.0.1"), "make-mirror", f"copy:{copy.port}"):
            kvs = until(lambda: copy.range("k")[1].get("kvs"))
        equal((b64("v"), set()), (kvs[0]["value"], names.asked))


# --- a server that restarts --------------------------------------------------------------------


def check_lock_survives(change):
    """change(names, server) runs while the server is down."""
    with name_server("") as names, MovingServer("127.0.0.2") as s:
        names.add_address("db.test", s.host)
        with start(endpoints(s, "db.test"), "lock", "l", TTL) as lock:
            assert lock.stdout.readline().startswith("l/")
            s.stop()
            names.records.clear()
            change(names, s)
            s.start()

            def is_renewed():
                metrics = s.http("GET", "/metrics")[2]
                return "\netcd_debugging_lease_renewed_total 0\n" not in metrics

            until(lambda: is_renewed() or lock.poll() is not None)
            equal(None, lock.poll(), "the lock is lost")


def test_a_lock_follows_its_server_to_another_address():
    def move(names, server):
        server.host = "127.0.0.3"
        names.add_address("db.test", server.host)

    check_lock_survives(move)


def test_a_lock_keeps_the_address_of_a_name_that_is_gone():
    def await_query(names, _):
        names.asked.clear()
        until(lambda: "db.test" in names.asked)

    def fall_silent(names, _):
        names.silent.add("db.test")
        until(lambda: names.held)

    check_lock_survives(await_query)
    check_lock_survives(fall_silent)


if __name__ == "__main__":
    try:
        dns.leave_network()
        dns.mount_over("/etc/hosts", "")
        if os.path.exists("/etc/host.conf"):
            dns.mount_over("/etc/host.conf", "")
    except OSError as e:
        testlib.main(globals(), skip_reason=f"cannot create a network namespace ({e})")
    else:
        testlib.main(globals())
