# SPDX-License-Identifier: Apache-2.0
"""Installs what the chosen suites of `make test-all` need. All names are groups of build.sh."""

import subprocess

from runner.environment import TOP
from runner.suite import Suite

# What each suite of an area may use. A suite names further groups in its line `# packages:`.
OF_THE_LAB = ("gdb", "site", "xlsx", "browser")
OF_AREA = {
    "raft": (),
    "server": ("etcd",),
    "lab": OF_THE_LAB,
    "testers": OF_THE_LAB,
    "pages": OF_THE_LAB,
    "manual": (*OF_THE_LAB, "etcd"),
    "tree": (*OF_THE_LAB, "lint"),
}


def groups_of(suites: list[Suite]) -> list[str]:
    groups = {"test"}
    for suite in suites:
        groups.update(OF_AREA[suite.area], suite.packages)
    return sorted(groups)


def install(suites: list[Suite]) -> bool:
    """Returns: False if build.sh has failed. It has said why."""
    groups = groups_of(suites)
    if subprocess.call(["sh", "build.sh", "--deps", *groups], cwd=TOP) != 0:
        return False
    if "etcd" in groups:  # without the newer releases, some tests skip themselves
        subprocess.call(["sh", "server/test/fetch_etcd.sh"], cwd=TOP)
    return True
