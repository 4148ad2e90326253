/* SPDX-License-Identifier: Apache-2.0 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "raft/test/runner.h"
#include "server/raftstore/shared_log.h"
#include "server/test/testdir.h"

enum { RANGES = 20 };

/* For each range: its last entry, and the beginning of its log. */
struct known {
	raft_index first, last;
	raft_term term;
	uint64_t bytes;
};

static const struct wal_metadata me = {1, 7};
static _Atomic bool stopping;
static _Atomic uint64_t refusing;

static void note(void *arg, uint64_t range, struct raft_message *m)
{
	struct known *k = &((struct known *)arg)[range];

	if (m->snapshot)
		*k = (struct known){
			.first = m->snapshot->metadata.index, .last = m->snapshot->metadata.index};
	for (uint32_t i = 0; i < m->entries.len; i++) {
		k->last = m->entries.v[i].index;
		k->bytes += m->entries.v[i].len;
	}
	if (m->term)
		k->term = m->term;
	raft_message_free(m);
}

static void open_again(struct shared_log *l, const char *dir, struct known *known)
{
	shared_log_close(l);
	*l = (struct shared_log){.stopping = &stopping, .refusing = &refusing};
	memset(known, 0, RANGES * sizeof *known);
	char *error = shared_log_open(l, dir, &me, note, known);
	if (error)
		FAIL("%s", error);
}

/* Saves an entry for a range. */
static void save(struct shared_log *l, uint64_t range, raft_index index, struct raft_buf *buf)
{
	struct raft_entry e = {
		.index = index, .term = 3, .data = buf->data, .len = buf->len, .buf = buf};
	const struct raft_message m = {
		.type = MSG_STORAGE_APPEND, .term = 3, .commit = index, .entries = {&e, 1, 1}};

	shared_log_add(l, range, &m, true);
}

TEST(shared_log_replays_what_was_saved)
{
	char *root = testdir_make(), *dir = xasprintf("%s/log", root);
	struct shared_log l = {.stopping = &stopping, .refusing = &refusing};
	struct known known[RANGES];
	struct raft_buf *small = raft_buf_new(10);

	EXPECT(!shared_log_create(&l, dir, &me));
	for (raft_index i = 1; i <= 5; i++) {
		for (uint64_t range = 0; range < RANGES; range++)
			save(&l, range, i, small);
		shared_log_flush(&l);
		EXPECT_EQ(i, l.syncs); /* one for all of them */
	}
	open_again(&l, dir, known);
	for (int i = 0; i < RANGES; i++)
		EXPECT(known[i].last == 5 && known[i].term == 3 && known[i].bytes == 50);
	char *error = shared_log_open(
		&(struct shared_log){0}, dir, &(struct wal_metadata){2, 7}, note, known);
	EXPECT(error);
	free(error);
	shared_log_close(&l);
	raft_buf_unref(small);
	free(dir);
	testdir_remove(root);
}

/* The entries exceed the WAL's limit for one record: first those of one range, then those of
 * many. */
TEST(shared_log_takes_much_at_once)
{
	enum { MUCH = 3 << 20, TIMES = 8 };
	char *root = testdir_make(), *dir = xasprintf("%s/log", root);
	struct shared_log l = {.stopping = &stopping, .refusing = &refusing};
	struct raft_buf *large = raft_buf_new(MUCH);
	struct raft_message m = {.type = MSG_STORAGE_APPEND, .term = 3, .commit = TIMES};
	struct known known[RANGES];

	memset(large->data, 'x', MUCH);
	EXPECT(!shared_log_create(&l, dir, &me));
	for (raft_index i = 1; i <= TIMES; i++)
		raft_entries_push(&m.entries, &(struct raft_entry){.index = i,
						      .term = 3,
						      .data = large->data,
						      .len = MUCH,
						      .buf = large});
	shared_log_add(&l, 0, &m, true);
	for (uint64_t range = 1; range < 4; range++)
		save(&l, range, 1, large);
	shared_log_flush(&l);
	open_again(&l, dir, known);
	EXPECT(known[0].last == TIMES && known[0].bytes == (uint64_t)TIMES * MUCH &&
		known[0].term == 3);
	EXPECT(known[3].last == 1 && known[3].bytes == MUCH);
	shared_log_close(&l);
	raft_message_free(&m);
	raft_buf_unref(large);
	free(dir);
	testdir_remove(root);
}

