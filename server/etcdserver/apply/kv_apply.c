/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/apply/kv_apply.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/etcdserver/apply/kv_apply_internal.h"
#include "server/etcdserver/apply/kv_sort.h"
#include "server/etcdserver/apply/lease_apply.h"
#include "server/etcdserver/members/hash_kv.h"
#include "server/etcdserver/server_metrics.h"
#include "server/base/util.h"

/* A range of this many pairs is loaded in the reader pool: each value may be a megabyte, and may
 * miss the page cache. */
enum { DEFER_MIN_PAIRS = 64 };

enum rpc_error kv_apply_error(enum mvcc_error err)
{
	return err == MVCC_ERR_COMPACTED    ? RPC_COMPACTED
	       : err == MVCC_ERR_FUTURE_REV ? RPC_FUTURE_REV
					    : RPC_OK;
}

Etcdserverpb__ResponseHeader *kv_apply_new_header(struct applier *a, int64_t rev)
{
	Etcdserverpb__ResponseHeader *h = arena_alloc(a->arena, sizeof *h);

	etcdserverpb__response_header__init(h);
	h->revision = rev;
	return h;
}

static ProtobufCBinaryData borrow(const void *data, size_t len)
{
	return (ProtobufCBinaryData){len, (uint8_t *)(uintptr_t)data};
}

static void fill_kv(Mvccpb__KeyValue *out, const struct mvcc_kv *kv)
{
	mvccpb__key_value__init(out);
	out->key = borrow(kv->key, kv->key_len);
	out->value = borrow(kv->value, kv->value_len);
	out->create_revision = kv->create_revision;
	out->mod_revision = kv->mod_revision;
	out->version = kv->version;
	out->lease = kv->lease;
}

Mvccpb__KeyValue **kv_apply_pairs(struct applier *a, const struct mvcc_kv *kvs, size_t n)
{
	Mvccpb__KeyValue **list = arena_alloc(a->arena, n * sizeof *list + 1);
	Mvccpb__KeyValue *all = arena_alloc(a->arena, n * sizeof *all + 1);

	for (size_t i = 0; i < n; i++) {
		fill_kv(&all[i], &kvs[i]);
		list[i] = &all[i];
	}
	return list;
}

/* --- range ------------------------------------------------------------------- */

static struct revision_filter filter_of(const Etcdserverpb__RangeRequest *r)
{
	return (struct revision_filter){
		.min[REVISION_CREATE] = r->min_create_revision,
		.max[REVISION_CREATE] = r->max_create_revision,
		.min[REVISION_MOD] = r->min_mod_revision,
		.max[REVISION_MOD] = r->max_mod_revision,
	};
}

static bool is_filtered(const Etcdserverpb__RangeRequest *r)
{
	struct revision_filter filter = filter_of(r);

	return revision_filter_is_set(&filter);
}

static bool is_descending(const Etcdserverpb__RangeRequest *r)
{
	return r->sort_order == ETCDSERVERPB__RANGE_REQUEST__SORT_ORDER__DESCEND;
}

/* The store orders by key. With another sort target, NONE means ascending. An unknown order sorts
 * nothing. */
static bool needs_sort(const Etcdserverpb__RangeRequest *r)
{
	bool by_key = r->sort_target == ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__KEY;
	bool ascending = r->sort_order == ETCDSERVERPB__RANGE_REQUEST__SORT_ORDER__ASCEND ||
			 r->sort_order == ETCDSERVERPB__RANGE_REQUEST__SORT_ORDER__NONE;

	return !by_key && (ascending || is_descending(r));
}

static bool target_is_revision(const Etcdserverpb__RangeRequest *r)
{
	return r->sort_target == ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__CREATE ||
	       r->sort_target == ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__MOD;
}

/* Whether pairs can be sorted before they are loaded. */
static bool target_is_in_index(const Etcdserverpb__RangeRequest *r)
{
	return target_is_revision(r) ||
	       r->sort_target == ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__VERSION;
}

/* Asks the store for as few pairs as etcd's answer allows. */
static struct kvstore_range_options options_of(const Etcdserverpb__RangeRequest *r)
{
	struct kvstore_range_options opts = {
		.rev = r->revision,
		.count_only = r->count_only,
		.filter = filter_of(r),
	};
	int64_t one_more = r->limit > 0 && r->limit < INT64_MAX ? r->limit + 1 : 0;
	bool has_order = r->sort_order != ETCDSERVERPB__RANGE_REQUEST__SORT_ORDER__NONE;

