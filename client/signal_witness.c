/* SPDX-License-Identifier: Apache-2.0 */
#include "client/signal_witness.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

/* Runs in the child. If the machine has no cat, a copy of our own program must do. */
[[noreturn]] static void witness_run(int input)
{
	char byte;

	/* Our own standard files may be closed, so the pipe may have one of their numbers. */
	int copy = fcntl(input, F_DUPFD, STDERR_FILENO + 1);
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		dup2(copy, fd);
	closefrom(STDERR_FILENO + 1);
	execle("/bin/cat", "cat", nullptr, (char *[]){nullptr});
	_exit(read(STDIN_FILENO, &byte, 1) != 0);
}

struct signal_witness signal_witness_start(void)
{
	sigset_t all, before;
	int ends[2];

	if (pipe2(ends, O_CLOEXEC) < 0)
		return (struct signal_witness){};
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	pid_t pid = fork();
	if (pid == 0)
		witness_run(ends[0]);
	pthread_sigmask(SIG_SETMASK, &before, nullptr);
	close(ends[0]);
	if (pid < 0) {
		close(ends[1]);
		return (struct signal_witness){};
	}
	return (struct signal_witness){pid, ends[1]};
}

void signal_witness_note_end(struct signal_witness *w, pid_t reaped)
{
	if (reaped != w->pid)
		return;
	close(w->input);
	*w = (struct signal_witness){};
}

void signal_witness_stop(struct signal_witness *w)
{
	if (!w->pid)
		return;
	kill(w->pid, SIGKILL); /* also if it is stopped */
	TEMP_FAILURE_RETRY(waitpid(w->pid, nullptr, 0));
	signal_witness_note_end(w, w->pid);
}

uint64_t signal_witness_peek(const struct signal_witness *w)
{
	static constexpr char label[] = "\nShdPnd:";
	char path[32];
	char status[1 << 16]; /* a user's many groups come first */

	snprintf(path, sizeof(path), "/proc/%d/status", w->pid);
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return 0;
	ssize_t len = read(fd, status, sizeof(status) - 1);
	close(fd);
	status[len > 0 ? len : 0] = '\0';

	const char *line = strstr(status, label);
	return line ? strtoull(line + strlen(label), nullptr, 16) : 0;
}

/* Nobody else can clear a pending signal. So a new witness begins, before the old one ends. */
uint64_t signal_witness_take(struct signal_witness *w)
{
	if (!signal_witness_peek(w))
		return 0;

	struct signal_witness next = signal_witness_start();
	uint64_t signals = signal_witness_peek(w);

	signal_witness_stop(w);
	*w = next;
	return signals;
}
