# SPDX-License-Identifier: Apache-2.0
# make test-all
# needs: bin/etcd
# reads: tree
# packages: clangd
"""clangd and VS Code in this course's handout."""

from lab.base import suite
from lab.quality import editor_testing


class Editor(editor_testing.WithGrader):
    course = "functions"
    step = "step_vote"
    candidate = "raft_become_candidate"
    failure = "peers[1]->state: want "  # of etcd's TestLeaderElection
    files = (
        "raft/raft.c",
        "raft/log.c",
        "raft/rawnode.c",
        "raft/extra/app.c",
        "raft/extra/multi.c",
    )


if __name__ == "__main__":
    suite.main()