/* One range needs a sync. The next ones don't, and they fill the batch. */
TEST(shared_log_syncs_if_any_item_needs_it)
{
	char *root = testdir_make(), *dir = xasprintf("%s/log", root);
	struct shared_log l = {.stopping = &stopping, .refusing = &refusing};
	const struct raft_message state = {.type = MSG_STORAGE_APPEND, .term = 3};

	shared_log_batch_bytes = 50;
	EXPECT(!shared_log_create(&l, dir, &me));
	for (uint64_t range = 0; range < RANGES; range++)
		shared_log_add(&l, range, &state, range == 0);
	shared_log_flush(&l);
	EXPECT(l.last > 1);
	EXPECT_EQ(1, l.syncs);
	shared_log_close(&l);
	free(dir);
	testdir_remove(root);
}

static size_t count_files(const char *dir)
{
	char *command = xasprintf("ls %s | wc -l", dir), line[16];
	FILE *f = popen(command, "r");

	EXPECT(fgets(line, sizeof line, f));
	pclose(f);
	free(command);
	return (size_t)atoi(line);
}

/* Makes a checkpoint in which the logs of the ranges continue after `first`. */
static void checkpoint(struct shared_log *l, raft_index first)
{
	const struct raft_snapshot_metadata md = {.index = first, .term = 3};
	struct raft_message m = {
		.type = MSG_STORAGE_APPEND, .term = 3, .snapshot = raft_snapshot_new(&md, NULL)};

	shared_log_begin_checkpoint(l);
	for (uint64_t range = 0; range < RANGES; range++)
		shared_log_add(l, range, &m, true);
	shared_log_end_checkpoint(l);
	raft_message_free(&m);
}

TEST(shared_log_forgets_what_stands_before_a_checkpoint)
{
	char *root = testdir_make(), *dir = xasprintf("%s/log", root);
	struct shared_log l = {.stopping = &stopping, .refusing = &refusing};
	struct raft_buf *buf = raft_buf_new(1000);
	struct known known[RANGES];

	wal_segment_size = 100000;
	memset(buf->data, 'x', buf->len);
	EXPECT(!shared_log_create(&l, dir, &me));
	for (raft_index i = 1; i <= 300; i++) {
		save(&l, i % RANGES, i, buf);
		shared_log_flush(&l);
		if (i % 100 == 50)
			checkpoint(&l, i);
	}
	EXPECT(count_files(dir) <= 2);
	open_again(&l, dir, known);
	for (int i = 0; i < RANGES; i++)
		EXPECT(known[i].first == 250 && known[i].last > 280 && known[i].term == 3);
	shared_log_close(&l);
	raft_buf_unref(buf);
	free(dir);
	testdir_remove(root);
}

/* Exceeds the limit of the file size while a blocked signal is pending. */
[[noreturn]] static void wait_in_vain(const char *dir)
{
	struct shared_log l = {.stopping = &stopping, .refusing = &refusing};
	struct raft_buf *large = raft_buf_new(100000);
	sigset_t term;

	alarm(60); /* it would wait for ever */
	signal(SIGXFSZ, SIG_IGN);
	sigemptyset(&term);
	sigaddset(&term, SIGTERM);
	sigprocmask(SIG_BLOCK, &term, NULL);
	memset(large->data, 'x', large->len);
	if (shared_log_create(&l, dir, &me))
		_exit(2);
	save(&l, 1, 1, large);
	setrlimit(RLIMIT_FSIZE, &(struct rlimit){4096, 4096});
	kill(getpid(), SIGTERM);
	shared_log_flush(&l);
	_exit(0);
}

TEST(shared_log_can_be_stopped_while_it_is_opened)
{
	char *root = testdir_make(), *dir = xasprintf("%s/log", root);
	pid_t child = fork();
	int status;

	if (child == 0)
		wait_in_vain(dir);
	EXPECT_EQ(child, waitpid(child, &status, 0));
	EXPECT(WIFEXITED(status) && WEXITSTATUS(status) == 1);
	free(dir);
	testdir_remove(root);
}
