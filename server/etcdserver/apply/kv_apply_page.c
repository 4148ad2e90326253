/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a range one page at a time, for KV.RangeStream. */
#include <assert.h>
#include <string.h>
#include <sys/param.h>

#include "server/etcdserver/apply/kv_apply.h"
#include "server/etcdserver/apply/kv_apply_internal.h"

enum {
	PAGE_KEYS = 2000,
	/* gRPC clients accept 4 MB per message by default, and one value may have several MB. */
	PAGE_BYTES = 1 << 20,
};

/* Loads as many pairs as fit into a page, but at least one. Returns: their number. */
static size_t load(struct kvstore_read *tr, struct kvstore_range_result *res, bool keys_only)
{
	size_t n = 0, bytes = 0;

	while (n < res->n && n < PAGE_KEYS) {
		struct kvstore_range_result next = {.kvs = &res->kvs[n], .n = 1};
		kvstore_load(tr, &next);
		bytes += res->kvs[n].key_len + (keys_only ? 0 : res->kvs[n].value_len) + 32;
		if (n && bytes > PAGE_BYTES)
			break;
		n++;
	}
	return n;
}

static void note_next(struct kv_apply_pages *p, const struct mvcc_kv *last)
{
	strbuf_clear(&p->next);
	strbuf_append(&p->next, last->key, last->key_len);
	strbuf_append(&p->next, "", 1);
}

static void pack(struct applier *a, const struct kv_apply_pages *p,
	struct kvstore_range_result *res, bool more, struct applier_reply *reply)
{
	Etcdserverpb__RangeStreamResponse resp = ETCDSERVERPB__RANGE_STREAM_RESPONSE__INIT;
	Etcdserverpb__RangeResponse range = ETCDSERVERPB__RANGE_RESPONSE__INIT;
	Etcdserverpb__ResponseHeader header = ETCDSERVERPB__RESPONSE_HEADER__INIT;

	header.revision = p->rev;
	range.n_kvs = res->n;
	range.kvs = kv_apply_pairs(a, res->kvs, res->n);
	if (p->done) {
		range.header = &header;
		range.more = more;
		range.count = p->count;
	}
	resp.range_response = &range;
	applier_pack(a, &header, &resp.base, reply);
}

/* Returns how many more pairs the request's limit allows. */
static int64_t pairs_left(const struct kv_apply_pages *p, const Etcdserverpb__RangeRequest *r)
{
	return r->limit > 0 ? r->limit - p->sent : INT64_MAX;
}

/* Cuts res down to this page. Returns: whether more pairs follow. */
static bool take_page(struct kv_apply_pages *p, struct kvstore_read *tr,
	const Etcdserverpb__RangeRequest *r, struct kvstore_range_result *res)
{
	int64_t left = pairs_left(p, r);
	size_t found = res->n, n = load(tr, res, r->keys_only);

	assert(n <= found && (n > 0 || found == 0)); /* each page makes progress */
	if ((int64_t)n > left)
		n = (size_t)left;
	res->n = n;
	p->sent += (int64_t)n;
	assert(r->limit <= 0 || p->sent <= r->limit);
	p->done = n == found || (int64_t)n == left;
	if (!p->done)
		note_next(p, &res->kvs[n - 1]);
	for (size_t i = 0; r->keys_only && i < n; i++)
		res->kvs[i].value_len = 0;
	return n < found;
}

/* A range that is not sorted by key has no key to resume from. It is sent as one page, which holds
 * the response of KV.Range. */
static enum rpc_error whole(struct applier *a, const Etcdserverpb__RangeRequest *r,
	struct kv_apply_pages *p, struct applier_reply *reply)
{
	Etcdserverpb__RangeStreamResponse resp = ETCDSERVERPB__RANGE_STREAM_RESPONSE__INIT;
	struct kvstore_read tr;

	kvstore_read_begin(a->kv, &tr);
	enum rpc_error err = kv_apply_op_range(a, &tr, r, &resp.range_response);
	if (err == RPC_OK)
		applier_pack(a, resp.range_response->header, &resp.base, reply);
	kvstore_read_end(&tr);
	p->done = true;
	return err;
}

enum rpc_error kv_apply_page(struct applier *a, const Etcdserverpb__RangeRequest *r,
	struct kv_apply_pages *p, struct applier_reply *reply)
{
	if (r->sort_target != ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__KEY)
		return whole(a, r, p, reply);

	bool first = p->rev == 0;
	struct kvstore_range_options opts = {
		/* one more tells whether there are more */
		.limit = MIN(pairs_left(p, r), PAGE_KEYS) + 1,
		.rev = first || r->revision > 0 ? r->revision : p->rev,
		.count_only = r->count_only,
		.uncounted = !first,
	};
	const void *key = first ? r->key.data : (const uint8_t *)p->next.data;
	size_t key_len = first ? r->key.len : p->next.len;
	struct kvstore_range_result res;
	struct kvstore_read tr;

	kvstore_read_begin(a->kv, &tr);
	enum rpc_error err = kv_apply_error(
		kvstore_find(&tr, key, key_len, r->range_end.data, r->range_end.len, &opts, &res));
	if (err == RPC_OK) {
		if (first) {
			p->rev = res.rev;
			p->count = res.count;
		}
		bool more = take_page(p, &tr, r, &res);
		pack(a, p, &res, more, reply);
	}
	kvstore_range_free(&res);
	kvstore_read_end(&tr);
	return err;
}
