# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: site
"""Tests the lab's page on realistic hosts: with a strict policy, long caching, a
slow line, a login, redirects, changed files, or a missing file.

    [SITE=dir] python3 -m lab.pages.site.test.hosts_test [NAME...]

SITE is a site that is already built."""

import pathlib
import re
import sys

from lab.grader.steps import TOP
from lab.pages.browser.chromium import playwright
from lab.pages.browser.testing import (
    main,
)
from lab.pages.site.test.browser_testing import built_site, in_chromium


def policy() -> str:
    """The policy that Documentation/site.md gives."""
    text = pathlib.Path(TOP, "Documentation", "site.md").read_text(encoding="utf-8")
    wrapped = re.search(r"Content-Security-Policy: (.*?)```", text, re.S)[1]
    return " ".join(wrapped.split())


def tests(_scratch):
    playwright()  # without a browser, build nothing
    yield from in_chromium("hosts_browser.mjs", built_site(), policy(), *sys.argv[1:])


if __name__ == "__main__":
    main("the page on other hosts", tests)
