/* SPDX-License-Identifier: Apache-2.0 */
/* Backups are taken from a cluster, read, and restored. */
#include "server/raftstore/backup.h"

#include <stdlib.h>
#include <string.h>

#include "server/base/dirs.h"
#include "server/raftstore/cluster_testing.h"
#include "server/raftstore/restore.h"

static void fill(struct cluster *c, int from, int to, size_t bytes)
{
	char key[16], *value = xcalloc(1, bytes + 1);

	memset(value, 'x', bytes);
	for (int i = from; i < to; i++) {
		sprintf(key, "%02d", i * 37 % 100);
		EXPECT_EQ(RPC_OK, cluster_put(c, 0, key, value));
		cluster_tick(c, 1);
	}
	cluster_until(c, cluster_asleep);
	free(value);
}

static char *ignore_range(void *arg, const Raftstore__BackupRecord *range)
{
	(void)arg;
	(void)range;
	return NULL;
}

/* Returns: the error in the first len bytes of the file, or NULL. */
static char *check(const struct strbuf *file, size_t len, struct backup_summary *summary)
{
	FILE *f = fmemopen(file->data, len, "rb");
	char *error = backup_read(f, ignore_range, NULL, summary);

	fclose(f);
	return error;
}

static struct backup_summary take(struct cluster *c, void (*between)(struct cluster *c))
{
	struct backup_summary summary;
	struct strbuf file = {0};

	EXPECT_EQ(RPC_OK, cluster_backup(c, 1, between, &file));
	EXPECT(!check(&file, file.len, &summary));
	strbuf_free(&file);
	return summary;
}

/* Returns: all keys with their values and revisions, and the size of each range. */
static char *describe(struct cluster *c)
{
	struct asked *a = cluster_ask_get(c, 2, "0", "a");
	struct strbuf all = {0};

	EXPECT_EQ(RPC_OK, cluster_answered(c, a));
	Etcdserverpb__RangeResponse *found = asked_found(a);
	for (size_t i = 0; i < found->n_kvs; i++) {
		const Mvccpb__KeyValue *kv = found->kvs[i];
		strbuf_printf(&all, "%.2s: %zu bytes, version %d, revisions %d to %d\n",
			kv->key.data, kv->value.len, (int)kv->version, (int)kv->create_revision,
			(int)kv->mod_revision);
	}
	for (size_t i = 0; i < c->nodes[2].s->map.n; i++) {
		const struct replica *r = replica_of(c->nodes[2].s->map.v[i]);
		strbuf_quote(&all, r->range.start.data, r->range.start.len);
		strbuf_printf(&all, ": %d bytes, revision %d\n", (int)r->size, (int)r->revision);
	}
	etcdserverpb__range_response__free_unpacked(found, NULL);
	asked_free(a);
	return strbuf_take(&all);
}

TEST(backup_is_restored_into_a_working_cluster)
{
	struct strbuf file = {0};
	struct cluster_options o = {.ranges = 3, .range_bytes = 2000};
	struct cluster *old = cluster_make(&o);

	fill(old, 0, 40, 200);
	fill(old, 0, 5, 100);
	EXPECT_EQ(RPC_OK, cluster_backup(old, 1, NULL, &file));
	o.backup = &file;
	struct cluster *new = cluster_make(&o);
	char *before = describe(old), *after = describe(new);
	EXPECT_STR_EQ(before, after);
	EXPECT(store_cluster(old->nodes[0].s) != store_cluster(new->nodes[0].s));
	fill(new, 40, 100, 200);
	EXPECT(old->nodes[0].s->counts.splits > 0 && new->nodes[0].s->counts.splits > 0);
	cluster_lose(new, 0);
	cluster_replace(new, 0);
	cluster_until(new, cluster_moved);
	cluster_until(new, cluster_asleep);
	cluster_expect_same(new);
	EXPECT_EQ(100, take(new, NULL).keys);
	free(before);
	free(after);
	strbuf_free(&file);
	cluster_free(old);
	cluster_free(new);
}

/* A restore writes the database after each 16 MiB, and reads a range in pieces of 1 MiB. Only
 * make test-all has enough values for the first. */
