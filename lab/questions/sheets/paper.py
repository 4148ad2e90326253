# SPDX-License-Identifier: Apache-2.0
"""Sheets and their key, as HTML files for printing."""

import math
import re
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path

from lab.questions.question import Option, Question, Words
from lab.questions.sheets.key import MARK, Sheet, options, right_letter
from lab.questions.sheets.markup import conventions, statement, text

HERE = Path(__file__).parent
SAFETY_TOPICS = ("votes", "commit")  # their rules make Raft safe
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
    sections: list[str] = []
    for sheet in pile:
        sections += pages(sheet, frame)
    return document(title, sections, frame.lang)


def key(pile: list[Sheet], topics: dict[str, Words], settings: str, frame: Frame) -> str:
    """A table of the right letters, then the reasons for each sheet.

    settings: the command that made the sheets."""
    sections = [overview(pile, settings, frame)]
    for sheet in pile:
        sections += key_pages(sheet, topics, frame)
    return document(WORDS["key"][frame.lang], sections, frame.lang)


def overview(pile: list[Sheet], settings: str, frame: Frame) -> str:
    words = {name: translations[frame.lang] for name, translations in WORDS.items()}
    count = len(pile[0].questions)
    numbers = "".join(f"<th>{number}</th>" for number in range(1, count + 1))
    rows = "".join(overview_row(sheet) for sheet in pile)
    made_by = [f"RaftLab {sheet.version}" for sheet in pile if sheet.version]
    versions = ", ".join(dict.fromkeys(made_by))
    return f"""<section class="overview">
<header><div>{brand(frame)}<h1>{words["key"]}</h1></div></header>
<p class="rules"><code>{text(settings)}</code> {text(versions)}<br>{words["reasons"]}</p>
<table><thead><tr><th>{words["student"]}</th>{numbers}<th>{words["points"]}</th></tr></thead>
<tbody>{rows}</tbody></table></section>"""


def overview_row(sheet: Sheet) -> str:
    letters = "".join(f"<td>{letter}</td>" for letter in sheet.letters)
    return f"<tr><th>{student(sheet)}</th>{letters}<td></td></tr>\n"


def document(title: str, sections: Iterable[str], lang: str) -> str:
    style = (HERE / "paper.css").read_text(encoding="utf-8")
    script = (HERE / "fit.js").read_text(encoding="utf-8")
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
    count = math.ceil(len(numbered) / PER_LEAF)
    starts = [leaf * len(numbered) // count for leaf in range(count)]
    return [numbered[start:end] for start, end in pairwise([*starts, len(numbered)])]


def pages(sheet: Sheet, frame: Frame) -> Iterable[str]:
    """The pages of a sheet. The front of each piece of paper has the boxes and the conventions."""
    lang = frame.lang
    has_back = len(sheet.questions) > PER_LEAF // 2
    top = brand(frame, version=sheet.version)
    back_head = header(f'<p class="brand">{WORDS["more"][lang]}</p>', sheet, {})

    for part in parts(sheet):
        empty_boxes = {number: "" for number, _ in part}
        rules = conventions([question for _, question in part], lang)
        head = header(top, sheet, empty_boxes)
        head += f'<p class="how">{WORDS["how"][lang]} {rules}</p>'
        articles = [asked(number, question, lang) for number, question in part]
        if has_back:
            half = math.ceil(len(articles) / 2)
            yield page(head, articles[:half], "asked")
            yield page(back_head, articles[half:], "asked")
        else:
            yield page(head, articles, "asked")


def key_pages(sheet: Sheet, topics: dict[str, Words], frame: Frame) -> Iterable[str]:
    lang = frame.lang
    top = brand(frame, WORDS["key"][lang])
    for at, part in enumerate(parts(sheet)):
        letters = {number: right_letter(question) for number, question in part}
        head = header(top, sheet, letters)
        if at == 0:
            head += follow_up(sheet, lang)
        articles = [explained(number, one, topics[one.topic], lang) for number, one in part]
        yield page(head, articles, "explained")


def follow_up(sheet: Sheet, lang: str) -> str:
    """One "And if ...?" with its answer; if possible, on one of SAFETY_TOPICS."""
    numbered = list(enumerate(sheet.questions, 1))
    preferred = [(number, one) for number, one in numbered if one.topic in SAFETY_TOPICS]
    for number, question in preferred + numbered:
        if question.follow_up:
            label = WORDS["talk"][lang].format(number)
            ask = text(question.follow_up.ask[lang])
            answer = text(question.follow_up.answer[lang])
            return f'<p class="talk">{label} <b>{ask}</b> {answer}</p>'
    return ""


def page(head: str, articles: list[str], style: str) -> str:
    body = "".join(articles)
    return f'<section class="page">{head}\n<div class="{style}">{body}</div></section>'


def brand(frame: Frame, name: str = "RaftLab", version: str = "") -> str:
    small = f" <small>{text(version)}</small>" if version else ""
    date = f' <bdi class="date">{text(frame.date)}</bdi>' if frame.date else ""
    return f'<p class="brand"><b>{name}{small}</b> <bdi>{text(frame.title)}</bdi>{date}</p>'


def student(sheet: Sheet) -> str:
    """The name and the id. A sheet that was first printed as "Li Wei (2)" keeps that number."""
    suffix = re.fullmatch(re.escape(sheet.name) + r" \((\d{1,2})\)", sheet.label)
    is_numbered = suffix is not None and suffix[1] != sheet.id
    name = sheet.label if is_numbered else sheet.name

    shown = f"<bdi>{text(name)}</bdi>"
    if sheet.id and sheet.id != sheet.name:
        shown += f' <bdi class="id">{text(sheet.id)}</bdi>'
    return shown


def header(top: str, sheet: Sheet, letters: dict[int, str]) -> str:
    """The name, and a box for each answer. The key has its boxes in the same place."""
    boxes = "".join(
        f"<div><small>{number}</small><b>{letter}</b></div>" for number, letter in letters.items()
    )
    name = student(sheet)
    return f'<header><div>{top}<h1>{name}</h1></div><div class="boxes">{boxes}</div></header>'


def asked(number: int, question: Question, lang: str) -> str:
    """A question as the sheet shows it."""
    items = "".join(
        f"<li><b>{letter}</b><span>{text(option.text[lang])}</span></li>"
        for letter, option in options(question).items()
    )
    are_short = all(len(option.text[lang].encode()) <= SHORT for option in question.options)
    style = "short" if are_short else "long"
    body = statement(question, lang)
    return f'<article><h2>{number}</h2>{body}<ul class="{style}">{items}</ul></article>\n'


def explained_option(letter: str, option: Option, lang: str) -> str:
    style = "right" if option.is_right else "wrong"
    answer = text(option.text[lang])
    reason = text(option.reason[lang])
    return f'<li class="{style}"><b>{letter}</b><span><em>{answer}</em> {reason}</span></li>'


def explained(number: int, question: Question, topic: Words, lang: str) -> str:
    """A question as the key shows it, with the right option first."""
    by_letter = options(question)
    right = right_letter(question)
    wrong = [letter for letter in by_letter if letter != right]
    items = "".join(explained_option(letter, by_letter[letter], lang) for letter in [right, *wrong])

    source = f'<p class="source"><b>{text(topic[lang])}</b> {text(question.name)}</p>'
    events = " ".join(text(event[lang]) for event in question.explanation)
    run = f'<p class="run"><b>{WORDS["run"][lang]}</b> {events}</p>' if events else ""
    return f"<article><h2>{number}</h2>{source}<ul>{items}</ul>{run}</article>\n"
