/* SPDX-License-Identifier: Apache-2.0 */
/* How a member exits when it has lost a part of its log. */
#include <fcntl.h>
#include <sys/wait.h>

#include "server/test/testclient.h"

enum { OTHER = 7, LATER_TERM = 99 };

/* Delivers a message from a later leader. Returns: the last line logged, valid until the next
 * call. */
static const char *last_word_on(struct raft_message m)
{
	static char output[8192];
	char *file = xasprintf("%s/said", dir);
	pid_t child = fork();
	int status;

	if (child == 0) {
		dup2(open(file, O_WRONLY | O_CREAT | O_TRUNC, 0600), STDERR_FILENO);
		start();
		m.from = OTHER;
		m.to = server->member_id;
		m.term = LATER_TERM;
		peers_receive(&server->peers, &m);
		for (;;)
			pause();
	}
	EXPECT(child > 0 && child == waitpid(child, &status, 0));
	EXPECT(WIFEXITED(status) && WEXITSTATUS(status) == 1);
	int fd = open(file, O_RDONLY);
	ssize_t n = read(fd, output, sizeof output - 1);
	EXPECT(n > 0);
	output[n] = 0;
	close(fd);
	free(file);
	return output;
}

TEST(raft_lines_say_that_a_log_was_lost)
{
	setup(NULL);
	ASK("{}", "Put", "{`key`:'a'}");
	stop();
	const char *output =
		last_word_on((struct raft_message){.type = MSG_HEARTBEAT, .commit = 1000});
	EXPECT(strstr(output, "lacks entries that were acknowledged in its name"));
	EXPECT(strstr(output, "tocommit(1000)") && strstr(output, "member remove"));
	EXPECT(!strstr(output, "invariant"));
	start();
	teardown();
}
