# SPDX-License-Identifier: Apache-2.0
"""Tests listening on wildcard addresses, in a network namespace of its own.

python3 -B -m server.net.listen_test [NAME...]"""

import socket
import subprocess
from unittest import TestCase, mock

from server.test import dns, testlib
from server.test.testlib import OURS, PATIENCE, Server, equal, free_port, skip


def require_own_network():
    """These tests listen on all addresses and switch IPv6 off. A runner that imports this module,
    such as pytest, would do that to the machine's network."""
    if not dns.is_in_own_network():
        raise RuntimeError(
            "this test needs its own network namespace: run python3 -B -m server.net.listen_test"
        )


def reached(port):
    """The loopback addresses on which the port accepts connections."""

    def accepts(address):
        try:
            socket.create_connection((address, port), timeout=PATIENCE).close()
            return True
        except OSError:
            return False

    return [address for address in ("127.0.0.1", "::1") if accepts(address)]


class ServerOnHosts(Server):
    """A server that listens on the given hosts for clients, members and metrics."""

    def __init__(self, *hosts):
        clients = free_port()
        peers = free_port()
        self.metrics_port = free_port()

        def urls(port):
            return ",".join(f"http://{host}:{port}" for host in hosts)

        args = [
            "--listen-client-urls=" + urls(clients),
            "--listen-peer-urls=" + urls(peers),
            "--listen-metrics-urls=" + urls(self.metrics_port),
        ]
        super().__init__(wait=False, args=args)
        self.port = clients
        self.peer_port = peers
        self.wait_healthy()

    def reached(self):
        return [reached(port) for port in (self.port, self.peer_port, self.metrics_port)]


def test_all_addresses_are_those_of_both_kinds():
    require_own_network()
    both = ["127.0.0.1", "::1"]
    # Redundant addresses are no error.
    for hosts in (["0.0.0.0"], ["[::]"], ["127.0.0.1", "[::]", "0.0.0.0"]):
        with ServerOnHosts(*hosts) as s:
            equal([both] * 3, s.reached(), hosts)
    with ServerOnHosts("[::1]", "[::ffff:127.0.0.1]") as s:
        equal([both] * 3, s.reached())
    with ServerOnHosts("127.0.0.1") as s:
        equal([["127.0.0.1"]] * 3, s.reached())


def test_port_in_use_for_one_address_family():
    """The server refuses a port that is in use for IPv4 or IPv6 alone. Otherwise a client could
    reach either program, depending on the address that it resolves."""
    require_own_network()
    for kind, mine, host in (
        (socket.AF_INET, "127.0.0.1", "[::]"),
        (socket.AF_INET6, "::1", "0.0.0.0"),
    ):
        with socket.socket(kind) as other:
            other.bind((mine, 0))
            other.listen()
            url = "http://%s:%d" % (host, other.getsockname()[1])
            flags = [f"--listen-client-urls={url}", f"--advertise-client-urls={url}"]
            server = subprocess.run(
                [OURS, "--data-dir=/nonexistent/data", *flags],
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                check=False,
                timeout=PATIENCE,
            )
            assert server.returncode, server
            assert f"cannot listen on {url}: Address already in use" in server.stdout, server


def test_refusal_in_another_namespace():
    require_own_network()
    with mock.patch.object(dns, "current_network", return_value="net:[1]"):
        for test in (
            test_all_addresses_are_those_of_both_kinds,
            test_port_in_use_for_one_address_family,
            test_machine_without_ipv6,
        ):
            TestCase().assertRaisesRegex(RuntimeError, "its own network namespace", test)


def test_machine_without_ipv6():
    """This test must run last, because IPv6 stays disabled."""
    require_own_network()
    try:
        with open("/proc/sys/net/ipv6/conf/all/disable_ipv6", "w", encoding="ascii") as f:
            f.write("1")
    except OSError as e:  # in some containers, or on a kernel without IPv6
        skip(f"IPv6 cannot be switched off here ({e})")
    for host in "0.0.0.0", "[::]":
        with ServerOnHosts(host) as s:
            equal([["127.0.0.1"]] * 3, s.reached(), host)


if __name__ == "__main__":
    try:
        dns.leave_network()
    except OSError as e:
        testlib.main(globals(), skip_reason=f"cannot create a network namespace ({e})")
    else:
        testlib.main(globals())
