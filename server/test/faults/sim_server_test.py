# SPDX-License-Identifier: Apache-2.0
# needs: simulation
# packages: gdb
"""`make sim-server`: a few seeds pass and repeat, and a failure says all that is needed to
understand it.

    python3 -B -m server.test.faults.sim_server_test [NAME...]"""

import contextlib
import glob
import os
import re
import shutil
import subprocess
import sys
import tempfile

from server.test import testlib
from server.test.faults import simulate
from server.test.faults.model import promises
from server.test.faults.model.history import Call
from server.test.faults.plan import schedule
from server.test.faults.plan.shrink import shrink
from server.test.faults.report.diagnosis import with_lost_write
from server.test.simulated import ETCD, POINTS_BIN, SEED
from server.test.testlib import ROOT, equal, thorough, unsanitized


def sim_server(folder, *arguments, typed=""):
    """Runs the program in the folder. Returns: its exit status and all its output."""
    program = [sys.executable, "-B", "-m", "server.test.faults.sim_server"]
    ran = subprocess.run(
        [*program, "--bin", POINTS_BIN, *arguments],
        cwd=folder,
        env={**os.environ, "PYTHONPATH": ROOT},
        input=typed,
        text=True,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
    )
    return ran.returncode, ran.stdout


def digests(output):
    return re.findall(r"; digest (\w+)$", output, re.M)


@contextlib.contextmanager
def folder_with(files):
    with tempfile.TemporaryDirectory() as folder:
        for name, text in files.items():
            with open(os.path.join(folder, name), "w", encoding="utf-8") as file:
                file.write(text)
            os.chmod(file.name, 0o755)
        yield folder


@testlib.slow
def test_seeds_pass_and_repeat():
    """The second run of a seed is alone, in another folder, and writes a timeline."""
    seeds = 2 if testlib.GATE else 9
    programs = ["etcd"] if testlib.GATE and testlib.SANITIZED else simulate.PROGRAMS
    for program in programs:
        flags = [f"--program={program}"]
        if testlib.GATE and program == "etcd":
            flags.append("--options=scenarios=1")
        with folder_with({}) as first, folder_with({}) as second:
            status, output = sim_server(first, *flags, f"--seed={SEED}", f"--seeds={seeds}")
            expected = digests(output)
            equal(0, status, output)
            equal(seeds, len(set(expected)), output)

            for seed in range(SEED + 1, SEED + seeds):
                _, repeated = sim_server(second, *flags, f"--seed={seed}")
                equal([expected[seed - SEED]], digests(repeated), f"{program} {seed}")
                [page] = glob.glob(f"build/sim-server/{program}-{seed}*/*.html", root_dir=second)
                assert os.path.getsize(f"{second}/{page}")


@unsanitized
def test_a_server_that_does_not_sync_fails():
    files = {
        "etcd": f'#!/bin/sh\nexec "{ETCD}" --unsafe-no-fsync "$@"\n',
        "schedule": "".join(f"{second} 0.1 blackout\n" for second in range(1, 9)),
    }
    with folder_with(files) as folder:
        status, output = sim_server(folder, "--bin=.", "--schedule=schedule")

    equal(1, status, output)
    possible = (promises.DURABLE, promises.ALIVE, promises.RUNS)
    assert any(promise in output for promise in possible), output
    for wanted in (
        "first wrong: ",
        promises.SYNCED,
        "options: heartbeat_ms=",
        "again: make sim-server SEED=1 SCHEDULE=schedule\n",
        "in gdb: make sim-server SEED=1 SCHEDULE=schedule GDB=",
        "0 passed, 1 failed",
    ):
        assert wanted in output, output


@unsanitized
@thorough("it waits for many changes of members")
def test_an_operator_and_aimed_power_cuts():
    lines = (
        "1 0.1 power-at a defrag-rename 5",
        "3 0 backup b",
        "6 0.1 remove-peers c",
        "30 0.1 power-joining a 3",
    )
    options = "members=3 writers=1 think_ms=1000 heartbeat_ms=100 election_ms=1000"
    options += " preempt_per_mille=0 ends_with_restart=True ends_with_new_cluster=True"
    with folder_with({"schedule": "\n".join(lines)}) as folder:
        status, output = sim_server(folder, "--schedule=schedule", f"--options={options}")
    equal(0, status, output)
    assert "killed at defrag-rename; killed at first-start" in output, output


@unsanitized
@thorough("it runs eight seeds")
def test_rounds_pass_and_repeat():
    for program in simulate.PROGRAMS:
        flags = [f"--program={program}", "--options=rounds=True", f"--seed={SEED}", "--seeds=2"]
        with folder_with({}) as folder:
            status, output = sim_server(folder, *flags)
            _, repeated = sim_server(folder, *flags)
        equal(0, status, output)
        equal(digests(output), digests(repeated))
        assert "; changes: " in output and "NOT checked" not in output, output


def test_lost_data_comes_before_its_consequences():
    hang = promises.Violation(promises.ALIVE, "no answer", at=5)
    first = Call("a0", "a", "put", {}, began=10, ended=20, answer={"revision": 7})
    for revision, wanted in (7, (promises.DURABLE, "b")), (8, (promises.ALIVE, "")):
        second = Call("b0", "b", "put", {}, began=30, ended=40, answer={"revision": revision})
        found, *_ = with_lost_write([hang], [first, second], {})
        equal(wanted, (found.promise, found.member))


def test_a_schedule_shrinks_to_the_faults_that_matter():
    faults = schedule.read("".join(f"{second} 1 kill a\n" for second in range(20)))
    for needed in [], [faults[0]], [faults[3], faults[4], faults[17]]:
        equal(needed, shrink(faults, lambda rest, needed=needed: set(needed) <= set(rest)))


@unsanitized
@thorough("it starts Python twelve times")
def test_bad_input_is_refused():
    with folder_with({"schedule": "1 1 kill a\n2 1 burn b\n"}) as folder:
        for argument, message in (
            ("--seed=x", "not a whole number"),
            ("--seeds=0", "1 or more"),
            ("--options=speed=1", "no option speed"),
            ("--options=writers=", "whole number"),
            ("--schedule=schedule", "schedule: line 2"),
            ("--schedule=none", "No such file"),
        ):
            status, output = sim_server(folder, argument)
            equal(2, status, output)
            assert message in output, output
            assert "Traceback" not in output, output


@unsanitized
@thorough("it needs gdb")
def test_time_stands_still_in_gdb():
    assert shutil.which("gdb"), "gdb is not installed"
    typed = "break raft_step\ncontinue\nshell sleep 3\ndelete\ncontinue\nquit\n"
    with folder_with({"schedule": "5 2 cut leader\n"}) as folder:
        _, plain = sim_server(folder, "--schedule=schedule")
        status, debugged = sim_server(folder, "--schedule=schedule", "--gdb=b@3", typed=typed)
    assert status == 0 and re.search(r"Breakpoint 1.*raft_step", debugged), debugged
    equal(digests(plain), digests(debugged))


@unsanitized
@thorough("it needs gdb")
def test_gdb_follows_a_restart():
    typed = "break raft_new\ncontinue\ndelete\nquit\n"
    options = "--options=members=3 preempt_per_mille=0 heartbeat_ms=100 election_ms=1000"
    with folder_with({"schedule": "5 1 kill b\n"}) as folder:
        _, output = sim_server(folder, "--schedule=schedule", options, "--gdb=b@4", typed=typed)
    wanted = r"member b at second 4\.[01].*Member b starts again.*Breakpoint 1, raft_new"
    assert re.search(wanted, output, re.S), output


if __name__ == "__main__":
    testlib.main(globals())
