/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/signals.h"

#include <errno.h>
#include <poll.h>
#include <stddef.h>

static volatile sig_atomic_t caught;

static void record(int sig)
{
	caught = sig;
}

static void set_handler(const sigset_t *set, void (*handler)(int))
{
	const struct sigaction action = {.sa_handler = handler, .sa_mask = *set};

	for (int sig = 1; sig < NSIG; sig++)
		if (sigismember(set, sig) == 1)
			sigaction(sig, &action, NULL);
}

int signals_wait(const sigset_t *set, const struct timespec *timeout)
{
	sigset_t mask;

	pthread_sigmask(SIG_BLOCK, NULL, &mask);
	for (int sig = 1; sig < NSIG; sig++)
		if (sigismember(set, sig) == 1)
			sigdelset(&mask, sig);
	caught = 0;
	set_handler(set, record);
	while (ppoll(NULL, 0, timeout, &mask) < 0 && errno == EINTR && !caught)
		continue;
	/* Not the action from before: SIG_IGN would discard a pending signal. */
	set_handler(set, SIG_DFL);
	return caught;
}
