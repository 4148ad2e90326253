# SPDX-License-Identifier: Apache-2.0
"""A student's own settings for editors survive an update."""

import json
import unittest

from lab.base import editor, suite
from lab.student import own_settings


def merged(*versions):
    texts = [json.dumps(version).encode() for version in versions]
    return json.loads(own_settings.merged(editor.SETTINGS, *texts))


def tasks(**commands):
    return {"tasks": [{"label": label, "command": one} for label, one in commands.items()]}


class Merging(unittest.TestCase):
    def test_the_students_changes_win(self):
        old = {"ours": 1, "both": 1, "deleted": 1, "outdated": 1}
        own = {"ours": 1, "both": 2, "outdated": 1, "added": [2]}
        new = {"ours": 3, "both": 3, "deleted": 3, "new": 3}
        self.assertEqual({"ours": 3, "both": 2, "new": 3, "added": [2]}, merged(old, own, new))

    def test_tasks_are_merged_by_their_labels(self):
        old = tasks(check="make", gone="x")
        own = tasks(mine="ls", check="make", gone="x")
        expected = tasks(check="sh", mine="ls", gone="x")
        self.assertEqual(expected, merged(old, own, tasks(check="sh")))

    def test_an_edited_task_stays_whole(self):
        old = tasks(check="make")
        edited = {"label": "check", "command": "make", "args": ["3A"]}
        own = {"tasks": [edited]}
        self.assertEqual(own, merged(old, own, old))

        new = tasks(check="sh")
        both = [*new["tasks"], edited | {"label": "check (yours)"}]
        for base in (old, {}):
            self.assertEqual({"tasks": both}, merged(base, own, new))

    def test_one_task_is_the_default(self):
        group = {"kind": "build", "isDefault": True}
        new = {"tasks": [{"label": "check", "command": "sh", "group": group}]}
        for label in ("check", "check 3A"):
            own = {"tasks": [{"label": label, "command": "make", "group": group}]}
            groups = [task["group"] for task in merged({}, own, new)["tasks"]]
            self.assertEqual([group, "build"], groups)
            self.assertEqual(own, merged(new, own, new))

    def test_json_as_people_save_it(self):
        own = '\ufeff{ // 字体 "\r\n "a": "http://x/*,}\\"", /* b */ "c": [1,],\r\n}'.encode()
        text = own_settings.merged(editor.SETTINGS, b"", own, b'{"d": 1}').decode()
        *comments, rest = text.split("\n", 2)
        self.assertEqual(['// 字体 "', "/* b */"], comments)
        self.assertEqual({"a": 'http://x/*,}"', "c": [1], "d": 1}, json.loads(rest))
        self.assertRaises(ValueError, own_settings.merged, editor.SETTINGS, b"", b"{", b"{}")

    def test_flags(self):
        flags = own_settings.merged(editor.FLAGS, b"-a\n-b\n", b"-a\r\n-mine", b"-a\n-b\n-c\n")
        self.assertEqual(b"-a\n-c\n-mine\n", flags)


if __name__ == "__main__":
    suite.main()
