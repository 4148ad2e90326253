# SPDX-License-Identifier: Apache-2.0
# make test-all
# exclusive: pages
# reads: pages
"""The page /lab in a real browser. It shows the leader, and keeps working when the member that
served it is killed."""

from server.test import testlib
from server.test.browser_testing import in_browser
from server.test.teaching.lab_page_test import three_members
from server.test.testlib import equal


def wait_for_leader(tab, members):
    """Waits until the page names a leader that is one of these members."""
    names = "|".join(member.name for member in members)
    tab.wait_for("h2", f"^({names}) leads$")


@in_browser
def test_another_leads_when_the_page_has_lost_its_member(tab):
    with three_members(with_page="abc") as members:
        testlib.until(lambda: any(m.leads() for m in members), "nobody leads")
        leader = next((m for m in members if m.leads()), members[0])
        tab.call("goto", leader.url + "/lab")
        wait_for_leader(tab, members)
        leader.kill()
        wait_for_leader(tab, [m for m in members if m is not leader])


@in_browser
def test_a_member_without_contact_is_not_called_stopped(tab):
    """The page can't tell whether the others are stopped or cut off, so killing them will do."""
    with three_members(with_page="abc") as (a, b, c):
        tab.call("goto", a.url + "/lab")
        wait_for_leader(tab, [a, b, c])
        b.kill()
        c.kill()
        tab.wait_for(".reason", "looks through a, and has contact with 1 of 3 .* Look there: b, c")
        equal(2, tab.text(".lane .role").count("no contact"))
        links = tab.call("evaluate", "[...document.querySelectorAll('.reason a')].map(a => a.href)")
        equal([b.url + "/lab", c.url + "/lab"], links)


@in_browser
def test_small_and_large_windows(tab):
    with three_members(with_page="abc") as members:
        tab.call("goto", members[0].url + "/lab")
        wait_for_leader(tab, members)
        equal([], tab.call("faults", ["h2", ".badge"]))


if __name__ == "__main__":
    testlib.main(globals())
