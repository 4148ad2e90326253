/* SPDX-License-Identifier: Apache-2.0 */
/* Bytes of the file change, before backend_open or afterwards. */
#include <fcntl.h>
#include <signal.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "server/base/dirs.h"
#include "server/mvcc/backend_internal.h"
#include "server/test/testdb.h"

#define BUCKET BACKEND_LEASE

/* They fill several pages. */
#define KEYS (int)MIN(backend_page_bytes() / 20, 1000)

enum { KEY_BYTES = 6, VALUE_BYTES = 60 };

struct pair {
	char key[16];
	char value[VALUE_BYTES + 1];
};

static struct pair pair_of(int i)
{
	struct pair p;

	snprintf(p.key, sizeof p.key, "key%03d", i);
	snprintf(p.value, sizeof p.value, "value%03d%*s", i, VALUE_BYTES - 8, "");
	return p;
}

static struct testdb filled(void)
{
	struct testdb db = testdb_make(1 << 20);

	backend_record_crashes(db.b); /* so both meta pages lead to all pairs */
	backend_put_number(db.b, BACKEND_META, "n", 1);
	for (int i = 0; i < KEYS; i++) {
		struct pair p = pair_of(i);
		backend_put(db.b, BUCKET, p.key, KEY_BYTES, p.value, VALUE_BYTES);
	}
	EXPECT(backend_close(db.b));
	return db;
}

static void remove_files(struct testdb *db)
{
	testdir_remove(db->root);
	free(db->path);
}

static void write_at(const char *path, size_t at, const void *data, size_t len)
{
	int fd = open(path, O_WRONLY);

	EXPECT_EQ(len, pwrite(fd, data, len, (off_t)at));
	close(fd);
}

/* Changes the file in place, as a disk does. */
static void change(const char *path, const char *old, const char *new)
{
	size_t len, n = 0;
	char *bytes = testdir_read(path, &len);

	for (size_t at = 0; at + strlen(old) <= len; at++) {
		if (memcmp(bytes + at, old, strlen(old)) != 0)
			continue;
		write_at(path, at, new, strlen(old));
		n++;
	}
	EXPECT(n > 0);
	free(bytes);
}

static bool has(struct backend *b, int i)
{
	struct pair p = pair_of(i);
	struct backend_read r = {.b = b};
	struct backend_value v;
	bool is_whole =
		backend_read_get(&r, BUCKET, p.key, KEY_BYTES, &v) && backend_value_is(v, p.value);

	backend_read_end(&r);
	return is_whole;
}

static bool has_all(struct backend *b)
{
	for (int i = 0; i < KEYS; i++)
		if (!has(b, i))
			return false;
	return true;
}

static void expect_refusal(const char *path, const char *part)
{
	struct backend *b;
	char *error;

	EXPECT(!backend_open(path, 0, &b, &error));
	if (!strstr(error, part) || !strstr(error, DISK_DAMAGE_ADVICE))
		FAIL("%s", error);
	free(error);
}

static void ask_for_rescue(const char *path)
{
	char *request = xasprintf("%s.accept-damage", path);

	testdir_write(request, "", 0);
	free(request);
}

/* --- at the start -------------------------------------------------------------------- */

TEST(backend_damage_of_a_value_is_named_and_rescued_once)
{
	struct testdb db = filled();

	change(db.path, "value007", "vaLue007");
	expect_refusal(db.path, "a checksum is wrong for \"key007\"");
	expect_refusal(db.path, "db.accept-damage");

	ask_for_rescue(db.path);
	testdb_open(&db, 0);
	for (int i = 0; i < KEYS; i++)
		EXPECT_EQ(i != 7, has(db.b, i));
	EXPECT(backend_close(db.b));
	EXPECT(dirs_has_file(db.root, ".broken"));

	change(db.path, "value008", "vaLue008");
	expect_refusal(db.path, "\"key008\"");
	remove_files(&db);
}

TEST(backend_damage_of_a_page_leaves_the_pairs_on_both_sides)
{
	struct testdb db = filled();
	size_t len, page_bytes = backend_page_bytes();
	char *bytes = testdir_read(db.path, &len);
	char *zeros = xcalloc(1, page_bytes);
	size_t at = (size_t)((char *)memmem(bytes, len, pair_of(KEYS / 2).value, 8) - bytes);
	size_t lost = 0;

	write_at(db.path, at - at % page_bytes, zeros, page_bytes);
	expect_refusal(db.path, "the bucket `lease`");
	ask_for_rescue(db.path);
	testdb_open(&db, 0);
	for (int i = 0; i < KEYS; i++)
		lost += !has(db.b, i);
	EXPECT(lost > 0 && lost <= page_bytes / VALUE_BYTES);
	free(zeros);
	free(bytes);
	testdb_free(&db);
}

