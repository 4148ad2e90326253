# SPDX-License-Identifier: Apache-2.0
"""Reads the questions from the HTML of a folder that has no key.json, because an earlier release
wrote it. That markup no longer changes."""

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
    """The settings, the questions by student in the order of the class list, and the students in
    the order of the pile. If a student's sheet was deleted, the questions have only their
    options."""
    key = (folder / "key.html").read_text(encoding="utf-8")
    overview = sections(key, "overview")[0]
    settings = dict(word.split("=") for word in shlex.split(overview.findtext(".//code", ""))[2:])
    settings["RAFTLAB_LANG"] = "zh" if '<html lang="zh">' in key else "en"
    asked: dict[str, list[Element]] = {}
    for path in (folder / "all.html", *sorted(folder.glob("sheets/*.html"))):
        if path.is_file():
            asked |= {
                label: some
                for label, some in articles(path.read_text(encoding="utf-8")).items()
                if label not in asked
            }
    questions = {
        label: [
            question(one, asked[label][at] if label in asked else None)
            for at, one in enumerate(some)
        ]
        for label, some in articles(key).items()
    }
    if len(questions) != len(overview.findall(".//tbody/tr")) or any(
        len(some) != int(settings["N"]) for some in questions.values()
    ):
        raise ValueError("pages are missing")
    return settings, questions, [label for label in asked | questions if label in questions]


def sections(document: str, style: str) -> list[Element]:
    return [
        fromstring(one.replace("<br>", " "))
        for one in re.findall(f'<section class="{style}">.*?</section>', document, re.S)
    ]


def articles(document: str) -> dict[str, list[Element]]:
    """The element of each question, by student."""
    found: dict[str, list[Element]] = {}
    for page in sections(document, "page"):
        found.setdefault(page.findtext(".//h1/bdi", ""), []).extend(page.iter("article"))
    return found


def same(text: str | None) -> Words:
    """A sheet has only one language."""
    return dict.fromkeys(("en", "zh"), (text or "").strip())


def question(explained: Element, asked: Element | None) -> Question:
    """explained: from the key. asked: from the sheet."""
    title = explained.findall("p[@class='source']/b")[0]
    kind, _, seed = (title.tail or "").strip().rpartition("-")
    topic = [topic for topic, titles in TOPICS.items() if title.text in titles][0]
    options = [
        Option(same(chosen.text), item.get("class") == "right", same(chosen.tail))
        for item in sorted(explained.iter("li"), key=lambda item: item.findtext("b", ""))
        for chosen in item.iter("em")
    ]
    events = [same(run.tail) for run in explained.iterfind("p[@class='run']/b")]
    if asked is None:
        return Question(kind, int(seed), topic, [], [], same(""), options, events, "", 0)
    if [same(one.text) for one in asked.iterfind("ul/li/span")] != [
        option.text for option in options
    ]:
        raise ValueError("the key belongs to other sheets")
    *situation, ask = (same("".join(paragraph.itertext())) for paragraph in asked.iterfind("p"))
    indexes = [int(cell.text or "") for cell in asked.iterfind(".//th[@scope='col']")]
    logs = []
    for label, *cells in asked.iterfind(".//tbody/tr"):
        terms = {index: int(cell.text) for index, cell in zip(indexes, cells) if cell.text}
        logs.append(Log(same(label.text), min(terms or indexes or [1]), list(terms.values())))
    return Question(kind, int(seed), topic, situation, logs, ask, options, events, "", 0)
