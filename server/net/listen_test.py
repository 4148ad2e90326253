#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Addresses that stand for all that a machine has, in a network of its own.

listen_test.py [WORD...]"""

import os
import socket
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "test"))
import dns
import testlib
from testlib import OURS, PATIENCE, Server, equal, free_port


def reached(port):
    """By which addresses of this machine."""

    def takes(address):
        try:
            socket.create_connection((address, port), timeout=PATIENCE).close()
            return True
        except OSError:
            return False

    return [address for address in ("127.0.0.1", "::1") if takes(address)]


class Wide(Server):
    """It listens on the given hosts for clients, members and metrics."""

    def __init__(self, *hosts):
        clients = free_port()
        peers = free_port()
        self.metrics_port = free_port()

        def urls(port):
            return ",".join("http://%s:%d" % (host, port) for host in hosts)

        super().__init__(
            wait=False,
            args=[
                "--listen-client-urls",
                urls(clients),
                "--listen-peer-urls",
                urls(peers),
                "--listen-metrics-urls",
                urls(self.metrics_port),
            ],
        )
        self.port = clients
        self.peer_port = peers
        self.wait_healthy()

    def reached(self):
        return [reached(port) for port in (self.port, self.peer_port, self.metrics_port)]


def test_all_addresses_are_those_of_both_kinds():
    both = ["127.0.0.1", "::1"]
    # and whoever names more of them than are needed still has them
    for hosts in (["0.0.0.0"], ["[::]"], ["127.0.0.1", "[::]", "0.0.0.0"]):
        with Wide(*hosts) as s:
            equal([both] * 3, s.reached(), hosts)
    with Wide("[::1]", "[::ffff:127.0.0.1]") as s:
        equal([both] * 3, s.reached())
    with Wide("127.0.0.1") as s:
        equal([["127.0.0.1"]] * 3, s.reached())


def test_port_of_which_somebody_has_a_half():
    """Clients would reach one server or the other, as they find the address."""
    for kind, mine, host in (
        (socket.AF_INET, "127.0.0.1", "[::]"),
        (socket.AF_INET6, "::1", "0.0.0.0"),
    ):
        with socket.socket(kind) as other:
            other.bind((mine, 0))
            other.listen()
            url = "http://%s:%d" % (host, other.getsockname()[1])
            server = subprocess.run(
                [
                    OURS,
                    "--data-dir",
                    "/nonexistent/data",
                    "--listen-client-urls",
                    url,
                    "--advertise-client-urls",
                    url,
                ],
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
                check=False,
                timeout=PATIENCE,
            )
            assert (
                server.returncode
                and "cannot listen on %s: Address already in use" % url in server.stdout
            ), server


def test_machine_without_ipv6():
    """The last one: it stays so."""
    try:
        with open("/proc/sys/net/ipv6/conf/all/disable_ipv6", "w", encoding="ascii") as f:
            f.write("1")
    except OSError as e:  # in some containers, or there is none anyway
        print("skip: IPv6 cannot be switched off here (%s)" % e)
        return
    for host in "0.0.0.0", "[::]":
        with Wide(host) as s:
            equal([["127.0.0.1"]] * 3, s.reached(), host)


if __name__ == "__main__":
    try:
        dns.leave_network()
    except OSError as e:
        print(
            "skip addresses: no network of its own is to be had here (%s)\n0 passed, 0 failed" % e
        )
        sys.exit()
    testlib.main(globals())
