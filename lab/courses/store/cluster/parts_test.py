# SPDX-License-Identifier: Apache-2.0
# reads: server
"""The parts of the cluster, without processes or a compiler."""

import itertools
import os
import re
import struct
import unittest
from unittest import mock

from lab.base import suite
from lab.base.testing import enter
from lab.courses.figure2.cluster import node_test
from lab.courses.figure2.cluster.events import Fault
from lab.courses.figure2.cluster.testing import scratch

from . import header
from .config_server import ConfigServer
from .data import TAG, DataTable, unique_pointers
from .program import COURSE
from .words import WARNINGS, WORDS


def pointer(handle):
    return struct.pack("P", handle)


class Handles(unittest.TestCase):
    def setUp(self):
        self.sender = DataTable()
        self.unused = self.sender.add(b"unused")
        self.handle = self.sender.add(b"shard")

    def received(self, *contents):
        receiver = DataTable()
        self.assertEqual(contents[0], receiver.unpack(self.sender.pack(*contents)))
        self.assertRaises(Fault, receiver.content_of, self.unused)
        return receiver

    def test_a_handle_is_found_at_any_offset(self):
        for offset in range(10):
            content = (TAG * 5)[:offset] + pointer(self.handle)
            self.assertEqual(b"shard", self.received(content).content_of(self.handle))

    def test_data_may_be_empty_or_refer_to_data(self):
        empty = self.sender.add(b"")
        outer = self.sender.add(pointer(empty) + pointer(self.handle))
        receiver = self.received(pointer(outer))
        self.assertEqual(b"", receiver.content_of(empty))
        self.assertEqual(b"shard", receiver.content_of(self.handle))

    def test_a_command_may_encode_its_request(self):
        request = pointer(self.handle)
        receiver = self.received(request.hex().encode(), request)
        self.assertEqual(b"shard", receiver.content_of(self.handle))


class Pointers(unittest.TestCase):
    def test_two_servers_share_none_also_without_the_bits_of_alignment(self):
        first = itertools.islice(unique_pointers(), 100)
        second = itertools.islice(unique_pointers(), 100)
        self.assertEqual(200, len({value >> 4 for value in [*first, *second]}))


class GroupZero(unittest.TestCase):
    def test_a_reply_leaves_after_the_fsync(self):
        fsync = enter(self, mock.patch.object(os, "fsync"))
        server = ConfigServer(enter(self, scratch()), mock.Mock(data=DataTable()))
        order = []
        fsync.side_effect = lambda fd: order.append("fsync")
        server.submit((bytes(header.Request(op=header.PUT)), []), lambda _: order.append("reply"))
        self.assertEqual(["fsync", "reply"], order)


class Header(unittest.TestCase):
    def test_it_agrees_with_store_h(self):
        text = (COURSE / "store.h").read_text(encoding="utf-8")
        self.assertRegex(text, rf"#define KEY_ROOM {header.KEY_MAX_BYTES + 1}\s")
        self.assertRegex(text, rf"#define VALUE_ROOM {header.VALUE_MAX_BYTES + 1}\s")
        self.assertRegex(text, rf"#define SHARDS {header.SHARDS}\s")
        enumerators = re.findall(r"^\t([A-Z_]+)\b", text, re.M)
        self.assertEqual([*header.OPS, *header.ERRORS], enumerators)

    def test_each_part_has_its_functions(self):
        self.assertEqual({*header.BASIC_PARTS, *header.SHARD_PARTS}, set(header.FUNCTIONS))


class Words(node_test.Words):
    words = WORDS

    def test_no_warning_names_a_goal_of_the_course_below(self):
        self.assertNotIn("make 3", str(WARNINGS))


if __name__ == "__main__":
    suite.main()
