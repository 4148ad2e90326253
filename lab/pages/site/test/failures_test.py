# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: site/tested/sw.js
# reads: tree manual
"""While a step fails, the page shows nothing that leads away from the mistake. The site's own
worker runs here, without a browser.

[SITE=dir] python3 -B -m lab.pages.site.test.failures_test"""

from lab.base import suite
from lab.grader import courses
from lab.pages.site.test.worker_testing import InWorker

TICK = "r->election_elapsed++;\n"  # the reference of e1
WITHOUT_RESET = "struct raft_message m = {.from = r->id, .type = MSG_HUP};\nraft_step(r, &m);\n"


def written(**blanks):
    """A raft.c in which all other blanks are empty."""
    reference = courses.make(courses.FIRST).reference()
    return reference.source.graft(dict.fromkeys(reference.texts, "") | blanks)


class Failures(InWorker):
    def unreached(self, text):
        """The lines that get the label "no test has run this"."""
        found = self.ask(courses.FIRST, check=text, awaited="unreached")
        return [text.split("\n")[line - 1] for line in found["lines"]]

    def test_a_step_that_equals_the_reference_has_no_label(self):
        self.assertEqual([], self.unreached(written(e1=TICK, e2=WITHOUT_RESET)))

    def test_a_dead_line_of_another_step_keeps_its_label(self):
        e1 = TICK + "if (r->id == 77777)\nr->term = 77;\n"
        self.assertEqual(["r->term = 77;"], self.unreached(written(e1=e1, e2=WITHOUT_RESET)))

    def test_a_card_speaks_of_harm_only_if_there_is_some(self):
        text = written(
            r2="raft_bcast_heartbeat(r);\n",
            r3="r->lead = m->from;\nraft_handle_append_entries(r, m);\n",
        )
        harms = {}
        for step in self.ask(courses.FIRST, check=text, ids="r2 r3")["steps"]:
            self.assertEqual("failed", step["status"])
            facts = step["card"]["facts"]
            harms[step["id"]] = [fact["text"][0] for fact in facts if fact["name"] == "harm"]
        self.assertRegex(harms["r2"][0], "^A client waits")
        self.assertEqual([], harms["r3"])


if __name__ == "__main__":
    suite.main()
