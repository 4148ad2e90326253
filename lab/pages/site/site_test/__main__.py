# SPDX-License-Identifier: Apache-2.0
"""Keeps the released command python3 -m lab.pages.site.site_test. This is a folder, because make
would run a file site_test.py as a second test."""

import runpy

runpy.run_module("lab.pages.site.test.site_test", run_name="__main__", alter_sys=True)
