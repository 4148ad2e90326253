# SPDX-License-Identifier: Apache-2.0
"""`./raftLab_test.sh ask [TOPIC | KIND | QUESTION | STEP]`: asks a question, takes the answer, and
shows the run that proves the right one. Questions come from lab/questions/pool.py, or from the
student's own code (own_question.py)."""

import contextlib
import difflib
import os
import random
import sys
import tempfile
import unicodedata
from pathlib import Path
from typing import Any

from lab.base.layout import GLUE, Paint, columns_of, file_name, pad, table, width, wrap
from lab.base.words import say
from lab.grader import courses, handed_out, next_commands
from lab.grader.blanks import SourceError
from lab.grader.build import Build, BuildError
from lab.grader.course import InRaft
from lab.grader.options import UsageError
from lab.grader.reference import RAFT_C, NoReference
from lab.grader.steps import TOP
from lab.grader.verdict import PASSED
from lab.questions import own_question
from lab.questions.pool import pool
from lab.questions.question import Log, Option, Question
from lab.toolchain.native import run_limited

# has the timelines, and the names of the questions that were asked
FOLDER = Path(TOP, "build", "ask")


def main(argv: list[str], lang: str, course: Any) -> int:
    """The exit status: 0 for any answer or none, 1 if there is no question yet."""
    if {"-h", "--help", "help"} & set(argv):
        print(usage(lang))
        return 0
    unknown = [arg for arg in argv if arg.startswith("-")]
    if unknown:
        raise UsageError(say(lang, "no-option", option=file_name(unknown[0])))
    if len(argv) > 1:
        raise UsageError(say(lang, "ask-one"))
    terminal = Terminal(lang)
    wanted = "".join(argv).lower()
    step = next(
        (
            step.id
            for step in course.table
            if step.id in course.scenes
            and (step.is_called(wanted) or step.id == wanted.partition("-")[0])
        ),
        None,
    )
    terminal.waits("ask-prepares")
    try:
        some = about_step(course, step, terminal) if step else pool()
    except (SourceError, NoReference, BuildError) as error:
        print(
            error.say(lang, "    ")
            if isinstance(error, BuildError)
            else str(error).replace(TOP + os.sep, "")
        )
        return 2
    if not some:
        if not step:
            terminal.report("ask-no-pool")
        return 1
    question = least_recent(matching(some, wanted if "-" in wanted or not step else "", lang))
    if terminal.ask(question):
        if question.run:
            terminal.timeline(question)
        terminal.report(
            "ask-more",
            command=next_commands.ask(step or ("" if wanted == question.name else wanted)),
        )
    return 0


def usage(lang: str) -> str:
    kinds: dict[str, dict[str, None]] = {}
    for question in pool():
        kinds.setdefault(question.topic, {})[question.kind] = None
    lines = table(
        [(topic, " ".join(names)) for topic, names in kinds.items()], columns_of(sys.stdout) - 4
    )
    return say(lang, "usage-ask", topics="\n".join("    " + line for line in lines))


# --- choosing -------------------------------------------------------------------------------


def matching(some: list[Question], wanted: str, lang: str) -> list[Question]:
    """The questions with this topic, kind or name, or else those whose topic or kind begins with
    it."""
    found = (
        [one for one in some if wanted in (one.topic, one.kind, one.name)]
        or [one for one in some if one.topic.startswith(wanted)]
        or [one for one in some if one.kind.startswith(wanted)]
    )
    if found:
        return found
    topics = list(dict.fromkeys(one.topic for one in some))
    near = difflib.get_close_matches(
        wanted, {name for one in some for name in (one.topic, one.kind, one.name)}, 1
    )
    raise UsageError(
        say(
            lang,
            "ask-near" if near else "ask-unknown",
            name=file_name(wanted),
            near="".join(near),
            topics=" ".join(topics),
        )
    )


