# SPDX-License-Identifier: Apache-2.0
"""Sheets and their key, as HTML files for printing."""

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from lab.questions.question import Question, Words
from lab.questions.sheets.markup import statement, text

LETTERS = "ABCD"
SHORT = 26  # bytes; options up to this length share a line
PER_LEAF = 8  # questions on the two sides of a piece of paper

WORDS = {
    "title": {"en": "Questions about Raft", "zh": "Raft 测验"},
    "how": {"en": "Each question has one right answer. Write its letter into the question's box above.",
            "zh": "每道题只有一个正确答案。请把它的字母写在上方对应题号的方框里。"},
    "more": {"en": "Continued. Write the answers on the front.", "zh": "（续）请把答案写在正面。"},
    "key": {"en": "Key", "zh": "答案"},
    "student": {"en": "Student", "zh": "学生"},
    "points": {"en": "Points", "zh": "得分"},
    "reasons": {"en": "The following pages give the reasons for each student.", "zh": "后面各页是每个学生的答案解析。"},
    "run": {"en": "The run:", "zh": "运行过程："},
}


@dataclass(frozen=True)
class Sheet:
    student: str
    questions: list[Question]


def sheets(pile: list[Sheet], lang: str) -> str:
    """A file with these sheets. Each begins on a new page."""
    title = pile[0].student if len(pile) == 1 else WORDS["title"][lang]
    return document(title, (page for sheet in pile for page in pages(sheet, lang)), lang)


def key(pile: list[Sheet], topics: dict[str, Words], settings: str, lang: str) -> str:
    """A table of the right letters, then the reasons for each sheet. settings: the command that made the sheets."""
    numbers = "".join(f"<th>{at + 1}</th>" for at in range(len(pile[0].questions)))
    rows = "".join(f"<tr><th><bdi>{text(sheet.student)}</bdi></th>"
                   + "".join(f"<td>{right_letter(question)}</td>" for question in sheet.questions)
                   + "<td></td></tr>\n" for sheet in pile)
    overview = f"""<section class="overview">
<header><div>{brand(WORDS["title"][lang])}<h1>{WORDS["key"][lang]}</h1></div></header>
<p class="rules"><code>{text(settings)}</code><br>{WORDS["reasons"][lang]}</p>
<table><thead><tr><th>{WORDS["student"][lang]}</th>{numbers}<th>{WORDS["points"][lang]}</th></tr></thead>
<tbody>{rows}</tbody></table></section>"""
    reasons = (page for sheet in pile for page in key_pages(sheet, topics, lang))
    return document(WORDS["key"][lang], [overview, *reasons], lang)


def document(title: str, sections: Iterable[str], lang: str) -> str:
    style, script = (Path(__file__).with_name(name).read_text(encoding="utf-8") for name in ("paper.css", "fit.js"))
    body = "\n".join(sections)
    return f"""<!doctype html>
<html lang="{lang}"><head><meta charset="utf-8"><title>{text(title)}</title>
<style>{style}</style></head>
<body>
{body}
<script>{script}</script></body></html>
"""


def parts(sheet: Sheet) -> list[list[tuple[int, Question]]]:
    """The questions with their numbers, spread evenly over as few pieces of paper as possible."""
    numbered = list(enumerate(sheet.questions, 1))
    count = -(-len(numbered) // PER_LEAF)
    return [numbered[at * len(numbered) // count:(at + 1) * len(numbered) // count] for at in range(count)]


def pages(sheet: Sheet, lang: str) -> Iterable[str]:
    """A front with the boxes, and a back, for each piece of paper. A short sheet has no back."""
    title, has_back = WORDS["title"][lang], len(sheet.questions) > PER_LEAF // 2
    rules = f'<p class="rules">{WORDS["how"][lang]}</p>'
    for part in parts(sheet):
        articles = [asked(number, question, lang) for number, question in part]
        half = (len(part) + 1) // 2 if has_back else len(part)
        yield page(header(title, sheet.student, {number: "" for number, _ in part}) + rules, articles[:half], "asked")
        if has_back:
            yield page(header(WORDS["more"][lang], sheet.student, {}), articles[half:], "asked")


def key_pages(sheet: Sheet, topics: dict[str, Words], lang: str) -> Iterable[str]:
    for part in parts(sheet):
        head = header(WORDS["key"][lang], sheet.student, {number: right_letter(question) for number, question in part})
        articles = [explained(number, question, topics[question.topic], lang) for number, question in part]
        yield page(head, articles, "explained")


def page(head: str, articles: list[str], style: str) -> str:
    return f'<section class="page">{head}\n<div class="{style}">{"".join(articles)}</div></section>'


def brand(title: str) -> str:
    return f'<p class="brand"><b>RaftLab</b> {title}</p>'


def header(title: str, student: str, letters: dict[int, str]) -> str:
    """The name, and a box for each answer. The key has its boxes in the same place."""
    boxes = "".join(f"<div><small>{number}</small><b>{letter}</b></div>" for number, letter in letters.items())
    return (f"<header><div>{brand(title)}<h1><bdi>{text(student)}</bdi></h1></div>"
            f'<div class="boxes">{boxes}</div></header>')


def asked(number: int, question: Question, lang: str) -> str:
    options = "".join(f"<li><b>{LETTERS[at]}</b><span>{text(option.text[lang])}</span></li>"
                      for at, option in enumerate(question.options))
    are_short = all(len(option.text[lang].encode()) <= SHORT for option in question.options)
    return (f"<article><h2>{number}</h2>{statement(question, lang)}"
            f'<ul class="{"short" if are_short else "long"}">{options}</ul></article>\n')


def explained(number: int, question: Question, topic: Words, lang: str) -> str:
    options = "".join(f'<li class="{"right" if option.is_right else "wrong"}"><b>{LETTERS[at]}</b>'
                      f"<span><em>{text(option.text[lang])}</em> {text(option.reason[lang])}</span></li>"
                      for at, option in sorted(enumerate(question.options), key=lambda one: not one[1].is_right))
    events = " ".join(text(event[lang]) for event in question.explanation)
    run = f'<p class="run"><b>{WORDS["run"][lang]}</b> {events}</p>' if events else ""
    return (f'<article><h2>{number}</h2><p class="source"><b>{text(topic[lang])}</b> {text(question.name)}</p>'
            f"<ul>{options}</ul>{run}</article>\n")


def right_letter(question: Question) -> str:
    return next(LETTERS[at] for at, option in enumerate(question.options) if option.is_right)
