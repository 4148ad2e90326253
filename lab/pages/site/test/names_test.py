# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""Each name of the given code that a task or a hint mentions can be looked up in the page."""

import html
import json
import re
import unittest
from pathlib import Path

from lab.base import suite
from lab.grader.courses import ALL, make
from lab.grader.steps import TOP
from lab.pages.parts.node_testing import evaluate

SCRIPT = """
import { membersAfter, ownersOf } from "./site/page/editor/members.js";
import { definitionOf } from "./site/page/editor/places.js";
const { names, files, code } = given;
const all = Object.entries(files);
const isMember = (name) => ownersOf(name, "", Object.values(files)).length > 0;
const unknown = names.filter((name) => !definitionOf(name, all) && !isMember(name));
const members = membersAfter(code, Object.values(files))?.members ?? [];
console.log(JSON.stringify({ unknown, members: members.map(({ name }) => name) }));
"""
# Prints the struct and the line to which each [before, name] leads.
MEMBERS = """
import { definitionOf } from "./site/page/editor/places.js";
function target([before, name]) {
    const place = definitionOf(name, Object.entries(given.files), before);
    if (!place) return null;
    const text = given.files[place.file];
    const [, struct] = [...text.slice(0, place.at).matchAll(/^struct (\\w+) {/gm)].at(-1);
    return [struct, text.slice(place.at).split("\\n")[0].includes(name)];
}
console.log(JSON.stringify(given.uses.map(target)));
"""
NAME = re.compile(r"\b(?:struct|enum) \w+|\b[A-Za-z]\w*_\w+")
COMMENT = re.compile(r"/\*.*?\*/", re.S)


def looked_up(files, names=(), code=""):
    return evaluate(
        "site/page/editor", SCRIPT, {"names": sorted(names), "files": files, "code": code}
    )


def texts_of(name):
    return ALL[name].module("site").texts(make(name))


def files_of(name, texts):
    own = {Path(path).name: Path(TOP, path).read_text("utf-8") for path in make(name).files}
    return own | texts["beside"] | texts.get("further", {})


def names_in(texts):
    """The names in the tasks and hints, without those that are only a part of a path."""
    shown = json.dumps([(step["text"], step["hints"]) for step in texts["steps"]])
    plain = html.unescape(re.sub(r"<.*?>|\\[nt]|\\u\w{4}", " ", shown))
    return set(NAME.findall(re.sub(r"[\w/]+\.(?:[ch]|py|md|sh)\b", " ", plain)))


def declared_names():
    """The names in the code of libraft's headers, without parameters."""
    headers = [path for path in Path(TOP, "raft").rglob("*.h") if "test" not in path.parts[-2:]]
    code = COMMENT.sub("", "".join(path.read_text("utf-8") for path in headers))
    return set(NAME.findall(re.sub(r"(?<=\w)\([^()]*\)", "", code)))


@unittest.skipUnless(suite.has_npm(), "needs Node.js and npm")
class Names(unittest.TestCase):
    def test_each_name_in_a_task_has_a_definition(self):
        for name in ("blanks", "functions"):
            with self.subTest(name):
                texts = texts_of(name)
                names = names_in(texts) & declared_names()
                self.assertGreater(len(names), len(texts["steps"]))
                self.assertEqual(looked_up(files_of(name, texts), names)["unknown"], [])

    def test_a_member_leads_to_the_struct_of_its_expression(self):
        structs = {
            ("Set pr->", "recent_active"): ["progress", True],
            ("pr->", "is_learner"): ["progress", True],
            ("r->", "lead_transferee"): ["raft", True],
            ("r->", "read_states_len"): ["raft", True],
            ("rd->", "read_states_len"): ["raft_ready", True],
            ("", "election_elapsed"): ["raft", True],
            ("", "is_learner"): None,  # several structs have it
            ("", "allow_unstable"): None,  # a parameter
        }
        given = {"files": files_of("functions", texts_of("functions")), "uses": list(structs)}
        self.assertEqual(evaluate("site/page/editor", MEMBERS, given), list(structs.values()))

    def test_the_members_of_a_progress_are_completed(self):
        files = files_of("functions", texts_of("functions"))
        found = looked_up(files, code="void f(struct progress *pr)\n{\n\tpr->")
        self.assertIn("match", found["members"])


if __name__ == "__main__":
    suite.main()
