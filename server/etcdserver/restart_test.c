/* SPDX-License-Identifier: Apache-2.0 */
/* Restarts with complete data, incomplete data, or another member's data. */
#include <sys/stat.h>
#include <unistd.h>

#include "server/snapshot/offline.h"
#include "server/test/testclient.h"

static char *db_path(void)
{
	return xasprintf("%s/member/snap/db", config.data_dir);
}

static void expect_no_start(const char *reason)
{
	const char *error = etcdserver_open(&config, &server);

	if (!error || !strstr(error, reason))
		FAIL("%s", error ? error : "it starts");
}

/* The database may lag behind the WAL, but must never be ahead of it. */
static void lose_the_last_entry(bool single)
{
	struct backend *b;
	struct kvstore *kv;
	uint64_t term;
	char *error;

	setup(NULL);
	ASK("{}", "Put", "{`key`:'a'}");
	if (!single)
		add_learner();
	stop();
	char *path = db_path();
	EXPECT(backend_open(path, 0, &b, &error) && kvstore_open(b, &kv, &error));
	uint64_t applied = kvstore_consistent_index(kv, &term);
	/* the log may end with some that a member proposes by itself, not applied yet */
	kvstore_set_consistent_index(kv, applied + 10, term);
	kvstore_close(kv);
	EXPECT(backend_close(b));
	expect_no_start("it has lost entries that were acknowledged");
	free(path);
	teardown_stopped();
}

TEST(restart_without_the_last_entry)
{
	lose_the_last_entry(true);
}

/* A member that is not alone reads its log from the last snapshot on. */
TEST(restart_in_a_cluster_without_the_last_entry)
{
	lose_the_last_entry(false);
}

TEST(restart_without_a_committed_entry)
{
	struct wal *w;
	struct wal_contents c;
	struct wal_fault fault;

	setup(NULL);
	ASK("{}", "Put", "{`key`:'a'}");
	stop();
	char *path = xasprintf("%s/member/wal", config.data_dir);
	EXPECT_EQ(WAL_OK, wal_open(path, (struct wal_snapshot){0}, &w, &c, &fault));
	c.hard_state.commit = c.last_index + 1;
	EXPECT_EQ(WAL_OK, wal_save(w, &c.hard_state, NULL, 0, true, &fault));
	EXPECT_EQ(WAL_OK, wal_close(w, &fault));
	wal_contents_free(&c);

	expect_no_start("it has lost entries that were acknowledged");
	free(path);
	teardown_stopped();
}

TEST(restart_where_a_restore_has_not_ended)
{
	setup(NULL);
	stop();
	char *kept = config.data_dir, *member = xasprintf("%s/half/member", dir), *mark;
	config.data_dir = xasprintf("%s/half", dir);
	EXPECT(mkdir(config.data_dir, 0700) == 0 && mkdir(member, 0700) == 0);
	mark = xasprintf("%s/restoring", member);
	testdir_write(mark, "", 0);
	expect_no_start("did not finish");
	free(mark);
	free(member);
	free(config.data_dir);
	config.data_dir = kept;
	start();
	teardown();
}

/* Leaves the database as a crash before its first commit does. */
static void lose_the_database(void)
{
	char *path = db_path();

	EXPECT(unlink(path) == 0);
	free(path);
}

static void expect_origin_after_each_start(void)
{
	start();
	EXPECT_EQ(1, server->raft.log.fingerprint.origin);
	ASK("{}", "Put", "{`key`:'b'}");
	stop();
	start();
	EXPECT_EQ(1, server->raft.log.fingerprint.origin);
}

/* Without its origin, a member could connect to members that were restored from a snapshot. */
TEST(restart_before_the_first_commit_keeps_the_origin)
{
	setup(NULL);
	ASK("{}", "Put", "{`key`:'a'}");
	stop();
	lose_the_database();
	expect_origin_after_each_start();
	teardown();
}

TEST(restart_before_the_first_entry_keeps_the_origin)
{
	struct wal *w;
	struct wal_fault fault;

	setup(NULL);
	struct wal_metadata ids = {server->member_id, server->members.cluster_id};
	stop();
	lose_the_database();
	char *path = xasprintf("%s/member/wal", config.data_dir);
	char *aside = xasprintf("%s/old-wal", dir);
	EXPECT(rename(path, aside) == 0);
	EXPECT_EQ(WAL_OK, wal_create(path, &ids, &w, &fault));
	EXPECT_EQ(WAL_OK, wal_close(w, &fault));
	expect_origin_after_each_start();
	free(aside);
	free(path);
	teardown();
}

