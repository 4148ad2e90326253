/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/log_journal.h"

#include <sys/socket.h>
#include <sys/un.h>

#include "raft/test/runner.h"
#include "server/test/testdir.h"

/* A mock journal. */
static int listen_at(const char *path)
{
	struct sockaddr_un a = {.sun_family = AF_UNIX};
	int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	snprintf(a.sun_path, sizeof a.sun_path, "%s", path);
	unlink(path);
	EXPECT(bind(fd, (struct sockaddr *)&a, sizeof a) == 0);
	return fd;
}

static const char *received(int fd)
{
	static char text[16384];
	ssize_t n = recv(fd, text, sizeof text - 1, 0);

	text[n > 0 ? n : 0] = 0;
	return text;
}

TEST(log_journal_gets_lines_with_priorities)
{
	char *dir = testdir_make(), *path = xasprintf("%s/socket", dir);
	int journal = listen_at(path);
	const char *line;

	log_journal_path = path;
	EXPECT(!log_setup(LOG_DEBUG, "systemd/journal"));
	log_warn("a\nb", LOG_STR("k", "v"));
	line = received(journal);
	EXPECT(strstr(line, "MESSAGE={\"level\":\"warn\",\"ts\":\"") == line);
	EXPECT(strstr(line, ",\"msg\":\"a\\nb\",\"k\":\"v\"}\nPRIORITY=4\nSYSLOG_IDENTIFIER="));
	EXPECT(strstr(line, "\nPACKAGE=base\n"));
	log_debug("d");
	EXPECT(strstr(received(journal), "\nPRIORITY=7\n"));
	log_info("i");
	EXPECT(strstr(received(journal), "\nPRIORITY=6\n"));
	log_error("e");
	EXPECT(strstr(received(journal), "\nPRIORITY=3\n"));
	/* the journal restarts */
	close(journal);
	journal = listen_at(path);
	log_info("again");
	EXPECT(strstr(received(journal), "again"));
	log_at(LOG_FATAL, "f");
	EXPECT(strstr(received(journal), "\nPRIORITY=2\n"));
	close(journal);
	log_setup(LOG_INFO, "default");
	free(path);
	testdir_remove(dir);
}

TEST(log_journal_beside_a_file)
{
	char *dir = testdir_make(), *path = xasprintf("%s/socket", dir);
	char *file = xasprintf("%s/log", dir), *outputs = xasprintf("%s,systemd/journal", file);
	int journal = listen_at(path);
	char *text;

	log_journal_path = path;
	EXPECT(!log_setup(LOG_INFO, outputs));
	log_info("both");
	EXPECT(strstr(received(journal), "\"msg\":\"both\"}\n"));
	log_flush();
	text = testdir_read(file, NULL);
	EXPECT(strstr(text, "\"msg\":\"both\"}\n"));
	free(text);
	close(journal);
	log_setup(LOG_INFO, "default");
	free(outputs);
	free(file);
	free(path);
	testdir_remove(dir);
}

TEST(log_journal_must_be_there)
{
	char *dir = testdir_make(), *path = xasprintf("%s/socket", dir);
	char *want = xasprintf("--log-outputs: no journal of systemd listens at %s: "
			       "No such file or directory",
		path);

	log_journal_path = path;
	EXPECT_STR_EQ(want, log_setup(LOG_INFO, "systemd/journal"));
	log_setup(LOG_INFO, "default");
	free(want);
	free(path);
	testdir_remove(dir);
}

/* A truncated line is still JSON. */
TEST(log_journal_gets_lines_that_were_cut_off)
{
	char *dir = testdir_make(), *path = xasprintf("%s/socket", dir), text[10001];
	int journal = listen_at(path);

	memset(text, 'x', sizeof text - 1);
	text[sizeof text - 1] = 0;
	log_journal_path = path;
	EXPECT(!log_setup(LOG_INFO, "systemd/journal"));
	log_info("short", LOG_STR("long", text), LOG_STR("k", "v"));
	EXPECT(strstr(received(journal), ",\"msg\":\"short\",\"k\":\"v\"}\nPRIORITY="));
	log_info(text, LOG_STR("k", "v"));
	EXPECT(strstr(received(journal), "xxx\",\"k\":\"v\"}\nPRIORITY="));
	close(journal);
	log_setup(LOG_INFO, "default");
	free(path);
	testdir_remove(dir);
}