/* To create the bucket anew would make the database look like a new one. */
TEST(backend_damage_of_the_meta_bucket_has_no_rescue)
{
	struct testdb db = filled();

	change(db.path, "meta", "metb");
	ask_for_rescue(db.path);
	expect_refusal(db.path, "the tree is missing");
	remove_files(&db);
}

TEST(backend_damage_of_the_first_page_gets_advice)
{
	struct testdb db = filled();

	write_at(db.path, 0, (char[64]){0}, 64);
	expect_refusal(db.path, "MDB_INVALID");
	remove_files(&db);
}

/* The stored sums are then outdated. */
TEST(backend_damage_is_not_seen_after_a_writer_without_sums)
{
	struct testdb db = filled();
	MDB_val key = {3, (char[]){"old"}};
	MDB_dbi dbi[BACKEND_N_BUCKETS];
	MDB_env *env;
	MDB_txn *txn;

	EXPECT_EQ(0, backend_env_open(db.path, 0, 0, 0, &env));
	EXPECT_EQ(0, backend_env_buckets(env, 0, dbi));
	EXPECT_EQ(0, mdb_txn_begin(env, NULL, 0, &txn));
	EXPECT_EQ(0, mdb_put(txn, dbi[BUCKET], &key, &key, 0));
	EXPECT_EQ(0, mdb_txn_commit(txn));
	backend_env_close(env);

	testdb_open(&db, 0);
	EXPECT(has_all(db.b));
	backend_put_number(db.b, BACKEND_META, "n", 2);
	EXPECT(backend_close(db.b));
	change(db.path, "value007", "vaLue007");
	expect_refusal(db.path, "\"key007\"");
	remove_files(&db);
}

enum outcome { WHOLE, REFUSED, WRONG };

/* This takes its own process, because LMDB leaks memory if it crashes in a guard. */
static enum outcome open_and_read(const char *path)
{
	pid_t child = fork();
	int status;

	if (child == 0) {
		struct backend *b;
		char *error;
		if (!backend_open(path, 1 << 20, &b, &error))
			_exit(REFUSED);
		_exit(has_all(b) ? WHOLE : WRONG);
	}
	EXPECT_EQ(child, waitpid(child, &status, 0));
	return WIFEXITED(status) ? (enum outcome)WEXITSTATUS(status) : WRONG;
}

/* Bytes near the start of each page are changed in turn. LMDB keeps its structure there. */
TEST_SLOW(backend_damage_of_the_structure_gives_no_wrong_pair, 300)
{
	enum { HEAD_BYTES = 160 };
	struct testdb db = filled();
	size_t len, refused = 0;
	char *whole = testdir_read(db.path, &len);
	size_t step = runner_cases(100) < 100 ? 13 : 3;

	for (size_t i = 0; i < len / backend_page_bytes() * HEAD_BYTES; i += step) {
		size_t at = i / HEAD_BYTES * backend_page_bytes() + i % HEAD_BYTES;

		testdir_write(db.path, whole, len);
		write_at(db.path, at, &(char){(char)(whole[at] ^ 0x10)}, 1);
		enum outcome outcome = open_and_read(db.path);
		if (outcome == WRONG)
			FAIL("a change of byte %zu is not noticed", at);
		refused += outcome == REFUSED;
	}
	EXPECT(refused > 10);
	free(whole);
	remove_files(&db);
}

/* --- while the database is open ------------------------------------------------------ */

static bool go_on(void *arg, struct backend_value key, struct backend_value value)
{
	(void)arg;
	(void)key;
	(void)value;
	return true;
}

static void on_ready(struct backend_view *v)
{
	(void)v;
}

static void get_key(struct backend *b)
{
	has(b, 7);
}

static void walk_bucket(struct backend *b)
{
	backend_for_each(b, BUCKET, go_on, NULL);
}

static void read_each(struct backend *b)
{
	struct backend_read r = {.b = b};

	backend_read_each(&r, BUCKET, go_on, nullptr);
}

static void copy_view(struct backend *b)
{
	struct backend_view v = {.ready = on_ready};

	backend_view_take(b, &v);
	backend_view_for_each(&v, BUCKET, go_on, NULL, NULL);
}

static void defragment(struct backend *b)
{
	char *error;

	(void)backend_defragment(b, &error);
}

static void delete_key(struct backend *b)
{
	backend_delete(b, BUCKET, "key007", KEY_BYTES);
	(void)backend_sync(b);
}

