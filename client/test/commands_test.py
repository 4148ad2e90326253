# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: bin/etcdutl
"""Each command in the help of etcdctl and etcdutl succeeds once, and a test sees its effect. The
tests look at the server through its JSON API, so that one command can't hide the fault of another.

A new command needs a test with @covers, or a row in EXEMPT.

python3 -B -m client.test.commands_test [NAME...]"""

import contextlib
import functools
import json
import os
import re
import subprocess
import tempfile
from pathlib import Path

from client.test.effects_test import Running
from server.test import testlib
from server.test.membership.joining_test import LAX, Member, members, ok, own_id, peer
from server.test.testlib import BIN, PATIENCE, Server, b64, equal, thorough, until

# The commands that don't succeed in .ci/run, and why.
EXEMPT = {
    "etcdctl migrate": "it always refuses",
    "etcdctl check perf": "it runs for a minute on the real clock; make test-all runs it",
}
NO_HURRY = (f"--dial-timeout={PATIENCE}s", f"--command-timeout={PATIENCE}s")
FAST = ("--unsafe-no-fsync", "--bcrypt-cost=4")
NOT_IN_SYNC = "can only promote a learner member which is in sync with leader"
ROOT = "--user=root:secret"

succeeded = []  # the command lines of the running test


def covers(program, commands):
    """Marks the test of these commands. It fails unless each of them has succeeded in it."""
    names = [f"{program} {command}" for command in commands.split(", ")]

    def mark(test):
        @functools.wraps(test)
        def checked():
            succeeded.clear()
            test()
            for name in names:
                assert any(f"{line} ".startswith(f"{name} ") for line in succeeded), name

        checked.commands = [*names, *getattr(test, "commands", [])]
        return checked

    return mark


def attempt(program, *args, typed=""):
    env = {name: value for name, value in os.environ.items() if not name.startswith("ETCDCTL_")}
    command = [os.path.join(BIN, program), *args]
    done = subprocess.run(
        command, input=typed, env=env, capture_output=True, text=True, timeout=PATIENCE
    )
    if done.returncode == 0:
        succeeded.append(" ".join([program, *args]))
    return done


def run(program, *args, typed=""):
    """Returns the output of a command that must succeed."""
    done = attempt(program, *args, typed=typed)
    equal(0, done.returncode, f"{program} {' '.join(args)}\n{done.stdout}{done.stderr}")
    return done.stdout


def flags_for(*servers):
    return ["--endpoints=" + ",".join(s.url for s in servers), *NO_HURRY]


def ctl(s, line, typed=""):
    return run("etcdctl", *line.split(), *flags_for(s), typed=typed)


@contextlib.contextmanager
def running(s, line):
    """For a command that goes on until it is interrupted. It has no exit status to check."""
    with Running(s, *NO_HURRY, *line.split()) as process:
        yield process
        succeeded.append(f"etcdctl {line}")


def api(s, path, **body):
    return ok(s.post(f"/v3/{path}", body))


def pairs(s, **options):
    """All keys with their values, as the API encodes them."""
    found = api(s, "kv/range", key=b64("\0"), range_end=b64("\0"), **options)
    return {one["key"]: one.get("value", "") for one in found.get("kvs", [])}


def encoded(**values):
    return {b64(key): b64(value) for key, value in values.items()}


def revision(s):
    return int(api(s, "kv/range", key=b64("a"))["header"]["revision"])


def metric(s, name):
    return float(re.search(rf"^{name} (\S+)$", s.http("GET", "/metrics")[2], re.M)[1])


# --- the list ---------------------------------------------------------------------------


def commands_of_etcdctl():
    section = run("etcdctl", "--help").split("COMMANDS:\n")[1].split("\n\n")[0]
    return ["etcdctl " + line.split("\t")[1] for line in section.splitlines()]


def commands_of_etcdutl(*words):
    """Its help lists only the next level of commands."""
    _, _, rest = run("etcdutl", *words, "--help").partition("Available Commands:\n")
    names = [line.split()[0] for line in rest.split("\n\n")[0].splitlines()]
    if not names:
        return [" ".join(["etcdutl", *words])]
    return [command for name in names for command in commands_of_etcdutl(*words, name)]


