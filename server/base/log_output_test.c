/* SPDX-License-Identifier: Apache-2.0 */
/* Log outputs that are slow or stalled. */
#include "server/base/log_output.h"

#include <assert.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "raft/test/runner.h"
#include "server/base/log_queue.h"
#include "server/test/testdir.h"

enum { LINES = 2500, LINE = 4000 }; /* more than fit in a queue */

static char padding[LINE];

static const char *pad(void)
{
	return memset(padding, 'x', LINE - 1);
}

/* Checks lines whose field n counts up from 0. Each gap must be reported at its position.
 * Returns: the number of dropped lines. */
static uint64_t check_lines(const char *text, uint64_t n)
{
	uint64_t next = 0, dropped = 0;

	for (const char *line = text, *end; *line; line = end + 1) {
		const char *field;
		end = strchr(line, '\n');
		EXPECT(end && line[0] == '{' && end[-1] == '}');
		if (!end)
			break;
		if ((field = memmem(line, (size_t)(end - line), "\"dropped-lines\":", 16))) {
			dropped += strtoull(field + 16, NULL, 10);
			next += strtoull(field + 16, NULL, 10);
		} else {
			field = memmem(line, (size_t)(end - line), "\"n\":", 4);
			EXPECT(field && strtoull(field + 4, NULL, 10) == next);
			next++;
		}
	}
	EXPECT(next == n);
	return dropped;
}

static void put(struct log_queue *q, enum log_level level, uint64_t n)
{
	struct strbuf text = {0};
	char caller[LOG_CALLER_MAX];

	log_line_make(&text, caller, level, __FILE__, __LINE__, "counted",
		(const struct log_field[]){LOG_U64("n", n), LOG_STR("padding", pad()), {0}});
	log_queue_put(q, level, caller, text.data, text.len);
	strbuf_free(&text);
}

TEST(log_queue_drops_lines_when_full_and_reports_the_gap)
{
	struct log_queue q = {0};
	struct log_piece p;
	struct strbuf all = {0};
	uint64_t n = 0;

	/* fill the queue, drain a little, fill it again, and drain it completely */
	for (int round = 0; round < 3; round++) {
		for (int i = 0; i < LINES; i++)
			put(&q, LOG_INFO, n++);
		EXPECT(q.dropped > 0);
		for (int i = 0; i < 200 && log_queue_take(&q, &p, 4096); i++)
			strbuf_append(&all, p.text, p.len);
	}
	while (log_queue_take(&q, &p, 4096))
		strbuf_append(&all, p.text, p.len);
	EXPECT(check_lines(all.data, n) > LINES);
	strbuf_free(&all);
	log_queue_free(&q);
}

TEST(log_queue_reserves_space_for_fatal_lines)
{
	struct log_queue q = {0};
	struct log_piece p;

	for (uint64_t n = 0; n < LINES; n++)
		put(&q, LOG_ERROR, n);
	put(&q, LOG_FATAL, 4711);
	while (log_queue_take(&q, &p, 0) && p.level != LOG_FATAL)
		;
	EXPECT(strstr(p.text, "\"n\":4711,"));
	log_queue_free(&q);
}

/* One output stalls, and the other still gets every line. */
TEST(log_output_that_nobody_reads_holds_up_nobody)
{
	char *dir = testdir_make(), *file = xasprintf("%s/log", dir), *text;
	char *fifo = xasprintf("%s/pipe", dir), *both = xasprintf("%s,%s", fifo, file);
	struct strbuf read_late = {0};
	struct stat st;
	ssize_t n;

	EXPECT(mkfifo(fifo, 0600) == 0);
	EXPECT(!log_setup(LOG_INFO, both));
	for (int i = 0; i < LINES; i++) {
		log_info("counted", LOG_I64("n", i), LOG_STR("padding", pad()));
		/* The file's queue must not fill up because its thread is not run for a while. */
		while (i % 500 == 499 && (stat(file, &st) != 0 || st.st_size < i * (long)LINE))
			usleep(1000);
	}
	int fd = open(fifo, O_RDONLY | O_CLOEXEC);
	/* There is no EOF, since the log keeps the FIFO open: read until the last line. */
	do {
		n = read(fd, strbuf_reserve(&read_late, 1 << 16), 1 << 16);
		read_late.len += n > 0 ? (size_t)n : 0;
		read_late.data[read_late.len] = 0;
	} while (n > 0 && !(read_late.data[read_late.len - 1] == '\n' &&
				  memmem(read_late.data + read_late.len - 200, 200, "dropped", 7)));
	EXPECT(check_lines(read_late.data, LINES) > 0);
	close(fd);
	log_flush();
	text = testdir_read(file, NULL);
	EXPECT(check_lines(text, LINES) == 0);
	free(text);
	strbuf_free(&read_late);
	free(both);
	free(fifo);
	free(file);
	testdir_remove(dir);
}

