/* SPDX-License-Identifier: Apache-2.0 */
/* Waits for a signal in a way that a debugger can see. */
#ifndef SERVER_BASE_SIGNALS_H
#define SERVER_BASE_SIGNALS_H

#include <signal.h>
#include <time.h>

/* signals_wait waits for one signal of the set; without a timeout if that is NULL.
 *
 * sigtimedwait() takes a signal without delivering it, so gdb would not see Ctrl-C, and the program
 * would end. Here the kernel delivers the signal to a handler, and gdb can intercept it.
 *
 * Requires: all threads block these signals, and only one thread waits.
 * Returns:  the signal, or 0 after the timeout. The signals are blocked again, and have their
 *           default actions. Other signals of the set stay pending. */
int signals_wait(const sigset_t *set, const struct timespec *timeout);

#endif
