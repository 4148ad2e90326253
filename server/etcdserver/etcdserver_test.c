/* SPDX-License-Identifier: Apache-2.0 */
/* A member in the test's own process. The tests make calls as a frontend does. */
#include "server/etcdserver/etcdserver.h"

#include <errno.h>

#include "server/api/etcdserverpb/raft_internal.pb-c.h"
#include "server/api/raft_request.h"
#include "raft/raftpb/pb_wire.h"
#include "server/test/testdisk.h"
#include "server/test/testmember.h"
#include "server/wal/wal_scan.h"

static void setup(void)
{
	char *data;

	log_threshold = LOG_ERROR;
	dir = testdir_make();
	data = xasprintf("--data-dir=%s/data", dir);
	char *argv[] = {"etcd", data, NULL};
	EXPECT(config_parse(&config, 2, argv, NULL));
	config.log_level = LOG_ERROR;
	free(data);
	arena_init(&arena);
}

/* Put{key: "k<n>", value: "v"} */
static size_t put_request(char *buf, int n)
{
	int len = sprintf(buf + 2, "k%d", n);

	buf[0] = 0x0a;
	buf[1] = (char)len;
	memcpy(buf + 2 + len, "\x12\x01v", 3);
	return (size_t)len + 5;
}

static void put_many(int first, int n)
{
	enum { BATCH = 50 };
	static struct test_call calls[BATCH];
	static char requests[BATCH][32];

	for (int i = 0; i < n; i += BATCH) {
		for (int j = 0; j < BATCH && i + j < n; j++)
			begin(&calls[j], "Put", requests[j],
				put_request(requests[j], first + i + j));
		for (int j = 0; j < BATCH && i + j < n; j++)
			EXPECT_EQ(RPC_OK, end(&calls[j]));
	}
}

/* The number of keys, linearizable. */
static int64_t count(void)
{
	static const char all[] = "\x0a\x01\0\x12\x01\0\x48\x01";
	struct test_call c;

	begin(&c, "Range", all, sizeof all - 1);
	wait_for_answer(&c);
	EXPECT_EQ(RPC_OK, c.call.error);
	Etcdserverpb__RangeResponse *r =
		etcdserverpb__range_response__unpack(NULL, c.call.response_len, c.call.response);
	int64_t n = r->count;
	etcdserverpb__range_response__free_unpacked(r, NULL);
	free(c.call.response);
	return n;
}

TEST(etcdserver_put_and_restart)
{
	setup();
	start();
	put_many(0, 120);
	EXPECT_EQ(120, count());
	stop();
	start();
	EXPECT_EQ(120, count());
	put_many(100, 50);
	EXPECT_EQ(150, count());
	struct etcdserver_status st;
	etcdserver_status(server, &st);
	EXPECT_EQ(171, st.revision);
	EXPECT_EQ(3, st.term);
	EXPECT_EQ(st.member_id, st.leader);
	stop();
	teardown_stopped();
}

/* Waits until a pending snapshot mark has been sent to the WAL thread. */
static void wait_for_mark(void)
{
	while (server->apply.marking_waits)
		nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
}

/* Snapshot records bound the WAL that a restart reads. Memory holds only unapplied entries. */
TEST(etcdserver_snapshot_records)
{
	struct wal_fault fault;
	struct wal_scan log;

	setup();
	config.snapshot_count = 100;
	start();
	for (int i = 0; i < 3; i++) {
		put_many(i * 1000, 1000);
		wait_for_mark();
	}
	stop();
	char *wal = xasprintf("%s/data/member/wal", dir);
	EXPECT_EQ(WAL_OK, wal_scan_read(wal, 0, false, &log, &fault));
	EXPECT(log.n_snapshots > 3);
	EXPECT(log.snapshots[log.n_snapshots - 1].index > 2000);
	wal_scan_free(&log);
	free(wal);
	start();
	EXPECT(server->apply.snapshot > 2000);
	EXPECT(server->raft.log.compacted > 2900); /* applied entries leave the memory */
	EXPECT_EQ(3000, count());
	put_many(3000, 2000);
	EXPECT_EQ(5000, count());
	stop();
	start();
	EXPECT_EQ(5000, count());
	stop();
	teardown_stopped();
}

