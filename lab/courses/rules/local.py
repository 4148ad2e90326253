# SPDX-License-Identifier: Apache-2.0
"""./raftLab_test.sh in a student's folder of this course."""

import contextlib
import io
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

if not __package__:  # started by its path
    sys.path[0] = str(Path(__file__).resolve().parents[3])

from lab.base.layout import GLUE, pad, visible, wrap
from lab.courses.rules import build, cluster, report, sealed
from lab.courses.rules.check import Checker, Result
from lab.courses.rules.hints import LEVELS, hints_of
from lab.courses.rules.messages import words_in
from lab.courses.rules.program import Program
from lab.courses.rules.table import FILE, HERE, RULES, Rule
from lab.timeline.harm.drawing import COLUMNS
from lab.toolchain import native
from lab.toolchain.native import NotBuilt

FOLDER = HERE.parents[2]
BUILT = FOLDER / "lab/build"
SCRIPT = "./raftLab_test.sh"
POLL_SECONDS = 0.2
WARNINGS_MAX = 3
CLEAR_SCREEN = "\033[H\033[2J"
# The tools of a check, and their Debian packages.
TOOLS = {"nm": "binutils", "addr2line": "binutils"}


class Refusal(Exception):
    """Ends the command with a message, and with the exit status 2."""


class Commands:
    """Each command returns its exit status."""

    def __init__(self, lang: str) -> None:
        self.lang = lang
        self.words = words_in(lang)

    def say(self, key: str, **values: object) -> None:
        print("\n".join(wrap(self.words(key, script=SCRIPT, **values), COLUMNS - 1)), flush=True)

    def _need(self, tool: str, package: str) -> None:
        if not shutil.which(tool):
            raise Refusal(self.words("no-tool", tool=tool, package=package))

    # --- building --------------------------------------------------------------------------

    def _source(self) -> bytes:
        try:
            return (FOLDER / FILE).read_bytes()
        except OSError as error:
            raise Refusal(self.words("no-file", file=FILE, error=error.strerror)) from error

    def _not_built(self, error: NotBuilt) -> Refusal:
        return Refusal(f"{self.words('not-built')}\n{error}")

    def _nodes(self) -> Path:
        for tool, package in ({native.compiler()[0]: "gcc libc6-dev"} | TOOLS).items():
            self._need(tool, package)
        files = sealed.unseal(HERE / sealed.CHECKER)
        try:
            return build.checker_base(files, BUILT, lambda: self._waiting("building"))
        except NotBuilt as error:
            raise self._not_built(error) from error

    def _waiting(self, key: str) -> None:
        print(self.words(key), file=sys.stderr, flush=True)

    @contextlib.contextmanager
    def _checker(self) -> Iterator[Checker]:
        """Raises NotBuilt if rules.c does not compile. /tmp may forbid programs."""
        source = self._source()
        nodes = self._nodes()
        with tempfile.TemporaryDirectory(prefix="run-", dir=BUILT) as scratch:
            yield Checker(Program(source, nodes, Path(scratch), self.lang), self.lang)

    def show_compile_error(self, error: NotBuilt) -> None:
        self.say("no-compile")
        print(visible(str(error).rstrip()))

    @staticmethod
    def _first_failure(checker: Checker, rule: Rule | None) -> Result | None:
        results = checker.results([rule] if rule else RULES)
        return next((result for result in results if not result.passes), None)

    # --- commands --------------------------------------------------------------------------

    def check(self, rule: Rule | None, advises: bool = True) -> int:
        with self._checker() as checker:
            warnings = re.findall(rf"^{FILE}:.*warning: .*", checker.program.warnings, re.M)
            for warning in warnings[:WARNINGS_MAX]:
                print("\n".join(wrap(warning, COLUMNS - 1)))

            passed = []
            for result in checker.results([rule] if rule else RULES):
                if not result.passes:
                    self._show_failure(result, checker.program.text, advises)
                    return 1
                passed.append(result)

        for result in passed:
            name = result.rule.name if result.rule else self.words("together")
            number = result.rule.number if result.rule else " "
            print(f"  {number}  {pad(name, 20)}{self.words('no-harm', runs=result.runs)}")
        if not rule:
            self.say("passed")
        print("PASS")
        return 0

    def _show_failure(self, result: Result, text: str, advises: bool) -> None:
        assert result.rule
        print("\n".join([report.heading(result, self.words), *report.details(result)]))
        if advises and result.harm:
            self.say("next", line=result.rule.line_in(text), number=result.rule.number)
        elif advises and result.replay:
            self.say("try-gdb", number=result.rule.number)

    def watch(self, rule: Rule | None) -> int:
        def saved() -> bytes | None:
            with contextlib.suppress(OSError):
                return (FOLDER / FILE).read_bytes()
            return None  # an editor may be replacing the file

        while True:
            checked = saved()
            print(CLEAR_SCREEN if sys.stdout.isatty() else "", end="")
            try:
                self.check(rule, advises=False)
            except NotBuilt as error:
                self.show_compile_error(error)
            self.say("watching")
            while saved() in (checked, None):
                time.sleep(POLL_SECONDS)
            time.sleep(POLL_SECONDS)  # the editor may still be writing

    def hint(self, rule: Rule | None, level: int) -> int:
        if not rule:
            with self._checker() as checker:
                failure = self._first_failure(checker, None)
            if not failure or not failure.rule:
                self.say("nothing-to-show")
                return 0
            rule = failure.rule

        self.say("hint", level=level, number=rule.number, rule=rule.name)
        print("\n".join(wrap(hints_of(rule, self.lang)[level - 1], COLUMNS - 1)))
        if level < LEVELS[-1]:
            self.say("next-hint", number=rule.number, level=level + 1)
        return 0

    def _has_no_run(self, failure: Result | None) -> int:
        if not failure:
            self.say("nothing-to-show")
            return 0
        print("\n".join(report.details(failure)))
        self.say("no-run")
        return 1

    def timeline(self, rule: Rule | None) -> int:
        with self._checker() as checker:
            failure = self._first_failure(checker, rule)
        if not failure or not failure.harm:
            return self._has_no_run(failure)

        head = (FOLDER / "lab/timeline/head.html").read_bytes()
        tail = (FOLDER / "lab/timeline/tail.html").read_bytes()
        page = BUILT / "timeline.html"
        page.write_bytes(head + report.timeline_json(failure.harm, self.words).encode() + tail)
        self.say("timeline", file=str(page).replace(" ", GLUE))
        return 0

    def gdb(self, rule: Rule | None) -> int:
        self._need("gdb", "gdb")
        with self._checker() as checker:
            failure = self._first_failure(checker, rule)
            if not failure or not failure.rule or not failure.replay:
                return self._has_no_run(failure)

            self._show_failure(failure, checker.program.text, advises=False)
            self.say("in-gdb")
            script = ["set confirm off", "set print thread-events off", "tbreak decide_marked"]
            script += [
                "commands",
                "silent",
                f"tbreak {failure.rule.name}",
                "continue",
                "end",
                "run",
            ]
            (checker.program.folder / "commands.gdb").write_text(
                "\n".join(script), encoding="ascii"
            )
            command = ["gdb", "-q", "-x", "commands.gdb", "--args", "./checker", *failure.replay]
            env = native.environment_without(["DEBUGINFOD_URLS"]) | {"SHELL": "/bin/sh"}
            signal.signal(signal.SIGINT, lambda *_: None)  # Ctrl-C is for gdb
            return subprocess.run(
                command, cwd=checker.program.folder, env=env, check=False
            ).returncode

    def cluster(self) -> int:
        self._need("make", "make")
        with self._checker() as checker:
            for rule in RULES:
                if checker.program.symbols.impurity_of(rule.name):
                    self._show_failure(checker.check(rule), checker.program.text, advises=False)
                    return 1
            files = sealed.unseal(HERE / sealed.SERVER)
            try:
                base = cluster.server_base(files, BUILT, lambda: self._waiting("building-server"))
                cluster.link(files, base, checker.program.folder)
            except NotBuilt as error:
                raise self._not_built(error) from error
            return cluster.run_console(files, checker.program.folder, self.lang)

    def pass_on(self, args: list[str]) -> int:
        """`start` and `update` are commands of the RaftLab that made this folder."""
        marker = os.fsdecode((FOLDER / "lab/HANDOUT").read_bytes())
        named = re.search(r"^Source: (.*?)\r?$", marker, re.M)
        source = FOLDER / named[1] if named else FOLDER
        if not (source / SCRIPT).is_file() or (source / "lab/HANDOUT").exists():
            raise Refusal(self.words("no-source", script=SCRIPT, folder=shlex.quote(str(FOLDER))))
        if args == ["update"]:
            args = ["update", str(FOLDER)]
        os.execvp("sh", ["sh", str(source / SCRIPT), "--lang", self.lang, *args])

    # --- the command line ------------------------------------------------------------------

    def refuse(self, word: str) -> Refusal:
        return Refusal(self.words("bad-command", word=visible(word), script=SCRIPT))

    def _take_rule(self, args: list[str]) -> Rule | None:
        for rule in RULES:
            if args and args[0] in (str(rule.number), rule.name):
                del args[0]
                return rule
        return None

    def run(self, args: list[str]) -> int:
        if args and args[0] in ("start", "update"):
            return self.pass_on(args)
        if {"-h", "--help", "help"} & set(args):
            print(self.words("usage", script=SCRIPT))
            return 0

        command = ""
        if args and args[0].removeprefix("--") in ("watch", "hint", "gdb", "timeline", "cluster"):
            command = args.pop(0).removeprefix("--")
        rule = None if command == "cluster" else self._take_rule(args)
        level = 1
        if command == "hint" and args and args[0] in map(str, LEVELS):
            level = int(args.pop(0))
        if args:
            raise self.refuse(args[0])

        if command == "hint":
            return self.hint(rule, level)
        if command == "cluster":
            return self.cluster()
        if command == "watch":
            return self.watch(rule)
        if command == "gdb":
            return self.gdb(rule)
        if command == "timeline":
            return self.timeline(rule)
        return self.check(rule)


