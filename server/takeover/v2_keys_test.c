/* SPDX-License-Identifier: Apache-2.0 */
#include "server/takeover/v2_keys.h"

#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/base/util.h"
#include "server/test/testdir.h"

/* Requests of the v2 API: {1: id, 2: method, 3: path, 4: value}. */
#define PUT_USER_KEY "\x08\x07\x12\x03PUT\x1a\x04/1/x\x22\x01y"
#define PUT_CLUSTER_KEY "\x08\x07\x12\x03PUT\x1a\x04/0/x\x22\x01y"

#define STORE_WITH(keys) "{\"Root\":{\"Children\":{\"1\":{\"Children\":{" keys "}}}}}"

/* The database has applied the request, so the takeover would not copy its entry. */
static bool refuses(const char *request, const char *store, raft_index snapshot, const char *flag)
{
	char *dir = testdir_make(), *path = xasprintf("%s/wal", dir);
	const struct wal_metadata md = {1, 2};
	const struct raft_entry e = {.term = 1,
		.index = 1,
		.data = (const void *)request,
		.len = (uint32_t)strlen(request)};
	struct config cfg = {.v2_deprecation = xstrdup(flag)};
	struct etcd_snap snap;
	struct wal_fault fault;
	struct wal_scan log;
	struct wal *w;

	EXPECT_EQ(WAL_OK, wal_create(path, &md, &w, &fault));
	EXPECT_EQ(WAL_OK, wal_save(w, NULL, &e, 1, true, &fault));
	EXPECT_EQ(WAL_OK, wal_close(w, &fault));
	EXPECT_EQ(WAL_OK, wal_scan_read(path, e.index, false, &log, &fault));
	EXPECT(etcd_snap_read(store, strlen(store), &snap));
	snap.index = snapshot;

	char *refusal = v2_keys_check(&cfg, &snap, &log);
	bool is_refused = refusal != NULL;
	free(refusal);
	etcd_snap_free(&snap);
	wal_scan_free(&log);
	free(cfg.v2_deprecation);
	free(path);
	testdir_remove(dir);
	return is_refused;
}

TEST(v2_keys_in_the_wal)
{
	EXPECT(refuses(PUT_USER_KEY, STORE_WITH(""), 0, ""));
	EXPECT(refuses(PUT_USER_KEY, STORE_WITH(""), 0, "write-only"));
	EXPECT(!refuses(PUT_USER_KEY, STORE_WITH(""), 0, "write-only-drop-data"));
	EXPECT(!refuses(PUT_CLUSTER_KEY, STORE_WITH(""), 0, ""));
	EXPECT(!refuses(PUT_USER_KEY, STORE_WITH(""), 1, "")); /* the key was deleted since */
}

TEST(v2_keys_in_the_snapshot_may_have_zero_bytes)
{
	static const char store[] = STORE_WITH("\"a\\u0000b\":{\"Value\":\"c\\u0000\\\\u0000\"}");

	EXPECT(refuses(PUT_CLUSTER_KEY, store, 1, ""));
	EXPECT(!refuses(PUT_CLUSTER_KEY, store, 1, "write-only-drop-data"));
}
