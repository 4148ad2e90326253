# SPDX-License-Identifier: Apache-2.0
# make test-ci
# reads: tree
"""The tests of real clusters repeat a command after a missing answer, never after a wrong one."""

import unittest
from unittest import mock

from lab.base import suite
from lab.courses.store.cluster.testing import StoreConsole
from lab.quality.commands_testing import NO_KEY, has_answers

TIMEOUT = "The request failed: no answer"
NO_REPLY = "The GET got no reply, and nothing was written."


def session(*lines):
    typed = "put x 1\nput y 2\nget y\nget x\n"
    return has_answers("\n".join(lines), typed, ["OK", "OK", "2", "1"])


def console(*outputs):
    return mock.Mock(UNANSWERED=StoreConsole.UNANSWERED, type=mock.Mock(side_effect=outputs))


class Repeats(unittest.TestCase):
    def test_a_timeout_excuses_only_later_answers_for_its_key(self):
        self.assertTrue(session("OK", "a | LEADS", "OK", "y\n2", "x\n1"))
        self.assertFalse(session("OK", TIMEOUT, NO_KEY, "x\n1"))
        self.assertRaises(AssertionError, session, "OK", TIMEOUT, NO_KEY, NO_KEY)
        self.assertRaises(AssertionError, session, "OK", "OK", "y\n1", TIMEOUT)

    def test_a_console_asks_again_only_without_an_answer(self):
        self.assertTrue(StoreConsole.expect(console(NO_REPLY, "x = 1"), "get x", "x = 1"))
        with self.assertRaises(AssertionError):
            StoreConsole.expect(console("NO_KEY", "x = 1"), "get x", "x = 1")
        partly_wrong = console(f"NO_KEY\n{NO_REPLY}", "x = 1")
        with self.assertRaises(AssertionError):
            StoreConsole.expect(partly_wrong, "get x y", "x = 1", wrong="NO_KEY")


if __name__ == "__main__":
    suite.main()
