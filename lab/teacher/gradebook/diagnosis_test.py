# SPDX-License-Identifier: Apache-2.0
# make test-all
"""Simulated students take 300 real sheets. The tests print the figures of teaching.md."""

import functools
import random
import re
import unittest
from collections import Counter
from itertools import chain, islice

from lab.base import suite
from lab.questions.compute import KINDS, TOPICS, make
from lab.questions.compute.proof import MISTAKES
from lab.questions.sheets import draw, key
from lab.teacher.gradebook.diagnosis import diagnose

STUDENTS = 300
CLASS_SIZE = 30
QUESTIONS = 8
PASS_MARK = 6
SLIP_RATE = 0.1
ALL_TOPICS = " ".join(TOPICS)


@functools.cache
def pile(topics):
    kinds = {topic: [kind for kind in KINDS if KINDS[kind] == topic] for topic in topics.split()}
    wanted = [draw.sheet(kinds, QUESTIONS, 2027, f"Student {n}") for n in range(STUDENTS)]
    questions = iter(make(list(chain.from_iterable(wanted))))
    return [list(islice(questions, QUESTIONS)) for _ in wanted]


def numbers(text):
    return [int(number) for number in re.findall(r"\d+", text)]


def shape(text):
    """The text without its numbers, except those of events."""
    return re.sub(r"(?<!\()\d+", "", text)


def cues(question):
    """For each option, from coarse to fine: its form, the forms of all, and the exact texts."""
    texts = [option.text["en"] for option in question.options]
    split = [re.split("; |, then ", text) for text in texts]
    forms = []
    for parts in split:
        form = [shape(question.ask["en"])]
        for at, part in enumerate(parts):
            lower = {other[at] for other in split if numbers(other[at]) < numbers(part)}
            form += [shape(part), len(lower)]
        forms.append(repr(form))
    return [[form, (form, *sorted(forms)), (form, *sorted(texts))] for form in forms]


class Guesser:
    """Learns from keys how right options look. It reads no situation."""

    def __init__(self, sheets):
        self.seen = Counter()
        self.won = Counter()
        for question in chain.from_iterable(sheets):
            for option, its_cues in zip(question.options, cues(question), strict=True):
                self.seen.update(its_cues)
                if option.is_right:
                    self.won.update(its_cues)

    def rate(self, its_cues):
        """Each cue refines the estimate of the coarser one."""
        rate = 0.25
        for cue in its_cues:
            rate = (self.won[cue] + 4 * rate) / (self.seen[cue] + 4)
        return rate

    def is_right(self, question):
        rates = [self.rate(one) for one in cues(question)]
        return question.options[rates.index(max(rates))].is_right


def guessed_points(sheets):
    points = []
    for studied, taken in ((sheets[::2], sheets[1::2]), (sheets[1::2], sheets[::2])):
        guesser = Guesser(studied)
        points += [sum(map(guesser.is_right, sheet)) for sheet in taken]
    return points


def letter(question, mistake, rng):
    offered = key.options(question)
    if rng.random() < SLIP_RATE:
        return rng.choice(list(offered))
    misled = [one for one, option in offered.items() if mistake in option.mistakes]
    return rng.choice(misled or key.right_letter(question))


def findings(sheets, rng):
    """Each student of a class has a common misconception. Yields it, and those that are found."""
    common = list(chain.from_iterable(draw.COMMON.values()))
    held = {}
    typed = []
    for number, questions in enumerate(sheets):
        sheet = key.Sheet(str(number), "", "", "", questions)
        held[sheet.label] = rng.choice(common)
        typed.append((sheet, "".join(letter(one, held[sheet.label], rng) for one in questions)))
    for label, diagnosis in diagnose(typed, "en").items():
        yield MISTAKES[held[label]]["en"], [one.misconception for one in diagnosis.findings]


class Students(unittest.TestCase):
    def check_guesser(self, topics, most_points, most_passes):
        points = guessed_points(pile(topics))
        average = sum(points) / len(points)
        passes = sum(one >= PASS_MARK for one in points) / len(points)
        print(f"{suite.INDENT}{topics}: {average:.1f} points, and {passes:.0%} pass")
        self.assertLessEqual(average, most_points)
        self.assertLessEqual(passes, most_passes)

    def test_a_guesser_fails_the_default_sheets(self):
        self.check_guesser(ALL_TOPICS, 3.6, 0.10)

    def test_a_guesser_fails_the_sheets_of_a_term(self):
        self.check_guesser("votes terms matching commit safety", 4.0, 0.15)
        self.check_guesser("restarts reads members", 4.0, 0.15)

    def test_common_misconceptions_are_found(self):
        rng = random.Random(1)
        results = []
        for _ in range(100):
            results += findings(rng.sample(pile(ALL_TOPICS), CLASS_SIZE), rng)
        with_finding = sum(bool(found) for _, found in results) / len(results)
        with_right_one = sum(held in found for held, found in results) / len(results)
        print(f"{suite.INDENT}a finding: {with_finding:.0%}, the right one: {with_right_one:.0%}")
        self.assertGreaterEqual(with_finding, 0.90)
        self.assertGreaterEqual(with_right_one, 0.75)


if __name__ == "__main__":
    suite.main()
