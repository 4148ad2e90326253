/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/log_journal.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <unistd.h>

/* A stalled journal blocks each send for at most this long. */
enum { SEND_TIMEOUT_US = 100000 };

const char *log_journal_path = "/run/systemd/journal/socket";
static int sock = -1;

static struct sockaddr_un address(void)
{
	struct sockaddr_un a = {.sun_family = AF_UNIX};

	snprintf(a.sun_path, sizeof a.sun_path, "%s", log_journal_path);
	return a;
}

bool log_journal_open(void)
{
	struct timeval timeout = {.tv_usec = SEND_TIMEOUT_US};
	struct sockaddr_un to = address();
	int probe = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	bool there = probe >= 0 && connect(probe, (struct sockaddr *)&to, sizeof to) == 0;
	int error = errno;

	if (probe >= 0)
		close(probe);
	if (there && sock < 0) {
		sock = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
		error = errno;
		setsockopt(sock, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
	}
	errno = error;
	return there && sock >= 0;
}

/* The priorities of syslog, as etcd chooses them. */
static int priority(enum log_level level)
{
	static const int priorities[] = {[LOG_DEBUG] = 7,
		[LOG_INFO] = 6,
		[LOG_WARN] = 4,
		[LOG_ERROR] = 3,
		[LOG_PANIC] = 2,
		[LOG_FATAL] = 2};

	return priorities[level];
}

bool log_journal_send(enum log_level level, const char *caller, const char *line, size_t len)
{
	const char *slash = strrchr(caller, '/');
	struct sockaddr_un to = address();
	char rest[256];
	int n = snprintf(rest, sizeof rest,
		"\nPRIORITY=%d\nSYSLOG_IDENTIFIER=%.60s\nPACKAGE=%.*s\n", priority(level),
		program_invocation_short_name, slash ? (int)(slash - caller) : 1,
		slash ? caller : ".");
	/* A line has no newline in it, and is far shorter than the longest datagram. */
	struct iovec parts[] = {{(char *)"MESSAGE=", 8}, {(char *)line, len}, {rest, (size_t)n}};
	struct msghdr message = {
		.msg_name = &to, .msg_namelen = sizeof to, .msg_iov = parts, .msg_iovlen = 3};

	return sendmsg(sock, &message, MSG_NOSIGNAL) >= 0;
}
