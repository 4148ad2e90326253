# SPDX-License-Identifier: Apache-2.0
"""`./raftLab_test.sh gdb server [STEP...]`: builds bin/etcd, and starts one node of it in gdb. server-gdb.py has the
part that runs inside gdb."""

import contextlib
import os
import shutil
import socket
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from typing import Any

from lab.grader import options as command_line
from lab.grader.blanks import SourceError
from lab.grader.build import Build
from lab.grader.steps import TOP
from lab.grader.words import say
from lab.student import debugger

SCRIPT = os.path.join("lab", "student", "server-gdb.py")
PROGRAM = os.path.join("bin", "etcd")


def main(args: Sequence[str], lang: str, course: Any) -> int:
    """The exit status. Raises UsageError."""
    options = command_line.parse(["--lang", lang, *args], course.table)
    if options.help:
        print(say(lang, "usage-gdb-server"))
        return 0
    if options.command != "test":
        raise command_line.no_step(args[0], course.table, lang)
    if not debugger.is_there():
        print(say(lang, "tools-missing", tools="gdb", packages="gdb"))
        return 2
    try:
        blanks = list(course.source(course.read()).blanks.values())
    except SourceError as error:
        print(str(error).replace(TOP + os.sep, ""))
        return 2
    if not build(lang):
        return 2
    places = [{"name": blank.name, "file": blank.file, "first": blank.first}
              for blank in blanks if blank.filled and (not options.ids or blank.id in options.ids)]
    debug(lang, places, [blank.name for blank in blanks if not blank.filled])
    return 0


def build(lang: str) -> bool:
    """Runs ./build.sh, unless the server is up to date. Returns: whether the server is up to date now."""
    env = Build().env  # without the settings of an outer make
    if os.path.exists(os.path.join(TOP, PROGRAM)) and shutil.which("make") and subprocess.run(
            ["make", "-q", PROGRAM], cwd=TOP, env=env, capture_output=True, check=False).returncode == 0:
        return True
    print(say(lang, "gdb-server-builds"), flush=True)
    if subprocess.run(["sh", "build.sh"], cwd=TOP, env=env, check=False).returncode == 0:
        return True
    print(say(lang, "gdb-server-not-built"))
    return False


@contextlib.contextmanager
def reserved_port() -> Iterator[int]:
    """A free port of 127.0.0.1. The kernel offers it to nobody else, but the server can bind it (SO_REUSEADDR)."""
    with socket.socket() as holder:
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        yield holder.getsockname()[1]


def debug(lang: str, places: list[dict[str, Any]], empty: list[str]) -> None:
    """Runs gdb, with a breakpoint at each of the places. empty: the names of the empty blanks."""
    with tempfile.TemporaryDirectory(prefix="raftlab.") as data, reserved_port() as port, reserved_port() as peer_port:
        url, peer_url = f"http://127.0.0.1:{port}", f"http://127.0.0.1:{peer_port}"
        # The settings of the student's other servers and clients do not apply to this node.
        env = {name: value for name, value in os.environ.items() if not name.startswith(("ETCD_", "ETCDCTL_"))}
        env.update(debugger.for_script(lang, "gdb-node-", places=places, empty=empty, port=port), ETCDCTL_ENDPOINTS=url)
        program = [PROGRAM, f"--data-dir={data}", "--log-level=error", f"--listen-client-urls={url}",
                   f"--advertise-client-urls={url}", f"--listen-peer-urls={peer_url}",
                   f"--initial-advertise-peer-urls={peer_url}", f"--initial-cluster=default={peer_url}"]
        debugger.in_terminal([f"source {debugger.RAFT_SCRIPT}", f"source {SCRIPT}", "run"], program, TOP, env)
