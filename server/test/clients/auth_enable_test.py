# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""Clients get their passwords first, and then the operator enables authentication.

python3 -B -m server.test.clients.auth_enable_test"""

import os

from server.test import testlib
from server.test.clusters.members import PROGRAMS, Cluster
from server.test.releases import NO_3_5
from server.test.testlib import PATIENCE, equal, thorough, until

NO_HURRY = ("--dial-timeout=100s", "--command-timeout=100s")
ROOT = "--user=root:pw"


def check_clients(kind):
    etcdctl = os.path.dirname(PROGRAMS[kind]) + "/etcdctl"
    with Cluster(["ours"], testlib.OUR_TICKS) as c:
        [member] = c.members

        def start(*words):
            return c.start_client(etcdctl, *NO_HURRY, *words)

        def run(*words):
            equal(0, start(*words).process.wait(PATIENCE))

        member.call("auth/user/add", name="root", password="pw")
        member.call("auth/user/add", name="guest", password="pw")
        member.put("job/holder", "")
        waiter = start(ROOT, "lock", "--ttl=1000", "job")
        until(member.watchers)
        watch = start(ROOT, "watch", "config", "--rev=1")
        refused = {
            "permission denied": start("--user=guest:pw", "watch", "config", "--rev=1"),
            "user name is empty": start("watch", "config", "--rev=1"),
        }
        member.put("config", "public")
        for client in watch, *refused.values():
            client.await_output("public")

        run("auth", "enable")
        run(ROOT, "put", "config", "secret")
        watch.await_output("secret")
        equal(1, watch.output().count("public"))
        for reason, client in refused.items():
            client.await_output(reason)
            assert "secret" not in client.output()

        assert "job/" not in waiter.output()
        run(ROOT, "del", "job/holder")
        waiter.await_output("job/")


def test_our_clients_log_in_and_go_on():
    check_clients("ours")


@thorough("it runs etcd's client")
def test_etcds_clients_log_in_and_go_on():
    """A client of 3.4 never sends a token if authentication was off when it connected."""
    if "3.5" not in PROGRAMS:
        testlib.skip(NO_3_5)
    check_clients("3.5")


if __name__ == "__main__":
    testlib.main(globals())