def covered_commands():
    """A test doesn't count if a mark such as @thorough skips it."""
    tests = [test for name, test in globals().items() if name.startswith("test_")]
    played = [test for test in tests if not getattr(test, "__unittest_skip__", False)]
    return {command for test in played for command in getattr(test, "commands", [])}


def test_each_command_of_the_help_has_a_test():
    listed = {*commands_of_etcdctl(), *commands_of_etcdutl()}
    covered = covered_commands()
    equal(set(), listed - covered - set(EXEMPT), "these commands need a test with @covers")
    equal(set(), (covered | set(EXEMPT)) - listed, "the help lacks these commands")
    equal(set(), covered & set(EXEMPT), "these commands need no exemption")


# --- keys -------------------------------------------------------------------------------


@covers("etcdctl", "put, get, del, txn, compaction, watch")
def test_keys():
    with Server(args=FAST) as s:
        equal("OK\n", ctl(s, "put a 1"))
        ctl(s, "put b 2")
        equal(encoded(a="1", b="2"), pairs(s))
        equal("b\n2\n", ctl(s, "get b"))
        equal("1\n", ctl(s, "del a"))
        equal(encoded(b="2"), pairs(s))

        txn = 'value("b") = "2"\n\nput b 3\n\nput c 4\n\n'
        equal("SUCCESS\n\nOK\n", ctl(s, "txn", typed=txn))
        equal(encoded(b="3"), pairs(s))
        equal("FAILURE\n\nOK\n", ctl(s, "txn", typed=txn))
        equal(encoded(b="3", c="4"), pairs(s))

        with running(s, f"watch b --rev={revision(s)}") as watch:
            ok(s.put("c", "5"))
            ok(s.put("b", "6"))
            equal(["PUT", "b", "6"], watch.lines(3))

        equal("compacted revision 4\n", ctl(s, "compaction 4"))
        equal(encoded(b="2"), pairs(s, revision=4))
        assert "has been compacted" in s.range("b", revision=3)[1]["error"]


@covers("etcdctl", "lease grant, lease list, lease timetolive, lease keep-alive, lease revoke")
def test_leases():
    with Server(args=FAST) as s:
        other = int(api(s, "lease/grant", TTL=9000)["ID"])
        lease = ctl(s, "lease grant 7000").split()[1]
        number = str(int(lease, 16))
        equal("7000", api(s, "lease/timetolive", ID=number)["grantedTTL"])
        ok(s.put("a", "1", lease=number))
        equal({lease, f"{other:016x}"}, set(ctl(s, "lease list").splitlines()[1:]))
        left = ctl(s, f"lease timetolive --keys {lease}")
        assert re.search(rf"{lease} granted with TTL\(7000s\), .* keys\(\[a\]\)", left), left

        renewals = "etcd_debugging_lease_renewed_total"
        before = metric(s, renewals)
        renewed = ctl(s, f"lease keep-alive --once {lease}")
        equal(f"lease {lease} keepalived with TTL(7000)\n", renewed)
        equal(before + 1, metric(s, renewals))

        ctl(s, f"lease revoke {lease}")
        equal({}, pairs(s))
        equal([{"ID": str(other)}], api(s, "lease/leases")["leases"])


@covers("etcdctl", "lock, elect")
def test_locks_and_elections():
    for line, value in (("lock l", ""), ("elect l me", "me")):
        with Server(args=FAST) as s, running(s, line) as first:
            (key,) = first.lines(1)
            assert key.startswith("l/"), key
            equal({b64(key): b64(value)}, pairs(s))
            with running(s, line) as second:
                until(lambda s=s: len(pairs(s)) == 2)
                (waiting,) = set(pairs(s)) - {b64(key)}
                first.interrupt()
                equal(waiting, b64(*second.lines(1)))
                equal({waiting: b64(value)}, pairs(s))


