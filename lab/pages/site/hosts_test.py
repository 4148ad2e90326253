#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Tests the lab's page in two tabs, and on realistic hosts: with a strict policy, long caching, a login, redirects, or
a missing file.

    [SITE=dir] hosts_test.py [WORDS]    WORDS select tests by name; SITE is a site that is already built

The last line is "N passed, M failed"."""

import pathlib
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3]))

from lab.grader.steps import TOP  # noqa: E402 (the path comes first)
from lab.pages.site.browsing import main, results_of, site_in  # noqa: E402
from lab.pages.browser.chromium import CHROMIUM, playwright  # noqa: E402


def policy() -> str:
    """The policy that Documentation/site.md gives."""
    text = pathlib.Path(TOP, "Documentation", "site.md").read_text(encoding="utf-8")
    return " ".join(re.search(r"Content-Security-Policy: (.*?)```", text, re.S).group(1).split())


def tests(scratch):
    yield from results_of("hosts_browser.mjs", playwright(), CHROMIUM, site_in(scratch), policy(), *sys.argv[1:])


if __name__ == "__main__":
    sys.exit(main("the page on other hosts", tests))
