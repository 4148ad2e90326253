/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/apply/lease_apply.h"

#include <assert.h>
#include <stdlib.h>

#include "server/api/raft_request.h"
#include "server/etcdserver/etcdserver.h"
#include "server/lease/lessor.h"
#include "server/base/log.h"
#include "server/metrics/metrics.h"
#include "server/base/util.h"
#include "server/etcdserver/thread_role.h"

enum {
	/* How often expired leases are collected, and how many are revoked per round. Together they
	 * give LESSOR_REVOKE_RATE. */
	ROUNDS_PER_SECOND = 2,
	ROUND_MAX = LESSOR_REVOKE_RATE / ROUNDS_PER_SECOND,
};

#define ROUND_NS (1000000000ull / ROUNDS_PER_SECOND)

static enum rpc_error lessor_to_rpc(enum lessor_error err)
{
	return err == LESSOR_NOT_FOUND       ? RPC_LEASE_NOT_FOUND
	       : err == LESSOR_EXISTS        ? RPC_LEASE_EXIST
	       : err == LESSOR_TTL_TOO_LARGE ? RPC_LEASE_TTL_TOO_LARGE
					     : RPC_OK;
}

/* --- requests --------------------------------------------------------------------- */

enum rpc_error lease_apply_grant(
	struct applier *a, const Etcdserverpb__LeaseGrantRequest *r, struct applier_reply *reply)
{
	int64_t ttl;
	/* The expiry time is local: it is neither replicated nor persisted. */
	enum lessor_error err = lessor_grant(a->lessor, r->id, r->ttl, util_mono_ns(), &ttl);

	if (err == LESSOR_OK) {
		Etcdserverpb__LeaseGrantResponse resp = ETCDSERVERPB__LEASE_GRANT_RESPONSE__INIT;
		resp.id = r->id;
		resp.ttl = ttl;
		applier_answer(a, &resp.header, &resp.base, reply);
	}
	return lessor_to_rpc(err);
}

static void delete_keys(struct applier *a, int64_t lease)
{
	struct kvstore_write tw;
	size_t n;
	struct lessor_key *keys = lessor_keys(a->lessor, lease, &n);
	struct strbuf copies = {0};

	/* Copy the keys first: deleting a key frees the lessor's copy of it. */
	for (size_t i = 0; i < n; i++)
		strbuf_append(&copies, keys[i].data, keys[i].len);
	kvstore_write_begin(a->kv, &tw);
	for (size_t i = 0, at = 0; i < n; at += keys[i++].len)
		kvstore_delete_range(&tw, copies.data + at, keys[i].len, NULL, 0);
	kvstore_write_end(&tw);
	strbuf_free(&copies);
	free(keys);
}

enum rpc_error lease_apply_revoke(
	struct applier *a, const Etcdserverpb__LeaseRevokeRequest *r, struct applier_reply *reply)
{
	if (!lessor_has(a->lessor, r->id))
		return RPC_LEASE_NOT_FOUND;
	delete_keys(a, r->id);
	lessor_remove(a->lessor, r->id);
	return applier_done(a, RPC_OK, reply);
}

enum rpc_error lease_apply_checkpoint(struct applier *a,
	const Etcdserverpb__LeaseCheckpointRequest *r, struct applier_reply *reply)
{
	/* The next leader uses the remaining TTL. As in etcd 3.4, it is not persisted. */
	for (size_t i = 0; i < r->n_checkpoints; i++)
		lessor_checkpoint(
			a->lessor, r->checkpoints[i]->id, r->checkpoints[i]->remaining_ttl, false);
	return applier_done(a, RPC_OK, reply);
}

bool lease_apply_exists(const struct applier *a, int64_t lease)
{
	return lease == 0 || (a->lessor && lessor_has(a->lessor, lease));
}

/* --- expiry ---------------------------------------------------------------------------------- */

void lease_apply_leading(struct lease_rounds *l, uint64_t term)
{
	assert(this_thread == THREAD_APPLY);
	if (!etcdserver_leads(l->server))
		return;
	/* Raft also turns a refused change of members into an empty entry. A second promotion would
	 * let a client renew a lease whose revocation is already proposed. */
	if (lessor_is_primary(l->lessor) && l->term == term)
		return;
	l->term = term;
	lessor_promote(
		l->lessor, util_mono_ns(), etcdserver_config(l->server)->election_ms * 1000000ull);
}

void lease_apply_check_leading(struct lease_rounds *l)
{
	assert(this_thread == THREAD_APPLY);
	if (lessor_is_primary(l->lessor) && !etcdserver_leads(l->server))
		lessor_demote(l->lessor);
	lessor_set_delay(l->lessor, etcdserver_delay_ns(l->server));
}

/* The proposal must not reach the next leader, which gives the lease its full time again: a client
 * may have renewed it there. */
static void propose_revoke(const struct lease_rounds *l, int64_t id)
{
	Etcdserverpb__LeaseRevokeRequest r = ETCDSERVERPB__LEASE_REVOKE_REQUEST__INIT;
	uint8_t bytes[16];

	r.id = id;
	size_t len = etcdserverpb__lease_revoke_request__pack(&r, bytes);
	etcdserver_propose_in_term(l->server, RAFT_REQUEST_LEASE_REVOKE, bytes, len, l->term);
}

void lease_apply_tick(struct lease_rounds *l, uint64_t now_ns)
{
	int64_t ids[ROUND_MAX];

	assert(this_thread == THREAD_APPLY);
	if (etcdserver_stopping(l->server)) {
		lessor_dismiss(l->lessor);
		return;
	}
	lease_apply_check_leading(l);
	if (now_ns < lease_apply_due_ns(l))
		return;
	/* If a revocation is lost, the lessor returns the lease again after the timeout. */
	size_t n =
		lessor_expired(l->lessor, now_ns, etcdserver_timeout_ns(l->server), ids, ROUND_MAX);
	for (size_t i = 0; i < n; i++) {
		log_debug("revoking an expired lease", LOG_ID("lease-id", (uint64_t)ids[i]));
		propose_revoke(l, ids[i]);
		metrics_inc(METRICS_LEASE_EXPIRED);
	}
	l->last_ns = now_ns;
}

uint64_t lease_apply_due_ns(const struct lease_rounds *l)
{
	uint64_t due = lessor_due_ns(l->lessor), next = l->last_ns + ROUND_NS;

	return due > next ? due : next;
}
