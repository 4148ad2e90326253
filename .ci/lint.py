#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Looks for mistakes in C, Python and JavaScript files: make lint [ARGS="path..."]

You can name any changed files, also pages and deleted files. Each gets the checks of a whole run,
so the tools leave out the files of .ci/unlinted.txt. The tools' rules are in .clang-format,
.clang-tidy, pyproject.toml, .prettierrc and .ci/npm/eslint.config.mjs. The compiler's flags come
from the Makefile, in $FLAGS.
tsc checks the JavaScript that begins with `// @ts-check`: all but tests and .ci/untyped.txt must.
build/lint/ remembers which checks were clean, and they are not repeated until their inputs change.
The last line is "N passed, M failed"; a check is one file looked at by one tool."""

import functools
import hashlib
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from fnmatch import fnmatchcase

import english
import layers
import makefiles
import vocabulary

TOP = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
LIST = ".ci/unlinted.txt"
UNTYPED = ".ci/untyped.txt"
TS_CHECK = "// @ts-check"
HANDOUT = "lab/HANDOUT"  # stands in what students get

CLANG_FORMAT = "clang-format-22"
CLANG_TIDY = "clang-tidy-22"
MYPY = "mypy"
TOOLS = (CLANG_FORMAT, CLANG_TIDY, MYPY)  # Debian's packages have the same names
NPM = ".ci/npm/run.py"  # installs and runs the other four
ESLINT = "eslint"
PRETTIER = "prettier"
RUFF = "ruff"
TSC = "tsc"
# The tools that take all files at once, the quickest first.
COMMANDS = {
    RUFF: [sys.executable, NPM, RUFF],
    CLANG_FORMAT: [CLANG_FORMAT, "--dry-run", "--Werror"],
    PRETTIER: [sys.executable, NPM, PRETTIER],
    ESLINT: [sys.executable, NPM, ESLINT],
    TSC: [sys.executable, NPM, TSC],
    MYPY: [MYPY, "--no-error-summary"],
}
TIDY_BATCH_FILES = 16  # its start takes half as long as the check of a file
SETTINGS = (
    ".clang-format",
    ".clang-tidy",
    ".prettierignore",
    ".prettierrc",
    "pyproject.toml",
    ".ci/npm/eslint.config.mjs",
    ".ci/npm/package-lock.json",
    ".ci/npm/ruff.mjs",
)
CLEAN = "build/lint/clean"  # a line for each clean check: the digest of its inputs
FLAGS = os.environ.get("FLAGS", "").split()

JAVASCRIPT = (".js", ".mjs", ".cjs")
C = (".c", ".h")
KINDS = (*C, ".py", *JAVASCRIPT)
MODULES = {MYPY: (".py",), TSC: (*JAVASCRIPT, ".d.ts")}  # what a type checker may import
# as .gitignore has it
NOT_OURS = {"./.git", "./build", "./bin", "./handout", "./data", "./default.etcd"}
# No tool can judge these: texts of blanks, which are no whole C files.
NO_SOURCES = ("lab/mistakes/*.c", "lab/alternatives/*.c", "lab/courses/*/*/solution.c")


class Tally:
    """Counts checks, and prints each failure at once."""

    def __init__(self) -> None:
        self.passed = 0
        self.failed = 0

    def check(
        self, name: str, wrong: list[str], again: str = "make lint", advice: str = ""
    ) -> None:
        """wrong: the lines that say what is wrong, none if nothing is."""
        if not wrong:
            self.passed += 1
            return
        self.failed += 1
        if advice:
            wrong = [*wrong, advice]
        print("\n     ".join([f"FAIL {name}", *wrong, f"again: {again}"]), flush=True)


# --- the files, and the list of old ones --------------------------------------------------


def is_ours(folder: str) -> bool:
    return folder not in NOT_OURS and not os.path.exists(os.path.join(folder, HANDOUT))


def files_of(kinds: tuple[str, ...]) -> list[str]:
    """All files of the tree with these suffixes."""
    found = []
    for folder, subfolders, names in os.walk("."):
        subfolders[:] = [name for name in subfolders if is_ours(os.path.join(folder, name))]
        found += [os.path.join(folder, name) for name in names if name.endswith(kinds)]
    return sorted(os.path.normpath(path) for path in found)


def is_fragment(path: str) -> bool:
    return any(fnmatchcase(path, pattern) for pattern in NO_SOURCES)


def sources() -> list[str]:
    """All source files of the tree that a tool can judge."""
    return [path for path in files_of(KINDS) if not is_fragment(path)]


def entries(text: str) -> set[str]:
    return {line for line in text.splitlines() if line and not line.startswith("#")}


def unlinted() -> set[str]:
    with open(LIST, encoding="utf-8") as file:
        return entries(file.read())


def git(*args: str) -> str:
    """The output of git. It is empty where there is no git, or no repository."""
    try:
        return subprocess.run(["git", *args], capture_output=True, text=True, check=False).stdout
    except OSError:
        return ""


def check_list(tally: Tally, path: str, old: set[str]) -> None:
    """The list only shrinks. A file that moves may stand there under its new name, so it is
    the number of entries that must never be greater than in an earlier commit."""
    gone = sorted(f for f in old if not os.path.isfile(f))
    tally.check(
        f"{path} has only files that are there", [f"take it out of the list: {f}" for f in gone]
    )

    commits = git("log", "--format=%H", "--", path).split()
    if not commits or git("rev-parse", "--is-shallow-repository").strip() == "true":
        print(f"skip whether {path} has grown: git does not have its history here")
        return
    shortest = min((entries(git("show", f"{commit}:{path}")) for commit in commits), key=len)
    added = sorted(old - shortest) if len(old) > len(shortest) else []
    advice = "fix these files, and take them out of the list"
    tally.check(f"{path} has not grown", added, advice=advice)


def has_ts_check(path: str) -> bool:
    code = re.sub(rb"\A#!.*\n", b"", content(path))
    return code.splitlines()[:1] == [TS_CHECK.encode()]


def is_javascript_source(path: str) -> bool:
    is_test = layers.TEST.search(path) or path.endswith("_browser.mjs")
    return path.endswith(JAVASCRIPT) and not is_test


def check_typed(tally: Tally, files: list[str], untyped: set[str]) -> None:
    new = [path for path in files if is_javascript_source(path) and path not in untyped]
    tally.check(
        f"new JavaScript begins with {TS_CHECK}",
        [path for path in new if not has_ts_check(path)],
        advice=f"add that line and JSDoc types; if the file has only moved, rename it in {UNTYPED}",
    )


def check_makefiles(tally: Tally) -> None:
    undefined = makefiles.undefined(files_of(makefiles.KINDS))
    tally.check("the makefiles define their variables", undefined, advice=makefiles.ADVICE)


# --- English --------------------------------------------------------------------------------


def check_english(tally: Tally, paths: list[str]) -> None:
    """Pages, headers and the lab have no sentences that readers have to read twice."""
    for path in filter(english.is_checked, paths):
        odd = english.odd_sentences(path)
        tally.check(f"English {path}", odd, f".ci/english.py {path}", english.ADVICE)


# --- the tools ----------------------------------------------------------------------------


@functools.cache
def content(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.read()


@functools.cache
def includes(path: str) -> list[str]:
    """The files of the tree that a C file includes directly."""
    folders = [os.path.dirname(path)]
    folders += [flag.removeprefix("-I") for flag in FLAGS if flag.startswith("-I")]
    found = []
    for name in layers.INCLUDE.findall(content(path).decode(errors="replace")):
        found += [os.path.normpath(os.path.join(folder, name)) for folder in folders]
    return list(filter(os.path.isfile, found))


def with_includes(path: str) -> list[str]:
    found = [path]
    for one in found:
        found += [other for other in includes(one) if other not in found]
    return found


def with_imports(path: str) -> list[str]:
    """A JavaScript file, and the files that it imports directly. ESLint reads their exports."""
    imported = layers.javascript_imports(path, content(path).decode(errors="replace"))
    return [path, *filter(os.path.isfile, imported)]


def digest(paths: Iterable[str], *more: object) -> str:
    found = hashlib.sha256(repr(more).encode())
    for path in paths:
        found.update(b"%s %d\n%s" % (os.fsencode(path), len(content(path)), content(path)))
    return found.hexdigest()


@functools.cache
def digest_of_tool(tool: str) -> str:
    """Covers the inputs that all checks of a tool share. To mypy and tsc, any module may
    matter."""
    path = shutil.which(tool) if tool in TOOLS else NPM
    assert path, "main() has checked that the tools are installed"
    program = os.stat(path)
    modules = files_of(MODULES[tool]) if tool in MODULES else []
    return digest([__file__, *SETTINGS, *modules], tool, program.st_size, program.st_mtime, FLAGS)


def digest_of_check(tool: str, path: str) -> str:
    if tool == CLANG_TIDY:
        inputs = with_includes(path)
    elif tool == ESLINT:
        inputs = with_imports(path)
    else:
        inputs = [path]
    return digest(inputs, digest_of_tool(tool))


def tools_for(path: str) -> list[str]:
    if path.endswith(C):
        return [CLANG_FORMAT, CLANG_TIDY]
    if path.endswith(JAVASCRIPT):
        return [PRETTIER, ESLINT, TSC] if has_ts_check(path) else [PRETTIER, ESLINT]
    if path.endswith("_test.py"):
        return [RUFF]
    return [RUFF, MYPY]


def checks(files: list[str]) -> list[tuple[str, str]]:
    """Returns: pairs of a tool and a file."""
    return [(tool, file) for file in files for tool in tools_for(file)]


def jobs_for(todo: list[tuple[str, str]]) -> Iterator[tuple[str, list[str]]]:
    """Groups checks into runs of a tool. Yields: the tool, and its files."""
    for wanted in COMMANDS:
        files = [file for tool, file in todo if tool == wanted]
        if files:
            yield wanted, files
    files = [file for tool, file in todo if tool == CLANG_TIDY]
    for start in range(0, len(files), TIDY_BATCH_FILES):
        yield CLANG_TIDY, files[start : start + TIDY_BATCH_FILES]


def run_tool(tool: str, files: list[str]) -> dict[str, list[str]]:
    """Runs a tool. Returns: its findings for each file."""
    if tool == CLANG_TIDY:
        command = [CLANG_TIDY, "--quiet", *files, "--", *FLAGS]
    else:
        command = [*COMMANDS[tool], *files]
    ran = subprocess.run(command, capture_output=True, text=True, check=False)
    output: dict[str, list[str]] = {file: [] for file in files}
    if ran.returncode == 0:
        return output
    if tool == CLANG_TIDY and len(files) > 1:  # a finding in a header does not name its user
        return {file: run_tool(tool, [file])[file] for file in files}
    report = ran.stdout or ran.stderr or f"it ended with status {ran.returncode}"
    about = files[0]  # a line that names no file belongs to the last one named, or to the first
    for line in report.splitlines():
        line = line.removeprefix(TOP + "/")
        named = line.partition(":")[0]
        if named in output:
            about = named
        output[about].append(line)
    return output


def run_tools(tally: Tally, files: list[str]) -> None:
    """Runs the checks that have not been clean with the same inputs before."""
    os.makedirs(os.path.dirname(CLEAN), exist_ok=True)
    with (
        open(CLEAN, "a+", encoding="ascii") as clean,
        ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool,
    ):
        clean.seek(0)
        known = set(clean.read().split())
        digests = {check: digest_of_check(*check) for check in checks(files)}
        todo = [check for check in digests if digests[check] not in known]
        tally.passed += len(digests) - len(todo)
        jobs = list(jobs_for(todo))
        outputs = pool.map(lambda job: run_tool(*job), jobs)
        for (tool, _), output in zip(jobs, outputs, strict=True):
            for path, wrong in output.items():
                tally.check(f"{tool} {path}", wrong, f"make lint ARGS={path}")
            # a tool that complains of one file may not have reached the others
            if not any(output.values()):
                clean.writelines(digests[tool, path] + "\n" for path in output)


def lint(tally: Tally, named: list[str]) -> None:
    """Looks at the files that are named, or at all."""

    def chosen(paths: list[str]) -> list[str]:
        return [path for path in paths if path in named] if named else paths

    old = unlinted()
    untyped = entries(content(UNTYPED).decode())
    for path, listed in ((LIST, old), (UNTYPED, untyped)):
        if chosen([path]):
            check_list(tally, path, listed)
    check_english(tally, chosen(files_of(english.KINDS)))
    if not named or chosen(files_of(makefiles.KINDS)):
        check_makefiles(tally)

    for path in sorted(old.intersection(named)):
        print(f"note: the tools leave out {path}, because it is in {LIST}")
    code = chosen(sources())
    files = [path for path in code if path not in old]
    wrong = layers.findings(code)
    tally.check(
        "each file uses only its layer and lower ones", wrong, ".ci/layers.py", layers.ADVICE
    )
    retired = [line for path in code for line in vocabulary.findings(path)]
    tally.check("no name has a retired word", retired, ".ci/vocabulary.py")
    check_typed(tally, files, untyped)
    run_tools(tally, files)


def is_known(path: str) -> bool:
    """Whether this is a file of the tree, or was one in a commit."""
    if path.startswith("../") or os.path.isdir(path):
        return False
    return os.path.isfile(path) or bool(git("--literal-pathspecs", "log", "-1", "--", path))


def main(named: list[str]) -> int:
    os.chdir(TOP)
    named = [os.path.relpath(f) for f in named]
    unknown = [f for f in named if not is_known(f)]
    missing = [tool for tool in TOOLS if not shutil.which(tool)]
    tally = Tally()
    if unknown:
        tally.check("the named files exist", [f"{f} is no file of this tree" for f in unknown])
    elif missing:
        tally.check(
            "the tools are installed", [f"they are not: apt-get install {' '.join(missing)}"]
        )
    else:
        lint(tally, named)
    print(f"{tally.passed} passed, {tally.failed} failed")
    return 1 if tally.failed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
