# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: site
"""Tests the page with a keyboard, with a large zoom, and as a screen reader gets it.

    [SITE=dir] python3 -m lab.pages.site.test.access_test [NAME...]

SITE is a site that is already built."""

import sys

from lab.pages.browser.chromium import playwright
from lab.pages.browser.testing import (
    main,
)
from lab.pages.site.test.browser_testing import built_site, in_chromium, served


def tests(_scratch):
    playwright()  # without a browser, build nothing
    with served(built_site()) as address:
        yield from in_chromium("access_browser.mjs", address, *sys.argv[1:])


if __name__ == "__main__":
    main("the page for everybody", tests)
