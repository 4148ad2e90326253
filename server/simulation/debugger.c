/* SPDX-License-Identifier: Apache-2.0 */
/* Stops a process for a debugger, without any effect on the run.
 *
 * In its first turn at or after the time SIMULATION_STOP_NS, the process connects to the Unix socket
 * "debugger", and sends its id, the id of the running thread, and the time. It goes on when the
 * connection is closed or refused. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "server/simulation/simulation.h"

static const char variable[] = "SIMULATION_STOP_NS";
static uint64_t stop_ns = NEVER;

void debugger_init(void)
{
	const char *text = getenv(variable);

	if (text)
		stop_ns = strtoull(text, NULL, 10);
}

static void wait_for_debugger(void)
{
	const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = "debugger"};
	int fd = socket(AF_UNIX, SOCK_STREAM, 0);
	char text[64];

	snprintf(text, sizeof text, "%d %d %" PRIu64 "\n", getpid(), gettid(), sim->now_ns);
	if (connect(fd, (const struct sockaddr *)&address, sizeof address) == 0) {
		send(fd, text, strlen(text), MSG_NOSIGNAL);
		(void)TEMP_FAILURE_RETRY(read(fd, text, 1));
	}
	close(fd);
}

void debugger_stop_if_due(void)
{
	struct thread *thread = self;

	if (sim->now_ns < stop_ns)
		return;
	stop_ns = NEVER;
	unsetenv(variable); /* a script must not stop again after its exec() */
	self = NULL;        /* selects the functions of libc */
	wait_for_debugger();
	self = thread;
}
