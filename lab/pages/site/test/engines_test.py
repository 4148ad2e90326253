# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Follows a student through the lab in Firefox and in WebKit, with the lab's page on nginx.

    [SITE=dir] [PICTURES=dir] engines_test.py [Firefox] [WebKit]

SITE is a site that is already built. PICTURES gets a screenshot after each test. The last line is
"N passed, M failed"."""

import os
import shutil
import sys

from lab.pages.site.test.browser_testing import as_file, built_site, main, results_of
from lab.pages.site.test.nodes_test import texts

NEEDS = {"Firefox": ("firefox-esr",), "WebKit": ("WebKitWebDriver", "xvfb-run")}


def present(engine):
    """Whether an engine can be tested. If not, prints why."""
    absent = [program for program in ("node", "nginx", *NEEDS[engine]) if not shutil.which(program)]
    if absent:
        print(f"skip: the page in {engine}: there is no {absent[0]} (./build.sh --deps test-all)")
    return not absent


def tests(scratch):
    wanted = sys.argv[1:] or list(NEEDS)
    engines = [engine for engine in wanted if present(engine)]
    if engines:
        listed = as_file(scratch, texts())
        yield from results_of("engines_browser.mjs", built_site(), str(scratch), listed, *engines)


if __name__ == "__main__":
    if any(engine not in NEEDS for engine in sys.argv[1:]):
        sys.exit("engines_test.py: the engines are " + " and ".join(NEEDS))
    os.environ["PATH"] += ":/usr/sbin"  # for nginx
    sys.exit(main("the page in other engines", tests))
