/* SPDX-License-Identifier: Apache-2.0 */
/* Takeover of a directory that imitates etcd's: our own WAL, which has the same format, and a bbolt
 * file that lags behind it. takeover_test.py uses the files of a real etcd. */
#include "server/takeover/takeover.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "raft/raftpb/raftpb.h"
#include "server/base/dirs.h"
#include "server/snapshot/offline.h"
#include "server/test/testclient.h"
#include "server/test/testdisk.h"
#include "server/wal/wal_scan.h"

/* --- crashes ----------------------------------------------------------------------- */

static int steps_left; /* 0: no crash */

/* Each call that changes a directory entry is a step. */
static void step(void)
{
	if (steps_left && --steps_left == 0)
		kill(getpid(), SIGKILL);
}

/* These interpose libc's functions. */
__attribute__((visibility("default"))) int rename(const char *from, const char *to)
{
	step();
	return (int)syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, 0);
}

__attribute__((visibility("default"))) int mkdir(const char *path, mode_t mode)
{
	step();
	return (int)syscall(SYS_mkdirat, AT_FDCWD, path, mode);
}

__attribute__((visibility("default"))) int unlink(const char *path)
{
	step();
	return (int)syscall(SYS_unlinkat, AT_FDCWD, path, 0);
}

/* Takes over in a child process, which is killed before step n. Returns: false if there are fewer
 * steps. */
static bool die_at(int n)
{
	int status;
	pid_t pid = fork();

	if (pid == 0) {
		steps_left = n;
		char *error = takeover_run(&config, UINT64_MAX);
		_exit(error ? 1 : 0);
	}
	EXPECT_EQ(pid, waitpid(pid, &status, 0));
	EXPECT(WIFSIGNALED(status) || WEXITSTATUS(status) == 0);
	return WIFSIGNALED(status);
}

/* --- the directory ------------------------------------------------------------------ */

enum { ENTRIES_BEHIND = 3 };

/* The files of an etcd, and where they are. */
static struct {
	char *db, *wal;
	size_t db_len, wal_len;
} etcd;

static void put(int n, char from)
{
	for (int i = 0; i < n; i++) {
		char *request = xasprintf("{`key`:'%c'}", from + i);
		ASK("{}", "Put", request);
		free(request);
	}
}

static char *path_of(const char *top, const char *file)
{
	return xasprintf("%s/%s", top, file);
}

static const char *wal_dir(void)
{
	static char path[512];

	snprintf(path, sizeof path, "%s/member/wal", config.data_dir);
	return *config.wal_dir ? config.wal_dir : path;
}

static void write_files(void)
{
	char *snap = path_of(config.data_dir, "member/snap");
	char *db = path_of(snap, "db"), *segment = wal_segment_path(wal_dir(), 0, 0);

	EXPECT(!dirs_make(snap) && !dirs_make(wal_dir()));
	testdir_write(db, etcd.db, etcd.db_len);
	testdir_write(segment, etcd.wal, etcd.wal_len);
	free(segment);
	free(db);
	free(snap);
}

static void remove_files(void)
{
	dirs_remove(config.data_dir);
	dirs_remove(wal_dir());
}

/* Leaves a directory with a, b, ... in the database, and three more keys in the WAL. */
static void setup_etcd(void)
{
	char *missing, *segment;

	wal_segment_size = 1 << 20;
	setup(NULL);
	char *file = path_of(dir, "db");
	struct save_target target;
	struct offline_save save = {.data_dir = config.data_dir, .to = &target};
	put(2, 'a');
	stop();
	EXPECT_STR_EQ(NULL, save_target_open(&target, file));
	EXPECT_STR_EQ(NULL, offline_save(&save, &missing));
	EXPECT_STR_EQ(NULL, save_target_finish(&target));
	save_target_close(&target);
	EXPECT_STR_EQ(NULL, missing);
	start();
	put(ENTRIES_BEHIND, 'c');
	stop();
	segment = wal_segment_path(wal_dir(), 0, 0);
	etcd.db = testdir_read(file, &etcd.db_len);
	etcd.wal = testdir_read(segment, &etcd.wal_len);
	remove_files();
	write_files();
	free(segment);
	free(file);
}

static void teardown_etcd(void)
{
	free(etcd.db);
	free(etcd.wal);
	teardown_stopped();
}

static void expect_file(const char *path, const char *want, size_t want_len)
{
	size_t len;
	char *got = testdir_read(path, &len);

	if (!got || len != want_len || memcmp(got, want, len) != 0)
		FAIL("%s is not as it was", path);
	free(got);
}

