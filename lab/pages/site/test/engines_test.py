# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: engines
# packages: engines
"""Follows a student through the lab in Firefox and in WebKit, with the lab's page on nginx.

    [SITE=dir] [PICTURES=dir] python3 -m lab.pages.site.test.engines_test [Firefox] [WebKit]

SITE is a site that is already built. PICTURES gets a screenshot after each test.
TESTS=switches runs only the tests of switches.mjs, and TESTS=lab only the others."""

import os
import shutil

from lab.pages.browser.testing import (
    Event,
    events_of,
    is_selected,
    main,
)
from lab.pages.site.test.browser_testing import HERE, as_file, built_site
from lab.pages.site.test.nodes_test import texts

NEEDS = {"Firefox": ("firefox-esr",), "WebKit": ("WebKitWebDriver", "xvfb-run")}


def tests(scratch):
    engines = []
    for engine in filter(is_selected, NEEDS):
        absent = [name for name in ("node", "nginx", *NEEDS[engine]) if not shutil.which(name)]
        if absent:
            yield Event("skip", engine, f"there is no {absent[0]} (./build.sh --deps test-all)")
        else:
            engines.append(engine)
    if engines:
        listed = as_file(scratch, texts())
        yield from events_of(
            HERE / "engines_browser.mjs", built_site(), str(scratch), listed, *engines
        )


if __name__ == "__main__":
    os.environ["PATH"] += ":/usr/sbin"  # for nginx
    main("the page in other engines", tests)
