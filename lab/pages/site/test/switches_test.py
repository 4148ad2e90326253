# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: site
"""Tests that a running check survives the switches between C and Python, and to Chinese.
engines_test.py does that in Firefox and WebKit."""

from lab.pages.browser.chromium import playwright
from lab.pages.browser.testing import main, sequence
from lab.pages.site.test.browser_testing import built_site, in_chromium, served


def tests(_scratch):
    playwright()  # without a browser, build nothing
    with served(built_site()) as address:
        yield from sequence("switches", in_chromium("switches_browser.mjs", address))


if __name__ == "__main__":
    main("switches during a check", tests)