/* etcd's files are kept unchanged, next to ours. */
static void expect_kept(void)
{
	char *db = path_of(config.data_dir, "member.etcd/snap/db");
	char *wal = *config.wal_dir ? xasprintf("%s.etcd", config.wal_dir)
				    : path_of(config.data_dir, "member.etcd/wal");
	char *segment = wal_segment_path(wal, 0, 0);

	expect_file(db, etcd.db, etcd.db_len);
	expect_file(segment, etcd.wal, etcd.wal_len);
	free(segment);
	free(wal);
	free(db);
}

static void expect_all_keys(void)
{
	start();
	ASK("{`count`:`5`}", "Range", "{`key`:'a',`range_end`:'z',`count_only`:true}");
	stop();
}

static void expect_refused(const char *reason)
{
	const char *error = etcdserver_open(&config, &server);

	if (!error || !strstr(error, reason))
		FAIL("%s", error ? error : "it starts");
	char *db = path_of(config.data_dir, "member/snap/db"), *made;
	expect_file(db, etcd.db, etcd.db_len);
	made = path_of(config.data_dir, "member.new");
	EXPECT(!dirs_exists(made));
	free(made);
	free(db);
}

/* --- tests -------------------------------------------------------------------------- */

static void die_everywhere(int at_least)
{
	int n = 1;

	for (; die_at(n); n++) {
		expect_all_keys();
		expect_kept();
		remove_files();
		write_files();
	}
	if (n <= at_least)
		FAIL("only %d steps", n - 1);
	expect_all_keys();
	expect_kept();
}

TEST_SLOW(takeover_killed_at_each_step, 60)
{
	setup_etcd();
	die_everywhere(6);
	teardown_etcd();
}

TEST_SLOW(takeover_killed_with_a_wal_elsewhere, 60)
{
	setup_etcd();
	remove_files();
	free(config.wal_dir);
	config.wal_dir = path_of(dir, "elsewhere/wal");
	write_files();
	die_everywhere(8);
	teardown_etcd();
}

/* Interrupted again and again, each time a step later. */
TEST_TIMEOUT(takeover_killed_many_times, 60)
{
	setup_etcd();
	for (int n = 1; die_at(n); n++)
		;
	expect_all_keys();
	expect_kept();
	teardown_etcd();
}

static int syncs_left; /* of directories, until one fails */

static void break_nth_directory(int fd)
{
	char path[32];
	struct stat st;

	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	if (fstat(fd, &st) != 0 || !S_ISDIR(st.st_mode))
		return;
	syncs_left--;
	testdisk_break(syncs_left == 0 ? path : NULL);
}

/* Returns: false if the takeover syncs fewer than n directories; it has then succeeded. */
static bool fail_sync_at(int n)
{
	syncs_left = n;
	testdisk_before_syncs(break_nth_directory);
	char *error = takeover_run(&config, UINT64_MAX);
	testdisk_before_syncs(NULL);
	testdisk_break(NULL);
	bool has_failed = syncs_left <= 0;
	if (has_failed != (error != NULL))
		FAIL("sync %d: %s", n, error ? error : "its failure is not reported");
	free(error);
	return has_failed;
}

TEST_SLOW(takeover_reports_each_failed_sync_of_a_directory, 60)
{
	int n = 1;

	setup_etcd();
	remove_files();
	free(config.wal_dir);
	config.wal_dir = path_of(dir, "elsewhere/wal");
	write_files();
	while (fail_sync_at(n))
		n++;
	EXPECT(n > 5);
	expect_all_keys();
	expect_kept();
	teardown_etcd();
}

TEST(takeover_while_etcd_runs)
{
	setup_etcd();
	char *db = path_of(config.data_dir, "member/snap/db");
	int fd = open(db, O_RDWR | O_CLOEXEC);
	EXPECT_EQ(0, flock(fd, LOCK_EX));
	expect_refused("an etcd is running on it");
	close(fd);
	expect_all_keys();
	free(db);
	teardown_etcd();
}

/* Appends a membership change to the WAL. The database has not applied it. */
static void add_member(uint64_t id, enum raft_conf_change_type type)
{
	struct wal_contents c;
	struct wal_fault fault;
	struct wal *w;
	char *urls[] = {"http://127.0.0.1:1", NULL};
	char *json = membership_member_json(id, urls, "", false);
	struct raft_conf_change cc = {.type = type,
		.node_id = id,
		.context = json,
		.context_len = (uint32_t)strlen(json)};
	size_t len = raftpb_conf_change_size(&cc);
	void *data = xmalloc(len);

	raftpb_conf_change_encode(&cc, data);
	EXPECT_EQ(WAL_OK, wal_open(wal_dir(), (struct wal_snapshot){0}, &w, &c, &fault));
	struct raft_entry e = {.term = c.hard_state.term,
		.index = c.last_index + 1,
		.type = RAFT_ENTRY_CONF_CHANGE,
		.len = (uint32_t)len,
		.data = data};
	c.hard_state.commit = e.index;
	EXPECT_EQ(WAL_OK, wal_save(w, &c.hard_state, &e, 1, true, &fault));
	EXPECT_EQ(WAL_OK, wal_close(w, &fault));
	wal_contents_free(&c);
	free(data);
	free(json);
}

