/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/apply/quota.h"

#include <assert.h>
#include <stdlib.h>

#include "server/base/log.h"
#include "server/etcdserver/admission.h"
#include "server/etcdserver/apply/alarm_apply.h"
#include "server/etcdserver/thread_role.h"

enum { KV_OVERHEAD = 256 }; /* etcd's estimate of what is kept beside key and value */

#define DEFAULT_QUOTA (2ll << 30)
#define MAX_QUOTA (8ll << 30)

uint64_t quota_cost_put(const Etcdserverpb__PutRequest *r)
{
	return KV_OVERHEAD + r->key.len + r->value.len;
}

static uint64_t cost_of_ops(Etcdserverpb__RequestOp *const *ops, size_t n)
{
	uint64_t cost = 0;

	for (size_t i = 0; i < n; i++)
		if (ops[i]->request_case == ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_PUT)
			cost += quota_cost_put(ops[i]->request_put);
		else if (ops[i]->request_case == ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_TXN)
			cost += quota_cost_txn(ops[i]->request_txn);
	return cost;
}

uint64_t quota_cost_txn(const Etcdserverpb__TxnRequest *r)
{
	uint64_t success = cost_of_ops(r->success, r->n_success);
	uint64_t failure = cost_of_ops(r->failure, r->n_failure);

	return success > failure ? success : failure;
}

int64_t quota_bytes(const struct config *cfg)
{
	return cfg->quota_backend_bytes ? cfg->quota_backend_bytes : DEFAULT_QUOTA;
}

uint64_t quota_limit(const struct config *cfg)
{
	int64_t quota = quota_bytes(cfg);

	return quota < 0 ? UINT64_MAX : (uint64_t)quota;
}

static bool fits(struct etcdserver *s, uint64_t cost)
{
	uint64_t quota = quota_limit(etcdserver_config(s));
	uint64_t overhead = BACKEND_OVERHEAD_PAGES * backend_page_bytes();
	/* So a quota of a few pages holds as much data as in etcd. */
	uint64_t more = quota < overhead ? quota : overhead;

	return cost == 0 || quota == UINT64_MAX ||
	       backend_size(etcdserver_backend(s)) + cost < quota + more;
}

/* Reports whether this member's NOSPACE alarm is active. */
static bool raised(struct etcdserver *s)
{
	struct alarm *list;
	size_t n = etcdserver_alarms(s, &list), i = 0;

	while (i < n && (list[i].member != etcdserver_member_id(s) ||
				list[i].kind != ETCDSERVERPB__ALARM_TYPE__NOSPACE))
		i++;
	free(list);
	return i < n;
}

static void propose_alarm(struct etcdserver *s, struct rpc_call *call)
{
	call->answer_with = RPC_NO_SPACE;
	alarm_propose(s, call, etcdserver_member_id(s), ETCDSERVERPB__ALARM_TYPE__NOSPACE);
}

void quota_propose(struct etcdserver *s, struct rpc_call *call, unsigned field, uint64_t cost)
{
	/* A full disk can't store the alarm either. etcdserver_alarms reports it without the
	 * log. */
	if (cost && etcdserver_disk_full(s) && !admission_is_pending(s))
		rpc_call_fail(call, RPC_NO_SPACE);
	else if (fits(s, cost))
		etcdserver_propose(s, call, field);
	else if (raised(s))
		rpc_call_fail(call, RPC_NO_SPACE);
	else
		propose_alarm(s, call);
}

bool quota_exceeded_by(struct etcdserver *s, const Etcdserverpb__InternalRaftRequest *r)
{
	uint64_t cost = r->put           ? quota_cost_put(r->put)
			: r->txn         ? quota_cost_txn(r->txn)
			: r->lease_grant ? QUOTA_COST_LEASE
					 : 0;

	assert(this_thread == THREAD_APPLY);
	return !fits(s, cost);
}

void quota_answer(struct etcdserver *s, struct rpc_call *call, bool is_raised)
{
	if (is_raised) {
		rpc_call_fail(call, RPC_NO_SPACE);
		return;
	}
	log_warn("message exceeded backend quota; raising alarm",
		LOG_I64("quota-size-bytes", etcdserver_config(s)->quota_backend_bytes));
	propose_alarm(s, call);
}

void quota_log(const struct config *cfg)
{
	int64_t quota = cfg->quota_backend_bytes;

	if (quota < 0) {
		log_info("disabled backend quota", LOG_I64("quota-size-bytes", quota));
	} else if (quota == 0) {
		log_info("enabled backend quota with default value",
			LOG_I64("quota-size-bytes", DEFAULT_QUOTA));
	} else {
		if (quota > MAX_QUOTA)
			log_warn("quota exceeds the maximum value",
				LOG_I64("quota-size-bytes", quota),
				LOG_I64("quota-maximum-size-bytes", MAX_QUOTA));
		log_info("enabled backend quota", LOG_I64("quota-size-bytes", quota));
	}
}
