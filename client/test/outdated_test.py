# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""etcdctl fails rather than go on with an outdated view: after a restore, after a compaction, and
without a majority."""

import re
import shutil
import signal
import subprocess

from client.test.effects_test import CTL, Running, ctl
from client.test.fake_server import FakeServer, field
from client.test.health_test import run
from server.test import releases, testlib
from server.test.testlib import Server, equal, thorough, until

RESTORED = "the cluster was restored from a backup"


def restore(s, backup, *more):
    """Each restore gets the same cluster ID, which differs from that of a new server."""
    s.kill()
    shutil.rmtree(s.dir + "/data")
    flags = [f"--data-dir={s.dir}/data", f"--initial-cluster=default={s.peer_url}"]
    flags += [f"--initial-advertise-peer-urls={s.peer_url}", "--initial-cluster-token=same"]
    equal(0, s.ctl("snapshot", "restore", backup, *flags, *more, binary=CTL)[0])
    s.start()


def test_a_watch_ends_after_a_restore():
    """First the cluster's ID changes. Then only the history does, and is shorter or longer."""
    with Server() as s:
        backup = s.dir + "/backup"
        equal(0, s.ctl("snapshot", "save", backup, binary=CTL)[0])
        for new_puts in 0, 0, 3:
            s.put("k", "lost")
            with Running(s, "watch", "k", "--rev=2", stderr=subprocess.STDOUT) as watch:
                equal(["PUT", "k", "lost"], watch.lines(3))
                watch.proc.send_signal(signal.SIGSTOP)
                restore(s, backup)
                for _ in range(new_puts):
                    s.put("k", "new")
                watch.proc.send_signal(signal.SIGCONT)
                status, output = watch.finish()
                assert status == 5 and RESTORED in output and "PUT" not in output, output


def test_a_watch_resumes_if_the_backup_has_all_that_it_saw():
    with Server() as s:
        backup = s.dir + "/backup"
        equal(0, s.ctl("snapshot", "save", backup, binary=CTL)[0])
        restore(s, backup)
        s.put("k", "1")
        ctl(s, "del", "k")
        equal(0, s.ctl("snapshot", "save", backup, binary=CTL)[0])
        with Running(s, "watch", "k", "--rev=3") as watch:
            equal(["DELETE", "k", ""], watch.lines(3))
            restore(s, backup)
            s.put("k", "2")
            equal(["PUT", "k", "2"], watch.lines(3))


def test_a_mirror_ends_after_a_restore_and_keeps_the_lost_keys():
    with Server() as source, Server() as to:
        backup = source.dir + "/backup"
        equal(0, source.ctl("snapshot", "save", backup, binary=CTL)[0])
        with Running(source, "make-mirror", to.url, stderr=subprocess.STDOUT) as mirror:
            for key in "copied", "watched":
                source.put(key, "1")
                until(lambda key=key: ctl(to, "get", key))
            restore(source, backup)
            status, output = mirror.finish()
        assert status == 1 and RESTORED in output and "an empty destination" in output, output
        equal("watched\n1\n", ctl(to, "get", "watched"))

        source.put("new", "1")
        with Server() as empty, Running(source, "make-mirror", empty.url):
            until(lambda: ctl(empty, "get", "new"))
            equal("new\n1\n", ctl(empty, "get", "", "--prefix"))


def test_a_mirror_without_events_compares_its_copy_with_a_restored_cluster():
    """The cluster's ID stays, and its revision has caught up when the mirror reconnects."""
    with Server() as source, Server() as to, Server() as other:
        backup = source.dir + "/backup"
        source.put("kept", "1")
        equal(0, source.ctl("snapshot", "save", backup, binary=CTL)[0])
        restore(source, backup)
        source.put("lost", "1")
        with Running(source, "make-mirror", to.url, stderr=subprocess.STDOUT) as mirror:
            until(lambda: ctl(to, "get", "lost"))
            mirror.proc.send_signal(signal.SIGSTOP)
            restore(source, backup)
            source.put("missed", "1")
            mirror.proc.send_signal(signal.SIGCONT)
            status, output = mirror.finish()
        assert status == 1 and RESTORED in output, output

        equal(0, source.ctl("snapshot", "save", backup + "2", binary=CTL)[0])
        with Running(source, "make-mirror", other.url):
            until(lambda: ctl(other, "get", "missed"))
            restore(source, backup + "2")
            source.put("new", "1")
            until(lambda: ctl(other, "get", "new"))


def compact(s):
    ctl(s, "compaction", s.put("clock", "1")[1]["header"]["revision"])


def check_mirror_stops(program):
    """The source is idle, so no event marks the end of its history."""
    ticks = [] if program == testlib.OURS else testlib.TICKS
    with Server(program, ticks) as source, Server() as to:
        for s in source, to:
            s.put("early", "1")
            s.put("late", "1")
        ctl(source, "del", "early")
        compact(source)
        ctl(source, "del", "late")
        status, _, error = source.ctl("make-mirror", to.url, binary=CTL)
        equal((1, ['"early"']), (status, re.findall("only at the destination: (.*)", error)))
        equal("late\n1\n", ctl(to, "get", "late"))

        with Running(source, "make-mirror", *re.findall(r"add (--\S+)", error), to.url):
            source.put("new", "1")
            until(lambda: ctl(to, "get", "new") and not ctl(to, "get", "late"))
        equal("early\n1\n", ctl(to, "get", "early"))


def test_a_mirror_stops_at_keys_that_a_compaction_hides():
    check_mirror_stops(testlib.OURS)


@thorough("asks a real etcd")
def test_a_mirror_of_etcd_3_5_stops_too():
    real = releases.by_minor().get("3.5")
    if not real:
        testlib.skip(releases.NO_3_5)
    check_mirror_stops(real)


def test_a_mirror_goes_on_if_the_history_explains_all_keys():
    with Server() as source, Server() as to:
        for s in source, to:
            s.put("late", "1")
        compact(source)
        ctl(source, "del", "late")
        with Running(source, "make-mirror", to.url):
            until(lambda: not ctl(to, "get", "late"))
            for key in "first", "second":  # the first one ends the replay
                source.put(key, "1")
                until(lambda key=key: ctl(to, "get", key))


class CutOff(FakeServer):
    """Has a list of one member, but refuses a linearizable request."""

    def answer(self, c, stream):
        is_linearizable = self.requests[-1].endswith(field(1, 1))
        self.message = None if is_linearizable else field(2, field(1, 7) + field(2, b"a"))
        self.status = b"4" if is_linearizable else b"0"
        super().answer(c, stream)


def test_a_member_list_without_a_majority_is_printed_but_fails():
    server = CutOff(b"")
    done = run(server.ep, "member", "list")
    assert done.returncode == 1 and done.stdout.startswith("7, started, a"), done
    advised = run(server.ep, "member", "list", *re.findall(r"add (--\S+)", done.stderr))
    server.stop()
    equal((0, done.stdout), (advised.returncode, advised.stdout))
    with Server() as s:
        assert ", started, default, " in ctl(s, "member", "list")


class Exits(FakeServer):
    """Exits when it is asked, before it has sent any data."""

    def answer(self, c, stream):
        self.stop()
        super().answer(c, stream)


def test_snapshot_save_fails_if_its_server_exits():
    server = Exits(None, drop=True)
    command = [CTL, "--endpoints", server.ep, "snapshot", "save", "-"]
    done = subprocess.run(command, capture_output=True, timeout=testlib.PATIENCE, check=False)
    equal((5, b""), (done.returncode, done.stdout), done.stderr)


if __name__ == "__main__":
    testlib.main(globals())
