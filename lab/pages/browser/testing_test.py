# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Tests the rules for names, skips and failures in suites with scripts. It needs no browser."""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from lab.base import suite

HARNESS = Path(__file__).with_name("harness.mjs").as_uri()
PLAYWRIGHT = """
const page = { setDefaultTimeout() {}, on() {} };
const context = { addInitScript() {}, newPage: () => page, close() {} };
export const chromium = { launch: () => ({ newContext: () => context, close() {} }) };
"""
SCRIPT = f"""
import {{ runTests, test, truth }} from "{HARNESS}";
test("it opens (twice)", () => null);
test("it breaks", () => truth(false, "no leader"));
test("it exits", () => process.exit(0));
await runTests(process.argv[2], "", (page) => page);
"""
SUITE = """
from pathlib import Path
from lab.pages.browser import testing

def playwright():
    if not Path("playwright.mjs").exists():
        raise testing.Absent("no browser")
    return "playwright.mjs"

def test_plain(): pass

testing.playwright = playwright
testing.main("the page", lambda scratch: testing.on_pages(Path("script.mjs"), scratch))
"""


def expect(counts, *words, has_browser=True, **variables):
    if not shutil.which("node"):
        suite.skip("node is not installed")
    env = os.environ | {"PYTHONPATH": str(suite.TOP)} | variables
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "script.mjs").write_text(SCRIPT, encoding="utf-8")
        if has_browser:
            Path(folder, "playwright.mjs").write_text(PLAYWRIGHT, encoding="utf-8")
        argv = [sys.executable, "-B", "-c", SUITE, *words]
        done = subprocess.run(argv, cwd=folder, env=env, capture_output=True, text=True)
    assert done.stdout.endswith(f"\n{counts}\n"), done
    assert (done.returncode == 0) == (", 0 failed" in counts), done
    return done.stdout


def test_a_name_selects_a_test_which_is_announced():
    output = expect("1 passed, 0 failed", "opens (twice)", ANNOUNCE_TESTS="1")
    assert output.startswith("run  it opens (twice)\nok   it opens (twice)"), output


def test_a_mistyped_name_fails():
    expect("1 passed, 1 failed", "opens", "opnes")
    expect("0 passed, 1 failed", TESTS="opnes")
    expect("0 passed, 1 failed, 1 skipped", "opnes", has_browser=False)


def test_a_failure_has_its_reason():
    assert "no leader" in expect("0 passed, 1 failed", "breaks")


def test_a_test_without_a_result_fails():
    assert "FAIL it exits" in expect("0 passed, 1 failed", "exits")


def test_a_missing_browser_is_a_skip():
    output = expect("1 passed, 0 failed, 1 skipped", has_browser=False)
    assert "skip the page: no browser" in output, output
    expect("1 passed, 0 failed", "test_plain", has_browser=False)


if __name__ == "__main__":
    suite.main()
