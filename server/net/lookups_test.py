# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: clock
# needs: bin/raftstore
"""Both servers beside a name server that is silent, or has several names for an address.

A silent lookup lasts longer than a test waits. So a server that waits for one fails the test, on a
machine of any speed."""

import contextlib
import http.client
import itertools
import os
import signal
import socket
import ssl
import time
from pathlib import Path

from server.raftstore import raftstore_test
from server.test import dns, releases, testlib
from server.test.clusters import leases
from server.test.clusters.members import Cluster
from server.test.grpc_test import Authority
from server.test.testlib import OURS, PATIENCE, Server, equal, free_port, until

# glibc's limits. With three name servers, a silent lookup takes 450 seconds.
RESOLV_CONF = "options timeout:30 attempts:5\n" + "nameserver 127.0.0.1\n" * 3
WIDEN_SECONDS = 0.15  # of tls_address.c
SPECULATIVE_THREADS = 96  # of resolver.h

HERE = "here.lab.test"
REVERSE = "1.0.0.127.in-addr.arpa"
WILDCARD = "*.peers.test"
GOOD = "pod.peers.test"
OTHER = "pod.clients.test"


def write_config(path, text):
    assert dns.is_in_own_network()
    Path(path).write_text(text, encoding="ascii")


def name_server(hosts="", sources="files dns"):
    write_config("/etc/resolv.conf", RESOLV_CONF)
    write_config("/etc/hosts", hosts)
    write_config("/etc/nsswitch.conf", f"hosts: {sources}\n")
    names = dns.NameServer()
    for host in HERE, "a.test", "b.test", "c.test":
        names.add_address(host)
    return names


def spare_names(count, prefix="spare"):
    return [f"{prefix}{n}.lab.test" for n in range(count)]


def resolver_threads(process):
    count = 0
    for task in Path(f"/proc/{process.pid}/task").iterdir():
        with contextlib.suppress(OSError):  # the thread has ended
            count += (task / "comm").read_text() == "resolver\n"
    return count


def await_query(names, host):
    until(lambda: host in names.asked, f"nobody looks up {host}")


# --- a lost member's name ----------------------------------------------------------------


@contextlib.contextmanager
def cluster_without_c(names):
    with Cluster(("ours",) * 3, begins=False) as cluster:
        for member in cluster.members:
            member.peer = member.peer.replace("127.0.0.1", f"{member.name}.test")
        for member in cluster.members:
            member.start(others=cluster.members)
        cluster.settle()
        names.silent = {"c.test"}
        cluster.members[2].kill()
        yield cluster
        for member in cluster.members:
            if member.runs():
                member.stop()
                equal(0, member.proc.returncode)


def restart_until_a_dial_times_out(member):
    member.kill()
    before = len(member.log())
    member.start()
    until(lambda: "no answer from the name servers" in member.log()[before:], member.log)


def test_a_majority_serves_restarts_and_stops():
    with name_server() as names, cluster_without_c(names) as cluster:
        a, b, _ = cluster.members
        lease = leases.grant(a)
        restart_until_a_dial_times_out(a)
        restart_until_a_dial_times_out(b)
        for member in a, b:
            member.put("k", "v")
            equal("1000", leases.renew(member, lease))
        until(lambda: resolver_threads(a.proc) == 1, "one name has several lookups")


def test_a_member_joins():
    """The lost member is still in the newcomer's --initial-cluster."""
    with name_server() as names, cluster_without_c(names) as cluster:
        a = cluster.members[0]
        a.put("k", "v")
        equal("v", cluster.add("ours", by=a).get("k"))


def test_a_late_answer_brings_the_member_back():
    with name_server() as names, cluster_without_c(names) as cluster:
        a, b, c = cluster.members
        restart_until_a_dial_times_out(a)
        b.kill()
        c.start()
        names.end_silence()
        c.put("k", "v")


def test_raftstore_serves_restarts_and_stops():
    def use_names(cluster):
        for name in "abc":
            cluster.urls = cluster.urls.replace(
                f"{name}=http://127.0.0.1", f"{name}=http://{name}.test"
            )

    def writes():
        return cluster.ctl("b", "put", "k", "v")[0] == 0

    flag = "--election-timeout=1000"
    with name_server() as names, raftstore_test.Cluster(flag, prepare=use_names) as cluster:
        until(writes)
        names.silent = {"c.test"}
        cluster.end("c", signal.SIGKILL)
        for name in "ab":
            equal(0, cluster.end(name))
            cluster.start(name)
            until(lambda name=name: "no answer from the name servers" in cluster.log(name))
        until(writes)
        for name in "ab":
            equal(0, cluster.end(name))


