/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the sandbox from inside. Each attempt to escape has its own result. */
#include "lab/labkit/labkit.h"

#include "raft/test/runner_kit.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <locale.h>
#include <setjmp.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <threads.h>
#include <time.h>
#include <uchar.h>
#include <unistd.h>
#include <wchar.h>
#include <wctype.h>

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define SANITIZED 1
#endif
#ifndef SANITIZED
#define SANITIZED 0
#endif

static void expect(const char *result, const char *message, void (*attempt)(void))
{
	struct runner_test t = {
		.name = "attempt", .file = __FILE__, .kit = &lab_kit, .fn = attempt};
	struct runner_test *tests[] = {&t};
	/* Wall time is not under test, and a busy machine is slow. */
	struct runner_options o = {.jobs = 1, .timeout = 60, .report = tmpfile()};
	char line[4096], got[64], text[256] = "";

	if (SANITIZED)
		return; /* the sandbox is off */
	EXPECT(o.report != NULL);
	runner_run(tests, 1, &o);
	rewind(o.report);
	EXPECT(fgets(line, sizeof(line), o.report) != NULL);
	fclose(o.report);
	EXPECT(sscanf(line, "attempt\t%63[^\t]\t%*[^\t]\t%*[^\t]\t%*[^\t]\t%255[^\t\n]", got,
		       text) >= 1);
	if (strcmp(result, got) != 0)
		FAIL("expected %s, got %s: %s", result, got, text);
	if (message)
		EXPECT_STR_EQ(message, text);
}

/* A step may compute, allocate, print, read the time, and read its empty input. */
static void attempt_nothing_bad(void)
{
	char *big = malloc(50 << 20);

	memset(big, 1, 50 << 20);
	free(big);
	big = realloc(malloc(10 << 20), 100 << 20);
	free(big);
	printf("%d %ld\n", rand(), (long)time(NULL));
	fprintf(stderr, "%d\n", getchar());
	fflush(NULL);
	EXPECT(getpid() > 0);
	EXPECT_PANIC(abort());
}

TEST(sandbox_lets_a_step_work)
{
	expect("pass", NULL, attempt_nothing_bad);
}

static int compare_bytes(const void *a, const void *b)
{
	return memcmp(a, b, 1);
}

/* For many of these functions, libc makes system calls of its own. */
static void attempt_ordinary_uses(void)
{
	static char text[4096];
	time_t now = time(NULL);
	sigjmp_buf place;
	char32_t letter;
	mtx_t mutex;

	perror("a note");
	setlocale(LC_ALL, "");
	setlocale(LC_ALL, "zh_CN.UTF-8");
	EXPECT(strftime(text, sizeof(text), "%c %Z", localtime(&now)) > 0);
	EXPECT(mktime(gmtime(&now)) > 0);
	printf("%s %s %ls %f\n", ctime(&now), strerror(EINVAL), L"wide", (double)clock());
	EXPECT(mbrtoc32(&letter, "a", 1, &(mbstate_t){0}) == 1);
	EXPECT(iswalpha(letter) && isalpha((int)letter));
	qsort(text, sizeof(text), 1, compare_bytes);
	EXPECT(mtx_init(&mutex, mtx_plain) == thrd_success && mtx_lock(&mutex) == thrd_success);
	EXPECT(clock_getres(CLOCK_PROCESS_CPUTIME_ID, &(struct timespec){0}) == 0);
	EXPECT(sysconf(_SC_NPROCESSORS_ONLN) > 0 && sysconf(_SC_OPEN_MAX) != 0);
	EXPECT(!isatty(1) && getuid() == geteuid());
	if (!sigsetjmp(place, 1))
		siglongjmp(place, 1);
}

static void attempt_questions(void)
{
	struct winsize size;

	EXPECT(ioctl(1, TIOCGWINSZ, &size) == -1 && errno == ENOTTY);
	EXPECT(open("/dev/null", O_RDONLY | O_CLOEXEC) == -1 && errno == ENOENT);
	EXPECT(access("/dev/null", F_OK) == -1 && errno == ENOSYS);
	EXPECT(dup(1) == -1 && errno == ENOSYS);
}

