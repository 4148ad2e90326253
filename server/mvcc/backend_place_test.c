/* SPDX-License-Identifier: Apache-2.0 */
/* Another database takes the path of an open one; and the address space has a limit. */
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include "server/test/testdb.h"

static void make_database(const char *path, uint64_t n)
{
	struct testdb db = {.path = xstrdup(path)};

	testdb_open(&db, 0);
	backend_put_number(db.b, BACKEND_META, "n", n);
	EXPECT(backend_close(db.b));
	free(db.path);
}

static uint64_t number_in(const char *path)
{
	struct testdb db = {.path = xstrdup(path)};

	testdb_open(&db, 0);
	uint64_t n = backend_get_number(db.b, BACKEND_META, "n");
	EXPECT(backend_close(db.b));
	free(db.path);
	return n;
}

static void expect_displaced(bool ok, char *error)
{
	EXPECT(!ok);
	EXPECT(strstr(error, "moved or replaced"));
	free(error);
}

TEST(backend_touches_no_database_that_has_taken_its_path)
{
	enum { MAP_BYTES = 1 << 20 };
	char *root = testdir_make(), *error = NULL;
	struct testdb db = {.path = xstrdup("data/db")};

	EXPECT(chdir(root) == 0 && mkdir("data", 0700) == 0);
	testdb_open(&db, MAP_BYTES);
	EXPECT(backend_defragment(db.b, &error) && backend_is_in_place(db.b));

	EXPECT(rename("data", "moved") == 0 && mkdir("data", 0700) == 0);
	make_database("data/db", 2);
	make_database("data/db.defrag", 3);
	make_database("data/received", 4);
	EXPECT(!backend_is_in_place(db.b));
	bool ok = backend_defragment(db.b, &error);
	expect_displaced(ok, error);
	ok = backend_replace(db.b, "data/received", &error);
	expect_displaced(ok, error);
	backend_put_number(db.b, BACKEND_META, "n", 1);
	EXPECT(backend_sync(db.b)); /* a backup needs that */
	memset(backend_reserve(db.b, BACKEND_META, "big", 3, MAP_BYTES), 0, MAP_BYTES);
	EXPECT(!backend_sync(db.b)); /* a larger map would open the path */
	EXPECT_EQ(2, number_in("data/db"));
	EXPECT_EQ(3, number_in("data/db.defrag"));
	EXPECT_EQ(4, number_in("data/received"));

	EXPECT(rename("data", "other") == 0 && rename("moved", "data") == 0);
	EXPECT(backend_retry(db.b) && backend_defragment(db.b, &error));
	EXPECT(backend_close(db.b));
	EXPECT_EQ(1, number_in("data/db"));
	free(db.path);
	testdir_remove(root);
}

static size_t used_address_space(void)
{
	FILE *statm = fopen("/proc/self/statm", "r");
	char line[256];

	EXPECT(statm && fgets(line, sizeof line, statm));
	fclose(statm);
	return strtoull(line, NULL, 10) * (size_t)sysconf(_SC_PAGESIZE);
}

/* The largest power of two that fits would leave almost nothing of the second limit. */
TEST(backend_leaves_address_space_for_the_heap)
{
	enum { MIB = 1 << 20, HEAP_BYTES = 200 * MIB };
	struct rlimit limit;

	EXPECT_EQ(0, getrlimit(RLIMIT_AS, &limit));
	for (size_t free_mib = 1000; free_mib < 1200; free_mib += 100) {
		limit.rlim_cur = used_address_space() + free_mib * MIB;
		EXPECT_EQ(0, setrlimit(RLIMIT_AS, &limit));
		struct testdb db = testdb_make(0);
		void *heap = mmap(NULL, HEAP_BYTES, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
		char *error;
		EXPECT(heap != MAP_FAILED);
		EXPECT(backend_defragment(db.b, &error));
		munmap(heap, HEAP_BYTES);
		testdb_free(&db);
	}
	limit.rlim_cur = limit.rlim_max;
	EXPECT_EQ(0, setrlimit(RLIMIT_AS, &limit));
}
