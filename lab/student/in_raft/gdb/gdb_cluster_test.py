# SPDX-License-Identifier: Apache-2.0
# make test-all
# end to end: test_a_condition_holds_in_each_member
# needs: libsimulation.so libraft_debug.o libserver.a obj/server/main.o
"""Tests of `./raftLab_test.sh gdb cluster`, typed on a terminal. Documentation/test/gdb_test.py has
the ordinary session."""

import os
import re
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

from lab.base import layout, suite, testing
from lab.base.toolchain import native
from lab.student.gdb_testing import SECONDS, InTerminal

TOP = Path(testing.TOP)
CTRL_C = b"\3"
CTRL_D = b"\4"
NOISE = r"\[(New|Switching|Thread|Inferior)|Python Exception|Traceback|Program stopped|warning"
# Replication Step3 gets these mistakes. The value of a put chooses one.
STEP3 = "\t\traft_handle_append_entries(r, m);\n\t\t/* RaftLab"
MISTAKES = """\
#define HAS(text) \
(m->entries.len && memmem(m->entries.v[0].data, m->entries.v[0].len, text, strlen(text)))
if (HAS("=crash")) *(volatile int *)8 = 1;
if (HAS("=loop")) for (;;) r->lead = m->from;
if (HAS("=flood")) for (;;) \
raft_send(r, &(struct raft_message){.to = m->from, .type = MSG_APP_RESP});
if (HAS("=panic")) raft_send(r, &(struct raft_message){.to = m->from, .type = MSG_VOTE});
if (HAS("=nobody")) raft_send(r, &(struct raft_message){.to = 7, .type = MSG_APP_RESP});
if (HAS("=local")) raft_send(r, &(struct raft_message){.to = m->from, .type = MSG_BEAT});
if (HAS("=mute")) break;
"""


def make_tree(top, old, new):
    """A tree whose bin/etcd has a changed raft.c. Only that file is compiled."""
    for name in ("raft", "lab"):
        shutil.copytree(TOP / name, top / name)
    for name in ("raftLab_test.sh", ".make", "server", "build"):
        (top / name).symlink_to(TOP / name)
    (top / "Makefile").write_text("bin/etcd build/libsimulation.so:\n")
    (top / "bin").mkdir()

    text = (TOP / "raft/raft.c").read_text()
    assert text.count(old) == 1
    (top / "raft/raft.c").write_text(text.replace(old, new))

    makefile = (TOP / "Makefile").read_text()
    libraries = re.search(r"^SERVER_LIBS := (.*)", makefile, re.M)[1].split()
    flags = ["-g", "-w", "-I.", "-D_GNU_SOURCE", "-Wl,--allow-multiple-definition"]
    objects = ["build/obj/server/main.o", "build/libraft_debug.o", "build/libserver.a"]
    command = [*native.compiler(), *flags, "-o", "bin/etcd", "raft/raft.c", *objects, *libraries]
    subprocess.run(command, cwd=top, check=True)


class Terminal(InTerminal):
    noise = NOISE
    change = STEP3, MISTAKES + STEP3

    @classmethod
    def setUpClass(cls):
        suite.need_gdb()
        cls.top = Path(tempfile.mkdtemp(prefix="raftlab gdb."))
        cls.addClassCleanup(shutil.rmtree, cls.top)
        make_tree(cls.top, *cls.change)

    def start(self, *args, columns=500):
        command = ["sh", "raftLab_test.sh", "gdb", "cluster", *args]
        return self.open(self.top, command, COLUMNS=str(columns))

    def state(self):
        """The cluster, the stack and the messages as gdb shows them, without addresses."""
        outputs = [self.type(command) for command in ("raft-cluster", "backtrace", "raft-msgs")]
        return [re.sub(r"0x\w+", "", output) for output in outputs]


