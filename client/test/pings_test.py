# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: clock
"""The keepalive pings of bin/etcdctl. They are ten seconds apart, so this takes minutes.

python3 -B -m client.test.pings_test [NAME...]"""

import re
import time

from server.test import testlib
from server.test.clusters.members import Cluster
from server.test.testlib import BIN, equal, until

PING_SECONDS = 10
STREAMS = re.compile(r'^grpc_server_started_total\{grpc_method="Watch".* (\d+)$', re.M)


def streams(member):
    """The number of watch streams since the member's start."""
    return int(STREAMS.search(member.http("/metrics")[1])[1])


def start_watch(cluster, *flags):
    watch = cluster.start_client(BIN + "/etcdctl", *flags, "watch", "news", "--rev=1")
    cluster.members[0].put("news", "first")
    watch.await_output("first")
    return watch


def expect_event(watch, writer):
    writer.put("news", "second")
    watch.await_output("second")


def test_a_quiet_watch_leaves_a_frozen_member():
    with Cluster(["ours"] * 3) as c:
        watch = start_watch(c)
        [home] = [member for member in c.members if member.watchers()]
        time.sleep(4.5 * PING_SECONDS)
        equal(1, sum(map(streams, c.members)))

        home.pause()
        expect_event(watch, c.others(home)[0])


def test_a_timeout_of_0_cuts_no_healthy_connection():
    with Cluster(["ours"]) as c:
        [member] = c.members
        watch = start_watch(c, "--keepalive-timeout=0")
        time.sleep(PING_SECONDS - 2)
        member.pause()  # the answer to the ping is late
        time.sleep(4)
        member.go_on()
        expect_event(watch, member)
        equal(1, streams(member))


def test_a_time_of_0_sends_no_pings():
    with Cluster(["ours"]) as c:
        [member] = c.members
        watch = start_watch(c, "--keepalive-time=0", "--keepalive-timeout=1s")
        member.pause()
        time.sleep(1.5 * PING_SECONDS)
        member.go_on()
        expect_event(watch, member)
        equal(1, streams(member))


def test_a_watch_resumes_after_too_many_pings():
    with Cluster(["ours"], ["--grpc-keepalive-min-time=30s"]) as c:
        [member] = c.members
        watch = start_watch(c)
        until(lambda: streams(member) > 1, pause=1)
        expect_event(watch, member)
        equal(1, watch.output().count("first"))


if __name__ == "__main__":
    testlib.main(globals())
