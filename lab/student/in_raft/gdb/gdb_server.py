# SPDX-License-Identifier: Apache-2.0
"""`./raftLab_test.sh gdb server [STEP...]` and `gdb cluster [STEP...]`: builds bin/etcd, and starts
one node or three members of it in gdb. server-gdb.py and cluster-gdb.py are the parts that run
inside gdb."""

import contextlib
import os
import shutil
import socket
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from typing import Any

from lab.base import rerun, screen
from lab.base.container import second_shell
from lab.base.toolchain.native import environment_without
from lab.base.words import say
from lab.grader.in_raft.blanks import Blank
from lab.grader.in_raft.build import FOREIGN
from lab.grader.source_text import SourceError
from lab.grader.steps import TOP
from lab.student.in_raft.gdb import debugger

PROGRAM = os.path.join("bin", "etcd")
LIBRARY = os.path.join("build", "libsimulation.so")
EACH_TICK = "e1"  # this step runs at each tick, so it stops a cluster only during the start


def main(command: str, ids: Sequence[str], lang: str, course: Any) -> int:
    """command: "gdb-server" or "gdb-cluster". Returns: the exit status."""
    try:
        found = course.source(course.read()).blanks
    except SourceError as error:
        print(str(error).replace(TOP + os.sep, ""))
        return 2
    blanks = [found[step.id] for step in course.table if step.id in found]
    settings = blank_settings(blanks, ids)

    if not build(lang):
        return 2
    if command == "gdb-cluster":
        if not build_library():
            return 2
        debug_cluster(lang, settings)
    else:
        debug_node(lang, settings)
    return 0


def blank_settings(blanks: list[Blank], chosen: Sequence[str]) -> dict[str, Any]:
    """Describes the blanks for the script in gdb. chosen: the steps on the command line."""
    places = []
    empty = []
    only_at_start = []
    for blank in blanks:
        if not blank.filled:
            empty.append(blank.name)
        elif not chosen or blank.id in chosen:
            places.append({"name": blank.name, "file": blank.file, "first": blank.first})
        if blank.id == EACH_TICK and not chosen:
            only_at_start.append(blank.name)
    return {"places": places, "empty": empty, "only_at_start": only_at_start}


def succeeds(*command: str, quiet: bool = False) -> bool:
    """Runs a command at the top of the tree, without the settings of an outer make. It keeps the
    locale, because gcc prints a character beyond ASCII as a code in the locale C."""
    env = environment_without(FOREIGN)
    done = subprocess.run(command, cwd=TOP, env=env, capture_output=quiet, check=False)
    return done.returncode == 0


def is_up_to_date() -> bool:
    if not os.path.exists(os.path.join(TOP, PROGRAM)) or not shutil.which("make"):
        return False
    return succeeds("make", "-q", PROGRAM, quiet=True)


def build(lang: str) -> bool:
    """Builds the server, unless it is up to date. Returns: whether it is up to date now."""
    if is_up_to_date():
        with contextlib.suppress(OSError):
            os.utime(os.path.join(TOP, PROGRAM))  # see `programs` in the Makefile
        return True
    screen.show(say(lang, "gdb-server-builds"))
    if succeeds("sh", "build.sh"):
        return True
    screen.show(say(lang, "gdb-server-not-built"))
    return False


def build_library() -> bool:
    return succeeds("make", "-s", LIBRARY)


@contextlib.contextmanager
def reserved_port() -> Iterator[int]:
    """A free port of 127.0.0.1. The kernel offers it to nobody else, but the server can bind it
    (SO_REUSEADDR)."""
    with socket.socket() as holder:
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        yield holder.getsockname()[1]


def environment(lang: str, **settings: Any) -> dict[str, str]:
    """The environment of gdb. The settings of the student's other servers and clients do not
    apply."""
    prefixes = ("ETCD_", "ETCDCTL_")
    env = {name: value for name, value in os.environ.items() if not name.startswith(prefixes)}
    env[rerun.NOTE] = say(lang, "gdb-data-dropped")
    return env | debugger.for_script(lang, "gdb-", **settings)


def load(script: str) -> list[str]:
    """The commands that load a script of this folder into gdb. The script can import from the
    tree."""
    return [
        "python import os, sys; sys.dont_write_bytecode = True; sys.path.insert(0, os.getcwd())",
        f"source {debugger.RAFT_SCRIPT}",
        f"source lab/student/in_raft/gdb/{script}",
    ]


def debug_node(lang: str, blanks: dict[str, Any]) -> None:
    """Runs one node in gdb. blanks: the result of blank_settings()."""
    with (
        tempfile.TemporaryDirectory(prefix="raftlab.") as data,
        reserved_port() as port,
        reserved_port() as peer_port,
    ):
        url = f"http://127.0.0.1:{port}"
        peer_url = f"http://127.0.0.1:{peer_port}"
        env = environment(lang, port=port, second_shell=second_shell(lang, TOP), **blanks)
        env["ETCDCTL_ENDPOINTS"] = url
        program = [
            PROGRAM,
            f"--data-dir={data}",
            "--log-level=error",
            "--log-format=console",
            "--direct-dispatch=false",
            f"--listen-client-urls={url}",
            f"--advertise-client-urls={url}",
            f"--listen-peer-urls={peer_url}",
            f"--initial-advertise-peer-urls={peer_url}",
            f"--initial-cluster=default={peer_url}",
        ]
        debugger.in_terminal([*load("server-gdb.py"), "run"], program, TOP, env)


def debug_cluster(lang: str, blanks: dict[str, Any]) -> None:
    """As debug_node(). gdb starts the driver, and the driver starts the members."""
    driver = [
        sys.executable,
        "-B",
        "-m",
        "lab.student.in_raft.gdb.cluster_driver",
        os.path.join(TOP, PROGRAM),
    ]
    # The usage lists the commands after its first two paragraphs.
    _, _, commands = say(lang, "usage-gdb-cluster").split("\n\n", 2)
    env = environment(lang, driver=driver, top=TOP, help=commands, **blanks)
    debugger.in_terminal([*load("cluster-gdb.py"), "run"], [PROGRAM], TOP, env)
