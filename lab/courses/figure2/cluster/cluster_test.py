# SPDX-License-Identifier: Apache-2.0
# make test-ci
# reads: server
"""`make cluster` as a student uses it: the prompt, HTTP, and Rafts that are unfinished or wrong."""

import contextlib
import os
import re
import shutil
import signal
import socket
import subprocess
import unittest

from lab.base import suite
from lab.base.testing import enter, left_of, until

from .gateway import VALUE_MAX_BYTES
from .http_server import CONNECTIONS_MAX
from .testing import (
    COURSE,
    IN_C,
    IN_PYTHON,
    LIMIT_SECONDS,
    Console,
    encoded,
    free_ports,
    post,
    scratch,
    start,
    variant,
)

with_three_servers = suite.thorough("each case starts three servers")


class Http(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        stack = contextlib.ExitStack()
        cls.addClassCleanup(stack.close)
        cls.folder = stack.enter_context(scratch())
        cls.console = stack.enter_context(start(cls.folder, IN_PYTHON))
        cls.port = cls.console.ports["a"]
        cls.console.get("a", b"x")

    def connect(self):
        return enter(self, socket.create_connection(("127.0.0.1", self.port), LIMIT_SECONDS))

    def test_the_largest_value(self):
        value = os.urandom(VALUE_MAX_BYTES)
        self.console.put("b", b"large", value)
        self.assertTrue(value == self.console.get("c", b"large"))
        for larger in (value + b"1", value * 8):
            status, answer = post(self.port, "kv/put", encoded(key=b"large", value=larger))
            self.assertEqual((400, "etcdserver: request is too large"), (status, answer["error"]))

    def test_a_put_that_is_sent_again_takes_place_once(self):
        revision = self.console.put("a", b"once", b"1", "first")
        self.console.put("b", b"once", b"2", "second")
        self.assertEqual(revision, self.console.put("c", b"once", b"1", "first"))
        self.assertEqual(b"2", self.console.get("a", b"once"))

    def test_bad_requests_change_nothing(self):
        for status, path, body in (
            (400, "kv/put", "{"),
            (400, "kv/put", "[" * 100_000),
            (400, "kv/put", b"\xff"),
            (400, "kv/put", '{"key": "YmFk", "value": "é"}'.encode()),
            (400, "kv/put", iter([b'{"key": ', b'""}'])),
            (501, "kv/put", iter([b'{"key": "YmFk", ', b'"lease": 5}'])),
            (501, "kv/put", r'{"key": "YmFk", "\ud800": 0}'),
            (501, "kv/range", '{"key": "YmFk", "rangeEnd": "AA=="}'),
            (404, "kv/txn", "{}"),
        ):
            self.assertEqual(status, post(self.port, path, body)[0], body)
        body = encoded(key=b"bad", value=b"1")
        self.assertEqual(403, post(self.port, "kv/put", body, {"Origin": "null"})[0])
        self.assertNotIn("kvs", self.console.ask("a", "kv/range", encoded(key=b"bad")))

    def test_slow_clients_block_nobody(self):
        for _ in range(2 if suite.GATE else CONNECTIONS_MAX + 10):
            client = self.connect()
            client.sendall(b"POST /v3/kv/put HTTP/1.1\r\n")
            client.sendall(b"Content-Length: 9\r\nExpect: 100-continue\r\n\r\n")
            self.assertIn(b"100 Continue", client.recv(100))
        self.console.put("a", b"x", b"1")

    def test_a_second_cluster_does_not_get_the_same_ports(self):
        command = self.console.process.args
        with scratch() as folder, Console(command, self.port, folder) as second:
            second.wait_for(f"port {self.port} is in use")
        self.assertEqual(1, second.process.returncode)


class InFolder(unittest.TestCase):
    def setUp(self):
        self.folder = enter(self, scratch())

    def start(self, solution, changes):
        return start(enter(self, scratch()), variant(self.folder, solution, changes))


class Mistakes(InFolder):
    def check_line(self, solution, old, new, message):
        line = solution.read_text(encoding="utf-8").partition(old)[0].count("\n") + 1
        with self.subTest(new), self.start(solution, {old: new}) as console:
            text = console.wait_for("has ended")
            self.assertIn(message, text)
            self.assertRegex(text, rf"{solution.name}:{line}, in \w+\(\): {re.escape(new)}")

    def test_a_crash_in_c(self):
        self.check_line(IN_C, "r->votes = 1;", "*(volatile int *)0 = 1;", "SIGSEGV")

    @with_three_servers
    def test_more_in_c(self):
        for new, message in (
            ('__builtin_printf("no line end"); abort();', "no line end"),
            ("start_election(r);", "SIGSEGV"),
            ("exit(3);", "status 3"),
            ("for (;;) {}", "hangs"),
            ("apply_command(r->apply_ch, 2, NULL);", "entry 2 after entry 0"),
            ("apply_command(r->apply_ch, 1, NULL);", "no-op"),
        ):
            self.check_line(IN_C, "r->votes = 1;", new, message)

    @with_three_servers
    def test_an_overwritten_stack(self):
        with self.start(
            IN_C, {"r->votes = 1;": "char a[8]; memset(a, 1, 200 + r->me);"}
        ) as console:
            self.assertIn("in start_election()", console.wait_for("has ended"))

    @with_three_servers
    def test_in_python(self):
        for new, message in (
            ("self.log[5]", "IndexError"),
            ("breakpoint()", "no terminal"),
            ("__import__('time').sleep(1000)", "hangs"),
            ("self.apply_ch.apply_command(2, None)", "entry 2 after entry 0"),
            ("self.persister.save(PersistentState('1'))", "'1' for current_term"),
        ):
            self.check_line(IN_PYTHON, "self.votes = {self.me}", new, message)

    def test_a_raft_of_part_3a(self):
        changes = {"def start(": "def unused(", "self.persister.save(state)": "print('.\\n' * 50)"}
        with self.start(IN_PYTHON, changes) as console:
            console.expect("put x 1", "need part 3B")
            console.wait_for("needs part 3C")
            console.wait_for("prints more")

    @with_three_servers
    def test_a_raft_of_part_3c(self):
        with self.start(IN_C, {"void raft_snapshot": "void unused"}) as console:
            for number in range(250):
                console.put("a", b"x", b"%d" % number)
            console.wait_for("needs part 3D")
            self.assertEqual(b"249", console.get("b", b"x"))


class Handouts(InFolder):
    def make(self, solution, *flags):
        """Starts the course and solves it. Returns: the command for make."""
        work = self.folder / "我的 raft's"
        command = ["sh", "raftLab_test.sh", "start", "figure2", work, *flags]
        subprocess.run(command, cwd=suite.TOP, capture_output=True, check=True)
        shutil.copy(solution, work)
        return ["make", "-s", "-C", str(work)]

    def check_failover(self, make, other, lang, leads):
        port = free_ports()
        command = [*make, "cluster", f"PORT={port}", f"WITH={other}", f"RAFTLAB_LANG={lang}"]
        with Console([*command, "DATA=it's $a folder"], port, self.folder) as console:
            console.expect("put x 'one 一'", "^OK$")
            console.fail_leader("kill")
            console.expect("get x", "^x\none 一$")
            console.wait_for(f"(?s){leads}.*{leads}")
            self.assertRegex(console.type("status"), r"\n[abc] .* - +- +-\n")
        self.assertEqual(0, console.process.returncode)
        self.assertTrue(os.path.isdir(make[-1] + "/it's $a folder/a"))

    def test_python(self):
        self.check_failover(self.make(IN_PYTHON, "--python"), IN_C, "en", "LEADS")

    @with_three_servers
    def test_c_in_chinese(self):
        make = self.make(IN_C)
        self.check_failover(make, IN_PYTHON, "zh", "的领导者")
        for part in ("3A", "3D"):
            output = subprocess.check_output([*make, part, "SEED=2"], stderr=subprocess.STDOUT)
            self.assertEqual(part == "3D", b"make cluster" in output)


@with_three_servers
class Clusters(InFolder):
    def test_two_students_with_different_hints(self):
        """Neither Raft can read the other's hints. A new leader needs them for a short log."""
        patient = {"TIMEOUT 30": "TIMEOUT 900000", "TIMEOUT 60": "TIMEOUT 900000"}
        patient_in_python = {"TIMEOUT = ": "TIMEOUT = 9000"}
        for own, other, changes in (
            (IN_C, IN_PYTHON, patient_in_python),
            (IN_PYTHON, IN_C, patient),
        ):
            follower = variant(self.folder, other, changes | {"xindex": "xlen"})
            with scratch() as folder, start(folder, own, follower) as console:
                console.put("c", b"x", b"1")
                console.type("kill c")
                console.put("a", b"x", b"2")
                console.type("kill a", "kill b", "restart a", "restart b")
                console.put("a", b"x", b"3")
                console.type("restart c")
                until(lambda: console.status("c", "raftIndex") >= 3, "c catches up")
                self.assertEqual(3, console.text().count("has ended"))

    def test_snapshots_keep_the_log_short(self):
        def is_small():
            with contextlib.suppress(FileNotFoundError):
                return sum(path.stat().st_size for path in console.data.glob("?/*")) < 30 << 20

        def writes_and_is_small():
            console.put("a", b"x", b"1")
            return is_small()

        value = os.urandom(VALUE_MAX_BYTES)
        with start(self.folder, IN_C, COURSE / "answers" / "roles_as_functions.c") as console:
            console.type("kill c")
            for _ in range(30):
                console.put("a", b"large", value)
            until(writes_and_is_small, "old segments are deleted")
            console.type("restart")
            console.wait_for(r"c \| applies the snapshot")
        with Console(console.process.args, console.ports["a"], self.folder) as console:
            self.assertTrue(value == console.get("c", b"large"))

    def test_no_process_outlives_the_prompt(self):
        for number in (signal.SIGINT, signal.SIGHUP, signal.SIGKILL):
            with scratch() as folder, start(folder, IN_PYTHON) as console:
                console.type("pause a")
                console.process.send_signal(number)
                self.assertEqual([], left_of(str(folder)))

    @suite.thorough("it needs a real etcd")
    def test_the_answers_are_those_of_etcd(self):
        if not shutil.which("etcd"):
            suite.skip("no etcd is installed")
        port = free_ports()
        client = f"http://127.0.0.1:{port}"
        peer = f"http://127.0.0.1:{port + 1}"
        command = ["etcd", f"--data-dir={self.folder}/etcd", f"--initial-cluster=default={peer}"]
        command += [f"--listen-client-urls={client}", f"--advertise-client-urls={client}"]
        command += [f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}"]
        etcd = enter(self, subprocess.Popen(command, stderr=subprocess.DEVNULL))
        self.addCleanup(etcd.kill)
        get = ("kv/range", '{"key": "eA==", "sort_order": "NONE"}')
        until(lambda: post(port, *get)[0] == 200, "etcd answers")

        console = enter(self, start(self.folder, IN_PYTHON))
        put = ("kv/put", r'{"key": "eA\n==", "value": "MQ=="}')
        put_nothing = ("kv/put", '{"key": "eA==", "value": null, "prevKv": false, "lease": "0"}')
        for request in (get, put, get, put_nothing, get):
            _, real = post(port, *request)
            ours = console.ask("a", *request)
            for name in ("cluster_id", "member_id", "raft_term"):
                del real["header"][name], ours["header"][name]
            self.assertEqual(real, ours)
        for body in ("", encoded(key=b"x", value=bytes(1_800_000))):
            real = post(port, "kv/put", body)
            ours = post(console.ports["a"], "kv/put", body)
            del ours[1]["hint"]
            self.assertEqual(real, ours)


if __name__ == "__main__":
    suite.main()
