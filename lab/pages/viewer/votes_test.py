# SPDX-License-Identifier: Apache-2.0
"""The timeline of a tester's run shows the votes that servers gave, also if they saved none."""

import unittest

from lab.base import suite
from lab.pages.parts.node_testing import evaluate, needs_node

SCRIPT = """
import { Run } from "./viewer/run.js";
const run = new Run(given);
const votesAfter = (event, e) => run.ids.map((id, place) => run.voteAt(place, e));
console.log(JSON.stringify(run.events.map(votesAfter)));
"""
MARKS = """
import { Run } from "./viewer/run.js";
const run = new Run(given);
console.log(JSON.stringify(run.votes.map((vote) => run.votesUpTo(vote).map(String))));
"""
STARTS = [{"t": 0, "n": node, "k": "start", "s": {"role": "F", "term": 0}} for node in (1, 2)]
# Each event, and the votes of servers 1 and 2 after it.
EVENTS = [
    ({"n": 1, "k": "tick", "s": {"role": "C", "term": 1}}, [1, 0]),
    ({"n": 2, "k": "deliver", "s": {"term": 1}}, [1, 1]),
    ({"n": 1, "k": "deliver", "s": {"role": "F", "term": 2}}, [0, 1]),
    ({"n": 2, "k": "crash", "s": {"role": "-"}}, [0, 0]),
    ({"n": 2, "k": "restart", "s": {"role": "F"}}, [0, 0]),
]
MESSAGES = [
    {"f": 1, "o": 2, "y": "RequestVote", "m": 1, "a": 0, "se": 2},
    {"f": 2, "o": 1, "y": "RequestVoteResp", "m": 1, "a": 0, "se": 3},
    {"f": 1, "o": 2, "y": "RequestVoteResp", "m": 2, "a": 0, "se": 4, "x": {"reject": True}},
]


@needs_node
class Votes(unittest.TestCase):
    def test_a_vote_lasts_until_the_next_term_or_a_crash(self):
        events = STARTS + [event for event, _ in EVENTS]
        run = {"format": 1, "tick": 10, "nodes": [1, 2], "events": events, "messages": MESSAGES}
        self.assertEqual(evaluate("viewer", SCRIPT, run), [[0, 0]] + [votes for _, votes in EVENTS])

    def test_the_mark_of_a_second_vote_has_the_first_one(self):
        events = STARTS + [event for event, _ in EVENTS[:2]]
        request = {"y": "RequestVote", "m": 1, "a": 0, "se": 2, "f": 1, "o": 2}
        answer = {"y": "RequestVoteResp", "m": 1, "a": 0, "se": 4, "f": 1, "o": 2}
        events.append({"n": 1, "k": "deliver", "s": {"term": 1}})
        messages = [request, request, answer]
        run = {"format": 1, "tick": 10, "nodes": [1, 2], "events": events, "messages": messages}
        self.assertEqual(evaluate("viewer", MARKS, run), [["1"], ["1", "2"]])


if __name__ == "__main__":
    suite.main()
