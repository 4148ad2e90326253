# SPDX-License-Identifier: Apache-2.0
# make test-all
# end to end: opens
# needs: site/tested/sw.js
# reads: tree manual
# exclusive: site
"""Opens a built site in a browser, with whichever courses it has. .ci/run and site.yml run this.

[SITE=dir] python3 -B -m lab.pages.site.test.opening_test [NAME...]"""

import sys

from lab.pages.browser.testing import main
from lab.pages.site.test.browser_testing import built_site, in_chromium, served


def tests(_scratch):
    with served(built_site()) as address:
        yield from in_chromium("opening_browser.mjs", address, *sys.argv[1:])


if __name__ == "__main__":
    main("the site's start", tests)