@covers("etcdctl", "make-mirror")
def test_a_mirror():
    with Server(args=FAST) as source, Server(args=FAST) as to:
        ok(source.put("a", "1"))
        with running(source, f"make-mirror {to.url}"):
            equal(encoded(a="1"), until(lambda: pairs(to)))
            ok(source.put("b", "2"))
            until(lambda: len(pairs(to)) == 2)
            equal(encoded(a="1", b="2"), pairs(to))


# --- users and roles --------------------------------------------------------------------


def logs_in(s, name, password):
    return s.post("/v3/auth/authenticate", {"name": name, "password": password})[0] == 200


@covers("etcdctl", "role add, role list, role get, role delete")
@covers("etcdctl", "role grant-permission, role revoke-permission")
def test_roles():
    with Server(args=FAST) as s:
        ctl(s, "role add reader")
        ctl(s, "role add writer")
        equal(["reader", "writer"], api(s, "auth/role/list")["roles"])
        equal("reader\nwriter\n", ctl(s, "role list"))

        ctl(s, "role grant-permission writer write a c")
        ctl(s, "role grant-permission writer readwrite k")
        of_range = {"permType": "WRITE", "key": b64("a"), "range_end": b64("c")}
        of_key = {"permType": "READWRITE", "key": b64("k")}
        equal([of_range, of_key], api(s, "auth/role/get", role="writer")["perm"])
        equal("Role writer\nKV Read:\n\tk\nKV Write:\n\t[a, c)\n\tk\n", ctl(s, "role get writer"))
        ctl(s, "role revoke-permission writer a c")
        equal([of_key], api(s, "auth/role/get", role="writer")["perm"])

        ctl(s, "role delete reader")
        equal(["writer"], api(s, "auth/role/list")["roles"])


@covers("etcdctl", "user add, user list, user get, user delete, user grant-role, user revoke-role")
def test_users():
    with Server(args=FAST) as s:
        ctl(s, "user add ada:1")
        ctl(s, "user add bo:2")
        equal(["ada", "bo"], api(s, "auth/user/list")["users"])
        equal("ada\nbo\n", ctl(s, "user list"))

        for role in ("reader", "writer"):
            api(s, "auth/role/add", name=role)
            ctl(s, f"user grant-role bo {role}")
        equal(["reader", "writer"], api(s, "auth/user/get", name="bo")["roles"])
        equal("User: bo\nRoles: reader writer\n", ctl(s, "user get bo"))
        ctl(s, "user revoke-role bo reader")
        equal(["writer"], api(s, "auth/user/get", name="bo")["roles"])

        ctl(s, "user delete ada")
        equal(["bo"], api(s, "auth/user/list")["users"])


@covers("etcdctl", "auth enable, auth status, auth disable, user passwd")
def test_authentication():
    with Server(args=FAST) as s:
        ctl(s, "user add root:secret")
        ctl(s, "user add ada:old")
        assert "Status: false" in ctl(s, "auth status")
        ctl(s, "auth enable")
        assert "user name is empty" in s.put("a", "1")[1]["error"]
        assert "Status: true" in ctl(s, f"auth status {ROOT}")

        assert logs_in(s, "ada", "old")
        ctl(s, f"user passwd ada --interactive=false {ROOT}", typed="new\n")
        equal((False, True), (logs_in(s, "ada", "old"), logs_in(s, "ada", "new")))

        ctl(s, f"auth disable {ROOT}")
        ok(s.put("a", "1"))


# --- members ----------------------------------------------------------------------------


def member_at(s, url):
    (found,) = [one for one in members(s) if one["peerURLs"] == [url]]
    return found


def hex_id(number):
    return f"{int(number):x}"


def promote(s, learner):
    """Returns False if the leader has not heard yet that the learner has caught up."""
    done = attempt("etcdctl", "member", "promote", learner, *flags_for(s))
    assert done.returncode == 0 or NOT_IN_SYNC in done.stderr, done.stderr
    return done.returncode == 0