def least_recent(some: list[Question]) -> Question:
    """A question that was never asked, or else the one that was asked longest ago. If the folder
    can't be written, the choice is random."""
    path = FOLDER / "asked.txt"
    asked = []
    with contextlib.suppress(OSError):
        asked = path.read_text(encoding="utf-8", errors="replace").split()
    when = {name: n for n, name in enumerate(asked)}
    question = min(random.sample(some, len(some)), key=lambda one: when.get(one.name, -1))
    asked = [*(name for name in asked if name != question.name), question.name]
    with contextlib.suppress(OSError):
        FOLDER.mkdir(parents=True, exist_ok=True)
        path.write_text("\n".join(asked), encoding="utf-8")
    return question


def build_of(course: Any, base: str, terminal: "Terminal") -> Build:
    """Builds from the files as they were handed out, as the check of the steps does."""
    top = handed_out.tree() if handed_out.changed_files(course.files) else TOP
    return Build(top=top, waiting=lambda: terminal.report("waiting"), base=base)


def about_step(course: Any, id_: str, terminal: "Terminal") -> list[Question]:
    """The questions about the student's code in a step. If there are none, prints the reason."""
    build = build_of(course, course.base, terminal)
    with course.case(
        course.read(), RAFT_C, course.reference(own=True), terminal.lang, {id_}, build
    ) as case:
        if case.verdict().steps[id_].status != PASSED:
            terminal.report(
                "ask-not-passed",
                id=id_,
                command=f"{next_commands.path('raftLab_test.sh')}{GLUE}{id_}",
            )
            return []
        found = own_question.questions(case, id_, course.scenes[id_])
    if not found:
        terminal.report("ask-none")
    return found


# --- the timeline ---------------------------------------------------------------------------


def draw(question: Question, course: InRaft, build: Build, lang: str) -> Path:
    """Replays a question's run, and returns its timeline. The simulator runs on the reference,
    because the student's blanks may be empty or wrong. Raises BuildError if that fails."""
    build.make_base()
    page = FOLDER / f"{question.name}.html"
    FOLDER.mkdir(parents=True, exist_ok=True)
    page.unlink(missing_ok=True)
    with tempfile.TemporaryDirectory(prefix="raftlab.") as scratch:
        files = course.gather(course.reference(own=True).solved(), lambda _: "")
        # the simulator needs no more
        texts = [text for name, text in files.items() if os.path.dirname(name) == "raft"]
        objects = {os.path.join(scratch, f"{n}.o"): text for n, text in enumerate(texts)}
        joined = os.path.join(scratch, "raft.o")
        program = os.path.join(scratch, "sim")
        made = [
            *(build.compile(text, to) for to, text in objects.items()),
            build.join(list(objects), joined),
            build.link(joined, program),
        ]
        if not all(one.ok for one in made):
            raise BuildError("sim-fails", next(one.errors for one in made if not one.ok))
        Path(scratch, f"{question.name}.sim").write_text(question.run, encoding="utf-8")
        _, log = run_limited(
            [program, "--lang", lang, "--replay", f"{question.name}.sim", "--trace", page], scratch
        )
    if not page.exists():
        raise BuildError("sim-fails", log)
    return page


# --- the terminal ---------------------------------------------------------------------------


def log_lines(logs: list[Log], lang: str) -> list[str]:
    """The logs as a table, with a column for each index."""
    first = min(log.first for log in logs)
    end = max(log.first + len(log.terms) for log in logs)
    rows: list[tuple[str, list[Any]]] = [(say(lang, "ask-index"), list(range(first, end)))]
    rows += [
        (log.label[lang], [""] * (log.first - first) + [*map(str, log.terms or "-")])
        for log in logs
    ]
    columns = max(width(label) for label, _ in rows)
    return [
        f"    {pad(label, columns)} " + "".join(f"{cell:>3}" for cell in cells)
        for label, cells in rows
    ]