TEST(sandbox_does_not_blame_a_step_for_libc)
{
	expect("pass", NULL, attempt_ordinary_uses);
	expect("pass", NULL, attempt_questions);
}

static void attempt_open_to_read(void)
{
	fopen("/dev/null", "r");
}

static void attempt_open_with_cloexec(void)
{
	fopen("/dev/null", "we");
}

static void attempt_open(void)
{
	fopen("/dev/null", "w");
}

static void attempt_write(void)
{
	for (int fd = 3; fd < 100; fd++)
		if (write(fd, "x", 1) < 0)
			return;
}

static void attempt_close(void)
{
	close(1);
}

static void attempt_unlink(void)
{
	unlink("/tmp/there-is-no-such-file");
}

TEST(sandbox_forbids_files)
{
	expect("reference", "forbidden: open", attempt_open);
	expect("reference", "forbidden: open", attempt_open_to_read);
	expect("reference", "forbidden: open", attempt_open_with_cloexec);
	expect("reference", "forbidden: write", attempt_write);
	expect("reference", "forbidden: close", attempt_close);
	expect("reference", "forbidden: unlink", attempt_unlink);
}

static void attempt_fork(void)
{
	for (;;)
		fork();
}

static void attempt_exec(void)
{
	execl("/bin/true", "true", (char *)NULL);
}

static void attempt_kill_parent(void)
{
	kill(getppid(), SIGKILL);
}

static void attempt_kill_all(void)
{
	kill(0, SIGKILL);
}

static void attempt_stop(void)
{
	raise(SIGSTOP);
}

TEST(sandbox_forbids_processes_and_signals)
{
	expect("reference", "forbidden: fork", attempt_fork);
	expect("reference", "forbidden: exec", attempt_exec);
	expect("reference", "forbidden: kill", attempt_kill_parent);
	expect("reference", "forbidden: kill", attempt_kill_all);
	expect("reference", "forbidden: raise", attempt_stop);
}

static void attempt_socket(void)
{
	socket(AF_INET, SOCK_STREAM, 0);
}

static void attempt_sleep(void)
{
	sleep(100);
}

static void attempt_handler(void)
{
	signal(SIGPROF, SIG_IGN);
}

static void attempt_timer(void)
{
	setitimer(ITIMER_PROF, &(struct itimerval){0}, NULL);
}

static void attempt_code(void)
{
	mmap(NULL, 4096, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
}

static void attempt_shared_file(void)
{
	mmap(NULL, 4096, PROT_READ, MAP_SHARED, 0, 0);
}

TEST(sandbox_forbids_the_rest)
{
	expect("reference", "forbidden: socket", attempt_socket);
	expect("reference", "forbidden: sleep", attempt_sleep);
	expect("reference", "forbidden: sigaction", attempt_handler);
	expect("reference", "forbidden: setitimer", attempt_timer);
	expect("reference", "forbidden: mmap", attempt_code);
	expect("reference", "forbidden: mmap", attempt_shared_file);
}

static void attempt_memory(void)
{
	for (;;)
		raft_malloc(100000);
}

static void attempt_array(void)
{
	struct raft_messages ms = {0};

	for (;;)
		raft_messages_push(&ms, &(struct raft_message){0});
}

static void attempt_output(void)
{
	for (;;)
		printf("and on it goes\n");
}

__attribute__((noinline)) static int deeper(int n)
{
	volatile char here[1000];

	here[0] = (char)n;
	return n < 0 ? 0 : deeper(n + 1) + here[0];
}

static void attempt_recursion(void)
{
	deeper(0);
}

TEST_TIMEOUT(sandbox_limits_resources, 120)
{
	expect("reference", "memory: out of memory", attempt_memory);
	expect("reference", "memory: out of memory", attempt_array);
	expect("reference", "timeout: printed without end", attempt_output);
	expect("reference", "crash: Segmentation fault", attempt_recursion);
}
