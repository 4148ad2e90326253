# SPDX-License-Identifier: Apache-2.0
"""Reads the dates of Moodle's grading worksheet, which are in the teacher's language."""

import re
from collections.abc import Iterable
from datetime import datetime

from lab.teacher.gradebook.class_list import folded

# English, German, French, Spanish, Italian, Portuguese and Dutch, without accents.
MONTHS = (
    "january januar janner janvier enero gennaio janeiro januari",
    "february februar fevrier febrero febbraio fevereiro februari",
    "march marz mars marzo marco maart",
    "april avril abril aprile",
    "may mai mayo maggio maio mei",
    "june juni juin junio giugno junho",
    "july juli juillet julio luglio julho",
    "august aout agosto augustus",
    "september septembre septiembre settembre setembro",
    "october oktober octobre octubre ottobre outubro",
    "november novembre noviembre novembro",
    "december dezember decembre diciembre dicembre dezembro",
)
TIME = re.compile(r"(\d\d?):(\d\d)(?::\d\d)?")
YEAR_FIRST = re.compile(r"(\d{4}) *[-/年] *(\d\d?) *[-/月] *(\d\d?)")
DAY_AND_YEAR = re.compile(r"\D*(\d\d?)\D+(\d{4})\D*")
MORNING = re.compile(r"\ba\.? ?m\b|上午|午前")
AFTERNOON = re.compile(r"\bp\.? ?m\b|下午|午後")


def date_titles(titles: Iterable[str]) -> tuple[str, str]:
    """The titles "Last modified (submission)" and "Last modified (grade)", in any language. A
    missing title is empty."""
    found = ["", "", *(title for title in titles if re.search("[(（]", title))]
    if found[-1] == "Last modified (submission)":
        return found[-1], ""
    return found[-2], found[-1]


def read_date(cell: str) -> datetime | None:
    """Returns None unless the date is certain. 01/02/2027 is not."""
    text = folded(cell)
    time = TIME.search(text)
    day = _day_in(TIME.sub(" ", text))
    if not time or not day:
        return None

    hour = int(time[1])
    if AFTERNOON.search(text):
        hour = hour % 12 + 12
    elif MORNING.search(text) and hour == 12:
        hour = 0
    try:
        return datetime(*day, hour, int(time[2]))
    except ValueError:
        return None


def _day_in(text: str) -> tuple[int, int, int] | None:
    """The year, the month and the day."""
    if numbers := YEAR_FIRST.search(text):
        return int(numbers[1]), int(numbers[2]), int(numbers[3])

    words = set(re.findall("[a-z]+", text))
    months = [month for month, names in enumerate(MONTHS, 1) if words.intersection(names.split())]
    numbers = DAY_AND_YEAR.fullmatch(text)
    if not numbers or len(months) != 1:
        return None
    return int(numbers[2]), months[0], int(numbers[1])
