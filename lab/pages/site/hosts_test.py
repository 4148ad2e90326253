#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Tests the lab's page in two tabs, and on realistic hosts: with a strict policy, long caching, a login, redirects, or
a missing file.

    [SITE=dir] hosts_test.py [WORDS]    WORDS select tests by name; SITE is a site that is already built

The last line is "N passed, M failed"."""

import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3]))

from lab.pages.site.site_test import TOP, make_site, tried  # noqa: E402 (the path comes first)
from lab.timeline.timeline_test import CHROMIUM, Absent, playwright  # noqa: E402


def policy() -> str:
    """The policy that Documentation/site.md gives."""
    text = pathlib.Path(TOP, "Documentation", "site.md").read_text(encoding="utf-8")
    return " ".join(re.search(r"Content-Security-Policy: (.*?)```", text, re.S).group(1).split())


def main() -> int:
    """The exit status."""
    results = []
    try:
        module = playwright()
        with tempfile.TemporaryDirectory() as scratch:
            site = os.environ.get("SITE") or os.path.join(scratch, "site")
            if site.startswith(scratch):
                make_site(site)
            script = os.path.join(os.path.dirname(__file__), "hosts_browser.mjs")
            argv = ["node", script, module, CHROMIUM, site, policy(), *sys.argv[1:]]
            with subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True) as browser:
                results = [tried(json.loads(line)) for line in browser.stdout]
            results.append(tried({"name": "the browser", "wrong": "" if browser.returncode == 0 else "it ended early"}))
    except Absent as why:
        print(f"skip: the page on other hosts: {why}")
    print(f"{sum(results)} passed, {len(results) - sum(results)} failed")
    return not all(results)


if __name__ == "__main__":
    sys.exit(main())