class Commands(Terminal):
    def test_back_finds_each_stop_again(self):
        self.start("r2")
        states = []
        for command in (
            "put k v",
            "step",
            "next",
            "next",
            "next",
            "step",
            "advance raft_send",
            "cut a c",
            "finish",
            "tbreak raft_send",
            "continue",
            "raft-follow b",
            "kill a",
            "continue",
            "restart a",
            "get k",
        ):
            self.type(command)
            if command.split()[0] not in ("cut", "kill", "tbreak"):
                states.append(self.state())
        # The last request has waited for an election, whose end is a stop, too.
        self.type("raft-back", "get k", "Leader")
        for state in reversed(states[:-1]):
            self.type("raft-back")
            self.assertEqual(state, self.state())
        self.type("raft-back 3", "Earlier stops: 2.")

    def test_back_finds_the_round_of_a_loop(self):
        self.start("r2")
        self.type("put k v")
        self.type("break raft_send_append if to == $c")
        self.type("continue")
        self.type("next")
        self.type("raft-back")
        self.type("print to", "= c")

    def test_back_repeats_a_changed_variable(self):
        self.start("r2")
        self.type("put k v")
        self.type("set variable r->heartbeat_timeout = 3")
        self.type("next")
        self.type("next")
        self.assertNotIn("did not reach", self.type("raft-back"))
        self.type("print r->heartbeat_timeout", "= 3")
        self.type("raft-back", "Undone: set variable")
        self.type("print r->heartbeat_timeout", "= 1")

    def test_a_condition_holds_in_each_member(self):
        self.start("r2")
        self.type("put k v")
        self.type("break raft_step if m->type == MSG_APP && m->entries.len")
        for name in "bc":
            self.assertNotIn("Error", self.type("continue", f"(gdb {name})"))
            self.type("print *m", f"a->{name} MsgApp")
            self.type("raft-node", f"node {name}: StateFollower")
        self.type("raft-member a", "(gdb a)")
        self.type("print $r->lead", "= a")

    def test_a_killed_leader_sends_nothing_more(self):
        self.start("r2")
        self.type("put k v")
        self.type("next")
        self.type("raft-msgs", "a->b MsgApp")
        self.type("kill a")
        self.type("delete")
        self.type("continue", "The request failed")
        self.type("continue", "Leader")
        self.type("get k", "There is no such key.")

    def test_the_words_of_make_cluster(self):
        self.start("r2")
        self.type("put k v")
        self.type("reverse-next", "raft-back")
        self.type("delete")
        self.type("kill a")
        self.type("put k 2", "OK")
        self.type("start a", "a is running")
        self.type("pause a")
        self.type("status", "(paused)")
        self.type("continue a", "a is running")
        self.assertNotIn("did not reach", self.type("raft-back"))

    def test_the_greeting_fits_80_columns(self):
        for lang in ("en", "zh"):
            greeting, _, _ = self.start("--lang", lang, "r2", columns=80).partition("Thread")
            for line in (greeting + self.type("raft-help")).splitlines():
                self.assertLessEqual(layout.width(line), 80, line)

    def test_follow_names_the_obstacle(self):
        self.start("r2")
        self.type("put k v")
        for fault, reason, undo in (
            ("cut a b", "is cut", "heal"),
            ("pause b", "b is paused", "resume b"),
        ):
            self.type(fault)
            self.type("raft-follow", "cannot arrive", reason)
            self.type(undo)
        self.type("kill b")
        self.type("raft-follow", "cannot arrive. b is down")
        self.type("raft-follow c", "[c: a->c MsgApp")

    def test_follow_skips_an_equal_message_that_was_sent_earlier(self):
        """c acknowledges the entry twice: at once, and when it learns of the commit."""
        self.start("r2")
        self.type("put k v")
        condition = "r->id == $c && m->type == MSG_APP_RESP && r->raft_log.committed == m->index"
        self.type(f"break raft_send if {condition}")
        self.type("continue", "(gdb c)")
        self.type("raft-follow", "[a: c->a MsgAppResp")
        self.type("raft-node", "c: StateReplicate match=9")

    def test_continue_after_follow_stops_in_the_later_blanks(self):
        self.start("r1", "r3", "r4")
        self.type("put hello raft", "Replication Step1]")
        self.type("raft-follow", "MsgApp")
        self.type("continue", "Replication Step3]")
        self.type("continue", "Replication Step4]")

    def test_the_log_is_in_words(self):
        self.start("r4")
        self.type("put hello raft")
        shown = self.type("raft-log a", "put hello=raft", "a member)", "version)", "address)")
        self.assertNotIn("\\x", shown)

    def test_interrupt(self):
        """The breakpoint waits for a line, so the cluster still runs when Ctrl-C is typed."""
        self.start("r2")
        self.type("put k v")
        self.type("continue", "OK")
        self.type(
            "python class Waits(gdb.Breakpoint): stop = lambda _: "
            "os.write(1, b'<' * 3) and not os.read(0, 1)\n"
        )
        self.type("python point = Waits('raft_bcast_heartbeat')")
        os.write(self.terminal, b"continue\n")
        self.read(re.compile("<<<"))
        os.write(self.terminal, CTRL_C + b"\n")
        self.assertIn("Interrupted.", self.read())
        state = self.state()
        self.type("delete")
        self.type("continue", "without a stop")
        self.type("raft-back")
        self.assertEqual(state, self.state())

    def test_bad_input_changes_nothing(self):
        self.start("r2")
        self.type("put k v")
        state = self.state()
        for command, text in (
            ("kill", "usage: kill a"),
            ("pause d", "no member d"),
            ("cut a a", "two different"),
            ("heal", "No such link"),
            ("resume a", "a is running"),
            ("restart a", "a is running"),
            ("put k", "usage: put"),
            ("put 'k v", "usage: put"),
            ("get k", "no answer yet"),
            ("raft-back 0", "usage"),
            ("continue x", "usage"),
            ("raft-follow z", "no member z"),
        ):
            self.type(command, text)
        self.assertEqual(state, self.state())
        self.type("continue", "OK")
        self.type("raft-follow", "nothing to follow")

    def test_data_outlives_all_members(self):
        self.start("--lang", "zh", "r2")
        self.type("delete")
        self.type("put 键 '一 二'", "OK")
        for name in "abc":
            self.type(f"kill {name}", "已停机")
        self.type("get 键", "没有成员在运行")
        self.type("restart b")
        self.type("restart c")
        self.type("kill b")
        self.type("restart b")
        self.type("get 键", "一 二")

    def test_nothing_is_left(self):
        for ending in ("quit", "EOF", signal.SIGHUP, signal.SIGKILL):
            self.start("r2")
            pids = re.findall(r"process (\d+)", self.type("info inferiors"))
            folder = os.readlink(f"/proc/{pids[0]}/cwd")
            self.assertEqual(4, len(pids))
            self.assertTrue(os.path.exists(f"{folder}/a/member"))

            if ending == "quit":
                os.write(self.terminal, b"quit\n")
            elif ending == "EOF":
                os.write(self.terminal, CTRL_D)
            else:
                gdb_pid = int(self.type("python print(os.getpid())").split()[0])
                os.kill(gdb_pid, ending)
            self.process.wait(SECONDS)

            # A killed gdb cannot wait until the data is removed.
            if ending == signal.SIGKILL:
                testing.until(lambda path=folder: not os.path.exists(path), "the data is removed")
            self.assertFalse(os.path.exists(folder), ending)
            running = [pid for pid in pids if os.path.exists(f"/proc/{pid}/exe")]
            self.assertEqual([], running, ending)

    def test_mistakes(self):
        self.start("r2")
        self.type("delete")
        for value, texts in (
            ("crash", ["(volatile int *)8", "b has crashed"]),
            ("panic", ["term should be set when sending MsgVote", "b has crashed"]),
            ("flood", ["b seems to be in an endless loop"]),
            ("loop", ["for (;;) r->lead", "b seems to be in an endless loop"]),
        ):
            self.type(f"put k ={value}", *texts)
            self.type("backtrace", "raft_step_follower")
            self.type("raft-back", f"Undone: put k ={value}")
        self.type("put k =crash")
        self.type("continue", "b is down", "c has crashed")
        self.type("raft-back", "b has crashed")

    def test_follow_with_mistakes(self):
        self.start("r2")
        for value, text in (
            ("mute", "has sent no message"),
            ("nobody", "Its receiver is not a member"),
            ("local", "The message is lost"),
        ):
            self.type(f"put k ={value}")
            self.type("raft-follow", "(gdb b)")
            self.type("raft-follow", text)
            self.type("raft-back 3")


class EmptyBlank(Terminal):
    change = "\tr->election_elapsed++;\n\t/* RaftLab", "\t/* RaftLab"

    def test_the_step_is_named(self):
        text = self.start()
        self.assertIn("still not ready", text)
        self.assertIn("The first empty one is Election Step1.", text)
        self.type("put k v", "was not sent")


if __name__ == "__main__":
    suite.main()
