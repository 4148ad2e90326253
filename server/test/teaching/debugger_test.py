# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: bin/raftstore
# packages: gdb
"""The servers in a plain gdb: Ctrl-C, Raft's commands, and the lines of the blanks.

python3 -B -m server.test.teaching.debugger_test [NAME...]"""

import contextlib
import os
import pty
import re
import select
import signal
import subprocess
import tempfile
import time

from server.test import testlib
from server.test.command_line import etcd_flags, initial_cluster
from server.test.ports import free_port
from server.test.testlib import BIN, OURS, PATIENCE, ROOT, equal, unsanitized

GDB = [
    "gdb",
    "-q",
    "-nx",
    "-iex=set debuginfod enabled off",
    "-iex=set pagination off",
    "-iex=set width 0",
    "-iex=set confirm off",
    "-iex=set style enabled off",
]
CTRL_C = "\x03"
PROMPT = r"\(gdb\) "


def new_url():
    return f"http://127.0.0.1:{free_port()}"


def etcd(folder, name, client, peers):
    flags = etcd_flags(
        name=name,
        data_dir=f"{folder}/{name}",
        client_url=client,
        peer_url=peers[name],
        cluster=peers,
    )
    return [OURS, *flags]


def raftstore(folder, name, client, peers):
    return [
        BIN + "/raftstore",
        f"--name={name}",
        f"--data-dir={folder}/{name}",
        f"--listen-client-urls={client}",
        f"--listen-peer-urls={peers[name]}",
        f"--initial-cluster={initial_cluster(peers)}",
    ]


@contextlib.contextmanager
def terminal(*argv):
    """Runs gdb. Yields a function that types keys, and returns the output up to a pattern."""
    pid, fd = pty.fork()
    if not pid:
        os.chdir(ROOT)
        signal.signal(signal.SIGINT, signal.SIG_DFL)
        os.execvp("gdb", [*GDB, *argv])

    def type_keys(keys, pattern):
        os.write(fd, keys.encode())
        output = ""
        end = time.monotonic() + PATIENCE
        while not re.search(pattern, output):
            assert "[Inferior 1" not in output, output  # the program has ended
            seconds_left = max(0, end - time.monotonic())
            readable, _, _ = select.select([fd], [], [], seconds_left)
            assert readable, output
            output += os.read(fd, 65536).decode(errors="replace")
        return output

    try:
        yield type_keys
    finally:
        os.kill(pid, signal.SIGKILL)  # the kernel then ends the program, too
        os.waitpid(pid, 0)
        os.close(fd)


def ctl(url, *args):
    return subprocess.run(
        [BIN + "/etcdctl", "--endpoints", url, *args], capture_output=True, text=True, check=False
    )


def check_ctrl_c(program):
    url = new_url()
    with (
        tempfile.TemporaryDirectory(prefix="raftlab-") as folder,
        terminal("--args", *program(folder, "a", url, {"a": new_url()})) as type_keys,
    ):
        type_keys("run\n", "ready to serve client requests")
        for _ in range(2):
            testlib.until(lambda: ctl(url, "put", "k", "v").stdout == "OK\n")
            output = type_keys(CTRL_C, PROMPT)
            assert "received signal SIGINT" in output, output
            type_keys("continue\n", "Continuing")

        testlib.until(lambda: ctl(url, "put", "k", "v").stdout == "OK\n")
        type_keys(CTRL_C, PROMPT)
        output = type_keys("signal SIGINT\n", r"\[Inferior 1 .*\]")
        assert "shutting down" in output and "exited normally" in output, output


@unsanitized
def test_ctrl_c_stops_etcd_at_the_prompt():
    check_ctrl_c(etcd)


@unsanitized
def test_ctrl_c_stops_raftstore_at_the_prompt():
    check_ctrl_c(raftstore)


@unsanitized
def test_gdb_says_how_to_load_the_commands_of_raft():
    def start(program, *options):
        return subprocess.run(
            [*GDB, "-batch", *options, "-ex", "help raft-node", program],
            text=True,
            check=False,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        ).stdout

    for program in (OURS, BIN + "/raftstore"):
        output = start(program, "-iex", "set auto-load safe-path /nowhere")
        assert "Undefined command" in output, output
        advice = re.search(r"add-auto-load-safe-path .*", output)[0]
        output = start(program, "-iex", advice)
        assert "raft-node" in output and "Undefined command" not in output, output


@unsanitized
def test_raft_log_names_the_snapshot_after_a_restart():
    url = new_url()
    with tempfile.TemporaryDirectory(prefix="raftlab-") as folder:
        command = etcd(folder, "a", url, {"a": new_url()})
        with subprocess.Popen(command, stderr=subprocess.DEVNULL) as first:
            try:
                testlib.until(lambda: ctl(url, "put", "k", "v").stdout == "OK\n")
            finally:
                first.terminate()
        with terminal("-x", "raft/raft-gdb.py", "--args", *command) as type_keys:
            type_keys("break raft_become_leader\nrun\n", r"(?s)hit Breakpoint.*" + PROMPT)
            output = type_keys("raft-log\n", PROMPT)
            assert re.search(r"all entries up to index \d+ are in the snapshot", output), output


def put_and_move_leader(url, to_name):
    ctl(url, "--command-timeout=2s", "put", "k", "v")
    members = ctl(url, "member", "list").stdout
    found = re.search(rf"^(\w+), started, {to_name},", members, re.M)
    if found:
        ctl(url, "move-leader", found[1])


@unsanitized
def test_each_line_of_each_blank():
    """Member a runs in gdb. It wins the election, serves a put, votes for b and follows it."""
    peers = {"a": new_url(), "b": new_url()}
    url_a = new_url()
    url_b = new_url()
    with (
        tempfile.TemporaryDirectory(prefix="raftlab-") as folder,
        open(folder + "/out", "w+", encoding="utf-8") as out,
    ):
        never_campaigns = ["--election-timeout=50000", "--initial-election-tick-advance=false"]
        command_a = [*etcd(folder, "a", url_a, peers), "--log-level=error"]
        command_b = [*etcd(folder, "b", url_b, peers), *never_campaigns]
        b = subprocess.Popen(command_b, stderr=subprocess.DEVNULL)
        gdb = subprocess.Popen(
            [*GDB, "-batch", "-x", "server/test/teaching/debugger_steps.py", "--args", *command_a],
            cwd=ROOT,
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=out,
        )

        def drive():
            for url, name in ((url_a, "b"), (url_b, "a")):
                put_and_move_leader(url, name)
                if gdb.poll() is not None:
                    return True
            return False

        try:
            testlib.until(drive, "gdb does not reach every line")
        finally:
            for process in (gdb, b):
                process.kill()
                process.wait()
        out.seek(0)
        output = out.read()

    equal([], re.findall(r"^wrong: .*", output, re.M))
    assert re.search(r"^checked \d\d+ lines", output, re.M), output


if __name__ == "__main__":
    testlib.main(globals())