/* Calls that come before the threads run, or while there is no leader, wait. */
TEST(etcdserver_calls_wait_for_a_leader)
{
	struct test_call put, get, impatient;
	char request[32];

	setup();
	EXPECT(!etcdserver_open(&config, &server));
	begin(&put, "Put", request, put_request(request, 1));
	begin(&get, "Range", "\x0a\x01k", 3);
	memset(&impatient, 0, sizeof impatient);
	sem_init(&impatient.done, 0, 0);
	impatient.call = (struct rpc_call){.request = (const uint8_t *)"\x0a\x01k",
		.request_len = 3,
		.require_leader = true,
		.done = on_done};
	rpc_call_start(server, method("Range"), &impatient.call, &arena);
	EXPECT_EQ(RPC_NO_LEADER, end(&impatient));
	etcdserver_start(server);
	EXPECT_EQ(RPC_OK, end(&put));
	EXPECT_EQ(RPC_OK, end(&get));
	stop();
	teardown_stopped();
}

/* Each call expires at its own deadline, even behind calls with later ones. An expired call is
 * never proposed; an assertion in proposals.c would catch that. */
TEST(etcdserver_short_deadlines_behind_long_ones)
{
	struct test_call patient[2], hurried[2];
	char requests[2][32];

	setup();
	EXPECT(!etcdserver_open(&config, &server));
	for (int i = 0; i < 2; i++) {
		struct test_call *c = i ? hurried : patient;
		size_t len = put_request(requests[i], i);
		begin_within(&c[0], i, "Put", requests[i], len);
		begin_within(&c[1], i, "Range", "\x0a\x01k", 3);
	}
	etcdserver_start(server);
	for (int i = 0; i < 2; i++) {
		EXPECT_EQ(RPC_OK, end(&patient[i]));
		EXPECT(end(&hurried[i]) != RPC_OK);
	}
	EXPECT_EQ(1, count());
	stop();
	teardown_stopped();
}

/* Stopping answers the calls in progress, and all later calls. */
TEST(etcdserver_stop_answers_all_calls)
{
	static struct test_call calls[200];
	char requests[200][32];

	setup();
	start();
	for (int i = 0; i < 200; i++) {
		if (i == 100)
			etcdserver_stop(server);
		if (i % 2)
			begin(&calls[i], "Put", requests[i], put_request(requests[i], i));
		else
			begin(&calls[i], "Range", "\x0a\x01k", 3);
	}
	for (int i = 0; i < 200; i++) {
		enum rpc_error err = end(&calls[i]);
		EXPECT(err == RPC_STOPPED || (err == RPC_OK && i < 100));
	}
	stop();
	teardown_stopped();
}

/* No thread runs here, so all messages are still in the raft thread's inbox at the end. */
TEST(etcdserver_release_answers_leftover_calls)
{
	struct test_call put, range, change = {.call.done = on_done};
	struct storage_msg *applied = xcalloc(1, sizeof *applied);

	setup();
	EXPECT(!etcdserver_open(&config, &server));
	begin(&put, "Put", "\x0a\x01k", 3);
	begin(&range, "Range", "\x0a\x01k", 3);
	sem_init(&change.done, 0, 0);
	applied->mail.kind = THREAD_MSG_APPLIED;
	msg_queue_push(&applied->answers, &change.call.mail);
	mailbox_send(&server->raft.inbox, &applied->mail);
	EXPECT(etcdserver_release(server));
	EXPECT_EQ(RPC_STOPPED, end(&put));
	EXPECT_EQ(RPC_STOPPED, end(&range));
	EXPECT_EQ(RPC_OK, end(&change));
	teardown_stopped();
}

/* After a power loss the files are there only if all directories on the way to them are. */
TEST(etcdserver_directories_survive_power_loss)
{
	static const char *const below[] = {"", "/a", "/a/b", "/a/b/member", "/a/b/member/snap",
		"/a/b/member/wal", "/w", "/w/x"};
	char *data, *wal;

	setup();
	data = xasprintf("--data-dir=%s/a/b", dir);
	wal = xasprintf("--wal-dir=%s/w/x/wal", dir);
	for (int own_wal_dir = 0; own_wal_dir < 2; own_wal_dir++) {
		char *argv[] = {"etcd", data, own_wal_dir ? wal : NULL, NULL};

		config_free(&config);
		EXPECT(config_parse(&config, own_wal_dir ? 3 : 2, argv, NULL));
		start();
		put_many(0, 1);
		for (size_t i = 0; i < sizeof below / sizeof *below; i++) {
			char *path = xasprintf("%s%s", dir, below[i]);

			if (access(path, F_OK) == 0 && !testdisk_has(path))
				FAIL("%s was not synced", below[i]);
			free(path);
		}
		stop();
		testdir_remove(xasprintf("%s/a", dir));
	}
	free(data);
	free(wal);
	teardown_stopped();
}

