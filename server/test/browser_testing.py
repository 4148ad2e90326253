# SPDX-License-Identifier: Apache-2.0
"""A real browser for the pages /lab of bin/etcd and bin/raftstore."""

import functools
import json
import re
import subprocess
from collections.abc import Callable
from typing import Any

from lab.pages.browser.chromium import CHROMIUM, Absent, playwright
from server.test.testlib import ROOT, equal, skip, until


class Tab:
    """The page of page_browser.mjs."""

    def __init__(self, process: "subprocess.Popen[str]") -> None:
        self.process = process

    def call(self, *call: object) -> Any:
        assert self.process.stdout
        print(json.dumps(call), file=self.process.stdin, flush=True)
        answer = json.loads(self.process.stdout.readline())
        equal([], answer["errors"], "errors of the page")
        return answer.get("result")

    def text(self, selector: str) -> str:
        elements = f"[...document.querySelectorAll({json.dumps(selector)})]"
        return str(self.call("evaluate", f"{elements}.map((e) => e.textContent).join('|')"))

    def wait_for(self, selector: str, pattern: str) -> None:
        try:
            until(lambda: re.search(pattern, self.text(selector)))
        except AssertionError as error:
            shown = self.text(selector)
            raise AssertionError(f"{selector} shows {shown!r}, not {pattern!r}") from error


def in_browser(test: Callable[[Tab], None]) -> Callable[[], None]:
    """Gives a test a Tab, or skips the test if there is no browser."""

    @functools.wraps(test)
    def run() -> None:
        try:
            module = playwright()
        except Absent as reason:
            skip(str(reason))

        command = ["node", ROOT + "/server/test/page_browser.mjs", module, CHROMIUM]
        pipe = subprocess.PIPE
        with subprocess.Popen(command, text=True, stdin=pipe, stdout=pipe) as process:
            test(Tab(process))

    return run
