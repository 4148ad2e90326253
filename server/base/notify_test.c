/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/notify.h"

#include <stddef.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "raft/test/runner.h"
#include "server/base/log.h"
#include "server/test/testdir.h"

/* A mock systemd. A name that begins with @ is in the abstract namespace. */
static int listen_at(const char *name)
{
	struct sockaddr_un a = {.sun_family = AF_UNIX};
	int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	memcpy(a.sun_path, name, strlen(name));
	if (*name == '@')
		a.sun_path[0] = 0;
	EXPECT(bind(fd, (struct sockaddr *)&a,
		       (socklen_t)(offsetof(struct sockaddr_un, sun_path) + strlen(name))) == 0);
	setenv("NOTIFY_SOCKET", name, 1);
	return fd;
}

static const char *received(int fd)
{
	static char text[256];
	ssize_t n = recv(fd, text, sizeof text - 1, MSG_DONTWAIT);

	text[n > 0 ? n : 0] = 0;
	return text;
}

TEST(notify_by_a_path_and_by_an_abstract_name)
{
	char *dir = testdir_make();
	char *names[] = {xasprintf("%s/notify", dir), xasprintf("@%s/notify", dir)};

	for (int i = 0; i < 2; i++) {
		int fd = listen_at(names[i]);
		notify_send("READY=1");
		notify_alive();
		EXPECT_STR_EQ("READY=1", received(fd));
		EXPECT_STR_EQ("WATCHDOG=1", received(fd));
		EXPECT_STR_EQ("", received(fd));
		close(fd);
		free(names[i]);
	}
	unsetenv("NOTIFY_SOCKET");
	testdir_remove(dir);
}

TEST(notify_logs_what_cannot_be_sent)
{
	static const char *const bad[] = {"/nobody/listens", "vsock:2:1", "name", "@"};
	char *dir = testdir_make(), *log = xasprintf("%s/log", dir), *text;

	EXPECT(!log_setup(LOG_INFO, log));
	for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
		setenv("NOTIFY_SOCKET", bad[i], 1);
		notify_send("READY=1");
		notify_alive();
	}
	unsetenv("NOTIFY_SOCKET");
	notify_send("nobody has asked");
	log_setup(LOG_INFO, "default");
	text = testdir_read(log, NULL);
	for (size_t i = 0; i < sizeof bad / sizeof *bad; i++)
		EXPECT(strstr(text, bad[i]));
	EXPECT(!strstr(text, "nobody has asked"));
	free(text);
	free(log);
	testdir_remove(dir);
}

TEST(notify_watchdog_is_for_one_process)
{
	char pid[24];

	EXPECT(notify_watchdog_ns() == 0);
	setenv("WATCHDOG_USEC", "3000000", 1);
	EXPECT(notify_watchdog_ns() == 3000000000);
	snprintf(pid, sizeof pid, "%d", getpid());
	setenv("WATCHDOG_PID", pid, 1);
	EXPECT(notify_watchdog_ns() == 3000000000);
	setenv("WATCHDOG_PID", "1", 1);
	EXPECT(notify_watchdog_ns() == 0);
	unsetenv("WATCHDOG_PID");
	setenv("WATCHDOG_USEC", "soon", 1);
	EXPECT(notify_watchdog_ns() == 0);
	unsetenv("WATCHDOG_USEC");
}
