# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: site
"""Tests that a student can go on after their code has ended the tab.

    [SITE=dir] python3 -m lab.pages.site.test.crash_test

SITE is a site that is already built."""

from lab.pages.browser.chromium import playwright
from lab.pages.browser.testing import main, sequence
from lab.pages.site.test.browser_testing import built_site, in_chromium, served


def tests(_scratch):
    playwright()  # without a browser, build nothing
    with served(built_site()) as address:
        yield from sequence("crash", in_chromium("crash_browser.mjs", address))


if __name__ == "__main__":
    main("a crashed tab", tests)
