/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs a student's code in a separate process. That code may crash, hang, use up the memory, or
 * make system calls that a test must not make.
 *
 * The caller decides what each of these failures means. The callers are the simulator
 * (lab/sim/guard.h), the testers of courses, and the tests of single steps (sandbox.h), which
 * raft's test runner starts.
 */
#ifndef LAB_PROCESS_APART_H
#define LAB_PROCESS_APART_H

#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/types.h>

/* apart_share returns zeroed memory that is shared with processes started later. Only the pages
 * that are written use physical memory. */
void *apart_share(size_t size);
void apart_unshare(void *memory, size_t size);

/* apart_fork is like fork(), but the child is killed when its parent ends. `output` is the file
 * descriptor that the child prints to, or one of these constants. */
enum { APART_AS_HERE = -1, APART_NOWHERE = -2 };
pid_t apart_fork(int output);

/* apart_exit ends the child. */
_Noreturn void apart_exit(void);

/* apart_start runs fn(arg) in such a child. */
pid_t apart_start(void (*fn)(void *arg), void *arg, int output);

/* apart_wait waits for a child to end. Returns: its status from waitpid(). */
int apart_wait(pid_t pid);

/* ---- In the child ----------------------------------------------------------------------- */

/* apart_sanitized reports whether this program was built with sanitizers. They need more time and
 * memory, and they explain a crash better than we can. */
bool apart_sanitized(void);

/* A signal handler. It runs on its own stack, because the normal stack may be full. */
typedef void apart_handler(int sig, siginfo_t *info, void *context);

/* apart_catch installs a handler for crashes. A second crash of the same kind ends the process. */
void apart_catch(apart_handler *crashed);
/* apart_every calls `look` every `seconds` seconds. `clock` is ITIMER_PROF or ITIMER_REAL. */
void apart_every(int clock, double seconds, apart_handler *look);

/* apart_limit sets a limit with setrlimit(), but never above the hard limit. With for_good, the
 * limit can't be raised again. */
void apart_limit(int resource, rlim_t most, bool for_good);

/* apart_confine limits this process permanently: to `memory` bytes of memory, `output` bytes of
 * output, its first `files` files, and the system calls of filter.h. filter.h also explains
 * `timer`.
 * Returns: false if system calls can't be filtered here. */
bool apart_confine(rlim_t memory, rlim_t output, unsigned files, const struct itimerval *timer);

#endif
