# SPDX-License-Identifier: Apache-2.0
"""The command `make questions`: checks its settings, has the questions computed, and writes the files."""

import re
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from lab.grader import out_folder
from lab.questions.names import file_names, read_names
from lab.questions.question import Question, Words
from lab.questions.sheets import draw, online, paper

DEFAULTS = {"CLASS": "", "N": "8", "SEED": "1", "OUT": "build/questions", "FORMAT": "paper", "TOPICS": "",
            "RAFTLAB_LANG": "en"}
ONLINE = {"moodle": ("moodle.xml", online.moodle), "canvas": ("canvas.zip", online.canvas)}
MOST_QUESTIONS = 24  # for a student; so many letters fit into a row of the key
VERSIONS = 5  # of each kind, for Moodle and Canvas; more for a class that would otherwise share many
MOST_VERSIONS = 25


@dataclass(frozen=True)
class Source:
    """The names of lab.questions.compute that the command uses."""

    topics: dict[str, Words]
    kinds: dict[str, str]
    make: Callable[[list[draw.Wanted]], list[Question]]


@dataclass(frozen=True)
class Settings:
    names: list[str]
    count: int
    seed: int
    out: Path
    format: str
    kinds: draw.Kinds
    lang: str


def main(args: list[str], source: Source) -> int:
    """args: settings such as "N=8". Returns the exit status."""
    try:
        settings = parse(args, source)
        files, report = (on_paper if settings.format == "paper" else for_import)(settings, source)
        # A file for import replaces no sheets.
        out_folder.write(settings.out, "questions", files, "sheets/" if settings.format == "paper" else min(files))
    except (ValueError, OSError) as error:
        print(f"questions: {error}", file=sys.stderr)
        return 2
    print(report)
    return 0


def parse(args: list[str], source: Source) -> Settings:
    given = DEFAULTS | {name: value for name, _, value in (arg.partition("=") for arg in args) if value}
    if not re.fullmatch(r"\d{1,9}", given["N"]) or not 1 <= int(given["N"]) <= MOST_QUESTIONS:
        raise ValueError(f"N={given['N']}: the number of questions must be from 1 to {MOST_QUESTIONS}")
    if not re.fullmatch(r"\d{1,100}", given["SEED"]):
        raise ValueError(f"SEED={given['SEED']}: the seed must be a whole number, such as 2027")
    form, lang = given["FORMAT"].lower(), given["RAFTLAB_LANG"][:2].lower()
    if form not in ("paper", *ONLINE):
        raise ValueError(f"FORMAT={given['FORMAT']}: the formats are paper, moodle and canvas")
    if lang not in ("en", "zh"):
        raise ValueError(f"RAFTLAB_LANG={given['RAFTLAB_LANG']}: the languages are en and zh")
    kinds = {topic: [kind for kind, its in source.kinds.items() if its == topic] for topic in source.topics}
    kinds = {topic: some for topic, some in kinds.items() if some}
    chosen = given["TOPICS"].lower().replace(",", " ").split() or list(kinds)
    for topic in chosen:
        if topic not in kinds:
            raise ValueError(f"TOPICS: there is no topic \"{topic}\"; the topics are {' '.join(kinds)}")
    if form == "paper" and not given["CLASS"]:
        raise ValueError("name the list of your students: make questions CLASS=names.txt")
    names = read_names(Path(given["CLASS"]).expanduser()) if given["CLASS"] else []
    return Settings(names, int(given["N"]), int(given["SEED"]), Path(given["OUT"]).expanduser(), form,
                    {topic: some for topic, some in kinds.items() if topic in chosen}, lang)


def computed(lists: list[list[draw.Wanted]], source: Source) -> list[list[Question]]:
    """The questions of each list, computed in one call."""
    print(f"Computing {sum(map(len, lists))} questions. The first run also compiles the wrong versions.", flush=True)
    questions = iter(source.make([one for wanted in lists for one in wanted]))
    return [[next(questions) for _ in wanted] for wanted in lists]


def on_paper(settings: Settings, source: Source) -> tuple[dict[str, bytes], str]:
    """The files, and a report for the teacher."""
    students, lang = draw.made_unique(settings.names), settings.lang
    wanted = [draw.sheet(settings.kinds, settings.count, settings.seed, student) for student in students]
    pile = [paper.Sheet(*one) for one in zip(students, computed(wanted, source))]
    command = f"make questions N={settings.count} SEED={settings.seed} TOPICS=\"{' '.join(settings.kinds)}\""
    files = {f"sheets/{name}.html": paper.sheets([sheet], lang) for name, sheet in zip(file_names(students), pile)}
    files["all.html"] = paper.sheets([pile[at] for at in draw.seating(wanted)], lang)
    files["key.html"] = paper.key(pile, source.topics, command, lang)
    who = f'"{students[0]}"' + (f' to "{students[-1]}"' if len(students) > 1 else "")
    report = (f"Students: {len(students)} ({who}). Questions for each: {settings.count}. Seed: {settings.seed}.\n"
              f"  {settings.out / 'all.html'}  all sheets: open this file in a browser, and print it\n"
              f"  {settings.out / 'key.html'}  the answers, with reasons\n"
              f"  {settings.out / 'sheets'}/   a file for each student")
    return {name: content.encode() for name, content in files.items()}, report


def for_import(settings: Settings, source: Source) -> tuple[dict[str, bytes], str]:
    """The file for Moodle or Canvas, and a report for the teacher."""
    shares = draw.shares(settings.kinds, settings.count, settings.seed)
    topics = [topic for topic in settings.kinds if topic in shares]
    wanted = []
    for topic in topics:
        kinds = settings.kinds[topic]
        size = min(max(shares[topic] * len(settings.names), VERSIONS * len(kinds)), MOST_VERSIONS * len(kinds))
        wanted.append(draw.questions(kinds, max(size, 2 * shares[topic]), settings.seed))
    groups = [online.Group(source.topics[topic][settings.lang], shares[topic], questions)
              for topic, questions in zip(topics, computed(wanted, source))]
    name, pack = ONLINE[settings.format]
    lines = [f"{settings.out / name} is ready for import. Each student should get these questions:"]
    lines += [f"  {group.share} of {len(group.questions)}: {group.title}" for group in groups]
    # Students see the title, so it must not contain the seed.
    return {name: pack(paper.WORDS["title"][settings.lang], groups, settings.lang)}, "\n".join(lines)
