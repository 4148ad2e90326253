# SPDX-License-Identifier: Apache-2.0
"""A beginner's usual crashes, each as one line in the solution."""

from lab.courses.figure2.answers_testing import SOLUTION

BEFORE = "	r->role = CANDIDATE;\n"
HEADERS = "#include <assert.h>\n#include <stdio.h>\n"
LINE = (HEADERS + SOLUTION).partition(BEFORE)[0].count("\n") + 1
# The term is still 0 there, which the compiler can't know.
CRASHES = {
    "a NULL log": "r->log = (void *)r->snapshot; r->me = r->log[r->current_term].term;",
    "a wild pointer": "r->me = *(int *)(-4096L - r->current_term);",
    "an array of three": (
        "volatile struct { int next[3], one; } s = {.one = 1}; "
        "s.next[r->current_term + 3] = 0; if (!s.one) raft_tick((void *)r->snapshot);"
    ),
    "an index far outside": "r->next_index[r->current_term + 500000000] = 1;",
    "a division by zero": "r->me = r->log_cap / r->current_term;",
    "a remainder of zero": "r->me = r->log_cap % r->current_term;",
    "abort": "abort();",
    "assert": "assert(r->current_term > 0);",
    "exit": "exit(1);",
    "a double free": "void *volatile p = malloc(4); free(p); free(p);",
    "a free inside a block": "free(r->next_index + r->current_term + 1);",
    "a negative size": "memset(r->log, 0, (r->current_term - 1000) * sizeof(*r->log));",
    "a number as a string": 'annotate("%d", (int)strlen((char *)(-4096L - r->current_term)));',
    "an endless recursion": "if (r->current_term == 0) start_election(r);",
}
# The tests pass, and only the sanitizers see these.
SILENT = {
    "a use after free": "int *volatile p = malloc(4); free(p); r->votes = *(volatile int *)p;",
    "a read after the end": "r->votes = r->next_index[r->peers->count + 1];",
}


def with_line(code: str) -> str:
    """The solution with this code in line LINE, which runs at the first election."""
    return HEADERS + SOLUTION.replace(BEFORE, f"{{ {code} }}\n{BEFORE}")