@covers("etcdctl", "member add, member update, member list, member promote, member remove")
@covers("etcdctl", "move-leader")
def test_members():
    port = testlib.free_port()
    url = f"http://127.0.0.1:{port}"
    first_url = f"http://127.0.0.1:{testlib.free_port()}"
    with Server(args=[LAX, *FAST]) as a:
        ctl(a, f"member add b --learner --peer-urls={first_url}")
        added = member_at(a, first_url)
        equal(True, added["isLearner"])
        ctl(a, f"member update {hex_id(added['ID'])} --peer-urls={url}")
        equal(added["ID"], member_at(a, url)["ID"])

        with Member("b", {"default": peer(a)}, port=port, args=[LAX, *FAST]) as b:
            of_a = hex_id(own_id(a))
            of_b = hex_id(added["ID"])
            until(lambda: member_at(a, url).get("name"))
            rows = {
                f"{of_a}, started, default, {peer(a)}, {a.url}, false",
                f"{of_b}, started, b, {url}, {b.url}, true",
            }
            equal(rows, set(ctl(a, "member list").splitlines()))

            until(lambda: promote(a, of_b))
            assert "isLearner" not in member_at(a, url)
            ok(b.put("a", "1"))  # so b has applied its promotion

            run("etcdctl", "move-leader", of_b, *flags_for(b, a))
            equal(added["ID"], api(a, "maintenance/status")["leader"])

            ctl(b, f"member remove {of_a}")
            equal([added["ID"]], [one["ID"] for one in members(b)])


@covers("etcdctl", "downgrade validate, downgrade enable, downgrade cancel")
def test_a_downgrade():
    def cluster_version():
        return json.loads(s.http("GET", "/version")[2])["etcdcluster"]

    def validation(version):
        return attempt("etcdctl", "downgrade", "validate", version, *flags_for(s))

    with Server(args=FAST) as s:
        until(lambda: cluster_version() == "3.6.0")
        assert "validate success" in validation("3.5").stdout
        assert "invalid downgrade target version" in validation("3.4").stderr
        equal("3.6.0", cluster_version())

        ctl(s, "downgrade enable 3.5")
        equal("3.5.0", cluster_version())
        assert "downgrade job in progress" in validation("3.5").stderr
        ctl(s, "downgrade cancel")
        equal("3.6.0", cluster_version())


# --- maintenance ------------------------------------------------------------------------


@covers("etcdctl", "endpoint health, endpoint status, endpoint hashkv, alarm list, alarm disarm")
def test_endpoints_and_alarms():
    with Server(args=FAST) as s:
        ok(s.put("a", "1"))
        (status,) = json.loads(ctl(s, "endpoint status -w json"))
        equal(int(own_id(s)), status["Status"]["leader"])
        equal(testlib.VERSION, status["Status"]["version"])
        hashed = api(s, "maintenance/hashkv")["hash"]
        equal(f"{s.url}, {hashed}, 2\n", ctl(s, "endpoint hashkv"))
        (health,) = json.loads(ctl(s, "endpoint health -w json"))
        equal((s.url, True), (health["endpoint"], health["health"]))

        api(s, "maintenance/alarm", action="ACTIVATE", memberID=own_id(s), alarm="NOSPACE")
        equal(f"memberID:{own_id(s)} alarm:NOSPACE", ctl(s, "alarm list").strip())
        assert "space exceeded" in s.put("a", "2")[1]["error"]
        ctl(s, "alarm disarm")
        assert "alarms" not in api(s, "maintenance/alarm", action="GET")
        ok(s.put("a", "2"))


def database_bytes(s):
    return os.path.getsize(f"{s.dir}/data/member/snap/db")


def leave_free_pages(s):
    """Afterwards the database has at least a megabyte, and only the key a."""
    ok(s.put("a", "x" * 1_000_000))
    api(s, "maintenance/defragment")  # this commits the value
    ok(s.put("a", "1"))
    api(s, "kv/compaction", revision=revision(s), physical=True)
    assert database_bytes(s) > 1_000_000