/* A limit on the file's size fails as a full disk does: in the middle of a line. */
TEST(log_output_resumes_after_a_full_disk)
{
	char *dir = testdir_make(), *file = xasprintf("%s/log", dir), *text = NULL;
	struct rlimit limit;
	struct stat st = {0};

	signal(SIGXFSZ, SIG_IGN);
	getrlimit(RLIMIT_FSIZE, &limit);
	rlim_t before = limit.rlim_cur;
	EXPECT(!log_setup(LOG_INFO, file));
	limit.rlim_cur = 1000;
	setrlimit(RLIMIT_FSIZE, &limit);
	for (int i = 0; i < 100; i++)
		log_info("counted", LOG_I64("n", i));
	while (st.st_size < 1000)
		stat(file, &st);
	limit.rlim_cur = before;
	setrlimit(RLIMIT_FSIZE, &limit);
	do {
		free(text);
		usleep(1000);
		text = testdir_read(file, NULL);
	} while (!strstr(text, "\"n\":99}\n"));
	EXPECT(check_lines(text, 100) == 0);
	free(text);
	free(file);
	testdir_remove(dir);
}

TEST(log_output_takes_the_url_of_a_file)
{
	char *dir = testdir_make();
	char *url = xasprintf("file://%s/a%%20log", dir);
	char *path = xasprintf("%s/a log", dir);
	struct log_output *o;

	EXPECT_STR_EQ(NULL, log_output_open(url, &o));
	EXPECT_EQ(0, access(path, W_OK));
	EXPECT(strstr(log_output_open("file://host/log", &o), "file:///absolute/path"));
	free(path);
	free(url);
	testdir_remove(dir);
}

static void fail_an_assertion(void)
{
	assert(!"reached");
}

static void fault(void)
{
	raise(SIGFPE);
}

static void leave(void)
{
	log_fatal("counted", LOG_I64("n", 1000));
}

TEST(log_output_ends_with_the_fatal_line)
{
	char *dir = testdir_make(), *file = xasprintf("%s/log", dir);

	EXPECT(!log_setup(LOG_INFO, file));
	log_at(LOG_FATAL, "the reason");
	log_error("another thread goes on");
	log_flush();

	char *text = testdir_read(file, NULL);
	EXPECT(strstr(text, "the reason"));
	EXPECT(!strstr(text, "another thread"));
	free(text);
	free(file);
	testdir_remove(dir);
}

/* Queued lines are flushed, however the program ends. */
TEST(log_output_has_the_last_words)
{
	static const struct {
		void (*end)(void);
		int status;
		const char *last;
	} ends[] = {{fail_an_assertion, SIGABRT, "Assertion `!\\\"reached\\\"' failed."},
		{fault, SIGFPE, "\"n\":999}\n"}, {leave, 1 << 8, "\"n\":1000}\n"}};
	char *dir = testdir_make(), *file = xasprintf("%s/log", dir), *text;

	for (size_t i = 0; i < sizeof ends / sizeof *ends; i++) {
		int status;
		pid_t child = fork();
		if (child == 0) {
			signal(SIGABRT, SIG_DFL); /* the test runner has its own */
			signal(SIGFPE, SIG_DFL);
			dup2(open("/dev/null", O_WRONLY), STDERR_FILENO);
			log_setup(LOG_INFO, file);
			for (int n = 0; n < 1000; n++)
				log_info("counted", LOG_I64("n", n));
			ends[i].end();
		}
		EXPECT(waitpid(child, &status, 0) == child);
		EXPECT((status & ~0x80) == ends[i].status); /* 0x80: there is a core */
		text = testdir_read(file, NULL);
		EXPECT(strstr(text, "\"n\":999}\n"));
		EXPECT(strstr(text, ends[i].last));
		free(text);
		unlink(file);
	}
	free(file);
	testdir_remove(dir);
}
