# SPDX-License-Identifier: Apache-2.0
# make test-all
# reads: tree
# packages: clangd
"""clangd and VS Code in this course's handout."""

from lab.base import suite
from lab.quality import editor_testing
from lab.quality.commands_testing import InCourse


class Editor(editor_testing.WithTester):
    course = "figure2"
    files = ("figure2.c",)
    test = "TestInitialElection3A"
    statement = "reply->term = r->current_term;"
    mistake = ("r->voted_for = args->candidate_id;", "")
    function = "raft_request_vote"
    cause = "vote"


class Causes(InCourse):
    """The report names an earlier event, too. That event is only sometimes at fault."""

    start = ("figure2",)

    def test_the_likelier_function_gets_the_mark(self):
        solution = (suite.TOP / "lab/courses/figure2/figure2.c").read_text(encoding="utf-8")
        before, name, rest = solution.rpartition("raft_request_vote(")
        self.write("figure2.c", before + name + rest.replace("r->voted_for == 0", "true", 1))
        line = before.count("\n") + 1
        self.expect("RAFTLAB_EDITOR=1 ./raftLab_test.sh 3A", f"c:{line}: error: ", 1)


class Threads(Editor):
    options = ("--threads",)

    def solution(self, _name):
        return super().solution("figure2_threads.c")


class Python(editor_testing.Handout):
    course = "figure2"
    options = ("--python",)
    files = ("figure2.py",)
    statement = "self.voted_for = args.candidate_id"
    mistake = (statement, "")
    compile_status = 2
    function = "request_vote"
    cause = "vote"

    def test_f5_stops_in_the_function(self):
        self.solve(*self.mistake)
        for _ in self.workspaces():
            _, output, _ = self.task("Build the last failure")
            self.assertRegex(output, r"(?s)figure2\.py\(\d+\)request_vote\(\).*\(Pdb\)")


if __name__ == "__main__":
    suite.main()
