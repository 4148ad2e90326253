# SPDX-License-Identifier: Apache-2.0
"""Infers each student's misconceptions from the letters on a sheet.

A wrong option often fits several misconceptions, and may also be a slip or a guess. So each student
gets the most probable explanation of all their answers, by Bayes' rule. An explanation is a set of
misconceptions, which may be empty. The prior probability of a misconception is its frequency among
the classmates, which is estimated by iteration (expectation maximisation).

A misconception is known by its text, because several wrong versions may share one."""

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import chain, combinations
from math import prod

from lab.questions.compute.proof import MISTAKES
from lab.questions.question import Option
from lab.questions.sheets.draw import COMMON
from lab.questions.sheets.key import Sheet, options, right_letter

# How often a student chooses an option at random, and the assumed share of such students.
GUESS_RATES = {0.04: 0.6, 0.25: 0.3, 1.0: 0.1}
# The assumed frequencies of a misconception in COMMON, and of any other.
COMMON_FREQUENCY = 0.1
RARE_FREQUENCY = 0.01
ASSUMED_STUDENTS = 20  # these frequencies weigh as much as so many classmates
ITERATIONS = 12
MOST_CANDIDATES = 10  # misconceptions that are considered for one student
MOST_HELD = 4  # misconceptions in one explanation
LIKELY = 0.8  # a finding with a lower probability is only a suspicion

Explanation = tuple[str, ...]
Probabilities = dict[str, float]  # by misconception


@dataclass(frozen=True)
class Answer:
    number: int  # of the question on the sheet
    typed: str
    right: str
    option_count: int
    predicted: dict[str, set[str]]  # the wrong letters to which each misconception leads

    def fits(self, misconception: str) -> bool:
        return self.typed in self.predicted.get(misconception, ())

    def probability(self, explanation: Explanation, guess_rate: float) -> float:
        """The probability that such a student gives this answer."""
        wrong = set(chain.from_iterable(self.predicted.get(one, ()) for one in explanation))
        expected = wrong or {self.right}
        by_chance = guess_rate / self.option_count
        if self.typed not in expected:
            return by_chance
        return by_chance + (1 - guess_rate) / len(expected)


@dataclass(frozen=True)
class Finding:
    misconception: str
    questions: list[int]  # the numbers of the wrong answers that it explains
    is_likely: bool


@dataclass(frozen=True)
class Diagnosis:
    """Invariant: each wrong answer is in exactly one finding, or else in `unexplained`."""

    findings: list[Finding]
    unexplained: list[int]
    tested: set[str]  # the misconceptions that the answered questions could show


def misconceptions_of(option: Option, is_old: bool, lang: str) -> list[str]:
    """is_old: the stored sheet names no mistakes, so its options count by their reasons."""
    if option.is_right:
        return []
    if is_old:
        return [option.reason[lang]]
    return [MISTAKES.get(name, option.reason)[lang] for name in option.mistakes]


def answers_on(sheet: Sheet, letters: str, lang: str) -> list[Answer]:
    """A question without an answer is no evidence, and is left out."""
    all_options = chain.from_iterable(question.options for question in sheet.questions)
    is_old = not any(option.mistakes for option in all_options)
    answers = []
    for number, (question, typed) in enumerate(zip(sheet.questions, letters, strict=True), 1):
        offered = options(question)
        if typed not in offered:
            continue
        predicted = defaultdict(set)
        for letter, option in offered.items():
            for misconception in misconceptions_of(option, is_old, lang):
                predicted[misconception].add(letter)
        answers.append(Answer(number, typed, right_letter(question), len(offered), dict(predicted)))
    return answers


class Evidence:
    """One student's answers, and the probabilities of their explanations."""

    def __init__(self, answers: list[Answer], assumed: Probabilities) -> None:
        self.answers = answers
        self.tested = Counter(chain.from_iterable(answer.predicted for answer in answers))
        self.candidates = self.find_candidates(assumed)
        self.likelihoods: dict[Explanation, float] = {}
        for size in range(MOST_HELD + 1):
            for explanation in combinations(self.candidates, size):
                self.likelihoods[explanation] = self.likelihood(explanation)

        self.best: Explanation = ()
        self.held: Probabilities = dict.fromkeys(self.candidates, 0.0)

    def find_candidates(self, assumed: Probabilities) -> list[str]:
        """The misconceptions that fit a wrong answer, the best fit first."""
        ranks = {}
        for misconception, times in self.tested.items():
            hits = sum(answer.fits(misconception) for answer in self.answers)
            misses = times - hits
            if hits:
                ranks[misconception] = (misses - hits, -assumed[misconception])
        return sorted(ranks, key=lambda one: ranks[one])[:MOST_CANDIDATES]

    def likelihood(self, explanation: Explanation) -> float:
        total = 0.0
        for rate, share in GUESS_RATES.items():
            total += share * prod(answer.probability(explanation, rate) for answer in self.answers)
        return total

    def update(self, priors: Probabilities) -> None:
        odds = {one: prior / (1 - prior) for one, prior in priors.items()}
        weights = {}
        for explanation, likelihood in self.likelihoods.items():
            weights[explanation] = likelihood * prod(odds[one] for one in explanation)

        total = sum(weights.values())
        self.best = max(weights, key=lambda explanation: weights[explanation])
        self.held = dict.fromkeys(self.candidates, 0.0)
        for explanation, weight in weights.items():
            for misconception in explanation:
                self.held[misconception] += weight / total

    def diagnosis(self) -> Diagnosis:
        wrong = [answer for answer in self.answers if answer.typed != answer.right]
        findings = []
        for misconception in sorted(self.best, key=lambda one: -self.held[one]):
            numbers = [answer.number for answer in wrong if answer.fits(misconception)]
            wrong = [answer for answer in wrong if answer.number not in numbers]
            if numbers:
                is_likely = self.held[misconception] >= LIKELY
                findings.append(Finding(misconception, numbers, is_likely))
        return Diagnosis(findings, [answer.number for answer in wrong], set(self.tested))


def assumed_frequencies() -> Probabilities:
    """In both languages, because an old sheet has only the one in which it was printed."""
    assumed: Probabilities = defaultdict(lambda: RARE_FREQUENCY)
    for name in chain.from_iterable(COMMON.values()):
        for text in MISTAKES[name].values():
            assumed[text] = COMMON_FREQUENCY
    return assumed


def update_all(students: list[Evidence], assumed: Probabilities) -> None:
    """A student's own answers stay out of their prior, or they would count twice."""
    tested = Counter(chain.from_iterable(student.tested for student in students))
    holders: dict[str, float] = defaultdict(float)
    for student in students:
        for misconception, probability in student.held.items():
            holders[misconception] += probability

    for student in students:
        priors = {}
        for misconception, own in student.held.items():
            other_holders = holders[misconception] - own + assumed[misconception] * ASSUMED_STUDENTS
            others = tested[misconception] - 1 + ASSUMED_STUDENTS
            priors[misconception] = other_holders / others
        student.update(priors)


def diagnose(typed: Sequence[tuple[Sheet, str]], lang: str) -> dict[str, Diagnosis]:
    """The diagnosis of each sheet, by its label. typed: the class's sheets with their letters."""
    assumed = assumed_frequencies()
    students = {}
    for sheet, letters in typed:
        students[sheet.label] = Evidence(answers_on(sheet, letters, lang), assumed)
    for _ in range(ITERATIONS):
        update_all(list(students.values()), assumed)
    return {label: student.diagnosis() for label, student in students.items()}
