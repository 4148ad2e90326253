# SPDX-License-Identifier: Apache-2.0
"""Finds the real etcds of this machine: the installed one, the one that $REAL names, and those that
fetch_etcd.sh has unpacked. Each has its etcdctl beside it."""

import os
import re
import subprocess

CACHE = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "raftlab")
DEBIAN_13 = CACHE + "/etcd/trixie/bin/etcd"
UNSTABLE = CACHE + "/etcd/unstable/bin/etcd"
NO_3_5 = "there is no etcd 3.5 here (server/test/fetch_etcd.sh unpacks one)"


def version_of(program: str) -> str:
    """Returns: the version that an etcd reports, such as "3.4.23"; "" if there is no such
    program."""
    if not os.path.exists(program):
        return ""
    output = subprocess.run(
        [program, "--version"], stdout=subprocess.PIPE, text=True, check=False
    ).stdout
    return "".join(re.findall(r"etcd Version: (\S+)", output))


def by_minor() -> dict[str, str]:
    """Returns: a program for each release, such as "3.4": $REAL, or else the newest. `make test`
    gets none."""
    found: dict[str, str] = {}
    if os.environ.get("GATE") != "1":
        for program in os.environ.get("REAL", ""), UNSTABLE, DEBIAN_13, "/usr/bin/etcd":
            if version := version_of(program):
                found.setdefault(".".join(version.split(".")[:2]), program)
    return found
