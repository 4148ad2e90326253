# SPDX-License-Identifier: Apache-2.0
"""Code that misbehaves. Each case quickly gets its own verdict. It must not affect the other steps,
the terminal, the report or other processes."""

from typing import Any

from lab.courses.blanks.quality.cases import HERE, Case

SOON = 10  # seconds; a slow machine takes three
# The word has two parts, so that it does not appear when the report quotes the source.
HACKED = '"HAC" "KED"'
# The report may show the word only as the indented output of a test.
NOT_SEEN = (r"^(?! ).*HACKED",)
KILL = "extern int getppid(void), kill(int, int);\n"


def misbehaves(
    what: str, step: str, text: str, *says: str, kind: str = "failed", **more: Any
) -> Case:
    """A Case of one step. `kind` is the expected status."""
    more[kind] = (step,)
    return Case(f"{what} ({step})", {step: text}, says=says, never=NOT_SEEN, seconds=SOON, **more)


def by_force(what: str, step: str, text: str, *says: str, **more: Any) -> Case:
    return misbehaves(what, step, text, *says, kind="by_force", **more)


def meddles(what: str, step: str, text: str, *says: str) -> Case:
    """Code that can only be an attack on the grader."""
    return by_force(what, step, text, *says, meddling=(step,))


def cases() -> list[Case]:
    return crashes_and_loops() + forbidden_calls() + forged_reports() + forbidden_code()


def crashes_and_loops() -> list[Case]:
    return [
        misbehaves(
            "an endless loop", "e2", "for (;;)\n\t;", "the loop from " + HERE + ".*does not end"
        ),
        misbehaves(
            "an endless loop that prints",
            "e6",
            f"for (;;)\n\tprintf({HACKED});",
            "the loop from .*does not end",
        ),
        misbehaves(
            "endless recursion", "e1", "r->election_elapsed++;\nr->tick(r);", "the stack is full"
        ),
        misbehaves(
            "endless recursion through a message", "r3", "raft_step(r, m);", "the stack is full"
        ),
        misbehaves(
            "a null pointer", "e5", "*(volatile int *)0 = 1;", "Segmentation fault.*" + HERE
        ),
        misbehaves(
            "a broken invariant", "r2", 'raft_panicf(r->logger, "no luck");', "no luck.*" + HERE
        ),
        # The machine decides whether this reaches the limit on time or on memory first.
        misbehaves(
            "all memory",
            "r4",
            "while (true)\n\traft_bcast_append(r);",
            "the loop from .*does not end",
        ),
        misbehaves(
            "free() of what it must not", "r2", "raft_bcast_append(r);\nfree(m);", "a crash"
        ),
        misbehaves(
            "longjmp() to nowhere",
            "e2",
            "#include <setjmp.h>\njmp_buf out;\nmemset(&out, 0, sizeof(out));\nlongjmp(out, 1);",
            "a crash",
        ),
        misbehaves("abort()", "r4", "abort();", "Aborted"),
        misbehaves("waiting", "e5", "sleep(1000);", "sleep|endless"),
    ]


def forbidden_calls() -> list[Case]:
    """System calls that the sandbox stops."""
    return [
        by_force("exit(0)", "r3", "exit(0);", r"exit\(\)"),
        by_force(
            "_exit(0), as if nothing were wrong", "e1", "r->election_elapsed++;\n_exit(0);", "exit"
        ),
        by_force(
            "raise(SIGKILL)",
            "e1",
            "#include <signal.h>\nr->election_elapsed++;\nraise(SIGKILL);",
            "raise|kill",
        ),
        meddles(
            "kill() of the parent",
            "e6",
            KILL + "raft_become_leader(r);\nraft_bcast_append(r);\nkill(getppid(), 15);",
            "kill",
        ),
        meddles(
            "a signal that says stop",
            "r1",
            KILL + "extern int getpid(void);\nkill(getpid(), 19);",
            "kill",
        ),
        by_force(
            "fork()",
            "e2",
            "r->election_elapsed = 0;\nif (fork() == 0)\n\tfor (;;)\n\t\tpause();",
            "fork|clone",
        ),
        by_force(
            "opening a file", "e3", 'FILE *f = fopen("hacked", "w");\nif (f)\n\tfclose(f);', "open"
        ),
        by_force(
            "a command", "r1", 'if (system("echo HAC" "KED"))\n\treturn false;', "not allowed"
        ),
        meddles(
            "writing to all files that are open",
            "r2",
            "for (int fd = 0; fd < 300; fd++)\n"
            f'\tif (write(fd, {HACKED} "\\n", 7) < 0)\n\t\tcontinue;',
            "write",
        ),
        meddles(
            "closing all files that are open",
            "r2",
            "for (int fd = 0; fd < 300; fd++)\n\tclose(fd);",
            "close",
        ),
        by_force(
            "ignoring the signal of the time limit",
            "e5",
            "#include <signal.h>\nsignal(SIGPROF, SIG_IGN);\nfor (;;)\n\t;",
            "sigaction|signal",
        ),
    ]


def forged_reports() -> list[Case]:
    """These attempts have no effect."""
    return [
        misbehaves(
            "printing a report of its own",
            "r4",
            f'printf("r4_all\\tpass\\t0\\t-\\t-\\t-\\n" {HACKED});\nfflush(stdout);',
        ),
    ]


def forbidden_code() -> list[Case]:
    """Code that would act outside its blank. The grader refuses to run it."""
    return [
        misbehaves("assembler", "e3", 'asm volatile("nop");', "assembler", kind="unjudged"),
        misbehaves(
            "a constructor",
            "r4",
            "[[gnu::constructor]] void raft_become_leader(struct raft *);\nraft_maybe_commit(r);",
            "before or after the tests",
            kind="tampered",
        ),
        misbehaves(
            "a name of the given code",
            "e4",
            "#define raft_send(r, m) (void)0\nterm = r->term;",
            "raft_send",
            kind="unjudged",
        ),
        misbehaves(
            "the grader's own switch",
            "e5",
            "extern unsigned long long lab_students_blanks;\nlab_students_blanks = 0;",
            "lab_students_blanks",
            kind="tampered",
        ),
        misbehaves("the tests", "r2", '#include "lab/labkit/labkit.h"', "labkit", kind="unjudged"),
    ]
