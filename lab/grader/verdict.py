# SPDX-License-Identifier: Apache-2.0
"""The grader's findings about one raft.c. judge.py makes these values, and all reports (terminal, JSON, JUnit,
Gradescope, CSV) are made from them."""

from collections.abc import Collection
from dataclasses import dataclass, field, replace

from lab.grader.steps import FIRST, required

# The verdicts on a step.
PASSED = "passed"
FAILED = "failed"
EMPTY = "not-filled"
COMPILE_ERROR = "compile-error"
NOT_JUDGED = "not-judged"  # its text was not found, or is not allowed in a blank
TAMPERED = "tampered"  # it attacks the grader, with no innocent explanation

# The verdicts on a whole file, the most serious first. One step is enough to decide.
GRAVITY = ((TAMPERED, "tampered"), (NOT_JUDGED, "not-judged"), (COMPILE_ERROR, "compile-error"), (FAILED, "fail"),
           (EMPTY, "not-filled"))


class Placed(str):
    """A message "file:line: text" that keeps its parts. Line 0 means the whole file."""

    file: str
    line: int
    text: str

    @classmethod
    def at(cls, file: str, line: int, text: str) -> "Placed":
        message = cls(f"{file}:{line}: {text}" if line else f"{file}: {text}")
        message.file = file
        message.line = line
        message.text = text
        return message


@dataclass
class Failure:
    """One test that did not pass, in words for the student. Texts that do not apply
    are empty. Places are "file:line"; those in raft/raft.c are lines of the file that
    was judged."""

    test: str  # "e5_vote_is_granted_to_who_asked"
    result: str  # fail, timeout, crash, panic, exit, forbidden or memory
    place: str = ""  # where in raft/raft.c the test ended, if it ended there
    expectation: str = ""  # where in the test the failed expectation stands
    about: str = ""  # what happens in the test
    expected: str = ""
    seen: str = ""
    event: str = ""  # the first event after which the run departs from the reference
    reference: str = ""  # what the reference does then
    yours: str = ""  # what the judged file does then
    think: str = ""  # a question
    printed: str = ""  # what the judged file printed up to then; "\0" is where much was left out
    values: tuple = ()  # the notes of program.VALUES
    compared: tuple = ()  # of EXPECT_EQ: the expression, its expected value, and its value
    happened: str = ""  # `seen` without its place
    types: str = ""  # of a run with large numbers: the advice on C's types, with which `about` begins


@dataclass
class StepVerdict:
    """The verdict on one step. If some steps fail only together, a failure concerns all of them, in the order of the
    table."""

    id: str
    status: str
    failures: list = field(default_factory=list)  # of Failure, the most telling first
    tests: int = 0  # how many tests were run
    reason: str = ""  # in one line, if no test gave the verdict
    diagnostics: str = ""  # what the compiler says, for compile-error
    explanation: str = ""  # the lines in which the check at home explains the first failure
    proof: str = ""  # in one line: the substitution that shows whose fault it is
    together: tuple = ()  # ids of the steps that fail only together with this one
    prints: object = None  # of one that passed, a program.Result in which it prints
    trace: object = None  # of one that failed, if it was asked for: line_trace.describe()
    cause: object = None  # of one that failed by a mistake in C: a causes.code.Cause
    is_out_of_time: bool = False  # its tests exceeded --timeout
    points: int | None = None  # of a step that can earn some of its points; None: all or nothing
    warning: str = ""  # in one line: a departure that costs no points
    harm: str = ""  # of the first step that failed, for its feedback: the title and the sentences of a harm.Harm
    penalty: str = ""  # in one line: the test for which this step loses further points


@dataclass
class Verdict:
    """The verdict on a file: its steps by id, in the order of the table."""

    file: str
    table: list  # of steps.Step
    steps: dict = field(default_factory=dict)  # id -> StepVerdict
    outside: list = field(default_factory=list)  # what was changed outside the blanks, in lines for people
    outside_failure: object = None  # a Failure that stays with the reference in all blanks
    outside_counts: bool = True  # False: that is about code which is not graded
    other_version: bool = False  # the tree's own file comes from another version of the lab
    seconds: float = 0.0
    unjudged: str = ""  # why no step was judged: what was handed in instead, and what to do about it
    course: str = FIRST
    named: list = field(default_factory=list)  # of program.Result: the tests that this course knows by name
    untried: dict = field(default_factory=dict)  # by part: how many of them can't run until an endless loop is fixed
    is_exhausted: bool = False  # the points may be too low: see exhaustion.py
    borrowed: str = ""  # for the teacher: why the points may be for given code
    other_version_compiles: bool = True
    changed_outside: list = field(default_factory=list)  # the numbers of changed lines outside the blanks

    @property
    def excused(self) -> list:
        """The optional steps of the table that have not passed, and that hold back nothing. Code that does not compile
        breaks the whole file, so it is never excused."""
        must_pass = {step.id for step in required(self.table)}
        optional = [step for step in self.table if step.id in self.steps and step.id not in must_pass]
        return [step for step in optional if self.steps[step.id].status in (EMPTY, FAILED, NOT_JUDGED)]

    def _counted(self) -> list[StepVerdict]:
        excused = {step.id for step in self.excused}
        return [s for s in self.steps.values() if s.id not in excused]

    def of_steps(self, ids: Collection[str]) -> "Verdict":
        """The verdict on only these steps."""
        table = [step for step in self.table if step.id in ids]
        return replace(self, table=table, steps={step.id: self.steps[step.id] for step in table})

    def without_excuses(self) -> "Verdict":
        """The verdict if all steps were required, for the checks of a course's tests."""
        return replace(self, table=[replace(step, points=step.points or 1) for step in self.table])

    @property
    def verdict(self):
        """pass, or a word of GRAVITY."""
        if self.unjudged:  # it may have no steps, if its course is unknown
            return "not-judged"
        statuses = {s.status for s in self._counted()}
        for status, word in GRAVITY:
            if status in statuses:
                return word
        return "fail" if self.outside_failure and self.outside_counts else "pass"

    @property
    def blamed(self):
        """The wrong steps, in the order in which the student should fix them. Empty steps are listed only if no step is
        wrong, and excused steps never. The list is empty if there was no raft.c."""
        if self.unjudged:
            return []
        at_fault = [s for s in self._counted() if s.status not in (PASSED, EMPTY)]
        return at_fault or [s for s in self._counted() if s.status == EMPTY]

    @property
    def most(self):
        """The points of a file in which all steps pass."""
        return sum(step.points for step in self.table)

    @property
    def points(self):
        return sum(map(self.points_of, self.table))

    @property
    def penalty(self):
        """The line about the penalty; "" if no step pays one."""
        return " ".join(found.penalty for found in self.steps.values() if found.penalty)

    def points_of(self, step):
        """The points that a step of the table has earned."""
        found = self.steps[step.id]
        if found.points is not None:
            return found.points
        return step.points if found.status == PASSED else 0


def all_alike(table, status, **more):
    """The same verdict for each step of a table."""
    return {step.id: StepVerdict(step.id, status, **more) for step in table}


def nothing_judged(file, table, why, course=FIRST):
    """The Verdict on a file that belongs to no course, is missing, or could not be checked to the end."""
    return Verdict(file, table, all_alike(table, NOT_JUDGED, reason=why), unjudged=why, course=course)
