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

/* A starting server blocks SIGINT and SIGTERM. Between these two calls they end the process at
 * once, so that a stop need not wait for a name server. A signal that is not blocked keeps its action.
 * Give the result of the first call to the second.
 * Requires: this thread starts no thread meanwhile that would inherit its mask. */
sigset_t signals_allow_exit(void);
void signals_defer_exit(const sigset_t *allowed);

#endif
