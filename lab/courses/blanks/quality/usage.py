# SPDX-License-Identifier: Apache-2.0
"""The command line of ./raftLab_test.sh, in both languages."""

import json
import os
import re
from collections.abc import Iterator
from typing import Any

from lab.base.layout import width
from lab.courses.blanks.quality.cases import Case, Course, try_case
from lab.courses.blanks.quality.tally import Tally
from lab.courses.blanks.quality.tree import Handout, Ran

CHINESE = re.compile(r"[\u3000-\u303f\u4e00-\u9fff\uff00-\uffef]")
# A sentence in English: four words in a row. The compiler's messages are not translated.
ENGLISH = re.compile(r"(?:\b[a-z]{2,}[,:;]? ){3}[a-z]{2,}\b")
GRADING = 3600  # the time limit for all files, in seconds
LONG_TIMEOUT = ("--timeout", "600")  # for one file, because the machine may be busy
MAX_REFUSAL_LINES = 29
COMMANDS = ("", "hint", "ask", "reset", "update", "gdb server", "gdb cluster", "--grade")
QUOTED = re.compile(r"^\s*\d+ \||^\S+\.[ch]:\d+|^\s*\||^/\*|git diff")


def asking(tally: Tally, course: Course, handout: Handout) -> None:
    for args, env, word in [
        (("-h",), None, "usage:"),
        (("--help",), None, "usage:"),
        (("--lang", "zh", "-h"), None, "用法"),
        (("-h",), {"LANG": "zh_CN.UTF-8"}, "用法"),
    ]:
        ran = handout.lab(*args, env=env)
        command = " ".join(args)
        tally.check(ran.status == 0 and word in ran.out, f"{command} explains ({word})", ran.out)
        for option in ("hint", "--watch", "--grade", "--lang", "sanitize", "gdb"):
            tally.check(option in ran.out, f"{command} tells of {option}", ran.out)

    for command in COMMANDS:
        for lang in "en", "zh":
            ran = handout.lab("--lang", lang, *command.split(), "-h", env={"COLUMNS": "80"})
            fits = max(map(width, ran.out.splitlines())) <= 80
            tally.check(fits, f"{command} -h fits 80 columns ({lang})", ran.out)


def refusals(tally: Tally, course: Course, handout: Handout) -> None:
    """Wrong usage: status 2, and a line that says what was wrong."""
    for args, word in (
        (("x7",), "x7"),
        (("--lang", "fr"), "fr"),
        (("--lang=fr", course.ids[0]), "fr"),
        (("--lang",), "--lang"),
        (("--no-such",), "--no-such"),
        (("gdb", "x7"), "x7"),
        (("hint", "x7"), "x7"),
        (("hint", course.ids[0], "4"), "4"),
        (("--grade",), "--grade"),
        (("--grade", "no-such.c"), "no-such.c"),
        (("--grade", "--format", "odd", "raft/raft.c"), "odd"),
    ):
        ran = handout.lab(*args)
        command = " ".join(args)
        is_clear = word in ran.out and len(ran.lines) <= MAX_REFUSAL_LINES and not ran.has_traceback
        tally.check(
            ran.status == 2 and is_clear,
            f"{command} is refused with status 2 (not {ran.status}), and told why",
            ran.out,
        )
    ran = handout.lab("x7", env={"LANG": "zh_CN.UTF-8"})
    tally.check(ran.status == 2 and CHINESE.search(ran.out), "and in Chinese", ran.out)


def hints(tally: Tally, course: Course, handout: Handout) -> None:
    for step in course.steps:
        told = []
        levels = ["1", "2", "3"] if step is course.steps[0] else ["1"]
        for level in levels:
            for lang in ("en", "zh"):
                ran = handout.lab("--lang", lang, "hint", step.id, level)
                told.append(ran.out)
                tally.check(
                    ran.status == 0 and step.title(lang) in ran.out,
                    f"--lang {lang} hint {step.id} {level}",
                    ran.out,
                )
        tally.check(len(set(told)) == len(told), f"the hints of {step.id} differ")


def grading(tally: Tally, course: Course, handout: Handout) -> None:
    """A teacher may grade in a handout as well."""
    handout.write(course.text)
    ran = handout.lab("--grade", "--json", *LONG_TIMEOUT, "raft/raft.c")
    verdict = json.loads(ran.out) if ran.out.startswith("{") else {}
    all_points = sum(step.points for step in course.steps)
    passes = verdict.get("verdict") == "pass" and verdict.get("points") == all_points
    tally.check(passes, "--grade works in the handout", ran.out)


# --- the language of a report -------------------------------------------------------------


