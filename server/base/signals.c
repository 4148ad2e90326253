/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/signals.h"

#include <errno.h>
#include <poll.h>
#include <stddef.h>
#include <unistd.h>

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

static void exit_by(int sig)
{
	sigset_t none;

	sigemptyset(&none);
	signal(sig, SIG_DFL);
	pthread_sigmask(SIG_SETMASK, &none, NULL);
	raise(sig);
	_exit(128 + sig); /* process 1 of a container ignores signals with the default action */
}

sigset_t signals_allow_exit(void)
{
	sigset_t blocked, allowed;

	pthread_sigmask(SIG_BLOCK, NULL, &blocked);
	sigemptyset(&allowed);
	if (sigismember(&blocked, SIGINT))
		sigaddset(&allowed, SIGINT);
	if (sigismember(&blocked, SIGTERM))
		sigaddset(&allowed, SIGTERM);
	set_handler(&allowed, exit_by);
	pthread_sigmask(SIG_UNBLOCK, &allowed, NULL);
	return allowed;
}

void signals_defer_exit(const sigset_t *allowed)
{
	pthread_sigmask(SIG_BLOCK, allowed, NULL);
	set_handler(allowed, SIG_DFL);
}
