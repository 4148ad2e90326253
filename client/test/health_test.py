# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""`endpoint health` and alarms, and an endpoint without a host."""

import contextlib
import json
import os
import subprocess
import tempfile
from unittest import mock

from client.test.effects_test import CTL, ctl
from client.test.fake_server import FakeServer, field
from server.test import releases, testlib
from server.test.testlib import PATIENCE, Server, equal, thorough

UNHEALTHY = " is unhealthy: failed to commit proposal: "


def run(endpoint, *args, binary=CTL):
    timeouts = [f"--dial-timeout={PATIENCE}s", f"--command-timeout={PATIENCE}s"]
    command = [binary, "--endpoints=" + endpoint, *timeouts, *args]
    return subprocess.run(command, capture_output=True, text=True, check=False)


def raise_alarm(s, name):
    request = {"action": "ACTIVATE", "memberID": "1", "alarm": name}
    equal(200, s.post("/v3/maintenance/alarm", request)[0])


def test_an_alarm_fails_the_check_until_it_is_disarmed():
    with Server() as s:
        for name in "NOSPACE", "CORRUPT":
            raise_alarm(s, name)
            done = run(s.url, "endpoint", "health")
            error = f"{s.url}{UNHEALTHY}Active Alarm(s): {name} \nError: unhealthy cluster\n"
            equal((1, "", error), (done.returncode, done.stdout, done.stderr))
            ctl(s, "alarm", "disarm")
        assert " is healthy: " in ctl(s, "endpoint", "health")


@thorough("asks a real etcd")
def test_alarms_are_reported_as_by_etcdctl_3_5():
    real = releases.by_minor().get("3.5")
    if not real:
        testlib.skip(releases.NO_3_5)
    for server in real, testlib.OURS:
        with Server(server, testlib.TICKS if server == real else []) as s:
            raise_alarm(s, "NOSPACE")
            results = []
            for client in os.path.join(os.path.dirname(real), "etcdctl"), CTL:
                done = run(s.url, "endpoint", "health", "-w", "json", binary=client)
                (verdict,) = json.loads(done.stdout)
                results.append((done.returncode, verdict["health"], verdict["error"]))
            equal([(1, False, "Active Alarm(s): NOSPACE ")] * 2, results)


class WithStatus(FakeServer):
    """Answers the first call, which is the read. Later calls get these answers, in turn."""

    def __init__(self, *answers):
        self.later = list(answers)
        super().__init__(b"")

    def answer(self, c, stream):
        if self.calls:
            self.message, self.status = self.later.pop(0)
        super().answer(c, stream)


def health_with(*answers):
    server = WithStatus(*answers)
    done = run(server.ep, "endpoint", "health")
    server.stop()
    equal([], server.later)
    return done


def health_with_status(message):
    return health_with((message, b"0"))


def test_a_server_that_shows_no_status_is_asked_for_its_alarms():
    denied, unimplemented = (None, b"7"), (None, b"12")
    for answers in (denied, (b"", b"0")), (unimplemented, unimplemented):
        done = health_with(*answers)
        equal((0, ""), (done.returncode, done.stderr), answers)

    no_space = field(2, field(2, 1)), b"0"
    for alarms, error in (no_space, "Active Alarm(s): NOSPACE"), (denied, "Unable to fetch"):
        done = health_with(denied, alarms)
        assert done.returncode == 1 and UNHEALTHY + error in done.stderr, done


def test_alarms_among_the_errors_count_and_a_missing_leader_does_not():
    no_leader = field(8, b"etcdserver: no leader")
    equal(0, health_with_status(no_leader).returncode)

    alarms = field(8, b"memberID:5 alarm:NOSPACE ") + field(8, b"alarm:CORRUPT")
    done = health_with_status(no_leader + alarms)
    equal(1, done.returncode)
    assert UNHEALTHY + "Active Alarm(s): NOSPACE CORRUPT \n" in done.stderr, done.stderr


def test_hung_writes_fail_the_check():
    hang = "etcdserver: writes hang: its disk hangs"
    done = health_with_status(field(8, hang.encode()))
    equal(1, done.returncode)
    assert UNHEALTHY + hang in done.stderr, done.stderr


@contextlib.contextmanager
def resolver_may_leak():
    """gRPC's resolver, c-ares 1.18, leaks the name `localhost` if /etc/hosts has no IPv6 address
    for it. Under ASan, any other leak still fails the command."""
    with tempfile.NamedTemporaryFile("w", prefix="raftlab-") as suppressions:
        print("leak:ares_strdup", file=suppressions, flush=True)
        options = f"suppressions='{suppressions.name}':print_suppressions=0"
        with mock.patch.dict(os.environ, LSAN_OPTIONS=options):
            yield


def test_an_endpoint_without_a_host_is_this_machine():
    with Server() as s, resolver_may_leak():
        for endpoint in f":{s.port}", f"http://:{s.port}":
            done = run(endpoint, "endpoint", "status", "--write-out=json")
            equal(0, done.returncode, done.stderr)
            equal(endpoint, json.loads(done.stdout)[0]["Endpoint"])


if __name__ == "__main__":
    testlib.main(globals())
