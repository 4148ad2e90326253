# SPDX-License-Identifier: Apache-2.0
"""The reports: the summary at the end of a run, and the list of suites that lack a pass."""

from collections import Counter, defaultdict

from runner.environment import CORES
from runner.history import History, Time
from runner.output import LEFT, Counts
from runner.suite import LOGS, Suite

SLOWEST_SHOWN = 5
SUITES_SHOWN = 3  # for each reason of skips
NEXT_LINE = "\n     "


def some_of(names: list[str]) -> str:
    distinct = sorted(set(names))
    if len(distinct) > SUITES_SHOWN:
        return f"{len(distinct)} suites"
    return "; ".join(distinct)


class Summary:
    def __init__(self) -> None:
        self.total = Counts()
        self.remembered: list[Counts] = []  # a part of the total
        self.times: dict[Suite, Time] = {}  # of the suites that ran
        self.failed: list[str] = []
        self.skipped: dict[str, list[str]] = defaultdict(list)  # by reason: each skip's suite
        self.left: Counter[str] = Counter()  # tests, by the run that has them

    def add(self, suite: Suite, counts: Counts, skip_reasons: list[str]) -> None:
        self.total.add(counts)
        for reason in skip_reasons:
            if left := LEFT.match(reason):
                self.left[left["run"]] += 1
            else:
                self.skipped[reason].append(suite.name)

    def print_slowest(self) -> None:
        cpu_seconds = {suite.name: took.cpu_seconds for suite, took in self.times.items()}
        total = sum(cpu_seconds.values())
        print(f"\nThe slowest suites, in seconds of processor time (all suites: {total:.0f}):")
        for name in sorted(cpu_seconds, key=cpu_seconds.__getitem__, reverse=True)[:SLOWEST_SHOWN]:
            print(f"{cpu_seconds[name]:6.1f} {name}")

    def print_areas(self, listed: list[Suite], history: History, budgets: dict[str, int]) -> None:
        """A listed suite that did not run counts with its last time."""
        print("\nProcessor seconds by area. A time never fails a test:")
        for area in sorted({suite.area for suite in self.times}):
            suites = [suite for suite in listed if suite.area == area]
            times = [self.times.get(suite) or history.time_of(suite) for suite in suites]
            total = round(sum(took.cpu_seconds for took in times if took))
            line = f"{total:6} {area}"
            if area in budgets:
                relation = "OVER its" if total > budgets[area] else "within its"
                line = f"{line:15} {relation} budget of {budgets[area]}"
            if None in times:
                line += f" ({times.count(None)} of its {len(suites)} suites have no time yet)"
            print(line)

    def print_results(self, problems: set[str]) -> None:
        if self.skipped:
            print(f"\nSkipped, because this machine can't run them ({LOGS}/ has their names):")
            for reason, names in sorted(self.skipped.items()):
                print(f"{len(names):6} {reason} [{some_of(names)}]")
        if self.failed:
            print("\nWhat failed:", *self.failed, sep="\n")

        print()
        for problem in sorted(problems):
            print(f"Some results are not remembered: {problem}.")
        if self.left:
            shares = [f"{count} to {run}" for run, count in sorted(self.left.items())]
            print(f"Tests left to other runs: {', '.join(shares)}.")
        if self.remembered:
            passed = sum(counts.passed for counts in self.remembered)
            print(f"Remembered: {passed} passes of {len(self.remembered)} suites.", end=" ")
            print(f"New: {self.total.passed - passed} passes of {len(self.times)} suites.")
        print(self.total, flush=True)


def minutes_of(suites: list[Suite], history: History) -> str:
    """Estimates how long these suites take on this machine; "?" if one has never passed here."""
    exclusive_seconds = 0.0
    shared_seconds = 0.0  # if all cores are always busy
    longest_seconds = 0.0
    for suite in suites:
        took = history.time_of(suite)
        if not took:
            return "?"
        if suite.exclusive:
            exclusive_seconds += took.seconds
        else:
            shared_seconds += took.cpu_seconds / CORES
            longest_seconds = max(longest_seconds, took.seconds)
    return f"{(exclusive_seconds + max(shared_seconds, longest_seconds)) / 60:.0f}"


def print_status(suites: list[Suite], history: History) -> bool:
    """Lists the suites that lack a pass with the current inputs. Returns: whether all have one."""
    passes = {suite: history.pass_of(suite) for suite in suites}
    lacking = [suite for suite in suites if not passes[suite]]
    parts = list(dict.fromkeys(suite.part for suite in suites))
    for part in parts:
        for suite in lacking:
            if suite.part == part:
                print(f"no pass  {part:11} {suite.name}")
    if lacking:
        print()

    print(f"{'part':11} {'suites':>6} {'no pass':>8} {'skipped tests':>14} {'minutes':>8}")
    for part in parts:
        its_suites = [suite for suite in suites if suite.part == part]
        found = [passes[suite] for suite in its_suites]
        skipped = sum(earlier.counts.skipped for earlier in found if earlier)
        minutes = minutes_of(its_suites, history)
        print(f"{part:11} {len(found):6} {found.count(None):8} {skipped:14} {minutes:>8}")

    if lacking:
        print(f"\n{len(lacking)} of {len(suites)} suites lack a pass for this tree.", end=" ")
        print("Run them: make test-all CONTINUE=1 [PART=name]")
    else:
        print(f"\nAll {len(suites)} suites have a pass for this tree.")
    return not lacking
