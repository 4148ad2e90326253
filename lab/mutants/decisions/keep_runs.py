# SPDX-License-Identifier: Apache-2.0
"""Makes a course's runs.txt, the runs that every check plays first:

    python3 -B -m lab.mutants.decisions.keep_runs COURSE [NAME...]

For each wrong rule of answers/, or for the named ones, it searches much longer than a check does,
beginning with the runs that are kept. It keeps the run with the clearest explanation, under the
name of the first wrong rule that needs it. That takes some seconds for each rule."""

import argparse
import sys

from lab.base.description import read_all
from lab.grader.decisions import check
from lab.grader.decisions.rule_set import KEPT_RUNS, RuleSet
from lab.mutants.decisions.bank import Bank

EFFORT = 10  # times that of a check
HEAD = """\
# The runs that every check plays first, in several orders of the nodes. Each is named after a wrong
# rule whose harm it shows. lab/sim/search/plan.h explains the moves. keep_runs.py writes this file.
"""


def write(rule_set: RuleSet, runs: dict[str, str]) -> None:
    names: dict[str, str] = {}
    for name, plan in runs.items():
        names.setdefault(plan, name)
    lines = [f"{name}\n    {plan}\n" for plan, name in names.items()]
    (rule_set.path / KEPT_RUNS).write_text(HEAD + "".join(lines), encoding="utf-8")


def main(arguments: list[str]) -> int:
    courses = {name: course for name, course in read_all().items() if course.kind == "decisions"}
    parser = argparse.ArgumentParser(description="Makes the kept runs of a course.")
    parser.add_argument("course", choices=courses)
    parser.add_argument("names", nargs="*", metavar="NAME", help="of a wrong rule in answers/")
    parser.add_argument("--effort", type=int, default=EFFORT, help="times that of a check")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_intermixed_args(arguments)

    rule_set = RuleSet(courses[options.course])
    bank = Bank(rule_set)
    wrong = [answer for answer in bank.answers() if answer.is_wrong]
    wrong.sort(key=lambda answer: answer.rule.number)
    for name in set(options.names) - {answer.name for answer in wrong}:
        parser.error(f"answers/ has no wrong rule {name}")

    runs = rule_set.kept_runs()
    missed = 0
    for answer in wrong:
        if options.names and answer.name not in options.names:
            continue
        with bank.checker_of(bank.text_of(answer)) as checker:
            checker.plans = list(runs.values())
            harm = checker.search([answer.rule], options.effort * check.EVENTS, options.seed).harm
        print(f"{answer.name}: {harm.kind if harm else 'NO HARM FOUND'}", flush=True)
        if harm:
            runs[answer.name] = harm.plan
        else:
            missed += 1

    write(rule_set, {answer.name: runs[answer.name] for answer in wrong if answer.name in runs})
    return int(missed > 0)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
