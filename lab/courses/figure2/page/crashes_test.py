# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: site-verdicts
"""Each usual crash of a figure2.c names its line in the page.

    [SITE=dir] python3 -m lab.courses.figure2.page.crashes_test

SITE is a site that is already built."""

import os

from lab.courses.figure2.crashes_testing import CRASHES, LINE, with_line
from lab.pages.browser.chromium import playwright
from lab.pages.browser.testing import Event, main, outcome
from lab.pages.site.test.browser_testing import as_file, built_site, in_chromium, served

# Without explicit checks, the headless shell ends a tab at an access out of bounds.
ENV = os.environ | {"V8_FLAGS": "--no-wasm-inlining --wasm-enforce-bounds-checks"}


def tests(scratch):
    playwright()  # without a browser, build nothing
    names = list(CRASHES)
    texts = [with_line(code) for code in CRASHES.values()]
    listed = as_file(scratch, [{"course": "figure2", "text": text, "part": "3a"} for text in texts])

    def check_next(verdict):
        name = names.pop(0)
        card = verdict["steps"][0]["card"]
        # The stack may also overflow in the head of the function.
        lines = range(LINE - 2, LINE + 1) if "recursion" in name else [LINE]
        is_named = card["place"] and card["place"]["line"] in lines
        return [outcome(name, "" if is_named else f"{card['place']}: {card['raw']}")]

    with served(built_site()) as address:
        yield Event("run", "verdicts")
        yield from in_chromium("verdicts_browser.mjs", address, listed, other=check_next, env=ENV)
        yield outcome("verdicts", f"{len(names)} texts have none" if names else "")


if __name__ == "__main__":
    main("crashes in the page", tests)
