# SPDX-License-Identifier: Apache-2.0
"""The released name of test/browser_testing.py."""

from lab.pages.site.test.browser_testing import built_site, served

__all__ = ["built_site", "served"]