class Terminal:
    """Prints a question and its explanation, and reads the answer."""

    def __init__(self, lang: str) -> None:
        self.lang = lang
        self.columns = columns_of(sys.stdout)
        self.paint = Paint(sys.stdout)

    def write(self, text: str, label: str = "", colour: str = "") -> None:
        """Prints a paragraph. Its further lines are indented as far as the label goes."""
        for n, line in enumerate(wrap(text, self.columns - len(label))):
            print(
                (" " * len(label) if n else label) + (self.paint(colour, line) if colour else line),
                flush=True,
            )

    def report(self, key: str, colour: str = "", **names: Any) -> None:
        self.write(say(self.lang, key, **names), colour=colour)

    def waits(self, key: str) -> None:
        """Tells a person at a terminal that something takes a moment."""
        if sys.stdout.isatty():
            self.report(key)

    def ask(self, question: Question) -> bool:
        """Returns: whether the student has answered."""
        options = dict(zip("abcdefgh", question.options))
        self.pose(question, options)
        letter = self.read(list(options))
        if not letter:
            self.report("ask-skipped", command=next_commands.ask(question.name))
            return False
        print()
        right = next(key for key, option in options.items() if option.is_right)
        if letter == right:
            self.report("ask-right", "green")
        else:
            self.report("ask-wrong", "red", letter=letter)
            self.write(options[letter].reason[self.lang])
            print()
            self.report("ask-answer", "bold", letter=right, text=options[right].text[self.lang])
        self.write(options[right].reason[self.lang])
        print()
        self.report("ask-run")
        for event in question.explanation:
            self.write(event[self.lang], "  - ")
        print()
        if question.follow_up:
            self.write(question.follow_up.ask[self.lang], colour="bold")
            self.write(question.follow_up.answer[self.lang])
            print()
        return True

    def pose(self, question: Question, options: dict[str, Option]) -> None:
        self.report("ask-head", "bold", name=question.name)
        if question.conventions:
            print()
            self.write(" ".join(one[self.lang] for one in question.conventions))
        for paragraph in question.situation:
            print()
            self.write(paragraph[self.lang])
        if question.logs:
            print("", *log_lines(question.logs, self.lang), sep="\n")
            self.write(say(self.lang, "ask-terms"), "    ")
        print()
        self.write(question.ask[self.lang], colour="bold")
        print()
        for letter, option in options.items():
            self.write(option.text[self.lang], f"  {letter})  ")
        print()

    def read(self, letters: list[str]) -> str:
        """The letter that the student chooses; "" after an empty line, or at the end of the
        input."""
        while True:
            print(say(self.lang, "ask-prompt", letters=", ".join(letters)), end="", flush=True)
            line = b""
            try:
                line = sys.stdin.buffer.readline() if sys.stdin else b""
            finally:
                # no terminal has ended the line
                if not line.endswith(b"\n") or not sys.stdin.isatty():
                    print()
            # NFKC turns the wide letters of a Chinese input method into plain ones.
            typed = unicodedata.normalize("NFKC", line.decode(errors="replace")).strip().lower()
            if not typed or typed.strip("().。") in letters:
                return typed.strip("().。")
            self.report("ask-letter", letters=", ".join(letters))

    def timeline(self, question: Question) -> None:
        """Draws the question's run. The question is complete without it, so a failure is only
        reported."""
        course = courses.make(courses.of_tree())
        if not isinstance(course, InRaft):  # such a handout has no reference for the simulator
            return
        self.waits("sim-builds")
        try:
            page = draw(question, course, build_of(course, "sim", self), self.lang)
        except (BuildError, NoReference, OSError) as error:
            self.report(
                "ask-no-timeline",
                reason=error.say(self.lang) if isinstance(error, BuildError) else error,
            )
            return
        near = os.path.relpath(page)
        self.report(
            "ask-timeline", file=(str(page) if near.startswith("..") else near).replace(" ", GLUE)
        )
