# SPDX-License-Identifier: Apache-2.0
"""Shared parts of the cluster's tests: variants of the solution, a prompt and a client."""

import base64
import contextlib
import http.client
import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from lab.base.suite import TOP
from lab.base.testing import until
from server.test.ports import free_ports

COURSE = Path(__file__).resolve().parent.parent
IN_C = COURSE / "figure2.c"
IN_PYTHON = COURSE / "figure2.py"
LIMIT_SECONDS = 120  # it only ends a test that hangs
NO_LEADER = "^No member leads now|^现在没有领导者"


@contextlib.contextmanager
def scratch() -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix="raftlab-") as folder:
        yield Path(folder)


def variant(folder: Path, solution: Path, changes: dict[str, str]) -> Path:
    text = solution.read_text(encoding="utf-8")
    for old, new in changes.items():
        assert old in text, old
        text = text.replace(old, new)
    path = folder / solution.name
    path.write_text(text, encoding="utf-8")
    return path


def encoded(**fields: bytes) -> str:
    return json.dumps({name: base64.b64encode(value).decode() for name, value in fields.items()})


def post(port: int, path: str, body: Any, headers: dict[str, str] | None = None) -> tuple[int, Any]:
    """Returns: the status and the JSON. The status is 0 if the connection fails."""
    connection = http.client.HTTPConnection("127.0.0.1", port, LIMIT_SECONDS)
    with contextlib.closing(connection):
        try:
            connection.request("POST", f"/v3/{path}", body, headers or {})
            response = connection.getresponse()
            return response.status, json.load(response)
        except (OSError, http.client.HTTPException):
            return 0, None


class Console:
    """A running `make cluster`. The clock is real, so any request may stay without an answer."""

    # The lines that report a missing answer. A command is repeated only after one of them.
    UNANSWERED: tuple[str, ...] = (
        "^The request failed: (no answer|timed out|An election needs|It was not applied in time)",
        "^The request failed: .*(Connection re|closed connection|Broken pipe)",
        "^请求失败：.*(无响应|timed out|选举需要|请求没有及时被应用|连接)",
        r"^\w +no answer ",  # a row of `status`
    )

    def __init__(self, command: list[str], port: int, folder: Path) -> None:
        self.ports = {name: port + 2 * i for i, name in enumerate("abc")}
        self.data = folder / "data"
        self.output = folder / "output"
        with open(self.output, "wb") as output:
            self.process = subprocess.Popen(
                command,
                cwd=TOP,
                stdin=subprocess.PIPE,
                stdout=output,
                stderr=output,
                env=os.environ | {"COLUMNS": "1000", "TEST_FOLDER": str(folder)},
            )

    def __enter__(self) -> "Console":
        return self

    def __exit__(self, kind: object, error: object, traceback: object) -> None:
        self.process.communicate(timeout=LIMIT_SECONDS)
        if error:
            print(self.text()[-3000:])

    def text(self) -> str:
        return self.output.read_text(encoding="utf-8", errors="replace")

    def wait_for(self, pattern: str, start: int = 0) -> str:
        def is_printed() -> bool:
            runs = self.process.poll() is None
            found = re.search(pattern, self.text()[start:])
            assert found or runs, f"the cluster has ended without {pattern!r}"
            return bool(found)

        until(is_printed, pattern, LIMIT_SECONDS)
        return self.text()[start:]

    def type(self, *lines: str) -> str:
        """Runs commands, and returns their output. The help marks its end."""
        start = len(self.wait_for(r"\n  quit "))
        assert self.process.stdin
        self.process.stdin.write("\n".join([*lines, "help\n"]).encode())
        self.process.stdin.flush()
        return self.wait_for(r"\n  quit ", start)

    def expect(
        self, line: str, right: str, *, repeated: str = "", wrong: str = ""
    ) -> re.Match[str]:
        """Types a command until it gets an answer, which must match `right`.

        repeated: also right for a repeat, because the unanswered command may have had its effect.
        wrong: never right, even if another part of the command gets no answer."""
        matches: list[re.Match[str]] = []
        patterns = {right}

        def is_answered() -> bool:
            output = self.type(line)
            complaint = f"{line}: a wrong answer, not {right!r}:\n{output}"
            assert not (wrong and re.search(wrong, output, re.M)), complaint
            for pattern in filter(None, patterns):
                matches.extend(re.finditer(pattern, output, re.M))
            if matches:
                return True
            missing = re.search("|".join(self.UNANSWERED), output, re.M)
            assert missing, complaint
            print(f"repeat {line}: {missing[0]}")
            patterns.add(repeated)
            return False

        until(is_answered, right, LIMIT_SECONDS)
        return matches[0]

    def fail_leader(self, line: str, effect: str = "SIGKILL") -> None:
        """Types a fault as soon as a member leads, and waits for its effect."""

        def finds_leader() -> bool:
            missing = re.search(NO_LEADER, self.type(line), re.M)
            if missing:
                print(f"repeat {line}: {missing[0]}")
            return not missing

        start = len(self.text())
        until(finds_leader, "a leader", LIMIT_SECONDS)
        self.wait_for(effect, start)

    def ask(self, names: str, path: str, body: str, request_id: str = "") -> Any:
        """Sends a request to these members in turn, until one has executed it."""
        headers = {"Idempotency-Key": request_id or os.urandom(8).hex()}
        answers = []

        def is_executed() -> bool:
            for name in names:
                status, answer = post(self.ports[name], path, body, headers)
                assert status in (0, 200, 503), answer
                if status == 200:
                    answers.append(answer)
                    return True
                print(f"repeat {path}: no answer from {name} (status {status})")
            return False

        until(is_executed, f"an answer of {names}", LIMIT_SECONDS)
        return answers[0]

    def put(self, names: str, key: bytes, value: bytes, request_id: str = "") -> int:
        answer = self.ask(names, "kv/put", encoded(key=key, value=value), request_id)
        return int(answer["header"]["revision"])

    def get(self, names: str, key: bytes) -> bytes:
        answer = self.ask(names, "kv/range", encoded(key=key))
        (kv,) = answer.get("kvs", [{}])
        return base64.b64decode(kv.get("value", ""))

    def status(self, name: str, field: str) -> int:
        return int(self.ask(name, "maintenance/status", "")[field])

    def leader(self) -> str:
        """The member that has most recently been shown as the leader."""
        return re.findall(r"(\w) \| LEADS", self.wait_for("LEADS"))[-1]


def start(folder: Path, raft: Path, other: Path | None = None) -> Console:
    port = free_ports()
    command = [sys.executable, "-B", "-m", f"{__package__}.main", str(raft), f"--port={port}"]
    command += [f"--other={other or raft}", f"--data={folder}/data"]
    return Console(command, port, folder)
