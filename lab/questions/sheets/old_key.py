# SPDX-License-Identifier: Apache-2.0
"""Reads the questions from the HTML of a folder that has no key.json.

Teachers have stored such folders. Their markup is fixed: old_folder/ has an example."""

import re
import shlex
from pathlib import Path
from xml.etree.ElementTree import Element, fromstring

from lab.questions.question import Log, Option, Question, Words

TOPICS = {
    "votes": ("Votes", "投票"),
    "terms": ("Terms", "任期"),
    "matching": ("Log matching", "日志匹配"),
    "commit": ("Commit", "提交"),
    "restarts": ("Snapshots and restarts", "快照与重启"),
    "reads": ("Reads", "读请求"),
    "members": ("Members", "成员变更"),
}


def read(folder: Path) -> tuple[dict[str, str], dict[str, list[Question]], list[str]]:
    """The settings, each student's questions, and the students in the order of the pile.

    The questions are in the order of the class list. If a student's sheet was deleted, the
    questions have only their options."""
    key = (folder / "key.html").read_text(encoding="utf-8")
    overview = sections(key, "overview")[0]
    command = shlex.split(overview.findtext(".//code", ""))  # make questions N=8 ...
    settings = dict(word.split("=") for word in command[2:])
    settings["RAFTLAB_LANG"] = "zh" if '<html lang="zh">' in key else "en"

    on_sheets = articles_of_sheets(folder)
    questions: dict[str, list[Question]] = {}
    for label, in_key in articles(key).items():
        questions[label] = []
        for at, explained in enumerate(in_key):
            asked = on_sheets[label][at] if label in on_sheets else None
            questions[label].append(question(explained, asked))

    has_all_students = len(questions) == len(overview.findall(".//tbody/tr"))
    has_all_questions = all(len(some) == int(settings["N"]) for some in questions.values())
    if not has_all_students or not has_all_questions:
        raise ValueError("pages are missing")

    pile = [label for label in on_sheets if label in questions]
    pile += [label for label in questions if label not in on_sheets]
    return settings, questions, pile


def articles_of_sheets(folder: Path) -> dict[str, list[Element]]:
    """Each student's articles from all.html, or else from the student's own file."""
    found: dict[str, list[Element]] = {}
    for path in (folder / "all.html", *sorted(folder.glob("sheets/*.html"))):
        if path.is_file():
            for label, elements in articles(path.read_text(encoding="utf-8")).items():
                found.setdefault(label, elements)
    return found


def sections(document: str, style: str) -> list[Element]:
    found = re.findall(f'<section class="{style}">.*?</section>', document, re.S)
    return [fromstring(section.replace("<br>", " ")) for section in found]


def articles(document: str) -> dict[str, list[Element]]:
    """The element of each question, by student."""
    found: dict[str, list[Element]] = {}
    for page in sections(document, "page"):
        label = page.findtext(".//h1/bdi", "")
        found.setdefault(label, []).extend(page.iter("article"))
    return found


def same(text: str | None) -> Words:
    """The same text for both languages, because a sheet has only one."""
    return dict.fromkeys(("en", "zh"), (text or "").strip())


def topic_of(title: str | None) -> str:
    for topic, titles in TOPICS.items():
        if title in titles:
            return topic
    raise ValueError(f"no topic has the title {title}")


def options_of(explained: Element) -> list[Option]:
    """The options in the order of their letters. The key lists the right one first."""
    options = []
    for item in sorted(explained.iter("li"), key=lambda item: item.findtext("b", "")):
        is_right = item.get("class") == "right"
        for answer in item.iter("em"):
            options.append(Option(same(answer.text), is_right, reason=same(answer.tail)))
    return options


def logs_of(asked: Element) -> list[Log]:
    indexes = [int(cell.text or "") for cell in asked.iterfind(".//th[@scope='col']")]
    first_column = min(indexes, default=1)
    logs = []
    for label, *cells in asked.iterfind(".//tbody/tr"):
        columns = zip(indexes, cells, strict=False)
        terms = {index: int(cell.text) for index, cell in columns if cell.text}
        first = min(terms, default=first_column)
        logs.append(Log(same(label.text), first, list(terms.values())))
    return logs


def question(explained: Element, asked: Element | None) -> Question:
    """Reads a question from its article in the key (explained), and on the sheet (asked)."""
    title = explained.findall("p[@class='source']/b")[0]
    name = (title.tail or "").strip()
    kind, _, seed = name.rpartition("-")
    options = options_of(explained)

    situation: list[Words] = []
    logs = []
    ask = same("")
    if asked is not None:
        printed = [same(option.text) for option in asked.iterfind("ul/li/span")]
        if printed != [option.text for option in options]:
            raise ValueError("the key belongs to other sheets")
        paragraphs = ["".join(paragraph.itertext()) for paragraph in asked.iterfind("p")]
        *situation, ask = map(same, paragraphs)
        logs = logs_of(asked)

    return Question(
        kind=kind,
        seed=int(seed),
        topic=topic_of(title.text),
        situation=situation,
        logs=logs,
        ask=ask,
        options=options,
        explanation=[same(run.tail) for run in explained.iterfind("p[@class='run']/b")],
        run="",
        setup_actions=0,
    )
