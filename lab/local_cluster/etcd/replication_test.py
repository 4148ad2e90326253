# SPDX-License-Identifier: Apache-2.0
"""Tests the description of puts and logs, and the order of log lines, on prepared reports."""

import json
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from lab.base import suite, testing
from lab.base.layout import width, wrap
from lab.local_cluster.etcd import log_order
from lab.local_cluster.etcd.replication import Put, Wording, log_table, replication_of
from lab.local_cluster.etcd.reports import Report
from lab.local_cluster.member import Member
from lab.local_cluster.terminal import Terminal

ENTRY = {"entry": 10, "term": 2, "does": "put", "key": "x", "value": "1"}
SENT = {"sent": "MsgApp", "to": "1", "index": 9, "entries": 1, "commit": 9}
STORED = {"heard": "MsgAppResp", "from": "1", "index": 10}
COMMITTED = {"state": "StateLeader", "commit": 10}
NOT_COMMITTED = {"state": "StateLeader", "commit": 9}


def describe(*lines, entry=ENTRY, older=()):
    leader = Report("c", "3")
    leader.add(entry)
    for at, line in enumerate(lines, 1):
        leader.add({"at": at, "term": 2, **line})
    put = Put("x", "1", leader, 0, set(older))
    replication = replication_of(put, [Report("a", "1"), leader])
    if not replication:
        return None
    wording = Wording(Terminal("en"), {"1": "a", "2": "b"}, has_steps=True)
    return wrap(wording.describe(put, replication, 3), 1000)[0]


def report(name, commit, entries):
    result = Report(name)
    starts = {}
    for entry in entries:
        result.add(entry)
        starts.setdefault(entry["term"], entry["entry"])
    log = [[index, term] for term, index in starts.items()]
    result.add({"state": "", "commit": commit, "last": entries[-1]["entry"], "log": log})
    return result


class Puts(unittest.TestCase):
    def test_a_follower_that_confirms_after_the_commit_does_not_count(self):
        self.assertEqual(
            "c appends 2/10 (r1) and sends it (r2); a stores it (r3); 2 of 3: c commits (r4)",
            describe(SENT, STORED, COMMITTED, STORED | {"from": "2"}),
        )

    def test_a_majority_is_no_commit_unless_the_leader_reports_one(self):
        self.assertIn("2 of 3: not committed", describe(SENT, STORED, NOT_COMMITTED))

    def test_a_commit_without_a_majority_is_shown_as_it_is(self):
        self.assertEqual(
            "c appends 2/10 (r1); no follower confirms it; 1 of 3: c commits (r4)",
            describe(STORED | {"reject": True}, STORED | {"index": 9}, COMMITTED),
        )

    def test_an_entry_that_waited_for_a_heartbeat_is_not_the_work_of_r2(self):
        text = describe({"heard": "MsgHeartbeatResp", "from": "1"}, SENT, STORED, COMMITTED)
        self.assertIn("and sends it after a heartbeat;", text)

    def test_other_entries_are_not_described(self):
        self.assertIsNone(describe(COMMITTED, entry=ENTRY | {"value": "2"}))
        self.assertIsNone(describe(COMMITTED, older=[(2, 10)]))


class Logs(unittest.TestCase):
    def test_entries_with_the_same_index_are_below_each_other(self):
        setup = {"entry": 9, "term": 2, "does": "cluster"}
        a = report("a", 11, [setup, ENTRY, {"entry": 11, "term": 3, "does": "leads"}])
        c = report("c", 10, [setup, ENTRY, ENTRY | {"entry": 11, "value": "2"}])
        self.assertEqual(
            [["a  2/10 x=1  3/11 (empty)", "c  2/10 x=1  2/11 x=2, not committed"]],
            log_table([a, c], Terminal("en"), 80),
        )

    def test_long_logs_and_values_fit_the_terminal(self):
        entries = [ENTRY | {"entry": i, "value": "\x1b值" * 30} for i in range(1, 40)]
        blocks = log_table([report("a", 30, entries)], Terminal("zh"), 80)
        self.assertLessEqual(max(width(row) for [row] in blocks), 80)
        self.assertIn("2/39", blocks[-1][0])
        self.assertNotIn("\x1b", blocks[-1][0])


class Order(unittest.TestCase):
    def test_an_effect_waits_for_a_cause_of_the_same_millisecond(self):
        folder = Path(testing.enter(self, tempfile.TemporaryDirectory()))
        testing.enter(self, mock.patch.object(Member, "runs", return_value=True))
        clock = testing.enter(self, mock.patch.object(log_order.time, "monotonic", return_value=0))
        a, b = (Member(name, "", 0, folder) for name in "ab")
        merger = log_order.LogMerger([a, b], lambda line: ["leads", "follows"].index(line["msg"]))

        a.log.write_text(json.dumps({"ts": "1", "msg": "follows"}) + "\n")
        self.assertEqual([], list(merger.next_lines()))
        b.log.write_text(json.dumps({"ts": "1", "msg": "leads"}) + "\n")
        clock.return_value = log_order.SETTLE_SECONDS
        self.assertEqual([b, a], [member for member, _ in merger.next_lines()])


if __name__ == "__main__":
    suite.main()
