# SPDX-License-Identifier: Apache-2.0
"""All messages of the grader, in English and Chinese side by side."""

import os
import re

from lab.base.description import TOP, read_all
from lab.base.words import asking, causes, debugging, gradebook, judging, student, teacher, tracing

# A course may have messages of its own.
AREAS = [asking, causes, debugging, gradebook, judging, student, teacher, tracing] + [
    course.module("words")
    for course in read_all().values() if os.path.exists(os.path.join(TOP, course.folder, "words.py"))]
WORDS = {key: texts for area in AREAS for key, texts in area.WORDS.items()}


def read_on(lang, text):
    """"Raft paper, section 5.2 and figure 4" in the language."""
    if lang != "zh":
        return text
    if "; " in text:
        return "；".join(read_on(lang, source) for source in text.split("; "))
    match = re.fullmatch(r"\w+ (?:paper|thesis), sections? (.*?)(?: and figure (\d+)(.*))?", text)
    if not match:
        return text
    sections = match[1].replace(" and ", "、")
    figure = f"和图 {match[2]}{match[3]}" if match[2] else ""
    return re.sub(r" \((.*)\)$", r"（\1）", f"{text.split()[0]} {'博士' * ('thesis' in text)}论文 {sections} 节{figure}")


def say(lang, key, **names):
    """The message with this key in a language ("en" or "zh"), with its {names} filled in."""
    return WORDS[key][1 if lang == "zh" else 0].format(**names)


NUMBERS = (("no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"),
           ("零", "一", "两", "三", "四", "五", "六", "七", "八", "九", "十"))


def number(lang, n):
    """A count as a word up to ten, and in digits above ten."""
    words = NUMBERS[lang == "zh"]
    return words[n] if n < len(words) else (f" {n} " if lang == "zh" else str(n))


def join(lang, names):
    """"A, B and C"."""
    names = list(names)
    if len(names) < 2:
        return "".join(names)
    comma, last = ("、", "和 ") if lang == "zh" else (", ", " and ")
    return comma.join(names[:-1]) + last + names[-1]


def choose_language(wanted=None, environ=None):
    """"zh" or "en": the language that is wanted, or else the language of the locale."""
    environ = os.environ if environ is None else environ
    for value in (wanted, environ.get("LC_ALL"), environ.get("LC_MESSAGES"), environ.get("LANG")):
        if value:
            return "zh" if value.lower().startswith("zh") else "en"
    return "en"
