# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: site
"""Tests the change from each view of a course to each other one, in a browser."""

from collections.abc import Iterator
from pathlib import Path

from lab.pages.browser.chromium import playwright
from lab.pages.browser.testing import Event, main, sequence
from lab.pages.site.test.browser_testing import built_site, in_chromium, served


def tests(_scratch: Path) -> Iterator[Event]:
    playwright()  # without a browser, build nothing
    with served(built_site()) as address:
        yield from sequence("views", in_chromium("views_browser.mjs", address))


if __name__ == "__main__":
    main("the views of a course in a browser", tests)