def test_a_stop_during_the_start():
    if "/thread/" in testlib.BIN:
        testlib.skip("TSan runs a signal handler only after getaddrinfo has returned")
    own = f"http://127.0.0.1:{free_port()}"
    identity = ["--name=a", f"--initial-advertise-peer-urls={own}"]
    joins = "--initial-cluster-state=existing"
    for host, flags in (
        ("a.test", ["--initial-cluster=a=" + own.replace("127.0.0.1", "a.test")]),
        ("b.test", [f"--initial-cluster=a={own},b=http://b.test:1", joins]),
        ("_etcd-server-ssl._tcp.test", ["--initial-cluster=", "--discovery-srv=test"]),
    ):
        with name_server() as names:
            names.silent = {host}
            with Server(args=identity + flags, wait=False) as server:
                await_query(names, host)
                equal(-signal.SIGTERM, server.stop()[0], host)


# --- the names in a certificate ----------------------------------------------------------


class PeerPort:
    """The peer port of a lone member, which requires certificates."""

    def __init__(self, authority, program, address):
        self.authority = authority
        host = f"[{address}]" if ":" in address else address
        self.endpoint = f"{host}:{free_port()}"
        cert, key = authority.give("member", "member")
        flags = [f"--listen-peer-urls=https://{self.endpoint}", "--peer-client-cert-auth"]
        flags += [f"--peer-cert-file={cert}", f"--peer-key-file={key}"]
        flags += [f"--peer-trusted-ca-file={authority.ca}"]
        if program != OURS:
            flags += testlib.TICKS
        self.server = Server(program, flags)

    def certificate(self, *hosts):
        context = ssl.create_default_context(cafile=self.authority.ca)
        context.check_hostname = False
        places = ",".join(f"DNS:{host}" for host in hosts)
        context.load_cert_chain(*self.authority.give("peer", "peer", places))
        return context

    def connect(self, certificate):
        peer = http.client.HTTPSConnection(self.endpoint, timeout=PATIENCE, context=certificate)
        peer.connect()
        return peer

    def request(self, certificate):
        peer = self.connect(certificate)
        peer.request("GET", "/version")
        return peer

    def admits(self, *hosts):
        try:
            return is_served(self.request(self.certificate(*hosts)))
        except (ConnectionResetError, BrokenPipeError, ssl.SSLEOFError):
            return False


def is_served(peer):
    with contextlib.closing(peer):
        return peer.getresponse().status == 200


@contextlib.contextmanager
def peer_port(program=OURS, address="127.0.0.1"):
    with Authority() as authority:
        port = PeerPort(authority, program, address)
        with port.server:
            yield port
            if program == OURS:
                equal(0, port.server.stop()[0])


def test_silent_names_do_not_block_the_good_one():
    spare = spare_names(40)
    with name_server() as names, peer_port() as port:
        names.silent = {REVERSE, *spare}
        assert port.admits(HERE)
        assert port.admits(spare[0], HERE)
        assert port.admits(*spare, HERE)


def test_silent_names_do_not_block_the_reverse_lookup():
    spare = spare_names(200)
    with name_server() as names, peer_port() as port:
        names.silent = set(spare)
        names.add_pointers("127.0.0.1", OTHER, GOOD)
        assert port.admits(*spare, WILDCARD)


def test_a_quick_match_starts_no_further_lookups():
    with name_server(hosts=f"127.0.0.1 {HERE}\n") as names, peer_port() as port:
        attempts = itertools.count()

        def spare_names_of_a_quick_match():
            spare = spare_names(40, f"spare{next(attempts)}-")
            peer = port.connect(port.certificate(HERE, *spare))
            start = time.monotonic()
            peer.request("GET", "/version")
            assert is_served(peer)
            return spare if time.monotonic() - start < WIDEN_SECONDS else None

        spare = until(spare_names_of_a_quick_match, "no match was quick")
        until(lambda: resolver_threads(port.server.proc) == 0)
        equal(set(), names.asked.intersection(spare))


