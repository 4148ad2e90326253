# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: site
"""Tests a course in two tabs: an older tab takes away neither code nor progress.

In the environment, SEED has the seeds of the random steps, such as "4 5"."""

import sys

from lab.pages.browser.chromium import playwright
from lab.pages.browser.testing import main
from lab.pages.site.test.browser_testing import built_site, in_chromium, served


def tests(_scratch):
    playwright()  # without a browser, build nothing
    with served(built_site()) as address:
        yield from in_chromium("tabs_browser.mjs", address, *sys.argv[1:])


if __name__ == "__main__":
    main("a course in two tabs", tests)
