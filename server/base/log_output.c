/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/log_output.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "server/base/log_journal.h"
#include "server/base/log_queue.h"

enum {
	OUTPUTS_MAX = 16,
	JOURNAL = -1, /* in place of a file descriptor */
	RETRY_MS = 500,
};

/* How long the end of the process waits for an output that takes nothing, and for all of them. */
static const uint64_t stall_timeout_ns = 1000000000, timeout_ns = 5000000000;

struct log_output {
	int fd;
	bool has_thread;
	struct log_queue queue;
	pthread_cond_t filled;
	/* What log_output_flush looks at, which may be a signal's handler and so cannot lock. */
	atomic_bool busy;       /* lines are queued, or being written */
	atomic_bool failing;    /* the last try to write was an error */
	_Atomic uint64_t taken; /* pieces that were written */
};

/* The first is stderr, to which the others may pass on what they cannot deliver. */
static struct log_output outputs[OUTPUTS_MAX] = {
	{.fd = STDERR_FILENO, .filled = PTHREAD_COND_INITIALIZER}};
static size_t outputs_len = 1;
struct log_output *const log_output_stderr = &outputs[0];

static bool queueing;
/* Of all queues. Who has it and logs, as an assertion that fails does, is told so, and not hung. */
static pthread_mutex_t lock = PTHREAD_ERRORCHECK_MUTEX_INITIALIZER_NP;

/* --- opening ------------------------------------------------------------------------------ */

/* A pipe with a name is opened for reading, too: so it opens while nobody reads it, and outlives
 * readers that come and go (fifo(7)). Who may only write to it needs a reader to be there. */
static int open_file(const char *name)
{
	const int flags = O_APPEND | O_CREAT | O_CLOEXEC | O_NOCTTY;
	struct stat st;

	if (stat(name, &st) != 0 || !S_ISFIFO(st.st_mode))
		return TEMP_FAILURE_RETRY(open(name, O_WRONLY | flags, 0600));
	int fd = open(name, O_RDWR | O_CLOEXEC);
	return fd >= 0 ? fd : open(name, O_WRONLY | O_NONBLOCK | O_CLOEXEC);
}

static bool is_same_file(int a, int b)
{
	struct stat x, y;

	return a == b || (fstat(a, &x) == 0 && fstat(b, &y) == 0 && x.st_ino == y.st_ino &&
				 x.st_dev == y.st_dev);
}

/* Two names of one file share its queue, so that their lines don't mix. */
static struct log_output *find_or_add(int fd)
{
	struct log_output *o;

	for (o = outputs; o < outputs + outputs_len; o++) {
		if (!is_same_file(fd, o->fd))
			continue;
		if (fd > STDERR_FILENO && fd != o->fd)
			close(fd);
		return o;
	}
	if (outputs_len == OUTPUTS_MAX)
		return NULL;
	outputs_len++;
	o->fd = fd;
	pthread_cond_init(&o->filled, NULL);
	return o;
}

const char *log_output_open(const char *name, struct log_output **o)
{
	static char error[512];
	int fd;

	if (strcmp(name, "default") == 0 || strcmp(name, "stderr") == 0) {
		fd = STDERR_FILENO;
	} else if (strcmp(name, "stdout") == 0) {
		fd = STDOUT_FILENO;
	} else if (strcmp(name, "systemd/journal") == 0) {
		fd = JOURNAL;
		if (!log_journal_open()) {
			snprintf(error, sizeof error,
				"--log-outputs: no journal of systemd listens at %s: %s",
				log_journal_path, strerror(errno));
			return error;
		}
	} else {
		fd = open_file(name);
		if (fd < 0) {
			snprintf(error, sizeof error, "--log-outputs: cannot open %s: %s", name,
				strerror(errno));
			return error;
		}
	}
	*o = find_or_add(fd);
	return *o ? NULL : "--log-outputs names too many outputs";
}

/* --- writing ------------------------------------------------------------------------------ */

static void wait_until_writable(int fd)
{
	struct pollfd p = {.fd = fd, .events = POLLOUT};
	const struct timespec pause = {.tv_nsec = RETRY_MS * 1000000};

	/* A terminal or pipe may be set not to block, by any program that has it too. */
	if (errno != EAGAIN || poll(&p, 1, RETRY_MS) < 0 || p.revents & ~POLLOUT)
		nanosleep(&pause, NULL);
}

/* Tries until it is written: a disk that was full may have room again, and half a line would spoil
 * the next one. */
