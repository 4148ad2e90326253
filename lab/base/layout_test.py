#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of text in columns. The last line is "N passed, M failed"."""

import fcntl
import os
import pty
import struct
import subprocess
import sys
import termios
import unittest

sys.path.insert(0, os.path.abspath(__file__).rsplit("/", 3)[0])

from lab.base import layout, testing  # noqa: E402 (the path comes first)


class Columns(unittest.TestCase):
    def test_wrap(self):
        self.assertEqual(["one two", "three"], layout.wrap("one two three", 9))
        self.assertEqual(["averylongword", "x"], layout.wrap("averylongword x", 4))
        self.assertEqual(["节点 1 发", "送。"], layout.wrap("节点 1 发送。", 10))
        self.assertEqual(["a", "", "b"], layout.wrap("a\n\nb", 10))
        text = "节点 3 发送 MsgVoteResp 3->2 任期 4 赞成，选票投给了节点 2；然后（再一次）等待。" * 4
        for columns in (20, 33, 80):
            lines = layout.wrap(text, columns)
            self.assertEqual(text.replace(" ", ""), "".join(lines).replace(" ", ""))
            self.assertTrue(all(layout.width(line) <= columns and line[0] not in "，；。）" for line in lines))

    def test_nothing_reaches_the_terminal(self):
        self.assertEqual(["a\\x1b[2Jb\\xb5"], layout.wrap("a\x1b[2Jb\udcb5", 80))
        self.assertEqual("a b\\x1b\\x9b\\x00\\xff\n中", layout.visible("a\tb\x1b\x9b\x00\udcff\n中"))

    def test_pad_counts_columns(self):
        self.assertEqual(["通过  ", "  通过"], [layout.pad("通过", 6), layout.pad_left("通过", 6)])

    def test_table(self):
        self.assertEqual(["看到  一", "a     b", "      c"], layout.table([("看到", "一"), ("a", "b\nc")]))
        for columns in (30, 50, 120):
            lines = layout.table([("看到", "节点 1 发送 MsgApp 给 2，" * 20), ("seen", "one two three " * 20)], columns)
            self.assertIn(max(map(layout.width, lines)), range(columns - 8, columns + 1))

    def test_commands_stay_whole(self):
        command = "./raftLab_test.sh gdb e1".replace(" ", layout.GLUE)
        self.assertEqual(["so type", "./raftLab_test.sh gdb e1", "(see it)"],
                         layout.wrap(f"so type {command} (see it)", 25))

    def test_columns_of_the_reader(self):
        """COLUMNS counts first, then the terminal, then that of another stream. The default is 100."""
        leader, terminal = pty.openpty()
        read, write = os.pipe()
        self.addCleanup(lambda: [os.close(fd) for fd in (leader, terminal, read, write)])
        code = "import sys; from lab.base import layout; print(layout.columns_of(sys.stdout), file=sys.__stderr__)"

        def columns(out, columns="", stdin=subprocess.DEVNULL):
            env = {**os.environ, "COLUMNS": columns}
            told = subprocess.run([sys.executable, "-Bc", code], check=True, cwd=testing.TOP, env=env, stdin=stdin,
                                  stdout=out, stderr=subprocess.PIPE)
            return int(told.stderr)

        fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("4H", 40, 133, 0, 0))
        self.assertEqual([133, 133, 100, 72, 133], [columns(terminal), columns(write, "", terminal), columns(write),
                                                    columns(terminal, "72"), columns(terminal, "0x")])


if __name__ == "__main__":
    sys.exit(testing.main(sys.modules[__name__]))
