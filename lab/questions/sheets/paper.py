# SPDX-License-Identifier: Apache-2.0
"""Sheets and their key, as HTML files for printing."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from lab.questions.question import Question, Words
from lab.questions.sheets.key import LETTERS, MARK, Sheet, right_letter
from lab.questions.sheets.markup import conventions, statement, text

SHORT = 26  # bytes; options up to this length share a line
PER_LEAF = 8  # questions on the two sides of a piece of paper

WORDS = {
    "title": {"en": "Questions about Raft", "zh": "Raft 测验"},
    "how": {"en": "Write one letter in each box.", "zh": "请在每个方框里写一个字母。"},
    "more": {"en": "Answer on the front.", "zh": "请把答案写在正面。"},
    "talk": {"en": "For the talk, question {}:", "zh": "面谈，第 {} 题："},
    "key": {"en": "Key", "zh": "答案"},
    "student": {"en": "Student", "zh": "学生"},
    "points": {"en": "Points", "zh": "得分"},
    "reasons": {
        "en": "The following pages give the reasons for each student.",
        "zh": "后面各页是每个学生的答案解析。",
    },
    "run": {"en": "The run:", "zh": "运行过程："},
}


@dataclass(frozen=True)
class Frame:
    """The parts that all pages share."""

    title: str
    date: str
    lang: str


def sheets(pile: list[Sheet], frame: Frame) -> str:
    """A file with these sheets. Each begins on a new page."""
    title = pile[0].label if len(pile) == 1 else frame.title
    return document(title, (page for sheet in pile for page in pages(sheet, frame)), frame.lang)


def key(pile: list[Sheet], topics: dict[str, Words], settings: str, frame: Frame) -> str:
    """A table of the right letters, then the reasons for each sheet. settings: the command that
    made the sheets."""
    lang = frame.lang
    numbers = "".join(f"<th>{at + 1}</th>" for at in range(len(pile[0].questions)))
    rows = "".join(
        f"<tr><th>{student(sheet)}</th>"
        + "".join(f"<td>{letter}</td>" for letter in sheet.letters)
        + "<td></td></tr>\n"
        for sheet in pile
    )
    versions = ", ".join(
        dict.fromkeys(f"RaftLab {sheet.version}" for sheet in pile if sheet.version)
    )
    overview = f"""<section class="overview">
<header><div>{brand(frame)}<h1>{WORDS["key"][lang]}</h1></div></header>
<p class="rules"><code>{text(settings)}</code> {text(versions)}<br>{WORDS["reasons"][lang]}</p>
<table><thead><tr><th>{WORDS["student"][lang]}</th>{numbers}<th>{WORDS["points"][lang]}</th></tr></thead>
<tbody>{rows}</tbody></table></section>"""
    reasons = (page for sheet in pile for page in key_pages(sheet, topics, frame))
    return document(WORDS["key"][lang], [overview, *reasons], lang)


def document(title: str, sections: Iterable[str], lang: str) -> str:
    style, script = (
        Path(__file__).with_name(name).read_text(encoding="utf-8")
        for name in ("paper.css", "fit.js")
    )
    body = "\n".join(sections)
    return f"""<!doctype html>
