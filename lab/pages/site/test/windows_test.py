# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: site
"""Goes through all views of the site in four windows. The task and the picture must be in sight,
and no text may be below 11 pixels.

    [SITE=dir] python3 -m lab.pages.site.test.windows_test [NAME...]

SITE is a site that is already built."""

import sys

from lab.pages.browser.testing import main
from lab.pages.site.test.browser_testing import built_site, in_chromium, served


def tests(_scratch):
    with served(built_site()) as address:
        yield from in_chromium("windows_browser.mjs", address, *sys.argv[1:])


if __name__ == "__main__":
    main("the site in small and large windows", tests)
