/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/members/hash_kv.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/log.h"
#include "server/etcdserver/etcdserver.h"
#include "server/etcdserver/jobs.h"
#include "server/etcdserver/members/peers.h"
#include "server/etcdserver/thread_role.h"
#include "server/metrics/metrics.h"
#include "server/mvcc/kvstore_hash.h"

/* --- hashes of compactions ------------------------------------------------------------------- */

void hashes_init(struct hashes *h)
{
	*h = (struct hashes){0};
	pthread_mutex_init(&h->lock, NULL);
}

void hashes_destroy(struct hashes *h)
{
	pthread_mutex_destroy(&h->lock);
}

void hashes_clear(struct hashes *h)
{
	pthread_mutex_lock(&h->lock);
	h->n = 0;
	pthread_mutex_unlock(&h->lock);
}

void hashes_add(struct hashes *h, struct hash_kv one)
{
	size_t at = 0;

	pthread_mutex_lock(&h->lock);
	while (at < h->n && h->v[at].rev > one.rev)
		at++;
	if (h->n < HASHES_KEPT)
		h->n++;
	if (at < h->n) {
		memmove(&h->v[at + 1], &h->v[at], (h->n - 1 - at) * sizeof one);
		h->v[at] = one;
	}
	pthread_mutex_unlock(&h->lock);
}

size_t hashes_list(struct hashes *h, struct hash_kv list[HASHES_KEPT])
{
	pthread_mutex_lock(&h->lock);
	size_t n = h->n;
	assert(n <= HASHES_KEPT);
	memcpy(list, h->v, n * sizeof *list);
	pthread_mutex_unlock(&h->lock);
	return n;
}

static bool is_running(void *s)
{
	return !etcdserver_stopping(s);
}

struct compaction {
	struct etcdserver *server;
	int64_t rev, before;
};

static void hash_and_keep(struct etcdserver *s, const struct compaction *c)
{
	struct hash_kv h = {.rev = c->rev, .compact_rev = c->before};
	struct etcdserver_view v;
	char error[256];

	if (!etcdserver_view_take(s, &v, error))
		return;
	if (kvstore_hash_compaction(
		    etcdserver_kv(s), &v.view, h.rev, h.compact_rev, is_running, s, &h.hash)) {
		log_info("storing new hash", LOG_U64("hash", h.hash), LOG_I64("revision", h.rev),
			LOG_I64("compact-revision", h.compact_rev));
		hashes_add(&etcdserver_peers(s)->hashes, h);
	}
	etcdserver_view_release(&v);
}

/* A job. The compaction resumes only afterwards, so a client that waits for it finds the hash. */
static void hash_compaction(void *arg)
{
	struct compaction *c = arg;

	hash_and_keep(c->server, c);
	kvstore_compact_go_on(etcdserver_kv(c->server));
	free(c);
}

void hash_kv_compacting(struct etcdserver *s, int64_t before)
{
	struct kvstore *kv = etcdserver_kv(s);
	const struct compaction c = {s, kvstore_compact_rev(kv), before};
	struct compaction *copy = xmemdup(&c, sizeof c);

	assert(this_thread == THREAD_APPLY);
	kvstore_compact_hold(kv);
	if (etcdserver_start_job(s, JOB_MEMBERS, hash_compaction, copy))
		return;
	free(copy);
	kvstore_compact_go_on(kv);
}

/* --- hashes of any revision ------------------------------------------------------------------ */

static bool find_kept(struct etcdserver *s, int64_t rev, struct hash_kv *h)
{
	struct hash_kv list[HASHES_KEPT];
	size_t n = hashes_list(&etcdserver_peers(s)->hashes, list);
	struct etcdserver_status st;

	etcdserver_status(s, &st);
	for (size_t i = 0; i < n; i++)
		if (list[i].rev == rev) {
			*h = list[i];
			h->store_rev = st.revision;
			return true;
		}
	return false;
}

typedef bool take_view(struct etcdserver *s, struct etcdserver_view *v, char error[256]);

static enum rpc_error hash_view(
	struct etcdserver *s, take_view *take, int64_t rev, struct hash_kv *h)
{
	struct etcdserver_view v;
	struct kvstore_hash found;
	char error[256];
	enum mvcc_error err;
	bool stopped;

	do {
		if (!take(s, &v, error)) {
			log_warn("cannot read the database", LOG_STR("error", error));
			return RPC_BACKEND_FAILED;
		}
		uint64_t begin_ns = util_mono_ns();
		err = kvstore_hash_rev(
			etcdserver_kv(s), &v.view, rev, is_running, s, &found, &stopped);
		metrics_observe_since(METRICS_HASH_REV, begin_ns);
		etcdserver_view_release(&v);
		/* Retry if the view was lost, or the current revision was compacted meanwhile. */
	} while (v.view.lost || (err == MVCC_ERR_COMPACTED && rev == 0 && !stopped));
	*h = (struct hash_kv){found.hash, rev ? rev : found.rev, found.compact_rev, found.rev};
	return stopped                     ? RPC_STOPPED
	       : err == MVCC_ERR_COMPACTED ? RPC_COMPACTED
	       : err != MVCC_OK            ? RPC_FUTURE_REV
					   : RPC_OK;
}

enum rpc_error hash_kv_at(struct etcdserver *s, int64_t rev, struct hash_kv *h)
{
	assert(this_thread == THREAD_JOB);
	return rev && find_kept(s, rev, h) ? RPC_OK : hash_view(s, etcdserver_view_take, rev, h);
}

enum rpc_error hash_kv_at_startup(struct etcdserver *s, struct hash_kv *h)
{
	return hash_view(s, etcdserver_view_take_at_startup, 0, h);
}