TEST(etcdserver_directory_is_locked)
{
	struct etcdserver *other;

	setup();
	start();
	const char *error = etcdserver_open(&config, &other);
	EXPECT(error && strstr(error, "is in use by another process"));
	stop();
	teardown_stopped();
}

/* A request that exceeds the quota only when it is applied takes effect. Its client gets
 * RPC_NO_SPACE, and later requests are refused. */
TEST(etcdserver_quota_when_applied)
{
	struct test_call late, next;
	struct etcdserver_status st;
	char request[32];

	setup();
	EXPECT(!etcdserver_open(&config, &server));
	begin(&late, "Put", request, put_request(request, 1)); /* waits for a leader */
	config.quota_backend_bytes = 1;
	etcdserver_start(server);
	EXPECT_EQ(RPC_NO_SPACE, end(&late));
	EXPECT_EQ(1, count());
	EXPECT(server->alarms.nospace);
	etcdserver_status(server, &st);
	EXPECT_EQ(2, st.revision);
	begin(&next, "Put", request, put_request(request, 2));
	EXPECT_EQ(RPC_NO_SPACE, end(&next));
	EXPECT_EQ(1, count());
	stop();
	teardown_stopped();
}

TEST(etcdserver_physical_compaction)
{
	struct test_call c;

	setup();
	start();
	put_many(0, 500);
	put_many(0, 500);
	begin(&c, "Compact", "\x08\xe8\x07\x10\x01", 5); /* revision 1000, physical */
	EXPECT_EQ(RPC_OK, end(&c));
	begin(&c, "Compact", "\x08\xe8\x07", 3);
	EXPECT_EQ(RPC_COMPACTED, end(&c));
	begin(&c, "Compact", "\x08\x88\x27", 3); /* revision 5000 */
	EXPECT_EQ(RPC_FUTURE_REV, end(&c));
	EXPECT_EQ(500, count());
	stop();
	teardown_stopped();
}

TEST(etcdserver_bad_requests)
{
	struct test_call c;
	char *big = xcalloc(1572864 + 64, 1);

	setup();
	start();
	begin(&c, "Put", "\x0a\x05k", 3);
	EXPECT_EQ(RPC_MALFORMED, end(&c));
	begin(&c, "Put", "", 0);
	EXPECT_EQ(RPC_EMPTY_KEY, end(&c));
	memcpy(big, "\x0a\x01k\x12", 4);
	memcpy(big + 4, "\x80\x80\x60", 3); /* a value of 1572864 bytes */
	begin(&c, "Put", big, 7 + 1572864);
	EXPECT_EQ(RPC_REQUEST_TOO_LARGE, end(&c));
	EXPECT_EQ(0, count());
	stop();
	teardown_stopped();
	free(big);
}

/* Entries too large for the WAL are refused before they are proposed: a put that the flags allow,
 * and peer URLs that grow sixfold as JSON. */
TEST_SLOW(etcdserver_too_large_for_the_wal, 0)
{
	enum { VALUE = 11 << 20, URL = 15 << 17 };
	unsigned char *request = xcalloc(1, VALUE + 32), *end_of_request;
	char *big = xmalloc(VALUE);
	struct test_call c;

	setup();
	config.max_request_bytes = 20 << 20;
	start();
	memset(big, 1, VALUE);
	end_of_request = pb_put_bytes(request, 1, "k", 1);
	end_of_request = pb_put_bytes(end_of_request, 2, big, VALUE);
	begin(&c, "Put", request, (size_t)(end_of_request - request));
	EXPECT_EQ(RPC_REQUEST_TOO_LARGE, end(&c));
	memcpy(big, "unix://", 7);
	end_of_request = pb_put_uint(request, 1, etcdserver_member_id(server));
	end_of_request = pb_put_bytes(end_of_request, 2, big, URL);
	begin(&c, "MemberUpdate", request, (size_t)(end_of_request - request));
	EXPECT_EQ(RPC_REQUEST_TOO_LARGE, end(&c));
	put_many(0, 1);
	EXPECT_EQ(1, count());
	stop();
	teardown_stopped();
	free(request);
	free(big);
}

