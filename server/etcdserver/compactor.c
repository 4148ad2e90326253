/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/compactor.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/api/raft_request.h"
#include "server/base/log.h"
#include "server/base/util.h"
#include "server/etcdserver/etcdserver.h"
#include "server/etcdserver/thread_role.h"
#include "server/mvcc/kvstore.h"

#define HOUR_NS (3600 * SECOND_NS)
#define REVISION_INTERVAL_NS (300 * SECOND_NS)

enum { SAMPLES_PER_PERIOD = 10, RETRY_MIN_NS = 1000000 };

/* Appends a sample of the revision. Once the window is full, revs[0] is one period old. */
static void record_revision(struct compactor *c, int64_t revision)
{
	if (c->n == c->keep) {
		memmove(c->revs, c->revs + 1, (c->n - 1) * sizeof *c->revs);
		c->n--;
	}
	c->revs = xgrow(c->revs, c->n, &c->cap, sizeof *c->revs);
	c->revs[c->n++] = revision;
	assert(c->n <= c->keep);
}

static void init_periodic(struct compactor *c, uint64_t now_ns, int64_t revision)
{
	uint64_t interval = c->period_ns < HOUR_NS ? c->period_ns : HOUR_NS;

	c->retry_ns = interval / SAMPLES_PER_PERIOD;
	if (c->retry_ns < RETRY_MIN_NS)
		c->retry_ns = RETRY_MIN_NS;
	c->keep = (size_t)(c->period_ns / c->retry_ns) + 1;
	c->wait_ns = c->period_ns; /* the first time */
	c->next_ns = now_ns + c->retry_ns;
	record_revision(c, revision);
}

void compactor_init(struct compactor *c, enum compactor_mode mode, int64_t retention,
	uint64_t now_ns, int64_t revision)
{
	*c = (struct compactor){
		.mode = retention > 0 ? mode : COMPACTOR_OFF, .last_success_ns = now_ns};
	if (c->mode == COMPACTOR_PERIODIC) {
		c->period_ns = (uint64_t)retention;
		init_periodic(c, now_ns, revision);
	} else if (c->mode == COMPACTOR_REVISION) {
		c->retention = retention;
		c->next_ns = now_ns + REVISION_INTERVAL_NS;
	}
}

void compactor_free(struct compactor *c)
{
	free(c->revs);
	*c = (struct compactor){0};
}

uint64_t compactor_due_ns(const struct compactor *c)
{
	return c->mode == COMPACTOR_OFF ? UINT64_MAX : c->next_ns;
}

static int64_t tick_periodic(struct compactor *c, uint64_t now_ns, int64_t revision, bool leads)
{
	int64_t at = 0;

	assert(c->n > 0);
	c->next_ns = now_ns + c->retry_ns;
	if (leads && !c->compacting_rev && now_ns - c->last_success_ns >= c->wait_ns) {
		c->wait_ns = c->period_ns < HOUR_NS ? c->period_ns : HOUR_NS;
		at = c->revs[0];
	}
	record_revision(c, revision);
	return at;
}

static int64_t tick_revision(struct compactor *c, uint64_t now_ns, int64_t revision, bool leads)
{
	int64_t at = revision - c->retention;

	c->next_ns = now_ns + REVISION_INTERVAL_NS;
	return leads && !c->compacting_rev && at > 0 && at != c->prev ? at : 0;
}

int64_t compactor_tick(struct compactor *c, uint64_t now_ns, int64_t revision, bool leads)
{
	if (now_ns < compactor_due_ns(c))
		return 0;
	int64_t at = c->mode == COMPACTOR_PERIODIC ? tick_periodic(c, now_ns, revision, leads)
						   : tick_revision(c, now_ns, revision, leads);
	assert(!at || !c->compacting_rev); /* one compaction at a time */
	if (at)
		c->compacting_rev = at;
	return at;
}

void compactor_done(struct compactor *c, uint64_t now_ns, bool ok)
{
	assert(c->compacting_rev);
	if (ok) {
		c->prev = c->compacting_rev;
		c->last_success_ns = now_ns;
	}
	c->compacting_rev = 0;
}

/* --- automatic compaction -------------------------------------------------------------------- */

void auto_compact_start(struct auto_compact *ac, struct etcdserver *s, struct kvstore *kv)
{
	const struct config *cfg = etcdserver_config(s);
	enum compactor_mode mode = strcmp(cfg->auto_compaction_mode, "revision") == 0
					   ? COMPACTOR_REVISION
					   : COMPACTOR_PERIODIC;

	ac->server = s;
	ac->kv = kv;
	compactor_init(&ac->compactor, mode, cfg->auto_compaction, util_mono_ns(), kvstore_rev(kv));
}

/* Runs in the thread that answers the call. */
static void on_done(struct rpc_call *call)
{
	struct auto_compact *ac = container_of(call, struct auto_compact, call);

	assert(!ac->ended);
	free(call->response);
	atomic_store(&ac->ended, true);
}

static void finish(struct auto_compact *ac, uint64_t now_ns)
{
	bool ok = ac->call.error == RPC_OK || ac->call.error == RPC_COMPACTED;

	if (ok)
		log_info("completed auto compaction",
			LOG_I64("revision", ac->compactor.compacting_rev));
	else
		log_warn("failed auto compaction",
			LOG_I64("revision", ac->compactor.compacting_rev),
			LOG_STR("error", rpc_error_text(ac->call.error)));
	compactor_done(&ac->compactor, now_ns, ok);
	ac->in_progress = false;
}

void auto_compact_tick(struct auto_compact *ac, uint64_t now_ns)
{
	const struct config *cfg = etcdserver_config(ac->server);
	Etcdserverpb__CompactionRequest r = ETCDSERVERPB__COMPACTION_REQUEST__INIT;

	assert(this_thread == THREAD_APPLY);
	assert(ac->in_progress == (ac->compactor.compacting_rev != 0));
	if (ac->in_progress && atomic_load(&ac->ended))
		finish(ac, now_ns);
	r.revision = compactor_tick(
		&ac->compactor, now_ns, kvstore_rev(ac->kv), etcdserver_leads(ac->server));
	if (!r.revision)
		return;
	log_info("starting auto compaction", LOG_I64("revision", r.revision),
		LOG_STR("mode", cfg->auto_compaction_mode),
		LOG_STR("retention", cfg->auto_compaction_retention));
	ac->call = (struct rpc_call){.request = ac->request, .done = on_done};
	ac->call.request_len = etcdserverpb__compaction_request__pack(&r, ac->request);
	ac->in_progress = true;
	atomic_store(&ac->ended, false);
	etcdserver_propose(ac->server, &ac->call, RAFT_REQUEST_COMPACTION);
}
