/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/process.h"

#include "lab/process/subprocess.h"

#include <err.h>
#include <errno.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

FILE *process_file(const char *path, const char *mode)
{
	return fopen(path, mode);
}

long heap_bytes(void)
{
	return (long)mallinfo2().uordblks;
}

static void live(void *play)
{
	closefrom(STDERR_FILENO + 1);
	play_in_process(play, STDERR_FILENO + 1 + recording);
}

struct process process_begin(const struct test *test, unsigned long seed)
{
	struct process p = {
		.play = {.test = test,
			.seed = seed,
			.verdict = subprocess_share(sizeof(struct verdict))},
		.output = memfd_create("output", MFD_CLOEXEC),
	};

	p.pid = subprocess_start(live, &p.play, p.output);
	return p;
}

void play_free(struct play *play)
{
	subprocess_unshare(play->verdict, sizeof(*play->verdict));
	free(play->output);
}

/* end collects the output and the exit status of a process. */
static void end(struct process *p, int status)
{
	off_t size = lseek(p->output, 0, SEEK_END);
	off_t from = size > PLAY_OUTPUT ? size - PLAY_OUTPUT : 0;
	ssize_t n;

	p->pid = 0;
	p->play.output = calloc(1, PLAY_OUTPUT + 1);
	n = p->play.output ? pread(p->output, p->play.output, PLAY_OUTPUT, from) : 0;
	if (n > 0)
		p->play.output[n] = '\0';
	close(p->output);
	play_ended(&p->play, WIFSIGNALED(status) ? strsignal(WTERMSIG(status)) : NULL,
		WEXITSTATUS(status));
}

struct process *process_wait(struct process *processes, int n)
{
	for (;;) {
		int status;
		pid_t pid = wait(&status);

		if (pid < 0 && errno != EINTR)
			err(2, "wait");
		for (int i = 0; i < n; i++)
			if (processes[i].pid == pid) {
				end(&processes[i], status);
				return &processes[i];
			}
	}
}
