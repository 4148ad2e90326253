# SPDX-License-Identifier: Apache-2.0
"""The tests of a course's bank: each wrong rule gets a short explanation, and each right rule
passes."""

import functools
import re
from collections.abc import Callable, Iterator, Sequence

from lab.base import suite
from lab.base.layout import width
from lab.grader.decisions.findings import Harm
from lab.mutants.decisions.bank import Answer, Bank
from lab.pages.site.decisions import pictures_testing
from lab.sim.timeline.harm.explanation import LINES_MAX, SENTENCES_MAX


def check_fits(harm: Harm) -> None:
    lines = harm.explanation.lines()
    assert len(harm.explanation.sentences) <= SENTENCES_MAX
    assert len(lines) <= LINES_MAX
    assert max(map(width, lines)) < 80


class BankTests:
    """check_follows asserts that the end of an English explanation follows from its sentences."""

    def __init__(self, bank: Bank, check_follows: Callable[[Harm], None]) -> None:
        self.bank = bank
        self.check_follows = check_follows
        self.kept_runs = bank.rule_set.kept_runs()

    def check_wrong(self, answer: Answer) -> None:
        harm = self.bank.result_for(answer).harm
        assert harm, "no harm was found"
        try:
            check_fits(harm)
            self.check_follows(harm)
            with self.bank.checker_of(self.bank.solution) as fixed:
                pictures_testing.check_harm(harm, fixed)
                pictures_testing.check_replay(harm, fixed)
            assert harm.rule == answer.rule
            # With one report of a failure corrected, the rule may make that report later.
            is_cause = harm.decision.is_cause or harm.decision.is_cause_with_equal
            assert is_cause or harm.kind == "revived"
            assert self.bank.rule_set.words("en")("decides") not in harm.explanation.marked.text
        except AssertionError as error:
            raise AssertionError("\n".join([harm.plan, *harm.explanation.lines()])) from error

    def check_right(self, answer: Answer) -> None:
        result = self.bank.result_for(answer)
        assert not result.harm, "\n".join(result.harm.explanation.lines())
        assert result.passes, result.problem

    def check_chinese(self, answer: Answer) -> None:
        harm = self.bank.result_for(answer, "zh").harm
        assert harm
        check_fits(harm)
        for sentence in harm.explanation.sentences:
            assert not re.search("[a-z]{3}", sentence.text), sentence.text

    def check_kept_runs(self) -> None:
        wrong = {answer.name for answer in self.bank.answers() if answer.is_wrong}
        assert self.kept_runs
        assert set(self.kept_runs) <= wrong

    def tests(self, sample: Sequence[str]) -> Iterator[suite.FunctionTest]:
        """sample: the names of the answers that `make test-ci` tries."""
        yield suite.FunctionTest("each kept run is named after a wrong rule", self.check_kept_runs)
        for answer in self.bank.answers():
            checks = {answer.name: self.check_wrong if answer.is_wrong else self.check_right}
            if answer.is_wrong and answer.name in self.kept_runs:
                checks[f"{answer.name} in Chinese"] = self.check_chinese
            for name, function in checks.items():
                if name in sample or not suite.GATE:
                    yield suite.FunctionTest(name, functools.partial(function, answer))
