# SPDX-License-Identifier: Apache-2.0
# make test-ci
# exclusive: clock
"""The holder of a lock and the winner of an election end if their key is lost, and only then."""

import os
import signal
import subprocess
import time

from client.test.effects_test import Running, ctl, lock_queue
from server.test import testlib
from server.test.teaching.lab_page_test import three_members
from server.test.testlib import Server, equal, thorough, until

STOPS = "The lock is lost, so the command gets SIGTERM.\n"
LOST = "Error: the lock was lost before the command ended\n"
HOLDERS = {
    ("lock", "l", "--ttl=600"): "Error: session expired\n",
    ("elect", "l", "me"): "Error: elect: session expired\n",
}


def job(s, script, *flags):
    args = ["lock", *flags, "l", "--", "sh", "-c", script]
    return Running(s, *args, stderr=subprocess.STDOUT)


def wait_for(path):
    return f"echo runs; until [ -e {path} ]; do sleep 0.02; done"


def test_the_command_and_its_children_get_sigterm():
    """The output ends only when the inner shell has ended, too."""
    with Server() as s:
        for lose in "del {key}", "lease revoke {lease}":
            with job(s, f"sh -c '{wait_for(s.dir + '/never')}'; echo next step", "--ttl=600") as p:
                equal(["runs"], p.lines(1))
                (key,) = lock_queue(s)
                ctl(s, *lose.format(key=key, lease=key.removeprefix("l/")).split())
                equal((128 + signal.SIGTERM, STOPS + LOST), p.finish(), lose)


def test_a_command_that_succeeds_without_its_lock_fails():
    """etcdctl is paused, so it may see the command's end before the loss."""
    with Server() as s, job(s, wait_for(s.dir + "/end") + "; echo done", "--ttl=600") as p:
        equal(["runs"], p.lines(1))
        p.proc.send_signal(signal.SIGSTOP)
        until(lambda: os.waitid(os.P_PID, p.proc.pid, os.WSTOPPED | os.WNOHANG))
        ctl(s, "del", "--prefix", "l/")
        os.mkdir(s.dir + "/end")
        equal(["done"], p.lines(1))
        p.proc.send_signal(signal.SIGCONT)
        status, output = p.finish()
        assert status != 0 and output.endswith(LOST), (status, output)


def test_the_command_ends_if_etcdctl_is_killed():
    """The output ends only when the command has ended."""
    with Server() as s, job(s, wait_for(s.dir + "/never"), "--ttl=600") as p:
        equal(["runs"], p.lines(1))
        p.proc.kill()
        equal((-signal.SIGKILL, ""), p.finish())


def test_a_restart_of_the_server_stops_no_command():
    with Server() as s, job(s, wait_for(s.dir + "/end"), "--ttl=600") as p:
        equal(["runs"], p.lines(1))
        s.kill()
        s.start()
        os.mkdir(s.dir + "/end")
        equal(0, p.finish()[0])


def test_a_holder_without_a_command_fails_if_its_key_is_deleted():
    with Server() as s:
        for command, error in HOLDERS.items():
            with Running(s, *command, stderr=subprocess.STDOUT) as p:
                key, _ = p.lines(2)
                ctl(s, "del", key)
                equal((1, error), p.finish())


def test_a_holder_without_a_command_outlasts_a_restart_and_a_new_value():
    with Server() as s:
        for command in HOLDERS:
            with Running(s, *command, "--dial-timeout=600s") as p:
                key, _ = p.lines(2)
                s.kill()
                s.start()
                ctl(s, "put", "--ignore-lease", key, "proclaimed")
                p.proc.terminate()
                equal((0, ""), p.finish())
                equal([], lock_queue(s))


@thorough("it waits for a lease to expire")
def test_the_command_ends_if_no_server_answers():
    with Server(args=testlib.TICKS) as s, job(s, wait_for(s.dir + "/never"), "--ttl=10") as p:
        equal(["runs"], p.lines(1))
        s.proc.send_signal(signal.SIGSTOP)
        status, output = p.finish()
        assert status == 128 + signal.SIGTERM and output.endswith(LOST), (status, output)


@thorough("it outwaits a lease")
def test_one_hung_member_stops_no_command():
    """Without pings, gRPC never leaves the hung member by itself. Each order of the endpoints gets
    its own lock, since the renewals begin at one of them."""
    ttl = 30
    with three_members(with_page="") as members:
        end = members[0].dir + "/end"
        jobs = []
        for i, first in enumerate(members):
            others = ",".join(m.url for m in members[i + 1 :] + members[:i])
            flags = [f"--endpoints={others}", "--keepalive-time=0", f"--ttl={ttl}"]
            jobs.append(Running(first, "lock", *flags, f"l{i}", "--", "sh", "-c", wait_for(end)))
        with jobs[0], jobs[1], jobs[2]:
            for p in jobs:
                equal(["runs"], p.lines(1))
            hung = until(lambda: next((m for m in members if m.leads()), None))
            hung.proc.send_signal(signal.SIGSTOP)
            time.sleep(ttl + 2)
            os.mkdir(end)
            equal([0, 0, 0], [p.finish()[0] for p in jobs])


if __name__ == "__main__":
    testlib.main(globals())
