/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/apply/alarm_apply.h"

#include <stdlib.h>

#include "server/api/raft_request.h"
#include "server/base/log.h"
#include "server/base/util.h"
#include "server/etcdserver/apply/alarm.h"
#include "server/etcdserver/apply/quota.h"
#include "server/etcdserver/etcdserver.h"

void alarm_propose(
	struct etcdserver *s, struct rpc_call *call, uint64_t member, Etcdserverpb__AlarmType kind)
{
	Etcdserverpb__AlarmRequest alarm = ETCDSERVERPB__ALARM_REQUEST__INIT;

	alarm.action = ETCDSERVERPB__ALARM_REQUEST__ALARM_ACTION__ACTIVATE;
	alarm.memberid = member;
	alarm.alarm = kind;
	rpc_call_rewrite(call, &alarm.base);
	etcdserver_propose(s, call, RAFT_REQUEST_ALARM);
}

static void reply_with(
	struct applier *a, const struct alarm *list, size_t n, struct applier_reply *reply)
{
	Etcdserverpb__AlarmResponse resp = ETCDSERVERPB__ALARM_RESPONSE__INIT;

	resp.n_alarms = n;
	resp.alarms = arena_alloc(a->arena, n * sizeof *resp.alarms + 1);
	for (size_t i = 0; i < n; i++) {
		resp.alarms[i] = arena_alloc(a->arena, sizeof **resp.alarms);
		etcdserverpb__alarm_member__init(resp.alarms[i]);
		resp.alarms[i]->memberid = list[i].member;
		resp.alarms[i]->alarm = (Etcdserverpb__AlarmType)list[i].kind;
	}
	applier_answer(a, &resp.header, &resp.base, reply);
}

static const char *name_of(uint32_t kind)
{
	return kind == ETCDSERVERPB__ALARM_TYPE__NOSPACE   ? "NOSPACE"
	       : kind == ETCDSERVERPB__ALARM_TYPE__CORRUPT ? "CORRUPT"
							   : "unknown";
}

/* Reports whether this is the NOSPACE that etcdserver_alarms shows for a full disk. That alarm is
 * not in the log. */
static bool is_disk_full_alarm(const struct applier *a, struct alarm alarm)
{
	return alarm.member == a->member_id && alarm.kind == ETCDSERVERPB__ALARM_TYPE__NOSPACE &&
	       etcdserver_disk_full(a->server);
}

enum rpc_error alarm_apply(
	struct applier *a, const Etcdserverpb__AlarmRequest *r, struct applier_reply *reply)
{
	struct alarm alarm = {r->memberid, (uint32_t)r->alarm}, *list = NULL;
	size_t n = 0;
	bool in_reply = false;

	switch (r->action) {
	case ETCDSERVERPB__ALARM_REQUEST__ALARM_ACTION__GET:
		n = alarms_list(a->alarms, alarm.kind, &list);
		break;
	case ETCDSERVERPB__ALARM_REQUEST__ALARM_ACTION__ACTIVATE:
		if (alarms_raise(a->alarms, a->backend, alarm))
			log_warn("alarm raised", LOG_STR("alarm", name_of(alarm.kind)),
				LOG_ID("from", alarm.member));
		in_reply = true;
		break;
	case ETCDSERVERPB__ALARM_REQUEST__ALARM_ACTION__DEACTIVATE:
		in_reply =
			alarms_clear(a->alarms, a->backend, alarm) || is_disk_full_alarm(a, alarm);
		if (in_reply)
			log_info("alarm disarmed", LOG_STR("alarm", name_of(alarm.kind)),
				LOG_ID("from", alarm.member));
		break;
	default: /* etcd panics */
		break;
	}
	if (reply)
		reply_with(a, list ? list : &alarm, list ? n : in_reply, reply);
	free(list);
	return RPC_OK;
}

enum rpc_error alarm_apply_allows(
	const struct applier *a, const Etcdserverpb__InternalRaftRequest *r)
{
	const struct alarms *alarms = a->alarms;

	if (!alarms)
		return RPC_OK;
	if (alarms->corrupt && (r->put || r->range || r->delete_range || r->txn || r->compaction ||
				       r->lease_grant || r->lease_revoke))
		return RPC_CORRUPT;
	if (alarms->nospace && (r->put || r->lease_grant || (r->txn && quota_cost_txn(r->txn) > 0)))
		return RPC_NO_SPACE;
	return RPC_OK;
}