	if (!needs_sort(r)) {
		/* The count ignores filters, so only another pair shows that there are more. */
		opts.limit = is_filtered(r) ? one_more : r->limit;
		opts.descending = is_descending(r);
	} else if (!has_order && !is_filtered(r)) {
		/* etcd reads limit + 1 pairs, and the sort decides which one is dropped. */
		opts.limit = one_more;
	} else if (target_is_revision(r)) {
		bool by_mod = r->sort_target == ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__MOD;
		opts.limit = one_more;
		opts.descending = is_descending(r);
		opts.by_revision = true;
		opts.kind = by_mod ? REVISION_MOD : REVISION_CREATE;
	}
	return opts;
}

/* Sorts the pairs, applies the limit, and loads the pairs that remain. */
static void refine(struct kvstore_read *tr, const Etcdserverpb__RangeRequest *r,
	struct kvstore_range_result *res, bool *more)
{
	bool load_first = needs_sort(r) && !target_is_in_index(r);

	if (load_first)
		kvstore_load(tr, res);
	if (needs_sort(r))
		kv_sort(res->kvs, res->n, r->sort_target, is_descending(r));
	if (r->limit > 0 && res->n > (uint64_t)r->limit) {
		res->n = (size_t)r->limit;
		*more = true;
	}
	if (!load_first)
		kvstore_load(tr, res);
}

static enum rpc_error find_range(struct kvstore_read *tr, const Etcdserverpb__RangeRequest *r,
	struct kvstore_range_result *res)
{
	struct kvstore_range_options opts = options_of(r);

	return kv_apply_error(kvstore_find(
		tr, r->key.data, r->key.len, r->range_end.data, r->range_end.len, &opts, res));
}

/* Loads the values, builds the response, and frees res. */
static Etcdserverpb__RangeResponse *load_range(struct applier *a, struct kvstore_read *tr,
	const Etcdserverpb__RangeRequest *r, struct kvstore_range_result *res)
{
	Etcdserverpb__RangeResponse *resp = arena_alloc(a->arena, sizeof *resp);
	bool more = !is_filtered(r) && !r->count_only && res->count > (int64_t)res->n;

	etcdserverpb__range_response__init(resp);
	refine(tr, r, res, &more);
	resp->header = kv_apply_new_header(a, res->rev);
	resp->more = more;
	resp->count = res->count;
	if (r->keys_only)
		for (size_t i = 0; i < res->n; i++)
			res->kvs[i].value_len = 0;
	assert(r->limit <= 0 || res->n <= (uint64_t)r->limit);
	resp->n_kvs = res->n;
	resp->kvs = kv_apply_pairs(a, res->kvs, res->n);
	kvstore_range_free(res);
	return resp;
}

enum rpc_error kv_apply_op_range(struct applier *a, struct kvstore_read *tr,
	const Etcdserverpb__RangeRequest *r, Etcdserverpb__RangeResponse **out)
{
	struct kvstore_range_result res;
	enum rpc_error err = find_range(tr, r, &res);

	if (err == RPC_OK)
		*out = load_range(a, tr, r, &res);
	return err;
}

struct deferred_range {
	struct deferred_read deferred; /* first */
	uint64_t begin_ns;
	struct kvstore_read read;
	struct kvstore_range_result found;
	Etcdserverpb__RangeRequest request; /* without its keys */
};

static void finish_range(struct deferred_read *deferred, struct applier_reply *reply)
{
	struct deferred_range *l = (struct deferred_range *)deferred;
	Etcdserverpb__RangeResponse *resp =
		load_range(&deferred->a, &l->read, &l->request, &l->found);

	applier_pack(&deferred->a, resp->header, &resp->base, reply);
	kvstore_read_end(&l->read);
	server_metrics_range(RPC_OK, l->begin_ns);
	arena_free(&deferred->arena);
	free(l);
}

static struct deferred_read *defer_range(const struct applier *a, uint64_t begin_ns,
	const struct kvstore_read *read, const Etcdserverpb__RangeRequest *r,
	const struct kvstore_range_result *found)
{
	struct deferred_range *l = xmalloc(sizeof *l);

	*l = (struct deferred_range){{*a, .run = finish_range}, begin_ns, *read, *found, *r};
	arena_init(&l->deferred.arena);
	l->deferred.a.arena = &l->deferred.arena;
	return &l->deferred;
}

enum rpc_error kv_apply_range(
	struct applier *a, const Etcdserverpb__RangeRequest *r, struct applier_reply *reply)
{
	uint64_t begin_ns = util_mono_ns();
	struct kvstore_read tr;
	struct kvstore_range_result res;

