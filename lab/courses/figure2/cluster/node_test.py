# SPDX-License-Identifier: Apache-2.0
# reads: server
"""The parts of a server, without a network or a clock."""

import asyncio
import os
import pickle
import re
import string
import unittest
from unittest import mock

from lab.base import suite
from lab.base.testing import enter
from lab.local_cluster.terminal import Terminal

from . import events, hints, records, store
from .c_raft import CRaft
from .compiler import Compiler
from .events import Fault
from .interface import State
from .kv_node import KvNode
from .listener import PeerListener
from .server import load
from .service import STARTED_MAX, Service
from .testing import IN_C, IN_PYTHON, scratch
from .transport import CALL_WEIGHT, WINDOW, spawn
from .wal import Wal
from .words import WORDS


def put(name, value=b"1", number=1):
    return store.Request(id=str(name).encode(), origin=(1, number), key=b"x", value=value)


class Disk(unittest.TestCase):
    def setUp(self):
        enter(self, mock.patch.object(events, "report"))
        enter(self, mock.patch.object(os, "fsync"))
        self.folder = enter(self, scratch())
        self.file = self.folder / "1.wal"
        self.wal = Wal(self.folder)

    def append(self, index, value=b"1"):
        self.wal.add_command(index, index, put(index, value))
        self.wal.save(State(current_term=1), index - 1, [(1, index)])
        self.wal.sync()
        return self.file.read_bytes()

    def test_a_torn_write_loses_only_itself(self):
        before = self.append(1)
        after = self.append(2)
        for length in range(len(before), len(after)):
            for torn in (after[:length], after[:length].ljust(len(after), b"\0")):
                self.file.write_bytes(torn)
                Wal(self.folder)  # it appends a record
                self.assertEqual([(1, 1)], Wal(self.folder).log)

    def test_other_damage_is_refused_and_kept(self):
        before = self.append(1)
        after = self.append(2)
        contents = [b"", b"another file"]
        for offset in range(len(before)):
            contents.append(bytearray(after))
            contents[-1][offset] ^= 1
        for content in contents:
            self.file.write_bytes(content)
            self.assertRaises(Fault, Wal, self.folder)
            self.assertEqual(content, self.file.read_bytes())

    def test_a_save_writes_only_the_change(self):
        for index in range(1, 200):
            before = self.append(index)
        self.assertLess(len(self.append(200)) - len(before), 300)
        self.wal.save(State(current_term=2), 1, [(2, 7)])
        self.wal.sync()
        self.assertEqual([(1, 1), (2, 7)], Wal(self.folder).log)

    def test_a_segment_stays_until_a_snapshot_covers_it(self):
        self.append(1)
        self.append(2)
        self.wal.save(State(1, 0, 1, 1, 1), 0, [(1, 2)])
        self.wal.sync()
        self.assertEqual([], self.wal.release(1))
        self.assertEqual([2], list(self.wal.commands))
        self.wal.save(State(1, 0, 2, 1, 2), 0, [])
        self.wal.sync()
        self.assertIn(self.file, self.wal.release(2))

    def test_a_record_holds_only_plain_data(self):
        self.file.write_bytes(records.encode(pickle.PickleError()))
        self.assertRaises(Fault, Wal, self.folder)


class Duplicates(unittest.TestCase):
    @mock.patch.object(store, "REMEMBERED_PUTS", 3)
    def test_a_put_takes_place_once_however_late_its_copy_is(self):
        state = store.Store()
        state.apply(put("first"))
        results = []
        for number in range(5):
            state.apply(put(number, b"2", state.revision))
            chunks = state.chunks()
            state = store.Store()
            for chunk in chunks:
                state.add_chunk(chunk)
            results.append(state.apply(put("first")))
            self.assertEqual(b"2", state.keys[b"x"]["value"])
        self.assertEqual([{"revision": 2}] * 2 + [{"error": "timed-out"}] * 3, results)
        self.assertEqual(3, len(state.puts))
        self.assertEqual(3, len(state.origins))

        from_lagging_server = put("new") | {"origin": (2, 1)}
        self.assertEqual({"revision": 8}, state.apply(from_lagging_server))

    @mock.patch.object(store, "REMEMBERED_PUTS", 1)
    def test_an_older_log_has_the_same_results_as_before(self):
        state = store.Store()
        state.add_chunk({"keys": {}, "index": 1, "revision": 2, "size_bytes": 0, "puts": {b"a": 2}})
        old = {"since": 1, "key": b"x", "value": b"1"}
        self.assertEqual({"revision": 3}, state.apply(old | {"id": b"b"}))
        self.assertEqual({"error": "timed-out"}, state.apply(old | {"id": b"a"}))


async def settle():
    for _ in range(10):
        await asyncio.sleep(0)


