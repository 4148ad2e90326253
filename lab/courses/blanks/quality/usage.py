# SPDX-License-Identifier: Apache-2.0
"""The command line of ./raftLab_test.sh, in both languages."""

import json
import os
import re
from collections.abc import Iterator

from lab.courses.blanks.quality.cases import Case, Course, try_case
from lab.courses.blanks.quality.tally import Tally
from lab.courses.blanks.quality.tree import Handout, Ran

CHINESE = re.compile(r"[\u3000-\u303f\u4e00-\u9fff\uff00-\uffef]")
# A sentence in English: four words in a row. The compiler's messages are not translated.
ENGLISH = re.compile(r"(?:\b[a-z]{2,}[,:;]? ){3}[a-z]{2,}\b")
GRADING = 3600  # seconds for all files, and
PATIENCE = ("--timeout", "600")  # for one file, because the machine may be busy
QUOTED = re.compile(r"^\s*\d+ \||^\S+\.[ch]:\d+|^\s*\||^/\*|git diff")


def asking(tally: Tally, course: Course, handout: Handout) -> None:
    for args, env, word in [
        (("-h",), None, "usage:"),
        (("--help",), None, "usage:"),
        (("--lang", "zh", "-h"), None, "用法"),
        (("-h",), {"LANG": "zh_CN.UTF-8"}, "用法"),
    ]:
        ran = handout.lab(*args, env=env)
        tally.check(
            ran.status == 0 and word in ran.out, f"{' '.join(args)} explains ({word})", ran.out
        )
        for option in ("hint", "--watch", "--grade", "--lang", "sanitize", "gdb"):
            tally.check(option in ran.out, f"{' '.join(args)} tells of {option}", ran.out)


def refusals(tally: Tally, course: Course, handout: Handout) -> None:
    """Wrong usage: status 2, and a line that says what was wrong."""
    for args, word in (
        (("x7",), "x7"),
        (("--lang", "fr"), "fr"),
        (("--lang=fr", course.ids[0]), "fr"),
        (("--lang",), "--lang"),
        (("--no-such",), "--no-such"),
        (("gdb",), "gdb"),
        (("hint", "x7"), "x7"),
        (("hint", course.ids[0], "4"), "4"),
        (("--grade",), "--grade"),
        (("--grade", "no-such.c"), "no-such.c"),
        (("--grade", "--format", "odd", "raft/raft.c"), "odd"),
    ):
        ran = handout.lab(*args)
        tally.check(
            ran.status == 2
            and word in ran.out
            and len(ran.lines) < 30
            and "Traceback" not in ran.out,
            f"{' '.join(args)} is refused with status 2 (not {ran.status}), and told why",
            ran.out,
        )
    ran = handout.lab("x7", env={"LANG": "zh_CN.UTF-8"})
    tally.check(ran.status == 2 and CHINESE.search(ran.out), "and in Chinese", ran.out)


def hints(tally: Tally, course: Course, handout: Handout) -> None:
    for step in course.steps:
        told = []
        for level in ("1", "2", "3"):
            for lang in ("en", "zh"):
                ran = handout.lab("--lang", lang, "hint", step.id, level)
                told.append(ran.out)
                tally.check(
                    ran.status == 0 and step.title(lang) in ran.out,
                    f"--lang {lang} hint {step.id} {level}",
                    ran.out,
                )
            if step is not course.steps[0]:
                break
        tally.check(len(set(told)) == len(told), f"the hints of {step.id} differ")


def grading(tally: Tally, course: Course, handout: Handout) -> None:
    """A teacher may grade in a handout as well."""
    handout.write(course.text)
    ran = handout.lab("--grade", "--json", *PATIENCE, "raft/raft.c")
    verdict = json.loads(ran.out) if ran.out.startswith("{") else {}
    tally.check(
        verdict.get("verdict") == "pass"
        and verdict.get("points") == sum(s.points for s in course.steps),
        "--grade works in the handout",
        ran.out,
    )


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
    ways: list[tuple[str, tuple[str, ...], dict[str, str], str]] = [
        ("--lang zh", ("--lang", "zh"), {}, "zh"),
        ("--lang=zh", ("--lang=zh",), {}, "zh"),
        ("LANG=zh_CN.UTF-8", (), {"LANG": "zh_CN.UTF-8"}, "zh"),
        ("LC_ALL over LANG", (), {"LANG": "C", "LC_ALL": "zh_CN.UTF-8"}, "zh"),
        ("--lang en over LANG", ("--lang", "en"), {"LANG": "zh_CN.UTF-8"}, "en"),
    ]
    for what, flags, env, lang in ways:
        yield Case(
            what,
            some,
            steps=course.ids[:1] if what != "--lang zh" else (),
            flags=flags,
            env=env,
            lang=lang,
            failed=failed,
            empty=empty,
            gate=what == "--lang zh",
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


def check_language(tally: Tally, case: Case, ran: Ran) -> None:
    """A report has no explanations in the other language."""
    if case.lang == "zh":
        english = [
            line
            for line in ran.lines
            if ENGLISH.search(line)
            and not CHINESE.search(line)
            and not QUOTED.search(line)
            and " error: " not in line
        ]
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
    same = {case.text(course): case for case in reversed(cases)}  # in turn, each text but once
    for number, case in enumerate(reversed(same.values())):
        name = os.path.join(folder, f"{number:02}.c")
        handout.write(case.text(course), name)
        names[name] = case
    ran = handout.lab("--grade", "--json", *PATIENCE, *names, seconds=GRADING)
    verdicts = {
        v["file"]: v for v in (json.loads(line) for line in ran.lines if line.startswith("{"))
    }
    tally.check(
        ran.status == 0 and [line[:1] for line in ran.lines] == ["{"] * len(names),
        "--grade --json: a line for each file, and nothing else",
        "\n".join(line for line in ran.lines if not line.startswith("{")),
    )
    by_id = {step.id: step.name for step in course.steps}
    for name, case in names.items():
        verdict = verdicts.get(name, {"verdict": "none", "blame": [], "points": 0})
        output = json.dumps(verdict, ensure_ascii=False)
        tally.check(
            verdict["verdict"] == case.graded(),
            f"{case.what}: --grade says {case.graded()}",
            output,
        )
        blamed = [by_id[id_] for id_ in course.ids if id_ in (case.at_fault or case.empty)]
        tally.check(
            verdict["blame"] == blamed,
            f"{case.what}: --grade blames {' '.join(blamed) or 'nobody'}",
            output,
        )
        left = [step for step in course.steps if step.id not in (*case.at_fault, *case.empty)]
        tally.check(
            verdict["points"] == sum(step.points for step in left),
            f"{case.what}: --grade gives the points of all other steps",
            output,
        )