	kvstore_read_begin(a->kv, &tr);
	enum rpc_error err = find_range(&tr, r, &res);
	if (err == RPC_OK && reply && a->may_defer && res.n >= DEFER_MIN_PAIRS) {
		reply->deferred = defer_range(a, begin_ns, &tr, r, &res);
		return RPC_OK;
	}
	if (err == RPC_OK) {
		Etcdserverpb__RangeResponse *resp = load_range(a, &tr, r, &res);
		applier_pack(a, resp->header, &resp->base, reply);
	}
	kvstore_read_end(&tr);
	server_metrics_range(err, begin_ns);
	return err;
}

/* --- put --------------------------------------------------------------------- */

enum rpc_error kv_apply_op_put(struct applier *a, struct kvstore_write *tw,
	const Etcdserverpb__PutRequest *r, Etcdserverpb__PutResponse **out)
{
	struct kvstore_range_result prev = {0};
	const void *value = r->value.data;
	size_t value_len = r->value.len;
	int64_t lease = r->lease;

	if (r->ignore_value || r->ignore_lease || r->prev_kv) {
		struct kvstore_range_options opts = {0};
		kvstore_range(&tw->read, r->key.data, r->key.len, NULL, 0, &opts, &prev);
	}
	if ((r->ignore_value || r->ignore_lease) && prev.n == 0) {
		kvstore_range_free(&prev);
		return RPC_KEY_NOT_FOUND;
	}
	if (r->ignore_value) {
		value = prev.kvs[0].value;
		value_len = prev.kvs[0].value_len;
	}
	if (r->ignore_lease)
		lease = prev.kvs[0].lease;
	Etcdserverpb__PutResponse *resp = arena_alloc(a->arena, sizeof *resp);
	etcdserverpb__put_response__init(resp);
	if (r->prev_kv && prev.n)
		resp->prev_kv = *kv_apply_pairs(a, prev.kvs, 1);
	resp->header = kv_apply_new_header(
		a, kvstore_put(tw, r->key.data, r->key.len, value, value_len, lease));
	kvstore_range_free(&prev);
	*out = resp;
	return RPC_OK;
}

enum rpc_error kv_apply_put(
	struct applier *a, const Etcdserverpb__PutRequest *r, struct applier_reply *reply)
{
	struct kvstore_write tw;
	Etcdserverpb__PutResponse *resp;

	if (!lease_apply_exists(a, r->lease))
		return RPC_LEASE_NOT_FOUND;
	kvstore_write_begin(a->kv, &tw);
	enum rpc_error err = kv_apply_op_put(a, &tw, r, &resp);
	if (err == RPC_OK)
		applier_pack(a, resp->header, &resp->base, reply);
	kvstore_write_end(&tw);
	return err;
}

/* --- delete ------------------------------------------------------------------ */

void kv_apply_op_delete_range(struct applier *a, struct kvstore_write *tw,
	const Etcdserverpb__DeleteRangeRequest *r, Etcdserverpb__DeleteRangeResponse **out)
{
	Etcdserverpb__DeleteRangeResponse *resp = arena_alloc(a->arena, sizeof *resp);

	etcdserverpb__delete_range_response__init(resp);
	if (r->prev_kv) {
		struct kvstore_range_options opts = {0};
		struct kvstore_range_result prev;
		kvstore_range(&tw->read, r->key.data, r->key.len, r->range_end.data,
			r->range_end.len, &opts, &prev);
		resp->n_prev_kvs = prev.n;
		resp->prev_kvs = kv_apply_pairs(a, prev.kvs, prev.n);
		kvstore_range_free(&prev);
	}
	resp->deleted = kvstore_delete_range(
		tw, r->key.data, r->key.len, r->range_end.data, r->range_end.len);
	resp->header = kv_apply_new_header(a, kvstore_write_rev(tw));
	*out = resp;
}

enum rpc_error kv_apply_delete_range(
	struct applier *a, const Etcdserverpb__DeleteRangeRequest *r, struct applier_reply *reply)
{
	struct kvstore_write tw;
	Etcdserverpb__DeleteRangeResponse *resp;

	kvstore_write_begin(a->kv, &tw);
	kv_apply_op_delete_range(a, &tw, r, &resp);
	applier_pack(a, resp->header, &resp->base, reply);
	kvstore_write_end(&tw);
	return RPC_OK;
}

/* --- compact ----------------------------------------------------------------- */

enum rpc_error kv_apply_compact(
	struct applier *a, const Etcdserverpb__CompactionRequest *r, struct applier_reply *reply)
{
	int64_t before = kvstore_compact_rev(a->kv);
	bool whole = !kvstore_compacting(a->kv);
	enum rpc_error err = kv_apply_error(kvstore_compact(a->kv, r->revision));

	/* Skip the hash if the previous compaction is unfinished: it would include revisions that
	 * other members have deleted. */
	if (err == RPC_OK && whole && a->server)
		hash_kv_compacting(a->server, before);
	return applier_done(a, err, reply);
}
