# SPDX-License-Identifier: Apache-2.0
"""Runs a suite that has tests in scripts for node, with the rules of lab/base/suite.py.

A script prints lines of JSON: {running: name} before a test, and {name, wrong} after it. wrong is
"" or the failure. Only the script knows the names of its tests. So a NAME of the command line fails
at the end, if no such test was reported."""

import json
import os
import re
import subprocess
import sys
import tempfile
import time
import traceback
import unittest
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Literal, NoReturn

from lab.base import suite
from lab.pages.browser.chromium import CHROMIUM, Absent, playwright


@dataclass(frozen=True)
class Event:
    """The start or the result of a test. A failure outside of any test has no name."""

    kind: Literal["run", "ok", "fail", "skip"]
    name: str
    reason: str = ""


Tests = Callable[[Path], Iterable[Event]]  # gets a scratch folder


def outcome(name: str, wrong: str) -> Event:
    return Event("fail" if wrong else "ok", name, wrong)


def events_of(
    script: Path,
    *arguments: str,
    other: Callable[[Any], Iterable[Event]] | None = None,
    env: dict[str, str] | None = None,
) -> Iterator[Event]:
    """Runs a script. other() judges the lines of JSON that have another form."""
    argv = ["node", str(script), *arguments]
    with subprocess.Popen(
        argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, encoding="utf-8", env=env
    ) as node:
        assert node.stdout
        for line in node.stdout:
            if not line.startswith("{"):
                print(suite.INDENT + line, end="", flush=True)
                continue
            found = json.loads(line)
            if list(found) == ["running"]:
                yield Event("run", found["running"])
            elif "wrong" in found:
                yield outcome(found["name"], found["wrong"])
            else:
                assert other, f"{script.name} printed {line}"
                yield from other(found)
    if node.returncode:
        yield Event("fail", "", f"{script.name}: node ended with {node.returncode}")


def on_pages(script: Path, folder: Path) -> Iterator[Event]:
    """Runs the selected tests of a script that uses harness.mjs, on the pages in a folder."""
    env = dict(os.environ)
    if sys.argv[1:]:
        env["TESTS"] = "|".join(map(re.escape, sys.argv[1:]))
    return events_of(script, playwright(), CHROMIUM, str(folder), env=env)


def is_selected(name: str) -> bool:
    """Whether the command line selects a test, or a sequence of tests."""
    words = sys.argv[1:]
    return not words or any(word in name or word.startswith(f"{name}: ") for word in words)


def sequence(name: str, events: Iterable[Event]) -> Iterator[Event]:
    """Tests that build on each other, and so run only together. Each is called "NAME: TEST"."""
    if not is_selected(name):
        return
    for event in events:
        if event.name:
            yield replace(event, name=f"{name}: {event.name}")
        else:
            yield event


def _run(subject: str, tests: Tests) -> Iterator[Event]:
    try:
        with tempfile.TemporaryDirectory() as scratch:
            yield from tests(Path(scratch))
    except (Absent, unittest.SkipTest) as error:
        yield Event("skip", subject, str(error))
    except Exception:
        yield Event("fail", "", traceback.format_exc())


def _named(name: str) -> unittest.TestCase:
    """Stands for a script's test in a Result."""
    return suite.FunctionTest(name, lambda: None)


def _report(subject: str, events: Iterable[Event], result: suite.Result) -> list[str]:
    """Returns: the names of the tests that have a result."""
    names = []
    running: dict[str, float] = {}  # the time at which each test began
    for event in events:
        test = _named(event.name)
        if event.kind == "run":
            running[event.name] = time.monotonic()
            result.startTest(test)
            continue

        names.append(event.name)
        result.started = running.pop(event.name, time.monotonic())
        if event.kind == "ok":
            result.addSuccess(test)
        elif event.kind == "skip":
            result.addSkip(test, event.reason)
        else:
            result.fail(event.name, event.reason, "" if event.name else subject)
        for name in running:  # a script may run two tests at a time
            result.startTest(_named(name))

    for name in running:
        result.fail(name, "the script ended during this test")
    return [*names, *running]


def main(subject: str, tests: Tests, keywords: Sequence[str] = ()) -> NoReturn:
    """Like suite.main(), and then runs the scripts' tests. keywords: words that are no NAME."""
    module = sys.modules["__main__"]
    words = [word for word in sys.argv[1:] if word not in keywords]
    if "-h" in words or "--help" in words:
        print(module.__doc__)
        sys.exit()

    # TESTS selects only tests of scripts.
    own = [] if "TESTS" in os.environ else list(suite.tests_in(vars(module)))
    names = [suite.name_of(test) for test in own]
    own_words = [word for word in words if suite.matching(names, word)]
    runs_own = own_words if words else own
    result = suite.run(own, own_words) if runs_own else suite.Result()

    whole_names = {part for name in names for part in (name, *name.split("."))}
    if not words or not whole_names.issuperset(words):
        reported = _report(subject, _run(subject, tests), result)
        if not reported and not words:
            result.fail("", "no test has run", subject)
        names += reported

    for word in words:
        if not suite.matching(names, word):
            result.fail(word, "no test of this name has run")
    sys.exit(result.finish())
