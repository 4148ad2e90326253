# SPDX-License-Identifier: Apache-2.0
"""The HTML of a question, which paper, Moodle and Canvas share.

Canvas removes pictures, so logs are tables."""

import html

from lab.questions.question import Log, Question

INDEX = {"en": "index", "zh": "索引"}

# Moodle and Canvas import no style sheet.
CELL = "padding: 0.05em 0.5em; text-align: center"
ENTRY = f"{CELL}; border: 1px solid"
HEAD = f"{CELL}; font-weight: normal"
LABEL = "padding: 0 0.6em 0 0; text-align: right; font-weight: normal; white-space: nowrap"


def text(words: str) -> str:
    """Plain text as the content of an element."""
    return html.escape(words, quote=False)


def conventions(questions: list[Question], lang: str) -> str:
    """The conventions of these questions, each once."""
    sentences = []
    for question in questions:
        sentences += [convention[lang] for convention in question.conventions]
    return text(" ".join(dict.fromkeys(sentences)))


def statement(question: Question, lang: str) -> str:
    """The logs, the situation and the question, without the conventions and the options."""
    logs = table(question.logs, lang) if question.logs else ""
    situation = "".join(f"<p>{text(paragraph[lang])}</p>" for paragraph in question.situation)
    return f"{logs}{situation}<p><strong>{text(question.ask[lang])}</strong></p>"


def explanation(question: Question, lang: str) -> str:
    """The events that prove the answer."""
    items = "".join(f"<li>{text(event[lang])}</li>" for event in question.explanation)
    return f"<ol>{items}</ol>"


def table(logs: list[Log], lang: str) -> str:
    """A row for each log, in which entries with the same index are in the same column."""
    first = min(log.first for log in logs)
    end = max(log.first + len(log.terms) for log in logs)
    indexes = range(first, end)

    head = "".join(f'<th scope="col" style="{HEAD}">{index}</th>' for index in indexes)
    rows = "".join(table_row(log, indexes, lang) for log in logs)
    return (
        '<table class="logs" style="border-collapse: collapse">'
        f'<thead><tr><th style="{LABEL}">{INDEX[lang]}</th>{head}</tr></thead>'
        f"<tbody>{rows}</tbody></table>"
    )


def table_row(log: Log, indexes: range, lang: str) -> str:
    terms = dict(enumerate(log.terms, log.first))
    cells = ""
    for index in indexes:
        if index in terms:
            cells += f'<td style="{ENTRY}">{terms[index]}</td>'
        else:
            cells += "<td></td>"
    return f'<tr><th scope="row" style="{LABEL}">{text(log.label[lang])}</th>{cells}</tr>'