static char *read_beginning(const char *path, size_t len)
{
	char *bytes = xcalloc(1, len);
	FILE *f = fopen(path, "rb");

	EXPECT(f && fread(bytes, 1, len, f) == len);
	fclose(f);
	return bytes;
}

/* A sole voter may have acknowledged any entry of its log, even if its database and the saved
 * commit index are behind. */
TEST(restart_as_a_new_cluster)
{
	enum { WAL_BYTES = 1 << 16 };
	size_t len;

	setup(NULL);
	ASK("{}", "Put", "{`key`:'a'}");
	stop();
	char *path = db_path(), *old = testdir_read(path, &len);
	start();
	ASK("{}", "Put", "{`key`:'b'}");
	/* as it is on the disk when it is acknowledged */
	char *wal = xasprintf("%s/member/wal/%016x-%016x.wal", config.data_dir, 0, 0);
	char *log = read_beginning(wal, WAL_BYTES);
	stop();
	testdir_write(path, old, len);
	testdir_write(wal, log, WAL_BYTES);
	config.force_new_cluster = true;
	start();
	ASK("{`count`:`2`}", "Range", "{`key`:'a',`range_end`:'z',`count_only`:true}");
	teardown();
	free(log);
	free(wal);
	free(old);
	free(path);
}

TEST(restart_after_a_defragmentation)
{
	setup(NULL);
	ASK("{}", "Put", "{`key`:'a'}");
	ASK("{`ID`:`7`,`TTL`:`1000`}", "LeaseGrant", "{`ID`:`7`,`TTL`:`1000`}");
	stop();
	start();
	ASK("{}", "Defragment", "{}");
	stop();
	start();
	ASK("{`leases`:[{`ID`:`7`}]}", "LeaseLeases", "{}");
	ASK("{`count`:`1`}", "Range", "{`key`:'a',`count_only`:true}");
	teardown();
}

/* --- snapshots ----------------------------------------------------------------------- */

/* Saves a snapshot as etcdctl does. */
static struct strbuf snapshot(void)
{
	struct client *c = client_open("etcdserverpb.Maintenance", "Snapshot");
	struct strbuf file = {0};

	client_write(c, "{}");
	for (struct answer *a; (a = client_take(c)); free(a)) {
		Etcdserverpb__SnapshotResponse *r =
			etcdserverpb__snapshot_response__unpack(NULL, a->len, a->data);

		strbuf_append(&file, r->blob.data, r->blob.len);
		etcdserverpb__snapshot_response__free_unpacked(r, NULL);
		free(a->data);
	}
	EXPECT_STR_EQ("", c->end);
	client_close(c);
	return file;
}

TEST(restart_from_a_snapshot)
{
	setup(NULL);
	for (int i = 0; i < 20; i++) /* more than the new log will have */
		ASK("{}", "Put", "{`key`:'a',`value`:'1'}");
	struct strbuf file = snapshot();
	stop();
	char *path = xasprintf("%s/snapshot", dir), *to = xasprintf("%s/restored", dir);
	struct offline_restored made;
	struct offline_restore r = {.snapshot = path,
		.data_dir = to,
		.name = "default",
		.initial_cluster = "default=http://127.0.0.1:2380",
		.initial_cluster_token = "another",
		.peer_urls = "http://127.0.0.1:2380"};

	for (int i = 0; i < 2; i++) { /* in the database, in the hash behind it */
		size_t at = i ? file.len - 1 : file.len / 2;

		file.data[at] ^= 1;
		testdir_write(path, file.data, file.len);
		char *error = offline_restore(&r, &made);
		if (!error || strncmp(error, "expected sha256 ", 16) != 0)
			FAIL("%s", error ? error : "a damaged snapshot is restored");
		free(error);
		file.data[at] ^= 1;
	}
	testdir_write(path, file.data, file.len);
	EXPECT_STR_EQ(NULL, offline_restore(&r, &made));
	offline_restored_free(&made);
	free(config.data_dir);
	config.data_dir = to;
	start();
	ASK("{`count`:`1`}", "Range", "{`key`:'a',`count_only`:true}");
	const char *members = ask("MemberList", "{}"), *first = strstr(members, "\"ID\"");
	EXPECT(first && !strstr(first + 1, "\"ID\""));
	teardown();
	free(path);
	strbuf_free(&file);
}
