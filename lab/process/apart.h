/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A process of its own for a student's code, which may crash, hang, use up the memory, or ask the
 * kernel for what a test has no business with.
 *
 * Whoever starts it decides what each of these ends means: the simulator (lab/sim/guard.h), the
 * testers of courses, and the tests of single steps (sandbox.h), which raft's test runner starts.
 */
#ifndef LAB_PROCESS_APART_H
#define LAB_PROCESS_APART_H

#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/types.h>

/* apart_share gives memory, full of zeros, that processes started later write to as well. It takes
 * room only where it is written to. */
void *apart_share(size_t size);
void apart_unshare(void *memory, size_t size);

/* apart_fork is fork(), but the new process, in which it returns 0, ends with this one at the latest.
 * output: the file that it prints to, or one of these. */
enum { APART_AS_HERE = -1, APART_NOWHERE = -2 };
pid_t apart_fork(int output);

/* apart_exit ends that process. */
_Noreturn void apart_exit(void);

/* apart_start does fn(arg) in such a process. */
pid_t apart_start(void (*fn)(void *arg), void *arg, int output);

/* apart_wait waits for its end. Returns: what waitpid() says of it. */
int apart_wait(pid_t pid);

/* ---- In that process -------------------------------------------------------------------- */

/* apart_sanitized tells whether this program has sanitizers: they need more time and memory, and
 * say more of a crash than we could. */
bool apart_sanitized(void);

/* What is called by a signal. It has a stack of its own: the other one may be used up. */
typedef void apart_handler(int sig, siginfo_t *info, void *context);

/* apart_catch has a crash handled; another one of its kind ends the process. */
void apart_catch(apart_handler *crashed);
/* apart_every calls look each so many seconds, of the clock ITIMER_PROF or ITIMER_REAL. */
void apart_every(int clock, double seconds, apart_handler *look);

/* apart_limit sets a limit of setrlimit(), which is never raised above what it may be. for_good: it
 * can't be raised again. */
void apart_limit(int resource, rlim_t most, bool for_good);

/* apart_confine leaves this process, for good, so many bytes of memory, so many that it may print,
 * and its first `files` files; and of the kernel no more than filter.h says, which has the timer, too.
 * Returns: false if system calls can't be filtered here. */
bool apart_confine(rlim_t memory, rlim_t output, unsigned files, const struct itimerval *timer);

#endif