class Leader(unittest.IsolatedAsyncioTestCase):
    """The solution leads, and the test plays its peer."""

    async def asyncSetUp(self):
        asyncio.get_running_loop().set_debug(False)
        enter(self, mock.patch.object(events, "report"))
        self.fsync = enter(self, mock.patch.object(os, "fsync"))
        self.node = KvNode(1, enter(self, scratch()), load(str(IN_PYTHON)), [2])
        self.service = Service(self.node)
        self.link = self.node.links[2]
        self.link.is_connected = True
        while not self.node.term:
            self.node._tick()
        await settle()
        self.last_call().on_reply({"term": 1, "vote_granted": True})
        await settle()

    def last_call(self):
        return self.link.unanswered[max(self.link.unanswered)]

    async def test_a_call_leaves_after_the_fsync(self):
        sent = []
        self.fsync.side_effect = lambda fd: sent.append(self.last_call().body["entries"])
        commands = [self.node.start(put(number)) for number in range(2)]
        await settle()
        self.assertEqual([[]], sent)
        self.assertEqual([(1, each) for each in commands], self.last_call().body["entries"])

    async def test_a_reply_leaves_after_the_fsync(self):
        order = []
        self.fsync.side_effect = lambda fd: order.append("fsync")
        writer = mock.Mock(is_closing=lambda: False, write=lambda data: order.append("reply"))
        args = {"term": 2, "candidate_id": 2, "last_log_index": 0, "last_log_term": 0}
        for token, expected in ((b"wrong", []), (b"token", ["fsync", "reply"])):
            reader = asyncio.StreamReader()
            reader.feed_data(token + b"\2" + records.encode(("request_vote", 1, args)))
            reader.feed_eof()
            await PeerListener("token", {}, self.node).serve(reader, writer)
            await settle()
            self.assertEqual(expected, order)

    async def test_a_silent_peer_costs_bounded_memory(self):
        for number in range(2 * STARTED_MAX):
            spawn(self.service.execute_forwarded(put(number)))
        await settle()
        for _ in range(6000):
            self.node._tick()
        await settle()
        self.assertEqual(STARTED_MAX, len(self.node.wal.log))
        self.assertLess(len(self.link.unanswered), WINDOW / CALL_WEIGHT)

        kinds = []
        for number in self.link.unanswered:
            kinds += [kind for kind, _, _ in self.link._records_of(number)]
        self.assertEqual(STARTED_MAX, kinds.count("command"))

    async def test_a_released_command_follows_the_snapshot(self):
        command = self.node.start(put(1))
        await settle()
        call = self.last_call()
        call.on_reply({"term": 1, "success": True, "xterm": 0, "xindex": 0, "xlen": 0})
        await self.node._make_snapshot()
        await settle()
        self.assertEqual({}, self.node.wal.commands)

        self.link.unanswered.clear()
        self.node.call("append_entries", 2, call.body, [(1, command)])
        await settle()
        kinds = [each.kind for each in self.link.unanswered.values()]
        self.assertEqual(["install_snapshot", "append_entries"], kinds)


class Hints(unittest.TestCase):
    def test_a_foreign_call_begins_after_the_snapshot(self):
        args = {"prev_log_index": 3, "prev_log_term": 1, "entries": [(2, 44), (3, 55)]}
        rest = {"prev_log_index": 4, "prev_log_term": 2, "entries": [(3, 55)]}
        self.assertEqual(rest, hints.skip_snapshot(args, State(3, 0, 4, 2, 4)))
        self.assertEqual(args, hints.skip_snapshot(args, State(3, 0, 2, 1, 2)))

    def test_a_raft_in_c_is_copied_without_memfd_create(self):
        folder = enter(self, scratch())
        raft = CRaft(Compiler(folder).library_of(str(IN_C)))
        with mock.patch.dict(vars(os)):
            vars(os).pop("memfd_create", None)  # as in conda's Python
            copy = raft.fresh_copy()
        self.assertNotEqual(raft.library._handle, copy.library._handle)
        self.assertEqual([raft.path], [str(path) for path in folder.iterdir()])


class Words(unittest.TestCase):
    words = WORDS

    def test_both_languages_have_the_same_values(self):
        def values_in(text):
            return {name for _, name, _, _ in string.Formatter().parse(text) if name}

        for key, (english, chinese) in self.words.items():
            self.assertEqual(values_in(english), values_in(chinese), key)
            has_words = re.search("[A-Za-z]", re.sub(r"\{.*?\}", "", english))
            self.assertRegex(chinese, "[\u4e00-\u9fff]" if has_words else "[^ -~]", key)

    def test_known_errors_are_translated(self):
        error = "etcdserver: request timed out, possibly due to connection lost"
        self.assertEqual("请求超时", Terminal("zh").translated(error))
        self.assertEqual(error, Terminal("en").translated(error))


if __name__ == "__main__":
    suite.main()