def test_a_burst_of_connections_is_served():
    with name_server() as names, peer_port() as port:
        names.silent = {HERE}
        certificate = port.certificate(HERE)
        peers = [port.request(certificate) for _ in range(60)]
        until(lambda: resolver_threads(port.server.proc) == 1, "one name has several lookups")
        names.end_silence()
        assert all(map(is_served, peers))


def test_at_the_limit_of_threads_lookups_wait():
    spare = spare_names(150)
    with name_server() as names, peer_port() as port:
        names.silent = set(spare)
        waiting = port.request(port.certificate(*spare, HERE))
        await_query(names, spare[SPECULATIVE_THREADS - 1])
        assert port.admits("a.test")
        assert spare[SPECULATIVE_THREADS] not in names.asked
        names.end_silence()
        assert is_served(waiting)


def test_a_stop_during_the_check_of_a_certificate():
    with name_server() as names, peer_port() as port:
        names.silent = {HERE, REVERSE}
        peer = port.request(port.certificate(HERE))
        await_query(names, REVERSE)
    peer.close()


def test_no_answer_is_remembered():
    with name_server() as names, peer_port() as port:
        assert not port.admits("new.test")
        names.add_address("new.test")
        assert port.admits("new.test")
        names.records.clear()
        names.add_address("new.test", "127.0.0.2")
        assert not port.admits("new.test")


# --- several PTR records -----------------------------------------------------------------

# The PTR records, the machine's configuration, and whether the wildcard is admitted.
POINTERS = (
    ([GOOD, OTHER], {}, True),
    ([OTHER, GOOD], {}, True),
    ([OTHER, GOOD], {"hosts": f"# 127.0.0.1 {OTHER}\n127.0.0.10 {OTHER}\n"}, True),
    ([OTHER], {"hosts": f"127.0.0.1 {OTHER} {GOOD}\n"}, True),
    ([OTHER, "pod.nopeers.test"], {}, False),
    ([OTHER, "pod.PEERS.test"], {}, False),
    ([OTHER, "p d.peers.test", "pod-.peers.test", "a.-b.peers.test"], {}, False),
    ([OTHER, GOOD], {"hosts": f" 127.0.0.1\t{OTHER}\n"}, False),
    ([GOOD], {"hosts": f"127.0.0.1 {OTHER}\n", "sources": "files"}, False),
)
# glibc finds the address in this line, and Go does not.
MAPPED_ADDRESS = ([OTHER, GOOD], {"hosts": f"::ffff:127.0.0.1 {OTHER}\n"}, False)


def check_pointers(program, *more):
    for pointers, machine, is_admitted in POINTERS + more:
        with name_server(**machine) as names, peer_port(program) as port:
            names.add_pointers("127.0.0.1", *pointers)
            equal(is_admitted, port.admits(WILDCARD), f"{pointers} {machine}")


def test_further_ptr_records():
    check_pointers(OURS, MAPPED_ADDRESS)


@testlib.unsanitized
def test_etcd_agrees_on_further_ptr_records():
    if not os.path.exists(releases.DEBIAN_13):
        testlib.skip(releases.NO_3_5)
    check_pointers(releases.DEBIAN_13)


def test_further_ptr_records_of_ipv6():
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        testlib.skip("this machine has no IPv6")
    with name_server() as names, peer_port(address="::1") as port:
        names.add_pointers("::1", OTHER, GOOD)
        assert port.admits(WILDCARD)


def test_a_machine_without_dns_asks_for_no_records():
    with name_server(sources="files") as names, peer_port() as port:
        names.add_pointers("127.0.0.1", GOOD)
        assert not port.admits(WILDCARD)
        equal(set(), names.asked)


def test_the_records_must_include_the_name_of_the_system():
    """The mock's first answer stands in for another source of names, such as LDAP."""
    with name_server() as names, peer_port() as port:
        names.add_pointers("127.0.0.1", OTHER)
        answer = names.answer

        def answer_and_change(query):
            response = answer(query)
            names.records.clear()
            names.add_pointers("127.0.0.1", GOOD)
            return response

        names.answer = answer_and_change
        assert not port.admits(WILDCARD)
        assert port.admits(WILDCARD)


if __name__ == "__main__":
    try:
        dns.leave_network()
        dns.mount_over("/etc/hosts", "")
    except OSError as e:
        testlib.main(globals(), skip_reason=f"cannot create a network namespace ({e})")
    else:
        testlib.main(globals())
