# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""bin/etcdctl: commands and options that came with etcd 3.5 and 3.6.

python3 -B -m client.test.releases_test [NAME...]
"""

import json
import os
import socket
import tempfile

from client.test import (
    beside,
    fake_server,
)
from client.test.fake_server import field
from server.test import testlib
from server.test.testlib import BIN, OURS, Server, equal

CTL = os.path.join(BIN, "etcdctl")
HEADER = field(1, field(1, 5) + field(2, 6) + field(4, 2))


def ctl(server, *args, **more):
    code, out, err = server.ctl(*args, binary=CTL, **more)
    assert "Sanitizer" not in err and "runtime error" not in err, err
    return code, out, err.strip().split("\n")[-1]


def run_at(endpoints, *args):
    return beside.run(CTL, [*beside.NO_HURRY, "--endpoints=" + endpoints, *args])


def run_and_stop(server, *args):
    """Runs etcdctl against a fake server. Returns its status, output and last error line."""
    try:
        code, out, err = run_at(server.ep, *args)
        return code, out.decode(), err.decode().strip().split("\n")[-1]
    finally:
        server.stop()


def ctl_given(message, *args):
    """Runs etcdctl against a server that answers each call with this message."""
    return run_and_stop(fake_server.FakeServer(message), *args)


def test_get_by_revisions():
    with Server(OURS) as s:
        for key in "abcab":  # revisions 2 to 6
            ctl(s, "put", key, "v")
        for flags, want in (
            ("--min-mod-rev=5", "ab"),
            ("--max-mod-rev=5", "ac"),
            ("--min-mod-rev=5 --max-mod-rev=5", "a"),
            ("--min-create-rev=3", "bc"),
            ("--max-create-rev=3", "ab"),
            ("--min-create-rev=-1", "abc"),
            ("--min-create-rev=4 --max-mod-rev=3", ""),
        ):
            got = ctl(s, "get", "", "--prefix", "--keys-only", *flags.split())
            equal((0, "".join(k + "\n\n" for k in want), ""), got, flags)
        equal(
            (4, "", "Error: --min-mod-rev (3) is greater than --max-mod-rev (2)"),
            ctl(s, "get", "a", "--min-mod-rev=3", "--max-mod-rev=2"),
        )


def test_health_on_standard_output():
    """Healthy endpoints go to standard output, which scripts read; others to standard error."""
    broken = fake_server.FakeServer(None, status=b"13", text=b"odd")
    with Server(OURS) as s:
        code, out, err = s.ctl("--endpoints=" + broken.ep, "endpoint", "health", binary=CTL)
        equal((1, 1), (code, out.count("\n")))
        healthy = f"127.0.0.1:{s.port} is healthy: successfully committed proposal: took = "
        assert out.startswith(healthy), out
        assert broken.ep + " is unhealthy: failed to commit proposal: " in err, err
        assert "is healthy" not in err, err
    broken.stop()


def test_added_as_learner():
    member = field(1, 7) + field(3, b"http://a:1")
    for learner, words in ((b"", "added to"), (field(5, 1), "added as learner to")):
        message = HEADER + field(2, member + learner)
        code, out, _ = ctl_given(message, "member", "add", "m", "--peer-urls=http://a:1")
        equal(
            (0, f"Member                7 {words} cluster                5"),
            (code, out.split("\n", 1)[0]),
        )


def test_count_only():
    with Server(OURS) as s:
        for key in "abc":
            ctl(s, "put", key, "v")
        out = ctl(s, "get", "", "--prefix", "--count-only", "-w", "fields")[1]
        assert '"Count" : 3\n' in out and '"Key"' not in out, out
        equal(
            (128, "", "Error: --count-only is only for `--write-out=fields`"),
            ctl(s, "get", "a", "--count-only"),
        )
        equal(128, ctl(s, "get", "a", "--count-only", "--keys-only")[0])
        # in a transaction, too
        equal(
            "SUCCESS\n\n\na\n\n",
            ctl(s, "txn", stdin="\nget a --count-only\nget a --keys-only\n\n\n")[1],
        )


def test_del_of_a_range():
    with Server(OURS) as s:
        for key in "abcd":
            ctl(s, "put", key, "v")
        equal((0, "2\n", ""), ctl(s, "del", "a", "c", "--range"))
        equal((0, "1\n", ""), ctl(s, "del", "c", "d"))


def test_sizes_of_messages():
    with Server(OURS) as s:
        code, _, err = ctl(s, "put", "a", "x" * 1000, "--max-request-bytes=1000")
        assert code == 1 and "trying to send message larger than max (1006 vs. 1000)" in err, err
        equal(0, ctl(s, "put", "a", "x" * 1000, "--max-request-bytes=1006")[0])
        code, _, err = ctl(s, "get", "a", "--max-recv-bytes=1000")
        assert code == 1 and "larger than max" in err, err
        equal(0, ctl(s, "get", "a", "--max-recv-bytes=2000")[0])


def test_member_list_consistency():
    with Server(OURS) as s:
        want = ctl(s, "member", "list")
        for value in "ls":
            equal(want, ctl(s, "member", "list", "--consistency=" + value))
        equal(
            (4, "", 'Error: unknown consistency flag "x"'),
            ctl(s, "member", "list", "--consistency=x"),
        )


def refusing(status, text, **more):
    return fake_server.FakeServer(None, status=status, text=text, **more)


def refused(text, *args):
    return run_and_stop(refusing(b"9", text), *args)


def test_learner_is_passed_over():
    """etcdctl tries the next endpoint, also for writes. With no other endpoint, it fails."""
    error = b"etcdserver: rpc not supported for learner"
    for status in (b"14", b"9"):  # until 3.5, and since
        for args, want in (("put a b", "OK\n"), ("get a", ""), ("role list", "")):
            servers = refusing(status, error), fake_server.FakeServer(HEADER)
            endpoints = ",".join(s.ep for s in servers)
            code, out, err = run_at(endpoints, *args.split())
            equal((0, want), (code, out.decode()), err)
            for s in servers:
                s.stop()
    equal((1, "", "Error: " + error.decode()), refused(error, "put", "a", "b"))


def test_users_change_meanwhile():
    """A client that a certificate identifies has no token to renew, so it only retries."""
    for args in ("put a b", "get a"):
        s = refusing(b"3", b"etcdserver: revision of auth store is old", recovers=True)
        code, _, err = run_at(s.ep, *args.split())
        equal(0, code, err)
        equal(2, s.calls)
        s.stop()


def test_socket_of_a_file():
    with tempfile.TemporaryDirectory(prefix="raftlab-unix-") as where:
        s = fake_server.FakeServer(HEADER, unix=where + "/socket")
        for form in ("unix:%s/socket", "unix://%s/socket"):
            code, out, err = run_at(form % where, "put", "a", "b")
            equal((0, b"OK\n"), (code, out), err)
        s.stop()


def test_connect_errors():
    """etcdctl reports a refused connection, unless its timeout comes first."""
    with socket.socket() as refuses:  # bound, but not listening
        refuses.bind(("127.0.0.1", 0))
        ep = "127.0.0.1:%d" % refuses.getsockname()[1]

        def reports_refusal():
            _, _, err = beside.run(CTL, ["--endpoints=" + ep, "--command-timeout=1s", "get", "a"])
            return ep.encode() + b": connect: connection refused" in err

        testlib.until(reports_refusal)


def test_auth_status():
    message = HEADER + field(2, 1) + field(3, 7)
    equal(
        (0, "Authentication Status: true\nAuthRevision: 7\n", ""),
        ctl_given(message, "auth", "status"),
    )
    equal(
        {
            "enabled": True,
            "authRevision": 7,
            "header": {"cluster_id": 5, "member_id": 6, "raft_term": 2},
        },
        json.loads(ctl_given(message, "auth", "status", "-w", "json")[1]),
    )
    equal(4, ctl_given(message, "auth", "status", "-w", "table")[0])
    equal(
        (128, "", "Error: auth status command does not accept any arguments"),
        ctl_given(message, "auth", "status", "x"),
    )


def test_downgrade():
    message = HEADER + field(2, b"3.6.0")
    for command in ("validate 3.5", "enable 3.5", "cancel"):
        action, *args = command.split()
        want = f"Downgrade {action} success, cluster version 3.6.0\n"
        equal((0, want, ""), ctl_given(message, "downgrade", action, *args))

    for error, *args in (
        ("TARGET_VERSION not provided", "validate"),
        ("too many arguments", "enable", "3.5", "3.6"),
        ("target version not provided", "enable", ""),
    ):
        equal((128, "", "Error: " + error), ctl_given(message, "downgrade", *args))


def test_our_server_answers():
    with Server(OURS) as s:
        equal((0, "Authentication Status: false\nAuthRevision: 1\n", ""), ctl(s, "auth", "status"))
        equal(0, ctl(s, "downgrade", "validate", "3.5")[0])
        equal(1, ctl(s, "downgrade", "validate", "3.3")[0])
        equal(0, ctl(s, "downgrade", "enable", "3.5")[0])
        equal(["3.5.0", "true\n"], ctl(s, "endpoint", "status")[1].split(", ")[-2:])
        equal(0, ctl(s, "downgrade", "cancel")[0])
        equal(["", "false\n"], ctl(s, "endpoint", "status")[1].split(", ")[-2:])


def test_status_of_a_downgrade():
    """New columns follow the old ones."""
    message = (
        HEADER
        + field(2, b"3.6.14")  # version
        + field(3, 20480)  # dbSize
        + field(4, 6)  # leader
        + field(5, 9)  # raftIndex
        + field(6, 2)  # raftTerm
        + field(7, 9)  # raftAppliedIndex
        + field(9, 5120)  # dbSizeInUse
        + field(11, b"3.6.0")  # storageVersion
        + field(12, 2147483648)  # dbSizeQuota
        + field(13, field(1, 1) + field(2, b"3.5.0"))  # downgradeInfo
    )
    out = ctl_given(message, "endpoint", "status")[1]
    equal(
        "6, 3.6.14, 20 kB, true, false, 2, 9, 9, , 3.6.0, 5.1 kB, 75%, 2.1 GB, 3.5.0, true\n",
        out.split(", ", 1)[1],
    )

    out = ctl_given(message, "endpoint", "status", "-w", "fields")[1]
    equal(
        [
            "StorageVersion",
            "DBSizeInUse",
            "DBSizeQuota",
            "DowngradeTargetVersion",
            "DowngradeEnabled",
        ],
        [line.split('"')[1] for line in out.split("\n")[-7:-2]],
    )


def test_hash_revision():
    message = HEADER + field(2, 77) + field(3, 4) + field(4, 9)
    equal("77, 9\n", ctl_given(message, "endpoint", "hashkv")[1].split(", ", 1)[1])


if __name__ == "__main__":
    testlib.main(globals())