/* If only the WAL can be written, the database's writes wait in memory, up to a limit. */
TEST_SLOW(etcdserver_database_full, 30)
{
	enum { VALUE = 3 << 19, MANY = 60 };
	unsigned char *request = xcalloc(1, VALUE + 32), *end_of_request;
	char *value = xcalloc(1, VALUE), *path;
	enum rpc_error err = RPC_OK;
	struct test_call c;
	struct alarm *list;
	int n = 0;

	setup();
	config.max_request_bytes = 2 << 20;
	start();
	path = xasprintf("%s/data/member/snap/db", dir);
	testdisk_break(path);
	end_of_request = pb_put_bytes(request, 1, "k", 1);
	end_of_request = pb_put_bytes(end_of_request, 2, value, VALUE);
	for (; err == RPC_OK && n < MANY; n++) {
		begin(&c, "Put", request, (size_t)(end_of_request - request));
		err = end(&c);
	}
	EXPECT_EQ(RPC_NO_SPACE, err);
	EXPECT_EQ(1, count());
	EXPECT_EQ(1, etcdserver_alarms(server, &list));
	EXPECT_EQ(ETCDSERVERPB__ALARM_TYPE__NOSPACE, list[0].kind);
	free(list);
	testdisk_break(NULL);
	while (etcdserver_disk_full(server))
		usleep(1000);
	put_many(0, 1);
	EXPECT_EQ(2, count());
	stop();
	start();
	EXPECT_EQ(2, count());
	stop();
	teardown_stopped();
	free(path);
	free(request);
	free(value);
}

/* The disk is full, but the WAL has preallocated space. The error is reported at once, not when the
 * memory limit is reached. After freeing space, the operator disarms the alarm. */
TEST_TIMEOUT(etcdserver_no_space_for_the_database, 30)
{
	enum { VALUE = 1 << 17 };
	unsigned char *request = xcalloc(1, VALUE + 32), *end_of_request;
	char *value = xcalloc(1, VALUE), *path;
	struct test_call c;
	struct alarm *list;
	struct stat st;
	int puts = 0;

	setup();
	start();
	put_many(0, 1);
	path = xasprintf("%s/data/member/snap/db", dir);
	EXPECT_EQ(0, stat(path, &st));
	testdisk_refuse(path, st.st_size, INT64_MAX, ENOSPC);
	end_of_request = pb_put_bytes(request, 1, "big", 3);
	end_of_request = pb_put_bytes(end_of_request, 2, value, VALUE);
	do {
		begin(&c, "Put", request, (size_t)(end_of_request - request));
		puts++;
	} while (end(&c) == RPC_OK);
	EXPECT_EQ(RPC_NO_SPACE, c.call.error);
	EXPECT(puts * VALUE < 64 << 20);
	EXPECT(!etcdserver_can_write(server));
	EXPECT_EQ(1, etcdserver_alarms(server, &list));
	EXPECT_EQ(ETCDSERVERPB__ALARM_TYPE__NOSPACE, list[0].kind);
	free(list);
	begin(&c, "DeleteRange", "\x0a\x02k0", 4); /* requests that add no data still work */
	EXPECT_EQ(RPC_OK, end(&c));
	EXPECT_EQ(1, count());

	testdisk_refuse(NULL, 0, 0, 0);
	end_of_request = pb_put_uint(request, 1, 2); /* deactivate */
	end_of_request = pb_put_uint(end_of_request, 2, etcdserver_member_id(server));
	end_of_request = pb_put_uint(end_of_request, 3, ETCDSERVERPB__ALARM_TYPE__NOSPACE);
	begin(&c, "Alarm", request, (size_t)(end_of_request - request));
	EXPECT_EQ(RPC_OK, end(&c));
	put_many(0, 50);
	EXPECT(etcdserver_can_write(server));
	stop();
	start();
	EXPECT_EQ(51, count());
	stop();
	teardown_stopped();
	free(path);
	free(request);
	free(value);
}

/* While the disk is stalled, clients time out and retry. Their expired requests neither pile up in
 * memory, nor are written when the disk recovers. */
