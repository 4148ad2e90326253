#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Tests that .ci/lint.py finds mistakes, and only those that it should, in small trees made
for it. The last line is "N passed, M failed"."""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from lint import ESLINT, HANDOUT, LIST, NPM, SETTINGS, TOOLS, TOP, Tally

LINT = ".ci/lint.py"

ODD = "int odd(int x)\n{\n\treturn x == x;\n}\n"
UNTYPED = "def same(x):\n    return x\n"

GOOD = {
    LIST: f"# A comment.\n{LINT}\nold.c\nold.h\nold.py\n",
    "old.c": ODD,
    "old.h": "static inline " + ODD,
    "old.py": "import os\n" + UNTYPED,
    "new.c": '#include "old.h"\n\nint new_one(int x)\n{\n\treturn odd(x);\n}\n',
    "new.py": "import old\n\n\ndef number(x: str) -> int:\n    return int(old.same(x))\n",
    "new_test.py": UNTYPED,
    "build/made.c": ODD,
    "lab/mistakes/filling.c": "x++;\n",
}
BAD = {
    "odd.c": ODD,
    "odd.h": "static inline " + ODD,
    "null.c": "int at(const int *p)\n{\n\treturn p ? 0 : *p;\n}\n",
    "broken.c": "int broken(void)\n{\n\treturn nothing;\n}\n",
    "layout.c": "int  layout;\n",
    "layout.py": "layout  = 1\n",
    "layout.js": "export const layout  = 1;\n",
    "unused_test.py": "import os\n",
    "untyped.py": UNTYPED,
    "wrong.py": 'def number() -> int:\n    return "1"\n',
}
FOUND = {
    "clang-tidy-19 odd.c",
    "clang-tidy-19 odd.h",
    "clang-tidy-19 null.c",
    "clang-tidy-19 broken.c",
    "clang-format-19 layout.c",
    "ruff unused_test.py",
    "ruff layout.py",
    "prettier layout.js",
    "mypy untyped.py",
    "mypy wrong.py",
}
GONE = f"{LIST} has only files that are there"
GROWN = f"{LIST} has not grown"
UP = "each file uses only its layer and lower ones"

tally = Tally()


def write(tree, files):
    for name, text in files.items():
        path = os.path.join(tree, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)


def git(tree, *args):
    subprocess.run(
        [
            "git",
            "-c",
            "user.name=x",
            "-c",
            "user.email=x@localhost",
            "-c",
            "commit.gpgSign=false",
            *args,
        ],
        cwd=tree,
        check=True,
        stdout=subprocess.DEVNULL,
    )


def commit(tree, files):
    write(tree, files)
    git(tree, "add", "-A")
    git(tree, "commit", "-q", "-m", "Change files")


def expect(name, tree, fails, *args, says="", path=os.environ["PATH"]):
    """Lints the tree. Just these checks have to fail, and the words to be said."""
    ran = subprocess.run(
        [sys.executable, "-B", LINT, *args],
        cwd=tree,
        env={**os.environ, "PATH": path},
        capture_output=True,
        text=True,
        check=False,
    )
    found = {line[len("FAIL ") :] for line in ran.stdout.splitlines() if line.startswith("FAIL ")}
    right = (
        found == fails
        and says in ran.stdout
        and ran.returncode == (1 if fails else 0)
        and ran.stdout.endswith(f" passed, {len(fails)} failed\n")
    )
    wrong = [
        f"should fail: {sorted(fails)}, should be said: {says!r}; came:",
        *(ran.stdout + ran.stderr).splitlines(),
    ]
    tally.check(name, [] if right else wrong, "python3 -B .ci/lint_test.py")


def check_files(tree):
    """What the tools find."""
    write(tree, GOOD)
    expect("good files pass, and old ones", tree, set())
    expect("an old file is looked at when it is named", tree, {"clang-tidy-19 old.c"}, "old.c")
    expect("a file that is not there is told", tree, {"source files are named"}, "none.c")
    expect(
        "a tool that is missing is told",
        tree,
        {"the tools are installed"},
        path=tree,
        says="apt-get install " + " ".join(TOOLS),
    )
    write(tree, BAD)
    expect("all that is bad is found", tree, FOUND, says="again: make lint ARGS=untyped.py\n")


def check_format(tree):
    """After `make format`, the layout passes. Old files and catalogues stay as they are."""
    untouched = {"old.py": "a  = 1\n", "lab/words.py": "a  = 1\n", "words.js": "export  let a;\n"}
    misplaced = {name: BAD[name] for name in ("layout.c", "layout.py", "layout.js")}
    misplaced["imports.py"] = "import sys\nimport os\n\nprint(os, sys)\n"
    write(tree, {LIST: f"{LINT}\nold.py\n", **untouched, **misplaced})
    subprocess.run([sys.executable, "-B", ".ci/format.py"], cwd=tree, check=True)
    expect("formatted files pass", tree, set(), *misplaced)
    changed = [name for name, text in untouched.items() if Path(tree, name).read_text() != text]
    tally.check("old files and catalogues keep their layout", changed)


def check_cache(tree):
    """A clean check is repeated when one of its inputs changes, and only then."""
    tools = os.path.join(tree, "build/tools")
    write(
        tools,
        {
            "clang-tidy-19": f'#!/bin/sh\necho "$2" >>build/runs\nexec {shutil.which("clang-tidy-19")} "$@"\n'
        },
    )
    os.chmod(os.path.join(tools, "clang-tidy-19"), 0o755)
    path = tools + ":" + os.environ["PATH"]
    write(
        tree,
        {
            LIST: f"{LINT}\na.h\nb.h\n",
            "a.h": '#include "b.h"\n',
            "b.h": "#define PARTS 2\n",
            "one.c": '#include "a.h"\n\nint part(int x)\n{\n\treturn x / PARTS;\n}\n',
            "two.c": "int two;\n",
        },
    )
    expect("a first run passes", tree, set(), path=path)
    write(tree, {"b.h": "#define PARTS 0\n"})
    for name in ("a change in an included header is found", "a failed check is repeated"):
        expect(name, tree, {"clang-tidy-19 one.c"}, path=path)
    with open(os.path.join(tree, "build/runs"), encoding="utf-8") as file:
        runs = sorted(file.read().split())
    tally.check(
        "an unchanged file is checked once", [] if runs == ["one.c"] * 3 + ["two.c"] else runs
    )
    write(tree, {".clang-format": "BasedOnStyle: LLVM\n"})
    expect(
        "a change of the settings is found",
        tree,
        {"clang-tidy-19 one.c", "clang-format-19 one.c"},
        path=path,
    )


def check_javascript(tree):
    """What ESLint finds. Each module is checked on its own, even if a bundle joins it with
    others."""
    write(
        tree,
        {
            LIST: LINT,
            "a.js": "export class A {\n\t#x = null;\n\tx() {\n\t\treturn this.#x?.y ?? 1;\n\t}\n}\n",
            "b.js": 'import { A } from "./a.js";\ndocument.title = new A().x();\n',
        },
    )
    expect("good JavaScript passes", tree, set())
    bad = {
        "undefined.js": "new A();\n",
        "global.js": "document.title = name;\n",
        "unused.js": "const x = 1;\n",
        "syntax.js": "const = 1;\n",
        "two.js": "export let a, b;\n",
        "no_file.js": 'import "./none.js";\n',
    }
    write(tree, {**bad, "a.js": "export class Renamed {}\n"})
    expect(
        "mistakes in JavaScript are found, also an import of a renamed export",
        tree,
        {f"{ESLINT} {name}" for name in (*bad, "b.js")} | {"prettier syntax.js"},
        says="b.js:1: ./a.js does not export A.",
    )


def check_list(tree):
    """What is said of the list, where there are only old files."""
    write(tree, {LIST: f"{LINT}\nold.c\n", "old.c": ODD})
    expect("a tree without git is told", tree, set(), says="git does not have its history")
    git(tree, "init", "-q")
    commit(tree, {})
    os.rename(os.path.join(tree, "old.c"), os.path.join(tree, "moved.c"))
    expect(
        "an entry without a file is found, and the file without an entry",
        tree,
        {GONE, "clang-tidy-19 moved.c"},
        says="take it out of the list: old.c\n",
    )
    commit(tree, {LIST: f"{LINT}\nmoved.c\n"})
    expect("an old file may move", tree, set())
    commit(tree, {LIST: f"{LINT}\nmoved.c\nnew.c\n", "new.c": ODD})
    expect("a list that has grown is found", tree, {GROWN}, says="\n     new.c\n")
    git(tree, "clone", "-q", "--depth=1", "file://" + tree, "shallow")
    expect(
        "a shallow clone is told",
        os.path.join(tree, "shallow"),
        set(),
        says="git does not have its history",
    )
    shutil.rmtree(os.path.join(tree, "shallow"))
    os.remove(os.path.join(tree, "new.c"))
    write(tree, {HANDOUT: ""})
    expect("students need not have all old files", tree, set(), says=f"skip {LIST}")


def check_layers(tree):
    """Which files may include or import which."""
    files = {
        "server/base/low.h": "",
        "server/base/up.h": "",
        "server/base/new.h": "",
        "server/mvcc/high.h": '#include "server/base/low.h"\n',
        "server/mvcc/beside.h": '#include "server/mvcc/high.h"\n',
        "server/base/low_test.c": '#include "server/mvcc/high.h"\n',
        "server/main.c": '#include "server/mvcc/high.h"\n',
    }
    write(tree, {**files, LIST: "\n".join([LINT, *files])})
    expect("a file may include its own layer and lower ones", tree, set())
    write(tree, {"server/base/up.h": '#include "server/mvcc/high.h"\n'})
    expect(
        "an include from above is found",
        tree,
        {UP},
        says="server/base/up.h includes server/mvcc/high.h",
    )
    write(tree, {"server/base/up.h": "", "server/base/new.h": '#include "server/unheard_of/x.h"\n'})
    expect("and one of a folder without a layer", tree, {UP}, says="LAYERS in .ci/layers.py")

    lab = {
        "server/base/new.h": "",
        "lab/grader/low.py": "",
        "lab/grader/testing.py": "",
        "lab/quality/x.py": "",
        "lab/judge/low.h": "",
        "lab/sim/high.h": '#include "../judge/low.h"\n',
        "lab/pages/high.py": "from lab.grader import low\n",
        "lab/grader/low_test.py": "import lab.pages.high\n",
    }
    write(tree, {**lab, LIST: "\n".join([LINT, *files, *lab])})
    expect("the lab may import lower layers, and its tests all", tree, set())
    bad = {
        "def f():\n    from lab.pages import high": "lab/pages/high.py, from above",
        "from ..pages.high import name": "lab/pages/high.py, from above",
        "importlib.import_module('lab.pages.high')": "lab/pages/high.py, from above",
        "importlib.import_module(name)": "a module by a computed name",
        "from lab.grader import testing": "lab/grader/testing.py, which is test code",
        "import lab.quality.x": "lab/quality/x.py, which is test code",
    }
    for text, message in bad.items():
        write(tree, {"lab/grader/low.py": text + "\n"})
        expect(f"{text!r} is found", tree, {UP}, says="lab/grader/low.py imports " + message)
    write(tree, {"lab/grader/low.py": "", "lab/judge/low.h": '#include "../sim/high.h"\n'})
    expect(
        "a relative include from above is found",
        tree,
        {UP},
        says="lab/judge/low.h includes lab/sim/high.h",
    )


def check_english(tree):
    """Sentences that have to be read twice."""
    write(
        tree,
        {
            LIST: LINT,
            "good.md": "Who votes? A follower.\n\n    What a command prints.\n",
            "odd.zh.md": "What is.\n",
        },
    )
    expect("questions, code and Chinese pages may begin with Who or What", tree, set())
    write(tree, {"odd.md": "It ends.\nWho is no member has changed nothing.\n"})
    expect(
        "a sentence that begins with Who is found",
        tree,
        {"English odd.md"},
        says="Who is no member",
    )
    write(
        tree,
        {
            "odd.md": "",
            "old.js": "// What is old stays.\n",
            "lab/good.js": '// Who leads, and\n// since when?\nconsole.log("What is wrong?");\n',
        },
    )
    expect("questions in the lab, and other old files, are left alone", tree, set())
    write(
        tree,
        {
            "lab/comment.js": "// It ends. What is\n// sent arrives.\n",
            "odd.zh.md": "半数以上\n",
            "lab/message.js": 'console.log("One that waits is lost");\n',
        },
    )
    expect(
        "comments and messages of the lab are checked, and Chinese majorities",
        tree,
        {"English lab/comment.js", "English lab/message.js", "English odd.zh.md"},
        says="What is sent arrives.",
    )


def check_vocabulary(tree):
    """Retired words in names."""
    retired = "no name has a retired word"
    write(
        tree,
        {
            LIST: f"{LINT}\nold.h\n",
            "old.h": "struct old {\n\tint dice;\n};\n",
            "new.h": '#include "old.h"\n\n/* No errand. */\n#define DIE(old) ((old).dice + sizeof("door"))\n',
            "new.py": 'outdoors = "door"\n',
        },
    )
    expect("comments, strings and the names of old files may have retired words", tree, set())
    for name, text in (
        ("new.py", "open_doors = 1\n"),
        ("errand.py", ""),
        ("new.h", "extern int dice;\n"),
    ):
        write(tree, {name: text})
        expect(f"a retired word is found in {name}", tree, {retired}, says=name)


def main(scratch):
    installed = os.path.join(TOP, "build/lint/npm")  # all trees share one installation
    os.makedirs(installed, exist_ok=True)
    for check in (
        check_files,
        check_format,
        check_cache,
        check_javascript,
        check_list,
        check_layers,
        check_english,
        check_vocabulary,
    ):
        tree = os.path.join(scratch, check.__name__)
        for folder in (".ci/npm", "build/lint"):
            os.makedirs(os.path.join(tree, folder))
        os.symlink(installed, os.path.join(tree, "build/lint/npm"))
        for name in (
            LINT,
            NPM,
            ".ci/format.py",
            ".ci/english.py",
            ".ci/layers.py",
            ".ci/vocabulary.py",
            ".ci/npm/package.json",
            *SETTINGS,
        ):
            shutil.copy(os.path.join(TOP, name), os.path.join(tree, name))
        check(tree)


if __name__ == "__main__":
    # A hook's settings are for its repository.
    for setting in [name for name in os.environ if name.startswith("GIT_")]:
        del os.environ[setting]
    with tempfile.TemporaryDirectory() as folder:
        main(folder)
    print(f"{tally.passed} passed, {tally.failed} failed")
    sys.exit(1 if tally.failed else 0)
