# SPDX-License-Identifier: Apache-2.0
# make test-all
# end to end: test_a_repair_gets_points
# needs: sim
# reads: tree
"""`make hunts` and `--grade`, as a teacher types them. They store the seed in the tree, so they
run in a copy."""

import json
import shutil
import tempfile
from pathlib import Path

from lab import handout
from lab.base import suite
from lab.hunts.solve_test import REPAIRED, SEED, WRONG
from lab.quality import prebuilt
from lab.quality.commands_testing import type_in


def copy_tree(top):
    for name in handout.tracked()[0]:
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(suite.TOP / name, top / name)
    prebuilt.copy_objects(top)


def replace(path, old, new):
    text = path.read_text(encoding="utf-8")
    assert old in text, f"{path} lacks {old}"
    path.write_text(text.replace(old, new), encoding="utf-8")


def test_a_repair_gets_points():
    with tempfile.TemporaryDirectory(prefix="raftlab.") as scratch:
        top = Path(scratch)
        copy_tree(top)
        (top / "names.txt").write_text("Ada\n", encoding="utf-8")
        type_in(top, f"make hunts CLASS=names.txt LEVEL=example SEED={SEED}")

        folder = top / "handout/hunts/Ada"
        replace(folder / "raft/log.c", WRONG, REPAIRED)
        replace(folder / "answer.txt", "\nevent:\n", "\nevent: 11\n")
        replace(folder / "answer.txt", "\npromise:\n", "\npromise: leader-completeness\n")
        type_in(top, "sh raftLab_test.sh --grade --json handout/hunts >grade.json")
        grade = json.loads((top / "grade.json").read_bytes())
        assert (grade["verdict"], grade["points"]) == ("pass", 10), grade


if __name__ == "__main__":
    suite.main()
