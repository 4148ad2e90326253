#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# needs: bin/etcdutl libraft.so
"""`make install` and `make uninstall`, into a place with a space in its name.

install_test.py [WORD...]"""

import os
import re
import subprocess
import tempfile

import testlib
from testlib import equal

PROGRAMS = ["etcd", "etcdctl", "etcdutl"]
PAGES = ["share/man/man1/%s.1" % p for p in PROGRAMS]
UNIT = "lib/systemd/system/raftlab-etcd.service"
BESIDE = "lib/systemd/system/etcd.service.d/raftlab.conf"
COMPLETIONS = [
    "share/bash-completion/completions/etcdctl",
    "share/zsh/site-functions/_etcdctl",
    "share/fish/vendor_completions.d/etcdctl.fish",
]


def run(*command):
    env = {
        k: v
        for k, v in os.environ.items()
        if k not in ("MAKEFLAGS", "MFLAGS", "MAKELEVEL", "BIN_DIR")
    }
    done = subprocess.run(
        command, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
    )
    equal(0, done.returncode, done.stdout)
    return done.stdout


def files(top):
    return sorted(
        os.path.relpath(os.path.join(folder, name), top)
        for folder, _, names in os.walk(top)
        for name in names
    )


def text(*path):
    with open(os.path.join(*path), encoding="utf-8") as file:
        return file.read()


def content(path):
    with open(path, "rb") as file:
        return file.read()


def test_install_and_uninstall():
    with tempfile.TemporaryDirectory(prefix="raftlab ") as stage:
        where = ["DESTDIR=" + stage, "PREFIX=/my place", "PROGRAMS=" + " ".join(PROGRAMS)]
        for _ in range(2):  # over what stands there, too
            run("make", "-s", "install", *where)
        top = stage + "/my place"
        there = files(top)
        equal(
            [], [f for f in PAGES + COMPLETIONS + [UNIT, BESIDE, "lib/libraft.a"] if f not in there]
        )
        for program in PROGRAMS:
            run(top + "/bin/" + program, "--help")
        # gcc records its options in the debug information
        assert b" -O0 " not in content(top + "/bin/etcd") + content(top + "/lib/libraft.a"), (
            "not all is optimised"
        )
        # what is packed up from a stage knows nothing of it
        equal([], [f for f in there if "share" in f or "system" in f if stage in text(top, f)])
        assert '\nExecStart="/my place/bin/etcd" $DAEMON_ARGS\nRestart' in text(top, UNIT)
        run("make", "-s", "uninstall", *where)
        equal([], files(stage))


SYSTEMCTL = """#!/bin/sh
case $1 in
show) if [ -e "$OURS" ]; then echo "$OURS"; else echo "$OTHER"; fi ;;
is-enabled) echo "$ENABLED"; [ "$ENABLED" = enabled ] ;;
is-active) echo "$ACTIVE"; [ "$ACTIVE" = active ] ;;
*) echo "$1" >>"$CALLS" ;;
esac
"""
PACKAGED = "/lib/systemd/system/raftlab-etcd.service"


def uninstall(ours=True, other="", enabled="enabled", active="active"):
    """Returns: the commands with which it changes the service. systemctl is a script that records
    them."""
    with tempfile.TemporaryDirectory(prefix="raftlab ") as top:
        calls = top + "/calls"
        unit = f"{top}/place/{UNIT}"
        os.makedirs(os.path.dirname(unit))
        for path, data in [(top + "/systemctl", SYSTEMCTL), (calls, "")] + [(unit, "")] * ours:
            with open(path, "w", encoding="utf-8") as file:
                file.write(data)
        os.chmod(top + "/systemctl", 0o755)
        run(
            "env",
            "REMOVE=1",
            "OURS=" + unit,
            "OTHER=" + other,
            "ENABLED=" + enabled,
            "ACTIVE=" + active,
            "CALLS=" + calls,
            f"PATH={top}:{os.environ['PATH']}",
            "sh",
            "server/install.sh",
            "bin",
            "",
            top + "/place",
            "etcd",
        )
        equal([], files(top + "/place"))
        return text(calls).split()


def test_uninstall_ends_the_service_of_this_place():
    equal(["disable", "daemon-reload"], uninstall())
    equal([], uninstall(ours=False, other=PACKAGED))


def test_uninstall_leaves_the_service_to_the_package():
    equal(["disable", "daemon-reload", "enable", "start"], uninstall(other=PACKAGED))
    equal(["disable", "daemon-reload", "enable"], uninstall(other=PACKAGED, active="inactive"))
    equal(
        ["disable", "daemon-reload"],
        uninstall(other=PACKAGED, enabled="disabled", active="inactive"),
    )


def test_manual_pages_have_each_flag():
    for program in PROGRAMS:
        flags = set(re.findall(r"^ +(?:-\w, )?(--[\w-]+)", run("bin/" + program, "--help"), re.M))
        page = run("sh", "server/manual.sh", "bin", program).replace("\\-", "-")
        assert flags
        equal([], [f for f in flags if not re.search(r"^\.B .*%s\b" % f, page, re.M)])


def test_what_is_not_built_is_left_out():
    with tempfile.TemporaryDirectory(prefix="raftlab-") as stage:
        output = run("sh", "server/install.sh", stage, stage, "/usr", "etcd", "etcdutl")
        assert output.endswith(": etcd etcdutl\n"), output
        equal([], files(stage))


def test_packages_wait_for_who_installs_others():
    """apt-get finds its locks taken, then no such package in lists that are old, then the lists
    locked."""
    with tempfile.TemporaryDirectory(prefix="raftlab-") as place:
        log = place + "/log"
        for name, script in {
            "apt-get": 'echo "$@" >>%s; case $(wc -l <%s) in\n1 | 3) echo "E: Could not get lock /x"; exit 100 ;;\n'
            '2) echo "E: Unable to locate package"; exit 100 ;; esac' % (log, log),
            "dpkg-query": "exit 1",
            "id": "echo 0",
            "sleep": "",
            "systemctl": "",
        }.items():
            with open(os.path.join(place, name), "w", encoding="utf-8") as file:
                file.write("#!/bin/sh\n" + script + "\n")
            os.chmod(file.name, 0o755)
        run("env", "PATH=%s:%s" % (place, os.environ["PATH"]), "./build.sh", "--deps", "lab")
        did = [re.search("install|update", line)[0] for line in text(log).splitlines()]
        equal(["install", "install", "update", "update", "install"], did)


if __name__ == "__main__":
    testlib.main(globals())