@covers("etcdctl", "defrag")
@covers("etcdutl", "defrag, migrate")
def test_the_database():
    with Server(args=FAST) as s:
        leave_free_pages(s)
        ctl(s, "defrag")
        assert database_bytes(s) < 500_000
        equal(encoded(a="1"), pairs(s))

        leave_free_pages(s)
        s.stop()
        data = f"--data-dir={s.dir}/data"
        assert database_bytes(s) > 1_000_000
        run("etcdutl", "defrag", data)
        assert database_bytes(s) < 500_000
        assert "needs no migration" in run("etcdutl", "migrate", data, "--target-version=3.6")
        s.start()
        equal(encoded(a="1"), pairs(s))


@covers("etcdctl", "snapshot save, snapshot status, snapshot restore")
@covers("etcdutl", "snapshot status, snapshot restore, hashkv")
def test_snapshots():
    with Server(args=FAST) as s:
        ok(s.put("a", "1"))
        ok(s.put("b", "2"))
        saved = f"{s.dir}/saved"
        ctl(s, f"snapshot save {saved}")
        hashed = api(s, "maintenance/hashkv")["hash"]
        equal(f"{hashed}, 3, -1\n", run("etcdutl", "hashkv", saved))

        for program in ("etcdctl", "etcdutl"):
            status = json.loads(run(program, "snapshot", "status", saved, "-w", "json"))
            equal(3, status["revision"])
            with tempfile.TemporaryDirectory(prefix="raftlab-") as folder:
                run(program, "snapshot", "restore", saved, f"--data-dir={folder}/data")
                with Server(args=FAST, data_dir=folder) as restored:
                    equal(encoded(a="1", b="2"), pairs(restored))


@covers("etcdctl", "check datascale")
def test_the_check_of_memory():
    with Server(args=FAST) as s:
        ok(s.put("a", "1"))
        assert "PASS: Approximate system memory used" in ctl(s, "check datascale")
        equal(2 + 10_000 + 1, revision(s))  # its puts, and their deletion
        equal(encoded(a="1"), pairs(s))


@thorough("it takes a minute")
def test_the_check_of_speed():
    """Its verdict depends on the machine."""
    with Server(args=FAST) as s:
        ok(s.put("a", "1"))
        done = attempt("etcdctl", "check", "perf", *flags_for(s))
        equal({0: "PASS", 1: "FAIL"}[done.returncode], done.stdout.splitlines()[-1])
        assert re.search(r"Throughput .* [1-9]\d* writes/s", done.stdout), done.stdout
        assert revision(s) > 3
        equal(encoded(a="1"), pairs(s))


# --- commands without a server ----------------------------------------------------------

WITHOUT_SERVER = (
    "help, version, completion bash, completion fish, completion powershell, completion zsh"
)


@covers("etcdctl", WITHOUT_SERVER)
@covers("etcdutl", WITHOUT_SERVER)
def test_texts():
    """Of the shells, the gate has only bash. For the others, it runs what their scripts call."""
    for program in ("etcdctl", "etcdutl"):
        assert f"{program} snapshot status <filename>" in run(program, "help", "snapshot", "status")
        assert run(program, "version").startswith(f"{program} version: {testlib.VERSION}\n")
        for shell, registration in (
            ("fish", f"\ncomplete -c {program} "),
            ("powershell", f"\nRegister-ArgumentCompleter -Native -CommandName {program} "),
            ("zsh", f"compdef _{program} {program}"),
        ):
            script = run(program, "completion", shell)
            assert registration in script, shell
            (hidden_command,) = re.findall(r"\] ?\S* (__\w+) ", script)
            offered = run(program, hidden_command, "snapshot", "r")
            assert offered.startswith("restore\t"), (shell, offered)

        script = run(program, "completion", "bash")
        script += (
            f'COMP_WORDS=("$0" snapshot r); COMP_CWORD=2; _{program}; echo "${{COMPREPLY[@]}}"'
        )
        command = ["bash", "-c", script, Path(BIN, program)]
        equal("restore\n", subprocess.check_output(command, text=True))


if __name__ == "__main__":
    testlib.main(globals())
