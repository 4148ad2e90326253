/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Linearizable reads that wait for a quorum to confirm the leader (thesis
 * section 6.4). The original: read_only.go.
 *
 * Heartbeats carry the id of a read, and their responses return it. No id is used twice, so a
 * late response cannot confirm a newer read. (In the original, the id is always the context that
 * the application has chosen.)
 */
#include "raft/raft_internal.h"

#include <stdlib.h>
#include <string.h>

void read_only_init(struct read_only *ro, enum raft_read_only_option option)
{
	*ro = (struct read_only){.option = option};
}

static void read_index_status_free(struct read_index_status *rs)
{
	raft_message_free(&rs->req);
	free(rs->acks.v);
	*rs = (struct read_index_status){0};
}

void read_index_statuses_free(struct read_index_status *rss, size_t n)
{
	for (size_t i = 0; i < n; i++)
		read_index_status_free(&rss[i]);
	free(rss);
}

void read_only_reset(struct read_only *ro)
{
	for (uint32_t i = 0; i < ro->len; i++)
		read_index_status_free(&ro->queue[i]);
	ro->len = 0;
	raft_map_clear(&ro->requests);
}

void read_only_free(struct read_only *ro)
{
	read_only_reset(ro);
	raft_queue_free(ro->queue, ro->gap, sizeof(*ro->queue));
	raft_map_free(&ro->requests);
	*ro = (struct read_only){.option = ro->option};
}

/* compare_id is like memcmp. Ids are big-endian numbers, and a longer one is greater. */
static int compare_id(const struct raft_context *id, const void *other, size_t len)
{
	if (id->len != len)
		return id->len < len ? -1 : 1;
	return len == 0 ? 0 : memcmp(id->u.bytes, other, len);
}

static struct read_index_status *read_only_find(
	const struct read_only *ro, const void *ctx, size_t len)
{
	uint32_t lo = 0, hi = ro->len;

	/* Nearly always, a response is for the oldest read or for one that is answered, and the
	 * leader itself acknowledges the newest. */
	if (hi > 1 && compare_id(&ro->queue[0].id, ctx, len) >= 0)
		hi = 1;
	if (hi > 1 && compare_id(&ro->queue[hi - 1].id, ctx, len) <= 0)
		lo = hi - 1;
	while (lo < hi) {
		uint32_t mid = lo + (hi - lo) / 2;
		int order = compare_id(&ro->queue[mid].id, ctx, len);
		if (order == 0)
			return &ro->queue[mid];
		if (order < 0)
			lo = mid + 1;
		else
			hi = mid;
	}
	return NULL;
}

/* read_only_register adds m to ro->requests. Returns: false if m is a duplicate of a request that
 * waits: it has the same sender, tag and context. */
static bool read_only_register(struct read_only *ro, const struct raft_message *m)
{
	const struct raft_entry *e = &m->entries.v[0];
	const uint64_t origin[] = {m->from, e->term, e->index};
	size_t key_len = sizeof(origin) + e->len;
	unsigned char *key = raft_malloc(key_len);

	memcpy(key, origin, sizeof(origin));
	if (e->len > 0)
		memcpy(key + sizeof(origin), e->data, e->len);
	raft_map_put(&ro->requests, key, key_len);
	free(key);
	return ro->requests.len > ro->len;
}

/* read_only_next_id returns an id that is greater than all before it. If the context in e is such
 * an id, heartbeats carry the same bytes as the original's. */
static struct raft_context read_only_next_id(struct read_only *ro, const struct raft_entry *e)
{
	struct raft_context *id = &ro->last_id;
	bool greater = compare_id(id, e->data, e->len) < 0;
	if (greater && e->len <= sizeof(uint64_t)) {
		raft_context_set(id, e->data, e->len);
		return *id;
	}
	uint32_t digit = id->len;
	while (digit > 0 && ++id->u.bytes[digit - 1] == 0)
		digit--;
	if (digit == 0) /* all ids of this length are used */
		id->u.bytes[id->len++] = 0;
	return *id;
}

void read_only_add_request(struct read_only *ro, raft_index index, struct raft_message *m)
{
	if (!read_only_register(ro, m)) {
		raft_message_free(m);
		return;
	}
	struct raft_context id = read_only_next_id(ro, &m->entries.v[0]);
	ro->queue = raft_queue_grow(ro->queue, &ro->cap, ro->gap, ro->len + 1, sizeof(*ro->queue));
	ro->queue[ro->len++] = (struct read_index_status){
		.req = raft_message_move(m),
		.index = index,
		.id = id,
	};
}

const struct tracker_votes *read_only_recv_ack(
	struct read_only *ro, raft_id id, const void *ctx, size_t len)
{
	struct read_index_status *rs = read_only_find(ro, ctx, len);
	if (!rs)
		return NULL;
	tracker_votes_record(&rs->acks, id, true);
	return &rs->acks;
}

size_t read_only_advance(
	struct read_only *ro, const void *ctx, size_t len, struct read_index_status **rss)
{
	const struct read_index_status *last = read_only_find(ro, ctx, len);
	if (!last) {
		*rss = NULL;
		return 0;
	}
	size_t n = (size_t)(last - ro->queue) + 1;
	*rss = raft_malloc(n * sizeof(**rss));
	memcpy(*rss, ro->queue, n * sizeof(**rss));
	ro->len -= (uint32_t)n;
	ro->queue = raft_queue_drop(ro->queue, &ro->cap, &ro->gap, n, ro->len, sizeof(*ro->queue));
	while (ro->requests.len > ro->len)
		raft_map_remove(&ro->requests, ro->requests.oldest);
	return n;
}

const void *read_only_last_pending_request_ctx(const struct read_only *ro, size_t *len)
{
	*len = 0;
	if (ro->len == 0)
		return NULL;
	const struct raft_context *id = &ro->queue[ro->len - 1].id;
	*len = id->len;
	return raft_context_data(id);
}
