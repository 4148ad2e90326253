# SPDX-License-Identifier: Apache-2.0
"""The playback of /lab (playback.js), on a simulated clock."""

import unittest

from lab.base import suite
from lab.pages.parts.node_testing import evaluate, needs_node

# given is a list of periods: [seconds, the members whose lines arrive]. The page looks through a.
# "new" begins another stream.
SCRIPT = """
globalThis.navigator ??= { language: "en" };
const { Playback } = await import("./live/playback.js");
const START_MS = 1.7e12;
const changes = [];
const playback = new Playback(({ member, before, state, happened }) => {
    const second = Math.round((happened - START_MS) / 1000);
    if (state.role !== before.role) changes.push([member.id, second]);
});
const members = [..."abc"].map((id) => ({ id, name: id, urls: [], view: "live" }));
let now = 1000;
playback.connected(now);
playback.take({ self: "a", heartbeat: 100, election: 1000, members }, now);
for (const [seconds, ids] of given) {
    if (ids === "new") playback.connected(now);
    for (const end = now + 1000 * seconds; now < end; now += 250) {
        for (const id of ids) {
            const at = 1000 * (START_MS + now - 1000);
            playback.take({ at, id, state: "StateFollower", term: 1, vote: "0" }, now);
        }
        playback.advance(now);
    }
}
console.log(JSON.stringify(changes));
"""


@needs_node
class Contact(unittest.TestCase):
    def test_a_silent_member_is_lost_at_the_time_of_its_own_clock(self):
        self.assertEqual(evaluate("live", SCRIPT, [[4, "abc"], [4, "ab"]]), [["c", 4]])

    def test_contact_is_restored_when_the_next_line_arrives(self):
        periods = [[4, "abc"], [4, "ab"], [2, "abc"]]
        self.assertEqual(evaluate("live", SCRIPT, periods), [["c", 4], ["c", 8]])

    def test_a_silent_stream_says_nothing_about_the_other_members(self):
        self.assertEqual(evaluate("live", SCRIPT, [[4, "abc"], [3, ""]]), [])

    def test_the_next_stream_loses_only_the_paused_member(self):
        periods = [[4, "abc"], [3, ""], [0, "new"], [1, "b"], [4, "bc"]]
        self.assertEqual(evaluate("live", SCRIPT, periods), [["a", 4]])


# given is the role and the term of the members a, b and c.
SUMMARY = """
globalThis.navigator ??= { language: "en" };
globalThis.Node = class {
    append() {}
};
globalThis.document = {
    createElement: () => new Node(),
    getElementById: () => ({ textContent: '{"empty": []}' }),
};
const { summarize } = await import("./live/summary.js");
const members = given.map(([role, term], i) => ({
    id: "abc"[i],
    name: "abc"[i],
    at: () => ({ role, term, last: 5, commit: 5 }),
}));
const { text } = summarize({ list: () => members, messages: [] }, 0);
console.log(JSON.stringify(text.filter((part) => typeof part === "string").join("")));
"""


@needs_node
class Headline(unittest.TestCase):
    def test_an_old_leader_does_not_count_as_a_follower(self):
        self.assertIn("All members", evaluate("live", SUMMARY, [["L", 3], ["F", 3], ["F", 3]]))
        self.assertIn("not following", evaluate("live", SUMMARY, [["L", 3], ["F", 3], ["L", 2]]))


if __name__ == "__main__":
    suite.main()
