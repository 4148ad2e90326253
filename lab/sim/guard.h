/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Doing something with code that may crash, or never return, in a process of its own.
 */
#ifndef LAB_SIM_GUARD_H
#define LAB_SIM_GUARD_H

#include "lab/process/apart.h"
#include "lab/sim/run.h"

#include <setjmp.h>

/* What an action may take of processor time, when somebody waits for the answer, and when many are
 * tried. */
#define GUARD_SECONDS 1.0
#define GUARD_SECONDS_TRIAL 0.012
/* A crash may take its time: until the stack is used up, or the memory. */
#define GUARD_SECONDS_TRIAL_CRASH 0.6

/* guard_fork is fork(). The new process, in which it returns 0, notes in run what it plays, and ends by
 * guard_exit(). There an action may take this many seconds of processor time. output: see apart_fork().
 *
 *	pid_t pid = guard_fork(run, GUARD_SECONDS, APART_NOWHERE);
 *
 *	if (pid == 0) {
 *		play_seed(run, &options, seed, RUN_ACTIONS);
 *		guard_exit();
 *	}
 *	guard_wait(run, pid); */
pid_t guard_fork(struct run *run, double seconds, int output);
_Noreturn void guard_exit(void);

/* guard_verdict notes in run how the process ended, given the status from waitpid(). If it neither
 * reached guard_exit() nor noted a failure, that is a failure, and a fatal one.
 * Returns: false if it was fatal. */
bool guard_verdict(struct run *run, int status);

/* guard_wait waits for the process, and gives the verdict. */
bool guard_wait(struct run *run, pid_t pid);

/* guard_schedule plays a schedule in another process. Its output is lost. */
bool guard_schedule(struct run *run, const struct sim_schedule *s, double seconds);

/* guard_place gives the innermost place in raft/ at which a fatal run ended, if it is known:
 * "raft_send, raft/raft.c:12". Returns: buf; "" if there is none. */
const char *guard_place(const struct run *run, char *buf, size_t size);

/* guard_catch sees to it that signals which end a process let it go on in a jump to
 * *guard_escape, while that is not NULL: with the signal's number, or GUARD_HUNG. What was
 * under way is lost, and may have left its ruins anywhere. */
#define GUARD_HUNG 1000
extern sigjmp_buf *volatile guard_escape;
void guard_catch(double seconds);

/* guard_narrow leaves little stack and memory to this process and those that it starts: what takes
 * more and more comes to its end soon then. */
void guard_narrow(void);

/* guard_end_output: the code under test prints no more in this process. So that it could not fill the
 * disk, no file was allowed to get long; now it is. */
void guard_end_output(void);

#endif
