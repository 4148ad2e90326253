/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/health.h"

#include <stdlib.h>

#include "server/raftstore/store_internal.h"
#include "server/v3rpc/service.h"

enum {
	/* Ticks between the probes of a replica that is behind, and of one that has caught up. A
	 * probe delays the group's sleep, so those of six followers must leave a gap. */
	PROBE_BEHIND_TICKS = 10,
	PROBE_TICKS = 30,
	/* A replica is behind if it has not been up to date for so long. */
	LAG_TICKS = 50,
};

/* --- probes --------------------------------------------------------------------------- */

struct probe {
	struct rpc_call call; /* first */
	struct replica_health *health;
	struct strbuf request;
};

static void on_probed(struct rpc_call *call)
{
	struct probe *p = (struct probe *)call;

	if (call->error == RPC_OK) {
		Etcdserverpb__RangeResponse *answer = etcdserverpb__range_response__unpack(
			NULL, call->response_len, call->response);
		p->health->has_target = answer != NULL;
		p->health->target = answer ? answer->header->revision : 0;
		etcdserverpb__range_response__free_unpacked(answer, NULL);
	}
	p->health->probing = false;
	free(call->response);
	strbuf_free(&p->request);
	free(p);
}

/* The first key of a range stays in that range after any split. */
static void probe(struct replica *r)
{
	static const struct rpc_method get = {
		RPC_METHOD("Range", etcdserverpb__range, ACCESS_ANYBODY, NULL), .reads = true};
	Etcdserverpb__RangeRequest request = ETCDSERVERPB__RANGE_REQUEST__INIT;
	struct probe *p = xcalloc(1, sizeof *p);
	uint8_t least_key = 0;

	request.key = r->range.start.len ? r->range.start : (range_key){1, &least_key};
	request.count_only = true;
	pb_append(&p->request, &request.base);
	p->health = &r->health;
	p->call = (struct rpc_call){.request = (const uint8_t *)p->request.data,
		.request_len = p->request.len,
		.method = &get,
		.done = on_probed};
	r->health.probing = true;
	requests_begin(r->store, &p->call, NULL);
}

/* --- a replica ------------------------------------------------------------------------ */

/* A replica sleeps only while it has a leader. */
static bool sleeps(const struct replica *r)
{
	return r->group.app.rn && !r->group.awake;
}

static bool lacks_leader(const struct replica *r)
{
	return r->range.id && !sleeps(r) && replica_leader(r) == RAFT_NONE;
}

static bool is_up_to_date(const struct replica *r)
{
	if (!r->range.id || !r->group.app.rn)
		return false;
	if (sleeps(r))
		return true;
	if (replica_leads(r))
		return r->applied_term ==
		       raft_rawnode_basic_status(r->group.app.rn).hard_state.term;
	return r->health.has_target && r->revision >= r->health.target;
}

static void check_progress(struct replica *r)
{
	struct replica_health *h = &r->health;

	if (r->store->nodes.minority_ticks > 0) { /* the others may write without this node */
		h->caught_up = false;
		h->has_target = false;
		return;
	}
	if (is_up_to_date(r)) {
		h->caught_up = true;
		h->has_target = false;
		h->unsure_ticks = 0;
		return;
	}
	h->unsure_ticks++;
	if (h->unsure_ticks > LAG_TICKS)
		h->caught_up = false;
	bool is_due = h->unsure_ticks % (h->caught_up ? PROBE_TICKS : PROBE_BEHIND_TICKS) == 0;
	if (is_due && !h->probing && r->range.id && replica_leader(r) != RAFT_NONE)
		probe(r);
}

/* Messages for the new range of a split may arrive just before this node applies the split. That
 * does not make a ready node unready. */
static bool awaits_split(const struct replica *r)
{
	return r->store->counts.caught_up && !r->range.id && r->health.unsure_ticks <= LAG_TICKS;
}

void health_split(const struct replica *left, struct replica *right)
{
	const struct store *s = left->store;

	right->health.elects_until = s->ticks + 2 * (uint64_t)s->o->election_ticks;
	right->health.caught_up = left->health.caught_up;
	right->health.unsure_ticks = 0;
}

/* --- the node ------------------------------------------------------------------------- */

void health_tick(struct store *s)
{
	/* Other nodes say where missing keys are. */
	bool serves = !s->counts.keys_missing || s->nodes.minority_ticks == 0;
	bool caught_up = !s->counts.keys_missing;

	for (size_t i = 0; i < s->n_replicas; i++) {
		struct replica *r = s->replicas[i];
		if (!lacks_leader(r))
			r->health.elects_until = s->ticks + s->o->election_ticks;
		if (s->ticks >= r->health.elects_until)
			serves = false;
		check_progress(r);
		if (!r->health.caught_up && !awaits_split(r))
			caught_up = false;
	}
	s->counts.serves = serves;
	s->counts.caught_up = caught_up;
}

bool health_is_good(const struct store_counts *c)
{
	return c->serves && !c->disk_refuses && !c->no_majority;
}

bool health_is_ready(const struct store_counts *c)
{
	return health_is_good(c) && c->caught_up && !c->files_displaced;
}
