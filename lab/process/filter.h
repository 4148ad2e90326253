/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Limits the system calls of a process, with a seccomp program of a few dozen instructions.
 * libseccomp would make this easier, but students would have to install one more package before
 * their first step.
 */
#ifndef LAB_FILTER_H
#define LAB_FILTER_H

#include <stdbool.h>
#include <sys/time.h>

/* lab_filter_calls permanently limits the calling process to the system calls for computing,
 * allocating and printing. The process can write to its first `files` files, and can't open others.
 * Any other system call raises SIGSYS. `timer` is the only pointer that setitimer() accepts; NULL:
 * none.
 *
 * Returns: false if this kernel or processor does not support the filter. */
bool lab_filter_calls(unsigned files, const struct itimerval *timer);

/* lab_syscall_name returns the name by which a student knows a system call, such as "open" or
 * "fork". It returns NULL for a call that is not in its list. */
const char *lab_syscall_name(int nr);

#endif