static void scan_wal(struct wal_scan *log, raft_index applied)
{
	struct wal_fault fault;

	EXPECT_EQ(WAL_OK, wal_scan_read(wal_dir(), applied, false, log, &fault));
}

/* Other members may hold the same entries, and may have counted this member's vote. */
static void expect_same_log(const struct wal_scan *was, const struct wal_scan *is)
{
	raft_index applied = is->last_index - is->entries.len;

	EXPECT(is->entries.len > ENTRIES_BEHIND);
	EXPECT_EQ(was->last_index, is->last_index);
	EXPECT_EQ(was->hard_state.term, is->hard_state.term);
	EXPECT_EQ(was->hard_state.vote, is->hard_state.vote);
	for (uint32_t i = 0; i < is->entries.len; i++) {
		const struct raft_entry *a = &was->entries.v[applied + i], *b = &is->entries.v[i];
		EXPECT(a->index == b->index && a->term == b->term && a->type == b->type);
		EXPECT(a->len == b->len && (!a->len || memcmp(a->data, b->data, a->len) == 0));
	}
}

TEST(takeover_of_one_of_several)
{
	struct wal_scan was, is;

	setup_etcd();
	add_member(5, RAFT_CONF_CHANGE_ADD_NODE);
	scan_wal(&was, 0);
	EXPECT_STR_EQ(NULL, takeover_run(&config, UINT64_MAX));
	scan_wal(&is, was.last_index - ENTRIES_BEHIND - 1);
	expect_same_log(&was, &is);
	wal_scan_free(&was);
	wal_scan_free(&is);
	teardown_etcd();
}

TEST(takeover_of_the_last_of_several)
{
	setup_etcd();
	add_member(5, RAFT_CONF_CHANGE_ADD_NODE);
	config.force_new_cluster = true;
	expect_all_keys();
	config.force_new_cluster = false;
	start();
	const char *members = ask("MemberList", "{}"), *first = strstr(members, "\"ID\"");
	EXPECT(first && !strstr(first + 1, "\"ID\""));
	stop();
	teardown_etcd();
}

/* Appends this member's removal, and sets the saved commit index back to before the last writes. */
static void append_own_removal(void)
{
	struct wal_contents c;
	struct wal_fault fault;
	struct wal *w;

	EXPECT_EQ(WAL_OK, wal_open(wal_dir(), (struct wal_snapshot){0}, &w, &c, &fault));
	const struct raft_conf_change cc = {
		.type = RAFT_CONF_CHANGE_REMOVE_NODE, .node_id = c.metadata.node_id};
	struct raft_entries ents = {0};
	membership_push_change(&ents, c.last_index + 1, c.hard_state.term, &cc);
	c.hard_state.commit = c.last_index - ENTRIES_BEHIND - 1;
	EXPECT_EQ(WAL_OK, wal_save(w, &c.hard_state, ents.v, ents.len, true, &fault));
	EXPECT_EQ(WAL_OK, wal_close(w, &fault));
	raft_entries_free(&ents);
	wal_contents_free(&c);
}

TEST(takeover_by_force_keeps_writes_after_the_commit_index)
{
	setup_etcd();
	add_member(5, RAFT_CONF_CHANGE_ADD_NODE);
	append_own_removal();
	config.force_new_cluster = true;
	expect_all_keys();
	teardown_etcd();
}

TEST(takeover_without_the_wal)
{
	setup_etcd();
	dirs_remove(wal_dir());
	expect_refused("there is no WAL at");
	teardown_etcd();
}

/* The last entries that the database has are gone from the WAL. */
TEST(takeover_of_a_wal_that_lost_entries)
{
	struct wal_metadata md = {1, 2};
	struct wal_fault fault;
	struct wal *w;

	setup_etcd();
	dirs_remove(wal_dir());
	EXPECT_EQ(WAL_OK, wal_create(wal_dir(), &md, &w, &fault));
	EXPECT_EQ(WAL_OK, wal_close(w, &fault));
	expect_refused("lost entries that were acknowledged");
	teardown_etcd();
}

TEST(takeover_of_damaged_files)
{
	setup_etcd();
	for (size_t at = 0; at < etcd.db_len; at += 4096)
		memset(etcd.db + at, 0, 16); /* the pages' headers */
	write_files();
	expect_refused("is damaged");
	teardown_etcd();

	setup_etcd();
	etcd.wal[100] ^= 1;
	write_files();
	expect_refused("is corrupt");
	teardown_etcd();
}
