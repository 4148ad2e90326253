# SPDX-License-Identifier: Apache-2.0
"""Each link into the Markdown pages of the last release still has its page and its anchor."""

import re
import unittest

from lab.base import suite
from lab.base.releases_testing import LAST_RELEASE, repository_with

FENCED = re.compile(r"^```.*?^```", re.M | re.S)


def anchors(text):
    """Those of the page's title are left out: without an anchor, a browser shows the title."""
    headings = re.findall(r"^##+ (.*)", FENCED.sub("", text), re.M)
    slugs = {re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-") for heading in headings}
    return slugs | set(re.findall(r'<a id="([^"]+)">', text))


class OldLinks(unittest.TestCase):
    def test_they_lead_on(self):
        repository = repository_with(LAST_RELEASE)
        names = repository.run("ls-tree", "-r", "--name-only", LAST_RELEASE).splitlines()
        pages = [name for name in names if name.endswith(".md")]
        self.assertIn("README.md", pages)

        lost = []
        for page in pages:
            released = anchors(repository.run("show", f"{LAST_RELEASE}:{page}"))
            current = anchors((suite.TOP / page).read_text(encoding="utf-8"))
            lost += [f"{page}#{anchor}" for anchor in sorted(released - current)]
        self.assertFalse(lost, "add these anchors to the sections that replace them")


if __name__ == "__main__":
    suite.main()
