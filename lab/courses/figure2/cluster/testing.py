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
    """A running `make cluster`."""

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
        until(lambda: re.search(pattern, self.text()[start:]), pattern, LIMIT_SECONDS)
        return self.text()[start:]

    def type(self, *lines: str) -> str:
        """Runs commands, and returns their output. The help marks its end."""
        start = len(self.wait_for(r"\n  quit "))
        assert self.process.stdin
        self.process.stdin.write("\n".join([*lines, "help\n"]).encode())
        self.process.stdin.flush()
        return self.wait_for(r"\n  quit ", start)

    def type_until(self, line: str, answer: str) -> None:
        until(lambda: answer in self.type(line), answer, LIMIT_SECONDS)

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
