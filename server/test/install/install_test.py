# SPDX-License-Identifier: Apache-2.0
# needs: bin/etcdutl libraft.so
"""`make install` and `make uninstall`, into a place with a space in its name.

python3 -B -m server.test.install.install_test [NAME...]"""

import os
import re
import subprocess
import tempfile
from pathlib import Path

from server.test import testlib
from server.test.testlib import equal

PROGRAMS = ["etcd", "etcdctl", "etcdutl"]
PAGES = [f"share/man/man1/{p}.1" for p in PROGRAMS]
UNIT = "lib/systemd/system/raftlab-etcd.service"
DROP_IN = "lib/systemd/system/etcd.service.d/raftlab.conf"
COMPLETIONS = [
    "share/bash-completion/completions/etcdctl",
    "share/zsh/site-functions/_etcdctl",
    "share/fish/vendor_completions.d/etcdctl.fish",
]


def run(*command):
    env = dict(os.environ)
    for name in ("MAKEFLAGS", "MFLAGS", "MAKELEVEL", "BIN_DIR"):
        env.pop(name, None)
    done = subprocess.run(
        command, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
    )
    equal(0, done.returncode, done.stdout)
    return done.stdout


def files(top):
    paths = []
    for folder, _, names in os.walk(top):
        paths += [os.path.join(folder, name) for name in names]
    return sorted(os.path.relpath(path, top) for path in paths)


def text(*path):
    return Path(*path).read_text(encoding="utf-8")


def write_script(path, body):
    path.write_text(f"#!/bin/sh\n{body}\n", encoding="utf-8")
    path.chmod(0o755)


@testlib.slow
def test_install_and_uninstall():
    if run("sh", "build.sh", "--unpacked"):
        testlib.skip("make install needs installed libraries, and these are in the user's cache")
    with tempfile.TemporaryDirectory(prefix="raftlab ") as stage:
        where = ["DESTDIR=" + stage, "PREFIX=/my place", "PROGRAMS=" + " ".join(PROGRAMS)]
        for _ in range(2):  # the second time, over an existing installation
            run("make", "-s", "install", *where)

        top = stage + "/my place"
        installed = files(top)
        expected = [*PAGES, *COMPLETIONS, UNIT, DROP_IN, "lib/libraft.a"]
        equal([], [path for path in expected if path not in installed])
        for program in PROGRAMS:
            run(top + "/bin/" + program, "--help")

        # gcc records its options in the debug information
        for path in ("bin/etcd", "lib/libraft.a"):
            assert b" -O0 " not in Path(top, path).read_bytes(), "not all is optimised"

        # No installed text may mention the staging directory.
        texts = [path for path in installed if "share" in path or "system" in path]
        equal([], [path for path in texts if stage in text(top, path)])
        assert '\nExecStart="/my place/bin/etcd" $DAEMON_ARGS\nRestart' in text(top, UNIT)

        run("make", "-s", "uninstall", *where)
        equal([], files(stage))


SYSTEMCTL = """
case $1 in
show) if [ -e "$OURS" ]; then echo "$OURS"; else echo "$OTHER"; fi ;;
is-enabled) echo "$ENABLED"; [ "$ENABLED" = enabled ] ;;
is-active) echo "$ACTIVE"; [ "$ACTIVE" = active ] ;;
*) echo "$1" >>"$CALLS" ;;
esac
"""
PACKAGED = "/lib/systemd/system/raftlab-etcd.service"


def uninstall(ours=True, other="", enabled="enabled", active="active"):
    """Uninstalls with a fake systemctl. Returns the commands that changed the service."""
    with tempfile.TemporaryDirectory(prefix="raftlab ") as top:
        calls = top + "/calls"
        unit = f"{top}/place/{UNIT}"
        os.makedirs(os.path.dirname(unit))
        if ours:
            Path(unit).touch()
        Path(calls).touch()
        write_script(Path(top, "systemctl"), SYSTEMCTL)

        variables = [
            "REMOVE=1",
            "OURS=" + unit,
            "OTHER=" + other,
            "ENABLED=" + enabled,
            "ACTIVE=" + active,
            "CALLS=" + calls,
            f"PATH={top}:{os.environ['PATH']}",
        ]
        run("env", *variables, "sh", "server/install.sh", "bin", "", top + "/place", "etcd")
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
        equal([], [f for f in flags if not re.search(rf"^\.B .*{f}\b", page, re.M)])


def test_what_is_not_built_is_left_out():
    with tempfile.TemporaryDirectory(prefix="raftlab-") as stage:
        output = run("sh", "server/install.sh", stage, stage, "/usr", "etcd", "etcdutl")
        assert output.endswith(": etcd etcdutl\n"), output
        equal([], files(stage))


APT_GET = """
echo "$@" >>{log}
case $(wc -l <{log}) in
1 | 3) echo "E: Could not get lock /x"; exit 100 ;;
2) echo "E: Unable to locate package"; exit 100 ;;
esac
"""


def test_installing_packages_waits_for_the_lock_of_apt():
    """apt-get fails three times: on a lock, on outdated package lists, and on a lock again."""
    with tempfile.TemporaryDirectory(prefix="raftlab-") as place:
        log = place + "/log"
        scripts = {
            "apt-get": APT_GET.format(log=log),
            "dpkg-query": "exit 1",
            "id": "echo 0",
            "sleep": "",
            "systemctl": "",
        }
        for name, script in scripts.items():
            write_script(Path(place, name), script)

        run("env", "PATH=%s:%s" % (place, os.environ["PATH"]), "./build.sh", "--deps", "faults")
        commands = [re.search("install|update", line)[0] for line in text(log).splitlines()]
        equal(["install", "install", "update", "update", "install"], commands)


if __name__ == "__main__":
    testlib.main(globals())
