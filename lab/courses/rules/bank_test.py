# SPDX-License-Identifier: Apache-2.0
# make test-ci
"""Each wrong rule of answers/ gets a short explanation whose end follows from its sentences, and
each right rule passes. `make test-ci` tries a sample."""

import functools
import re

from lab.base import suite
from lab.base.layout import width
from lab.courses.rules import bank, check
from lab.courses.rules.messages import words_in
from lab.courses.rules.reader_testing import Reader
from lab.timeline.harm.explanation import LINES_MAX
from lab.timeline.harm.history import History, names_of

SAMPLE = ("commit-any-term", "delete-always", "majority-all", "save-not-vote", "majority-half")
nodes = functools.cache(bank.base)


def result_for(answer, lang="en"):
    with bank.checker_of(bank.solution_with(answer), nodes(), lang) as checker:
        return checker.check(answer.rule)


def check_follows(harm):
    *sentences, ending = [sentence.text for sentence in harm.explanation.sentences]
    reader = Reader(sentences)
    for node, state in History(harm.run).as_last_seen(len(harm.run["events"]) - 1).items():
        assert reader.logs[node] == set(names_of(state.log)), f"the log of node {node}"

    if lost := re.match(r"So write (\w) was confirmed, .* the leader, node (\d)", ending):
        leader = int(lost[2])
        assert lost[1] in reader.confirmed - reader.logs[leader]
        assert max(reader.terms_won[leader]) == max(map(max, reader.terms_won.values()))
    elif both := re.match(r"So nodes (\d) and (\d) both lead term (\d+)", ending):
        assert all(reader.terms_won[int(node)][-1] == int(both[3]) for node in both.group(1, 2))
    elif harm.kind == "diverged":
        for node, name in re.findall(r"node (\d) has applied (\w)", ending):
            assert name in reader.applied[int(node)]
    else:
        assert harm.kind in ("panic", "no-leader", "no-commit", "lagging"), ending


def check_fits(harm):
    lines = harm.explanation.lines()
    assert len(harm.explanation.sentences) <= 6
    assert len(lines) <= LINES_MAX
    assert max(map(width, lines)) < 80


def check_wrong(answer):
    harm = result_for(answer).harm
    assert harm, "no harm was found"
    try:
        check_fits(harm)
        check_follows(harm)
        assert harm.rule == answer.rule
        assert harm.decision.is_cause or harm.decision.is_cause_with_equal
        assert words_in("en")("decides") not in harm.explanation.marked.text
    except AssertionError as error:
        raise AssertionError("\n".join([harm.plan, *harm.explanation.lines()])) from error


def check_right(answer):
    result = result_for(answer)
    assert result.passes, result.problem or "\n".join(result.harm.explanation.lines())


def check_chinese(answer):
    harm = result_for(answer, "zh").harm
    check_fits(harm)
    for sentence in harm.explanation.sentences:
        assert not re.search("[a-z]{3}", sentence.text), sentence.text


def test_each_kept_run_is_named_after_a_wrong_rule():
    wrong = {answer.name for answer in bank.answers() if answer.is_wrong}
    assert check.kept_runs()
    assert set(check.kept_runs()) <= wrong


def tests():
    for answer in bank.answers():
        checks = {answer.name: check_wrong if answer.is_wrong else check_right}
        if answer.is_wrong and answer.name in check.kept_runs():
            checks[f"{answer.name} in Chinese"] = check_chinese
        for name, function in checks.items():
            if name in SAMPLE or not suite.GATE:
                yield suite.FunctionTest(name, functools.partial(function, answer))


if __name__ == "__main__":
    suite.main(tests())
