# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Tests the page's editor in a browser: the lock, resetting a step, versions and completion.

    [SITE=dir] editor_test.py [WORDS]

WORDS select tests by name. SITE is a site that is already built.
The last line is "N passed, M failed"."""

import sys

from lab.pages.site.test.browser_testing import built_site, in_chromium, main, served


def tests(_scratch):
    with served(built_site()) as address:
        yield from in_chromium("editor_browser.mjs", address, *sys.argv[1:])


if __name__ == "__main__":
    sys.exit(main("the page's editor", tests))
