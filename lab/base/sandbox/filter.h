/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Limits the system calls of a process, with a short seccomp program.
 * libseccomp would make this easier, but students would have to install one more package before
 * their first step.
 */
#ifndef LAB_FILTER_H
#define LAB_FILTER_H

#include <stdbool.h>
#include <sys/time.h>

/* lab_filter_calls permanently limits the calling process to the system calls for computing,
 * allocating and printing. The process can write to its first `files` files, and can't open others.
 * `timer` is the only pointer that setitimer() accepts; NULL: none.
 *
 * The kernel executes no other call. The usual calls for files, processes, signals, sleep and the
 * network raise SIGSYS. The rest fail with an error code: libc and Python make such calls by
 * themselves, and each version makes different ones.
 *
 * Returns: false if this kernel or processor does not support the filter. */
bool lab_filter_calls(unsigned files, const struct itimerval *timer);

/* Set this before lab_filter_calls() if the process runs an interpreter. Then each attempt to open
 * a file for reading fails with an error code: the garbage collector of a free-threaded Python
 * calls fopen(). The interpreter must report a student's attempts itself. */
extern bool lab_filter_has_interpreter;

/* Set this before lab_filter_calls() if a sanitizer must be able to report. Then a forbidden call
 * fails with EPERM, and raises no SIGSYS: the report tries to open files, and works without them. */
extern bool lab_filter_has_sanitizer;

/* lab_syscall_name returns the name by which a student knows a system call, such as "open" or
 * "fork". It returns NULL for a call that is not in its list. */
const char *lab_syscall_name(int nr);

#endif
