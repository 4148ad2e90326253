# SPDX-License-Identifier: Apache-2.0
# make test-all
"""The page /lab in a real browser. It shows the leader, and keeps working when the member that
served it is killed."""

import os
import subprocess

from lab.pages.browser.chromium import CHROMIUM, Absent, playwright
from server.test import testlib
from server.test.lab_page_test import three_members
from server.test.testlib import skip

HERE = os.path.dirname(os.path.abspath(__file__))


def wait_for(browser, sentences):
    """Waits until the page shows one of these sentences, and returns it."""
    for line in browser.stdout:
        assert not line.startswith("error:"), line + browser.stdout.read()
        if line.strip() in sentences:
            return line.strip()
    raise AssertionError(f"the page never says any of {sentences}")


def test_another_leads_when_the_page_has_lost_its_member():
    try:
        module = playwright()
    except Absent as reason:
        skip(str(reason))

    with three_members(with_page="abc") as members:
        testlib.until(lambda: any(m.leads() for m in members), "nobody leads")
        leader = next((m for m in members if m.leads()), members[0])
        command = ["node", HERE + "/lab_page_browser.mjs", module, CHROMIUM, leader.url + "/lab"]
        with subprocess.Popen(
            command,
            text=True,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        ) as browser:
            try:
                wait_for(browser, [m.name + " leads" for m in members])
                leader.kill()
                wait_for(browser, [m.name + " leads" for m in members if m is not leader])
            finally:
                browser.stdin.close()


if __name__ == "__main__":
    testlib.main(globals())