static void write_whole(struct log_output *o, const char *text, size_t len)
{
	while (len > 0) {
		ssize_t n = write(o->fd, text, len);
		if (n > 0) {
			text += n;
			len -= (size_t)n;
			o->failing = false;
		} else if (n == 0 || errno != EINTR) {
			o->failing = n == 0 || errno != EAGAIN;
			wait_until_writable(o->fd);
		}
	}
}

/* A journal that is slow is waited for; what one does not take, or that is gone, goes to stderr. */
static void send_to_journal(const struct log_piece *p)
{
	bool sent;

	do
		sent = log_journal_send(p->level, p->caller, p->text, p->len - 1);
	while (!sent && errno == EAGAIN);
	if (!sent)
		log_output_put(log_output_stderr, p->level, p->caller, p->text, p->len);
}

static void *run(void *arg)
{
	struct log_output *o = arg;
	struct log_piece piece;

	pthread_setname_np(pthread_self(), "log");
	pthread_mutex_lock(&lock);
	for (;;) {
		/* A pipe takes so much in one piece, whoever else writes to it (pipe(7)). */
		while (!log_queue_take(&o->queue, &piece, o->fd == JOURNAL ? 0 : PIPE_BUF)) {
			o->busy = false;
			pthread_cond_wait(&o->filled, &lock);
		}
		assert(o->busy); /* who puts a line says so, or it would be lost at the end */
		pthread_mutex_unlock(&lock);
		if (o->fd == JOURNAL)
			send_to_journal(&piece);
		else
			write_whole(o, piece.text, piece.len);
		o->taken++;
		pthread_mutex_lock(&lock);
	}
	return NULL;
}

/* The thread gets no signals: they are for main. */
static bool start(struct log_output *o)
{
	sigset_t all, before;
	pthread_t thread;

	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	o->has_thread = pthread_create(&thread, NULL, run, o) == 0;
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	if (o->has_thread)
		pthread_detach(thread);
	return o->has_thread;
}

/* A log that cannot be written has nowhere to say so. */
static void write_now(struct log_output *o, enum log_level level, const char *caller,
	const char *text, size_t len)
{
	if (o->fd == JOURNAL && log_journal_send(level, caller, text, len - 1))
		return;
	ssize_t ignored =
		TEMP_FAILURE_RETRY(write(o->fd == JOURNAL ? STDERR_FILENO : o->fd, text, len));
	(void)ignored;
}

void log_output_put(struct log_output *o, enum log_level level, const char *caller,
	const char *text, size_t len)
{
	bool queued = false;

	if (pthread_mutex_lock(&lock) == 0) {
		queued = queueing && (o->has_thread || start(o));
		if (queued) {
			log_queue_put(&o->queue, level, caller, text, len);
			o->busy = true;
			pthread_cond_signal(&o->filled);
		}
		pthread_mutex_unlock(&lock);
	}
	if (!queued)
		write_now(o, level, caller, text, len);
}

/* --- the end ------------------------------------------------------------------------------ */

void log_output_flush(void)
{
	const struct timespec pause = {.tv_nsec = 200000};
	uint64_t begin = util_mono_ns(), now = begin, moved[OUTPUTS_MAX], taken[OUTPUTS_MAX] = {0};
	bool waiting = true;

	for (size_t i = 0; i < OUTPUTS_MAX; i++)
		moved[i] = begin;
	for (; waiting && now - begin < timeout_ns; now = util_mono_ns()) {
		waiting = false;
		/* stderr is the last: it gets what others cannot deliver. */
		for (size_t i = outputs_len; i-- > 0;) {
			struct log_output *o = &outputs[i];
			if (taken[i] != o->taken) {
				taken[i] = o->taken;
				moved[i] = now;
			}
			if (o->busy && !o->failing && now - moved[i] < stall_timeout_ns)
				waiting = true;
		}
		if (waiting)
			nanosleep(&pause, NULL);
	}
}

/* A fault in the program: the lines that lead to it are those that tell most. */
static void on_fault(int sig)
{
	log_output_flush();
	signal(sig, SIG_DFL);
	raise(sig); /* when this handler has returned, where the fault was */
}

void log_output_queue(void)
{
	static const int faults[] = {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL};
	const struct sigaction ours = {.sa_handler = on_fault};
	struct sigaction old;

	if (queueing)
		return;
	queueing = true;
	atexit(log_output_flush);
	/* Sanitizers have handlers of their own. */
	for (size_t i = 0; i < sizeof faults / sizeof *faults; i++)
		if (sigaction(faults[i], NULL, &old) == 0 && old.sa_handler == SIG_DFL)
			sigaction(faults[i], &ours, NULL);
}
