# SPDX-License-Identifier: Apache-2.0
"""Tests the prompt's line editor."""

import contextlib
import io
import unittest
from unittest import mock

from lab.base import suite, testing
from lab.local_cluster import editor
from lab.local_cluster.terminal import ERASE_LINE, Terminal


class Editor(unittest.TestCase):
    def setUp(self):
        testing.enter(self, mock.patch.object(editor.termios, "tcgetattr", return_value=[0] * 7))
        self.output = testing.enter(self, contextlib.redirect_stdout(io.StringIO()))
        self.terminal = Terminal("en")
        self.editor = editor.LineEditor(self.terminal)

    def type(self, data):
        self.editor.feed(data)
        return self.editor.next_line()

    def screen(self):
        return [row.split(ERASE_LINE)[-1] for row in self.output.getvalue().split("\n")]

    def test_an_event_appears_above_the_unfinished_command(self):
        self.type(b"pu")
        self.terminal.report("a", "times out")
        self.assertEqual(["a | times out", "raft> pu"], self.screen())
        self.assertEqual("put x 1", self.type(b"t x 1\r"))
        self.assertEqual(["a | times out", "raft> put x 1", ""], self.screen())

    def test_keys_edit_the_line_also_if_their_bytes_arrive_one_by_one(self):
        for byte in "no\x15get yy\x17值x\x7f\x1b[D".encode():
            self.assertIsNone(self.type(bytes([byte])))
        self.assertEqual("get 值", self.type(b"\n"))
        self.assertEqual("get 值", self.type(b"\x1b[A\x1b[A\n"))
        self.type(b"\x04")
        self.assertTrue(self.editor.has_ended)


if __name__ == "__main__":
    suite.main()
