# SPDX-License-Identifier: Apache-2.0
# make test-ci
# needs: store
"""A failure shows the moves of its shard, and the file with the whole run has each request."""

from lab.base import suite
from lab.courses.store.store_test import Case

# The controller freezes each shard at group 1, which has had it only at first.
FREEZES = "ask_group(controller->client, from[shard], &controller->move);"
FREEZES_AT_1 = "ask_group(controller->client, 1, &controller->move);"

DELETES = "ask_group(controller->client, from, move);"
DELETES_AT_NEW = "ask_group(controller->client, to, move);"


class History(Case):
    def test_a_freeze_at_the_wrong_group(self):
        self.assertIn(FREEZES, self.solution)
        text = self.solution.replace(FREEZES, FREEZES_AT_1)
        screen = self.says(text, "TestJoinLeaveBasic5A", "--seed", "3")
        self.assertRegex(screen, r"at group 1: FREEZE .*\n +but the shard was in group 2\n")

        log = (self.folder / "test.log").read_text(encoding="utf-8")
        for line in (
            r"> controller_change\(\"2 \d+\"\)",
            r"sends to group 1: FREEZE \(shard \d+, num 2\)",
            r"> controller_answered\(group 1: FREEZE .* -> OK, \d+ bytes #\w+\)",
            r"group 2 server \d +executes INSTALL .* -> OK",
            r"> shard_ask\(PUT k\d+=.* in shard \d+\)",
        ):
            self.assertRegex(log, line)

    def test_a_delete_at_the_new_group(self):
        text = self.solution.replace(DELETES, DELETES_AT_NEW)
        screen = self.says(text, "TestDeleteBasic5A", "--seed", "2")
        self.assertIn("Shard 4", screen)
        self.assertRegex(screen, r"at group 1: FREEZE .*\n.* 2: INSTALL .*\n.* 2: DELETE ")


if __name__ == "__main__":
    suite.main()