WRONG = {
    "e1": "r->election_timeout++;",
    "e5": "*(volatile int *)0 = 1;",
    "r2": "(void)r;",
    "r3": "",
    "e4": "for (;;)\n\t;",
}


def chinese(course: Course) -> Iterator[Case]:
    """Reports in Chinese, asked for in each way."""
    some = {id_: text for id_, text in WRONG.items() if id_ in course.ids}
    failed = tuple(id_ for id_ in some if some[id_])
    empty = tuple(id_ for id_ in some if not some[id_])

    def case(what: str, lang: str = "zh", **options: Any) -> Case:
        return Case(what, some, lang=lang, failed=failed, empty=empty, **options)

    one_step = course.ids[:1]
    locale = "zh_CN.UTF-8"
    yield case("--lang zh", flags=("--lang", "zh"), gate=True)
    yield case("--lang=zh", steps=one_step, flags=("--lang=zh",))
    yield case(f"LANG={locale}", steps=one_step, env={"LANG": locale})
    yield case("LC_ALL over LANG", steps=one_step, env={"LANG": "C", "LC_ALL": locale})
    yield case(
        "--lang en over LANG", "en", steps=one_step, flags=("--lang", "en"), env={"LANG": locale}
    )
    yield Case(
        "a step that does not compile, in Chinese",
        {"e4": "term = r->therm;"},
        flags=("--lang", "zh"),
        lang="zh",
        broken=("e4",),
    )
    first = course.steps[0]
    yield Case(
        "a marker that is lost, in Chinese",
        content=lambda c: c.text.replace(f"/* RaftLab {first.marker} end */", ""),
        flags=("--lang", "zh"),
        lang="zh",
        unjudged=(first.id,),
    )


def is_untranslated(line: str) -> bool:
    is_from_compiler = QUOTED.search(line) or " error: " in line
    if is_from_compiler or CHINESE.search(line):
        return False
    return bool(ENGLISH.search(line))


def check_language(tally: Tally, case: Case, ran: Ran) -> None:
    """A report has no explanations in the other language."""
    if case.lang == "zh":
        english = [line for line in ran.lines if is_untranslated(line)]
        tally.check(not english, f"{case.what}: no sentence in English", "\n".join(english))
    else:
        tally.check(not CHINESE.search(ran.out), f"{case.what}: nothing in Chinese", ran.out)


def try_language(tally: Tally, course: Course, handout: Handout, case: Case) -> None:
    check_language(tally, case, try_case(case, course, handout, tally))


# --- many files at once -----------------------------------------------------------------------


def check_grades(
    tally: Tally, course: Course, handout: Handout, cases: list[Case], folder: str
) -> None:
    """Runs the files of the cases through --grade --json. The verdict must be the expected one, and
    must blame the same steps as the student's own run."""
    os.makedirs(folder)
    names = {}
    # Of several cases with the same text, only the first is graded.
    same = {case.text(course): case for case in reversed(cases)}
    for number, case in enumerate(reversed(same.values())):
        name = os.path.join(folder, f"{number:02}.c")
        handout.write(case.text(course), name)
        names[name] = case

    ran = handout.lab("--grade", "--json", *LONG_TIMEOUT, *names, seconds=GRADING)
    verdicts = [json.loads(line) for line in ran.lines if line.startswith("{")]
    other_lines = [line for line in ran.lines if not line.startswith("{")]
    tally.check(
        ran.status == 0 and len(verdicts) == len(names) and not other_lines,
        "--grade --json: a line for each file, and nothing else",
        "\n".join(other_lines),
    )

    by_file = {verdict["file"]: verdict for verdict in verdicts}
    missing = {"verdict": "none", "blame": [], "points": 0}
    for name, case in names.items():
        check_grade(tally, course, case, by_file.get(name, missing))


def check_grade(tally: Tally, course: Course, case: Case, verdict: dict[str, Any]) -> None:
    output = json.dumps(verdict, ensure_ascii=False)
    expected = case.graded()
    tally.check(verdict["verdict"] == expected, f"{case.what}: --grade says {expected}", output)

    blamed_ids = case.at_fault or case.empty
    blamed = [step.name for step in course.steps if step.id in blamed_ids]
    listed = " ".join(blamed) or "nobody"
    tally.check(verdict["blame"] == blamed, f"{case.what}: --grade blames {listed}", output)

    not_passed = (*case.at_fault, *case.empty)
    points = sum(step.points for step in course.steps if step.id not in not_passed)
    what = f"{case.what}: --grade gives the points of all other steps"
    tally.check(verdict["points"] == points, what, output)
