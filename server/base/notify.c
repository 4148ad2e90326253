/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/notify.h"

#include <errno.h>
#include <pthread.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include "server/base/log.h"
#include "server/base/mailbox.h"
#include "server/base/util.h"

/* How long a send may block if systemd is busy. */
enum { SEND_TIMEOUT_S = 5 };

#define EXTENSION "EXTEND_TIMEOUT_USEC=60000000"
#define EXTENSION_PAUSE_NS (10 * SECOND_NS)

static struct {
	pthread_t thread;
	struct mailbox inbox; /* a mail ends the thread */
	bool runs;
} extender;

/* Returns: 0, also if NOTIFY_SOCKET is not set; or an error number. */
static int send_state(const char *state, int flags)
{
	const char *path = getenv("NOTIFY_SOCKET");
	struct timeval timeout = {.tv_sec = SEND_TIMEOUT_S};
	struct sockaddr_un to = {.sun_family = AF_UNIX};
	int error = 0;

	if (!path || !*path)
		return 0;
	size_t len = strlen(path);
	if (len >= sizeof to.sun_path || !strchr("/@", *path))
		return EAFNOSUPPORT;
	memcpy(to.sun_path, path, len);
	if (*path == '@') /* the abstract namespace of unix(7) */
		to.sun_path[0] = 0;
	int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return errno;
	setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
	if (sendto(fd, state, strlen(state), flags | MSG_NOSIGNAL, (struct sockaddr *)&to,
		    (socklen_t)(offsetof(struct sockaddr_un, sun_path) + len)) < 0)
		error = errno;
	close(fd);
	return error;
}

void notify_send(const char *state)
{
	int error = send_state(state, 0);

	if (error)
		log_error("failed to notify systemd", LOG_STR("state", state),
			LOG_STR("socket", getenv("NOTIFY_SOCKET")),
			LOG_STR("error", strerror(error)));
}

static void *extend_start(void *arg)
{
	(void)arg;
	while (!mailbox_take(&extender.inbox, util_mono_ns() + EXTENSION_PAUSE_NS))
		notify_send(EXTENSION);
	return NULL;
}

void notify_start_begins(void)
{
	if (!getenv("NOTIFY_SOCKET"))
		return;
	mailbox_init(&extender.inbox);
	if (pthread_create(&extender.thread, NULL, extend_start, NULL) != 0)
		log_fatal("cannot start a thread");
	extender.runs = true;
}

void notify_start_ends(void)
{
	struct mail end = {0};

	if (!extender.runs)
		return;
	mailbox_send(&extender.inbox, &end);
	pthread_join(extender.thread, NULL);
	extender.runs = false;
}

void notify_alive(void)
{
	send_state("WATCHDOG=1", MSG_DONTWAIT);
}

uint64_t notify_watchdog_ns(void)
{
	const char *usec = getenv("WATCHDOG_USEC"), *pid = getenv("WATCHDOG_PID");

	/* WATCHDOG_PID names another process if we only inherited these variables. */
	if (!usec || (pid && strtoull(pid, NULL, 10) != (unsigned long long)getpid()))
		return 0;
	return strtoull(usec, NULL, 10) * 1000;
}