TEST_TIMEOUT(etcdserver_hanging_disk, 30)
{
	enum { VALUE = 1 << 20, CALLS = 8, ROUNDS = 5, MOST = 16 + CALLS };
	unsigned char *request = xcalloc(1, VALUE + 32), *end_of_request;
	char *value = xcalloc(1, VALUE);
	static struct test_call calls[CALLS];
	struct etcdserver_status st;
	struct test_call patient;

	setup();
	config.backend_batch_interval_ns = 3600000000000; /* only the WAL is synced */
	start();
	put_many(0, 1);
	end_of_request = pb_put_bytes(request, 1, "k", 1);
	end_of_request = pb_put_bytes(end_of_request, 2, value, VALUE);
	testdisk_hold(1);
	begin(&patient, "Put", request, (size_t)(end_of_request - request));
	testdisk_held();
	server->request_timeout_ns = 1000000;
	for (int round = 0; round < ROUNDS; round++) {
		for (int i = 0; i < CALLS; i++)
			begin(&calls[i], "Put", request, (size_t)(end_of_request - request));
		for (int i = 0; i < CALLS; i++)
			EXPECT_EQ(RPC_TIMEOUT, end(&calls[i]));
	}
	testdisk_go();
	EXPECT_EQ(RPC_OK, end(&patient));
	server->request_timeout_ns = 300000000000;
	put_many(1, 1);
	etcdserver_status(server, &st);
	EXPECT(st.revision <= 4 + MOST);
	stop();
	teardown_stopped();
	free(request);
	free(value);
}

/* An acknowledged entry is on disk, not only in the WAL's buffer. */
TEST(etcdserver_acknowledged_is_in_the_wal)
{
	static char bytes[1 << 16];
	char *path;
	size_t len;
	FILE *f;

	setup();
	start();
	path = xasprintf("%s/data/member/wal/%016x-%016x.wal", dir, 0, 0);
	for (int i = 100; i < 110; i++) {
		char key[16];

		put_many(i, 1);
		snprintf(key, sizeof key, "k%d", i);
		f = fopen(path, "re");
		EXPECT(f != NULL);
		len = fread(bytes, 1, sizeof bytes, f);
		fclose(f);
		EXPECT(memmem(bytes, len, key, strlen(key)) != NULL);
	}
	free(path);
	stop();
	teardown_stopped();
}

static void write_entry(unsigned field, const ProtobufCMessage *m)
{
	struct test_call c = {.call.done = on_done};

	sem_init(&c.done, 0, 0);
	rpc_call_rewrite(&c.call, m);
	etcdserver_propose(server, &c.call, field);
	EXPECT_EQ(RPC_OK, end(&c));
}

TEST(etcdserver_accepts_version_3_7)
{
	Etcdserverpb__ClusterVersionSetRequest version =
		ETCDSERVERPB__CLUSTER_VERSION_SET_REQUEST__INIT;
	char text[] = "3.7.0", now[16];

	setup();
	start();
	do {
		put_many(0, 1);
		etcdserver_cluster_version(server, now);
	} while (strcmp(now, ETCDSERVER_CLUSTER_VERSION) != 0);
	version.ver = text;
	write_entry(RAFT_REQUEST_CLUSTER_VERSION_SET, &version.base);
	etcdserver_cluster_version(server, now);
	EXPECT_STR_EQ(text, now);
	stop();
	teardown_stopped();
}

/* Entries that etcd 3.4 does not know. */
TEST(etcdserver_entries_of_newer_members)
{
	Etcdserverpb__AuthStatusRequest status = ETCDSERVERPB__AUTH_STATUS_REQUEST__INIT;
	Etcdserverpb__ClusterVersionSetRequest version =
		ETCDSERVERPB__CLUSTER_VERSION_SET_REQUEST__INIT;
	Etcdserverpb__ClusterMemberAttrSetRequest member =
		ETCDSERVERPB__CLUSTER_MEMBER_ATTR_SET_REQUEST__INIT;
	Etcdserverpb__Attributes attributes = ETCDSERVERPB__ATTRIBUTES__INIT;
	Etcdserverpb__MemberListResponse list = ETCDSERVERPB__MEMBER_LIST_RESPONSE__INIT;
	char name[] = "n", url[] = "http://u:1", *urls[] = {url}, text[] = "3.5.0", now[16];

	setup();
	start();
	write_entry(RAFT_REQUEST_AUTH_STATUS, &status.base);
	attributes.name = name;
	attributes.client_urls = urls;
	attributes.n_client_urls = 1;
	member.member_id = etcdserver_member_id(server);
	member.member_attributes = &attributes;
	write_entry(RAFT_REQUEST_CLUSTER_MEMBER_ATTR_SET, &member.base);
	etcdserver_members(server, &arena, &list);
	EXPECT_STR_EQ("n", list.members[0]->name);
	EXPECT_STR_EQ(url, list.members[0]->clienturls[0]);
	version.ver = text;
	write_entry(RAFT_REQUEST_CLUSTER_VERSION_SET, &version.base);
	etcdserver_cluster_version(server, now);
	EXPECT(strcmp(now, "3.5.0") == 0 ||
		strcmp(now, "3.6.0") == 0); /* it leads, and raises it */
	stop();
	teardown_stopped();
}
