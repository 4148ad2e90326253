# SPDX-License-Identifier: Apache-2.0
"""Types the commands that a passed check offers, as it has printed them.

Only arguments are added: free ports, a temporary folder, and fewer seeds."""

import contextlib
import json
import os
import re
import shlex
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from lab.base import suite
from lab.base.testing import until
from lab.quality.commands_testing import ENV, type_in
from server.test import http1
from server.test.ports import free_port, free_ports

LIMIT_SECONDS = 1800  # for a build and a start; it only ends a test that hangs
CLUSTER_PORTS = 11  # of the largest `make cluster`
DEFAULT_URL = "http://127.0.0.1:2379"
# A command is above its indented description, or at the end of a sentence about the next step.
LISTED = re.compile(r"^    (\S*/.*|make .*)\n((?: {8}.*\n)+)", re.M)
IN_SENTENCE = re.compile(r"^(?:Next,|The next) .*?: ((?:\./|make )[^(\n]*)(.*\n.*)", re.M)
STOP_IN_GDB = r"Breakpoint [\d.]+, \w+ \(.*\) at raft/\S+\.c:\d+"


@dataclass(frozen=True)
class Offer:
    command: str
    text: str  # its description, in one line


def offers_in(output: str) -> list[Offer]:
    found = LISTED.findall(output) + IN_SENTENCE.findall(output)
    return [Offer(command.strip(), " ".join(text.split())) for command, text in found]


def find(pattern: str, text: str) -> str:
    found = re.search(pattern, text, re.M)
    assert found, f"there is no {pattern!r} in:\n{text}"
    return found[0]


@contextlib.contextmanager
def running(folder: Path, command: str) -> Iterator[str]:
    """Runs a command that ends with a server. Yields the server's URL, once it is healthy."""
    url = f"http://127.0.0.1:{free_port()}"
    peer = f"http://127.0.0.1:{free_port()}"
    flags = f"--listen-client-urls={url} --listen-peer-urls={peer} --initial-cluster=default={peer}"
    if "raftstore" not in command:
        flags += f" --advertise-client-urls={url} --initial-advertise-peer-urls={peer}"

    def is_healthy() -> bool:
        assert shell.poll() is None, f"{command}:\n{Path(log.name).read_text(encoding='utf-8')}"
        with contextlib.suppress(OSError):
            return http1.request(f"{url}/health").status == 200
        return False

    with tempfile.NamedTemporaryFile() as log:
        shell = subprocess.Popen(
            ["sh", "-c", f"trap : TERM; {command} {flags}"],  # the shell waits for the server's end
            cwd=folder,
            env=ENV,
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            start_new_session=True,
        )
        try:
            until(is_healthy, command, LIMIT_SECONDS)
            yield url
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(shell.pid, signal.SIGTERM)
            shell.wait()


def _follow_server(folder: Path, offer: Offer) -> None:
    with running(folder, offer.command) as url:
        put = find(r"\S*bin/etcdctl put .*", offer.text)
        find("^OK$", type_in(folder, f"{put} --endpoints={url} --command-timeout=10m"))
        if "raftstore" not in offer.command:
            return
        ranges = json.loads(http1.request(f"{url}/ranges.json").text)["ranges"]
        assert len(ranges) > 1, ranges
        page = find(rf"{DEFAULT_URL}/\w+", offer.text).replace(DEFAULT_URL, url)
        assert "<script" in http1.request(page).text, page
        guide = folder / find(r"\S+\.md", offer.text)
        find("three nodes", guide.read_text(encoding="utf-8"))


def _follow_start(folder: Path, offer: Offer) -> None:
    place = suite.TOP if "in a clone of RaftLab" in offer.text else folder
    with tempfile.TemporaryDirectory(prefix="raftlab.") as new:
        type_in(place, f"{offer.command} {shlex.quote(new)}")
        course = offer.command.split()[-1]
        find(f"^Course: {course}$", Path(new, "lab/HANDOUT").read_text(encoding="utf-8"))


def _follow_gdb(folder: Path, offer: Offer) -> None:
    suite.need_gdb()
    if offer.command.endswith("cluster"):
        typed = "echo \\nthe put\\n\nput hello raft\ndelete\ncontinue\nquit\n"
        output = type_in(folder, offer.command, typed=typed)
        find(rf"(?s)^the put$.*{STOP_IN_GDB}.*\bOK$", output)
    else:
        find(STOP_IN_GDB, type_in(folder, offer.command, typed="quit\n"))


def follow(folder: Path, offer: Offer) -> None:
    """Types a command, and checks that it does what its description says."""
    words = offer.command.split()
    if "bin/" in offer.command:
        _follow_server(folder, offer)
    elif "start" in words:
        _follow_start(folder, offer)
    elif "gdb" in words:
        _follow_gdb(folder, offer)
    elif "sim" in words:
        find("nothing went wrong", type_in(folder, f"{offer.command} --seeds 2"))
    elif "cluster" in words:
        line = f"{offer.command} PORT={free_ports(CLUSTER_PORTS)}"
        output = type_in(folder, line, typed="status\nquit\n")
        find(r"^c +(leader|follower|no leader|no answer) ", output)
    else:
        raise AssertionError(f"no test follows this command: {offer.command}")


def follow_finish(folder: Path, check: str, *expected: str) -> list[Offer]:
    """Types a check, and all that it offers. expected: a part of each command, in their order."""
    output = type_in(folder, check)
    offers = offers_in(output)
    assert len(offers) == len(expected), output
    for offer, part in zip(offers, expected, strict=True):
        assert part in offer.command, output
        follow(folder, offer)
    return offers