def take_language(args: list[str]) -> str:
    """Removes --lang with a valid value from the arguments. Without it, the locale decides."""
    for place, word in enumerate(args):
        joined = "=".join(args[place : place + 2])
        for lang in ("en", "zh"):
            if f"--lang={lang}" in (word, joined):
                del args[place : place + (2 if word == "--lang" else 1)]
                return lang
    settings = (os.environ.get(name) for name in ("RAFTLAB_LANG", "LC_ALL", "LC_MESSAGES", "LANG"))
    return "zh" if next(filter(None, settings), "").lower().startswith("zh") else "en"


def main(args: list[str]) -> int:
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="backslashreplace")
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)  # with SIG_IGN, every command seems to succeed
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda received, _: sys.exit(128 + received))

    commands = Commands(take_language(args))
    try:
        return commands.run(args)
    except NotBuilt as error:
        commands.show_compile_error(error)
        return 1
    except KeyboardInterrupt:
        return 130
    except BrokenPipeError:
        # The reader has closed the pipe. Python must not try to write the rest at exit.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return 1
    except sealed.Damaged as error:
        message = commands.words("damaged", file=error)
    except (Refusal, OSError, ValueError) as error:
        message = str(error)
    print(f"raftLab_test.sh: {message}", file=sys.stderr)
    return 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