<html lang="{lang}"><head><meta charset="utf-8"><title>{text(title)}</title>
<style>{style}</style></head>
<body {MARK}>
{body}
<script>{script}</script></body></html>
"""


def parts(sheet: Sheet) -> list[list[tuple[int, Question]]]:
    """The questions with their numbers, spread evenly over as few pieces of paper as possible."""
    numbered = list(enumerate(sheet.questions, 1))
    count = -(-len(numbered) // PER_LEAF)
    return [
        numbered[at * len(numbered) // count : (at + 1) * len(numbered) // count]
        for at in range(count)
    ]


def pages(sheet: Sheet, frame: Frame) -> Iterable[str]:
    """A front with the boxes and the conventions, and a back, for each piece of paper. A short
    sheet has no back."""
    lang = frame.lang
    has_back = len(sheet.questions) > PER_LEAF // 2
    top = brand(frame, version=sheet.version)
    for part in parts(sheet):
        rules = f'<p class="how">{WORDS["how"][lang]} {conventions([question for _, question in part], lang)}</p>'
        articles = [asked(number, question, lang) for number, question in part]
        half = (len(part) + 1) // 2 if has_back else len(part)
        yield page(
            header(top, sheet, {number: "" for number, _ in part}) + rules, articles[:half], "asked"
        )
        if has_back:
            yield page(
                header(f'<p class="brand">{WORDS["more"][lang]}</p>', sheet, {}),
                articles[half:],
                "asked",
            )


def key_pages(sheet: Sheet, topics: dict[str, Words], frame: Frame) -> Iterable[str]:
    lang = frame.lang
    for at, part in enumerate(parts(sheet)):
        head = header(
            brand(frame, WORDS["key"][lang]),
            sheet,
            {number: right_letter(one) for number, one in part},
        )
        articles = [
            explained(number, question, topics[question.topic], lang) for number, question in part
        ]
        yield page(head + (follow_up(sheet, lang) if at == 0 else ""), articles, "explained")


def follow_up(sheet: Sheet, lang: str) -> str:
    """One "And if ...?" with its answer; if possible, on the rules that make Raft safe."""
    found = [
        (question.topic not in ("votes", "commit"), number, question.follow_up)
        for number, question in enumerate(sheet.questions, 1)
        if question.follow_up
    ]
    if not found:
        return ""
    _, number, chosen = min(found)
    return (
        f'<p class="talk">{WORDS["talk"][lang].format(number)} <b>{text(chosen.ask[lang])}</b> '
        f"{text(chosen.answer[lang])}</p>"
    )


def page(head: str, articles: list[str], style: str) -> str:
    return f'<section class="page">{head}\n<div class="{style}">{"".join(articles)}</div></section>'


def brand(frame: Frame, name: str = "RaftLab", version: str = "") -> str:
    small = f" <small>{text(version)}</small>" if version else ""
    date = f' <bdi class="date">{text(frame.date)}</bdi>' if frame.date else ""
    return f'<p class="brand"><b>{name}{small}</b> <bdi>{text(frame.title)}</bdi>{date}</p>'


def student(sheet: Sheet) -> str:
    """The name and the id. A sheet that was first printed as "Li Wei (2)" keeps that number."""
    is_numbered = re.fullmatch(
        rf"{re.escape(sheet.name)} \((?!{re.escape(sheet.id)}\))\d{{1,2}}\)", sheet.label
    )
    its_id = f' <bdi class="id">{text(sheet.id)}</bdi>' if sheet.id not in ("", sheet.name) else ""
    return f"<bdi>{text(sheet.label if is_numbered else sheet.name)}</bdi>{its_id}"


def header(top: str, sheet: Sheet, letters: dict[int, str]) -> str:
    """The name, and a box for each answer. The key has its boxes in the same place."""
    boxes = "".join(
        f"<div><small>{number}</small><b>{letter}</b></div>" for number, letter in letters.items()
    )
    return f'<header><div>{top}<h1>{student(sheet)}</h1></div><div class="boxes">{boxes}</div></header>'


def asked(number: int, question: Question, lang: str) -> str:
    options = "".join(
        f"<li><b>{LETTERS[at]}</b><span>{text(option.text[lang])}</span></li>"
        for at, option in enumerate(question.options)
    )
    are_short = all(len(option.text[lang].encode()) <= SHORT for option in question.options)
    return (
        f"<article><h2>{number}</h2>{statement(question, lang)}"
        f'<ul class="{"short" if are_short else "long"}">{options}</ul></article>\n'
    )


def explained(number: int, question: Question, topic: Words, lang: str) -> str:
    options = "".join(
        f'<li class="{"right" if option.is_right else "wrong"}"><b>{LETTERS[at]}</b>'
        f"<span><em>{text(option.text[lang])}</em> {text(option.reason[lang])}</span></li>"
        for at, option in sorted(enumerate(question.options), key=lambda one: not one[1].is_right)
    )
    events = " ".join(text(event[lang]) for event in question.explanation)
    run = f'<p class="run"><b>{WORDS["run"][lang]}</b> {events}</p>' if events else ""
    return (
        f'<article><h2>{number}</h2><p class="source"><b>{text(topic[lang])}</b> {text(question.name)}</p>'
        f"<ul>{options}</ul>{run}</article>\n"
    )
