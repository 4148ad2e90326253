/* SPDX-License-Identifier: Apache-2.0 */
/* Acknowledged writes survive disk faults. */
#include <sys/wait.h>

#include "server/test/testclient.h"
#include "server/test/testdisk.h"

/* Runs fn in a child that exits without cleanup. Returns: fn's result, which must be below 256. */
static int run_and_kill(int (*fn)(int round), int round)
{
	pid_t child = fork();
	int status;

	if (child == 0) {
		start();
		_exit(fn(round));
	}
	EXPECT(child > 0 && child == waitpid(child, &status, 0) && WIFEXITED(status));
	return WEXITSTATUS(status);
}

/* An entry is written, but its sync fails. */
static int fail_to_put(int round)
{
	char *wal = xasprintf("%s/member/wal/%016x-%016x.wal", config.data_dir, 0, 0);
	char *request = xasprintf("{`key`:'lost%d',`value`:'%05000d'}", round, round);
	struct test_call c;
	size_t len;
	const uint8_t *put = encode(method("Put"), request, &len);

	while (!server->published || !cluster_version_at_least(server, 3000))
		usleep(1000);
	ASK("{}", "Put", "{`key`:'last'}");
	testdisk_break(wal);
	begin(&c, "Put", put, len);
	while (!etcdserver_disk_full(server))
		usleep(1000);
	return 0;
}

static int count(int round)
{
	const char *answer = ask("Range", "{`key`:'a',`range_end`:'z',`count_only`:true}");
	int n = 0;

	(void)round;
	EXPECT(sscanf(answer, "{\"count\":\"%d\"", &n) == 1 || round == 0);
	return n;
}

static int put_and_count(int round)
{
	char *request = xasprintf("{`key`:'kept%d',`value`:'%05000d'}", round, round);

	ASK("{}", "Put", request);
	return count(round);
}

/* After a failed fsync, a restart reads data from the page cache that is not on the disk. A power
 * loss must not undo anything that the restarted member has served. */
TEST_TIMEOUT(disk_forgets_what_it_did_not_sync, 60)
{
	setup(NULL);
	stop();
	char *wal = xasprintf("%s/member/wal/%016x-%016x.wal", config.data_dir, 0, 0);
	char *db = xasprintf("%s/member/snap/db", config.data_dir);
	testdisk_keep(wal);
	testdisk_keep(db);
	for (int round = 0; round < 4; round++) {
		run_and_kill(fail_to_put, round);
		int told = run_and_kill(put_and_count, round);
		EXPECT(told > round + 1);
		testdisk_lose_power();
		EXPECT_EQ(told, run_and_kill(count, round));
	}
	start();
	teardown();
	free(wal);
	free(db);
}

/* The database outgrows its address space, while watchers read the history. */
TEST_TIMEOUT(disk_more_than_the_address_space, 60)
{
	enum { PUTS = 60, WATCHES = 10 };
	static char request[300000];

	backend_map_size = 1 << 20;
	setup(NULL);
	int len = sprintf(request, "{`key`:'a',`value`:'%0200000d'}", 0);
	EXPECT(len > 200000);
	for (int i = 0; i < PUTS; i++) {
		ASK("{}", "Put", request);
		if (i % (PUTS / WATCHES))
			continue;
		struct client *c = client_open("etcdserverpb.Watch", "Watch");
		client_write(c, "{`create_request`:{`key`:'a',`start_revision`:`1`}}");
		for (int64_t seen = 0; seen <= i;) {
			struct answer *a = client_take(c);
			Etcdserverpb__WatchResponse *r =
				etcdserverpb__watch_response__unpack(NULL, a->len, a->data);

			seen += (int64_t)r->n_events;
			etcdserverpb__watch_response__free_unpacked(r, NULL);
			free(a->data);
			free(a);
		}
		client_close(c);
	}
	ask("Hash", "{}"); /* its view waits until all writes are committed */
	EXPECT(backend_size(server->backend) > PUTS * 100000);
	teardown();
}

/* EINTR from any system call stops neither a start nor a put. */
TEST(disk_among_signals)
{
	testdisk_interrupt(true);
	setup(NULL);
	for (int i = 0; i < 3; i++) {
		ASK("{}", "Put", "{`key`:'a'}");
		ASK("{}", "Defragment", "{}");
		stop();
		start();
	}
	ASK("{`count`:`1`}", "Range", "{`key`:'a',`count_only`:true}");
	teardown();
	testdisk_interrupt(false);
}

static _Atomic int syncs;

static void count_sync(int fd)
{
	(void)fd;
	syncs++;
}

static void send_save(struct raft_hard_state hs, bool sync)
{
	struct storage_msg *w = xcalloc(1, sizeof *w);

	w->mail.kind = THREAD_MSG_SAVE;
	w->m = (struct raft_message){.type = MSG_STORAGE_APPEND,
		.to = RAFT_LOCAL_APPEND_THREAD,
		.term = hs.term,
		.commit = hs.commit};
	w->sync = sync;
	mailbox_send(&server->wal.inbox, &w->mail);
}

/* The test runs the WAL thread's function, which finds all three mails in one batch. */
TEST(disk_is_synced_if_any_save_of_a_batch_needs_it)
{
	setup(NULL);
	stop();
	EXPECT_STR_EQ(NULL, etcdserver_open(&config, &server));
	const struct raft_hard_state hs = {.term = server->term + 1, .commit = server->committed};
	send_save(hs, true);
	send_save(hs, false);
	mailbox_send(&server->wal.inbox, &(struct mail){.kind = THREAD_MSG_STOP});
	testdisk_before_syncs(count_sync);
	wal_thread_main(&server->wal);
	testdisk_before_syncs(NULL);
	EXPECT(syncs > 0);
	this_thread = THREAD_OTHER;
	EXPECT(etcdserver_release(server));
	teardown_stopped();
}