TEST(backup_of_large_ranges_is_restored)
{
	int values = (int)runner_cases(40);
	struct strbuf file = {0};
	struct cluster_options o = {.nodes = 1, .ranges = 3};
	struct cluster *old = cluster_make(&o);

	old->nodes[0].o.max_answer_bytes = 1 << 30;
	fill(old, 0, values, 700000);
	EXPECT_EQ(RPC_OK, cluster_backup(old, 0, NULL, &file));
	o.backup = &file;
	struct cluster *new = cluster_make(&o);
	char *before = cluster_content(old->nodes[0].s), *after = cluster_content(new->nodes[0].s);
	EXPECT_STR_EQ(before, after);
	free(before);
	free(after);
	strbuf_free(&file);
	cluster_free(old);
	cluster_free(new);
}

static void change_a_key(struct cluster *c)
{
	EXPECT_EQ(RPC_OK, cluster_put(c, 0, "37", "changed"));
}

static void delete_nothing(struct cluster *c)
{
	struct asked *a = cluster_ask_delete(c, 0, "none", "");

	EXPECT_EQ(RPC_OK, cluster_answered(c, a));
	asked_free(a);
}

TEST(backup_reports_whether_it_is_point_in_time)
{
	struct cluster *c = cluster_make(&(struct cluster_options){.ranges = 10});

	EXPECT(take(c, NULL).point_in_time);
	fill(c, 0, 10, 10);
	EXPECT(take(c, delete_nothing).point_in_time);
	EXPECT(!take(c, change_a_key).point_in_time);
	cluster_free(c);
	c = cluster_make(&(struct cluster_options){.ranges = 1});
	EXPECT(take(c, change_a_key).point_in_time);
	cluster_free(c);
}

static int pieces;

/* The reader takes longer than any request may, and a leader dies meanwhile. */
static void stall(struct cluster *c)
{
	if (pieces++ == 0)
		cluster_kill(c, 2);
	cluster_tick(c, 10 * ELECTION_TICKS);
}

TEST_TIMEOUT(backup_is_read_in_pieces_without_a_time_limit, 60)
{
	struct cluster *c = cluster_make(&(struct cluster_options){.ranges = 100});

	fill(c, 0, 40, 500000);
	c->nodes[1].o.max_answer_bytes = 15000000; /* less than all keys */
	struct backup_summary summary = take(c, stall);
	EXPECT(summary.ranges == 100 && summary.keys == 40 && summary.point_in_time && pieces >= 3);
	cluster_free(c);
}

TEST(backup_without_a_majority_has_no_end)
{
	struct cluster *c = cluster_make(&(struct cluster_options){.ranges = 3});
	struct backup_summary summary;
	struct strbuf file = {0};

	cluster_kill(c, 0);
	cluster_kill(c, 2);
	EXPECT_EQ(RPC_TIMEOUT, cluster_backup(c, 1, NULL, &file));
	char *error = check(&file, file.len, &summary);
	EXPECT(error && strstr(error, "ends too early"));
	free(error);
	strbuf_free(&file);
	cluster_free(c);
}

static void expect_refused(char *error)
{
	EXPECT(error);
	free(error);
}

TEST(backup_is_refused_after_any_damage)
{
	struct cluster *c = cluster_make(&(struct cluster_options){.ranges = 4});
	struct backup_summary summary;
	struct strbuf file = {0};

	fill(c, 0, 6, 10);
	EXPECT_EQ(RPC_OK, cluster_backup(c, 1, NULL, &file));
	for (size_t i = 1; i < file.len; i++)
		expect_refused(check(&file, i, &summary));
	for (size_t bit = 0; bit < 8 * file.len; bit++) {
		file.data[bit / 8] ^= (char)(1 << bit % 8);
		expect_refused(check(&file, file.len, &summary));
		file.data[bit / 8] ^= (char)(1 << bit % 8);
	}
	EXPECT(!check(&file, file.len, &summary));
	strbuf_putc(&file, '\n');
	expect_refused(check(&file, file.len, &summary));

	struct store_options o = c->nodes[NODES].o;
	FILE *f = fmemopen(file.data, file.len, "rb");
	expect_refused(restore(&o, f, &summary));
	EXPECT(summary.keys == 6 && dirs_is_free(o.dir));
	fclose(f);
	strbuf_free(&file);
	cluster_free(c);
}