/* Returns: the exit status of a process that calls use() after the change. */
static int status_after(const char *old, const char *new, void (*use)(struct backend *b))
{
	struct testdb db = filled();
	pid_t child = fork();
	int status;

	if (child == 0) {
		testdb_open(&db, 0);
		change(db.path, old, new);
		use(db.b);
		_exit(0);
	}
	EXPECT_EQ(child, waitpid(child, &status, 0));
	EXPECT(WIFEXITED(status));
	remove_files(&db);
	return WEXITSTATUS(status);
}

TEST(backend_damage_ends_the_process_at_each_use)
{
	void (*uses[])(struct backend *) = {
		get_key, walk_bucket, read_each, copy_view, defragment, delete_key};

	for (size_t i = 0; i < sizeof uses / sizeof *uses; i++) {
		EXPECT_EQ(0, status_after("value007", "value007", uses[i]));
		EXPECT_EQ(1, status_after("value007", "vaLue007", uses[i]));
	}
	EXPECT_EQ(1, status_after("key007", "key00/", get_key));
	EXPECT_EQ(1, status_after("key007", "kez007", get_key));
}

/* Returns: the status, from waitpid(), of a process that calls use() after spoil(). */
static int end_after(void (*spoil)(const char *path), void (*use)(struct backend *b))
{
	struct testdb db = filled();
	pid_t child = fork();
	int status;

	if (child == 0) {
		setrlimit(RLIMIT_CORE, &(struct rlimit){});
		signal(SIGSEGV, SIG_DFL); /* and not the handler of the runner, or a sanitizer's */
		testdb_open(&db, 0);
		spoil(db.path);
		use(db.b);
		_exit(0);
	}
	EXPECT_EQ(child, waitpid(child, &status, 0));
	remove_files(&db);
	return status;
}

static void cut_all_pages(const char *path)
{
	EXPECT_EQ(0, truncate(path, 0));
}

static void cut_after_meta_pages(const char *path)
{
	EXPECT_EQ(0, truncate(path, 2 * (off_t)backend_page_bytes()));
}

/* The 4 bytes that begin 8 bytes before a key are the size of its value. */
static void enlarge_value(const char *path)
{
	size_t len;
	char *bytes = testdir_read(path, &len);
	size_t at = (size_t)((char *)memmem(bytes, len, "key007value", 11) - bytes);

	write_at(path, at - 8, "\x7f\x7f\x7f\x7f", 4);
	free(bytes);
}

TEST(backend_damage_that_crashes_a_read_is_reported)
{
	void (*spoils[])(const char *) = {cut_all_pages, cut_after_meta_pages, enlarge_value};
	void (*uses[])(struct backend *) = {
		get_key, walk_bucket, read_each, copy_view, defragment, delete_key};

	for (size_t i = 0; i < sizeof spoils / sizeof *spoils; i++)
		for (size_t j = 0; j < sizeof uses / sizeof *uses; j++)
			EXPECT_EQ(W_EXITCODE(1, 0), end_after(spoils[i], uses[j]));
}

static void keep_whole(const char *path)
{
	(void)path;
}

static bool crash(void *arg, struct backend_value key, struct backend_value value)
{
	(void)arg;
	(void)value;
	*(volatile char *)(uintptr_t)key.data = 0; /* the map is read-only */
	return true;
}

static void crash_in_walk(struct backend *b)
{
	backend_for_each(b, BUCKET, crash, nullptr);
}

static void get_signal(struct backend *b)
{
	(void)b;
	raise(SIGSEGV);
}

TEST(backend_damage_is_not_blamed_for_another_crash)
{
	EXPECT_EQ(SIGSEGV, WTERMSIG(end_after(keep_whole, crash_in_walk)));
	EXPECT_EQ(SIGSEGV, WTERMSIG(end_after(keep_whole, get_signal)));
}

TEST(backend_damage_is_not_seen_by_a_reader_of_an_old_state)
{
	struct testdb db = filled();
	struct backend_view view = {.ready = on_ready};
	struct backend_value v;
	char *error;

	testdb_open(&db, 0);
	struct backend_read read = {.b = db.b};
	EXPECT(!backend_read_pending(&read, BUCKET, "key007", KEY_BYTES, &v));
	backend_view_take(db.b, &view);
	for (uint64_t n = 0; n < 8; n++) {
		backend_put_number(db.b, BUCKET, "key007", n);
		EXPECT(backend_sync(db.b));
		if (n != 3)
			continue;
		EXPECT(backend_read_stored(&read, BUCKET, "key007", KEY_BYTES, &v));
		backend_read_end(&read);
		EXPECT(backend_defragment(db.b, &error));
	}
	EXPECT(backend_view_for_each(&view, BUCKET, go_on, NULL, NULL));
	backend_view_release(&view);
	testdb_free(&db);
}
