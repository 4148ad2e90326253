# SPDX-License-Identifier: Apache-2.0
"""The common part of the tests that open the lab's page in a browser.

In the environment, SITE names a site that is already built."""

import contextlib
import functools
import http.server
import json
import os
import subprocess
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from lab.base import suite
from lab.grader.steps import TOP
from lab.pages.browser.chromium import BUILT, CHROMIUM, Absent, locked, playwright
from lab.pages.browser.testing import Event, events_of

HERE = Path(__file__).parent


class Quiet(http.server.SimpleHTTPRequestHandler):
    """Serves a folder without logging the requests."""

    def log_message(self, *_args: object) -> None:
        pass


class Server(http.server.ThreadingHTTPServer):
    """Ignores a browser that leaves a page while it loads."""

    def handle_error(self, *_args: object) -> None:
        pass


@contextlib.contextmanager
def served(folder: str) -> Iterator[str]:
    """Serves a folder, and yields its address."""
    with Server(("127.0.0.1", 0), functools.partial(Quiet, directory=folder)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}/"
        finally:
            server.shutdown()


@locked("site")
def make(*goals: str) -> None:
    """Makes the site or parts of it. Raises Absent without its tools."""
    if not suite.has_packages("site"):
        raise Absent("the site's tools are missing (./build.sh --deps site)")

    env = {name: value for name, value in os.environ.items() if not name.startswith("MAKE")}
    command = ["make", "-s", "-C", TOP, *goals]
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL, env=env)


def built_site() -> str:
    """The folder of the site. The first suite builds it for all, unless SITE names one."""
    if os.environ.get("SITE"):
        return os.path.abspath(os.environ["SITE"])
    make(os.path.join(os.environ.get("BUILD", "build"), "site/tested/sw.js"))
    return os.path.join(BUILT, "site/tested")


def as_file(scratch: Path, value: object) -> str:
    """Writes a value as JSON for a script, and returns the path."""
    path = scratch / "given.json"
    path.write_text(json.dumps(value), encoding="utf-8")
    return str(path)


def in_chromium(script: str, *arguments: str, **options: Any) -> Iterator[Event]:
    """Runs a script of this folder that uses testing_browser.mjs."""
    return events_of(HERE / script, playwright(), CHROMIUM, *arguments, **options)
