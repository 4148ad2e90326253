/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/apply/applier.h"

#include "server/etcdserver/apply/alarm_apply.h"
#include "server/etcdserver/apply/auth_apply.h"
#include "server/etcdserver/apply/kv_apply_internal.h"
#include "server/etcdserver/apply/lease_apply.h"
#include "server/etcdserver/apply/member_apply.h"
#include "server/base/util.h"

void applier_pack(const struct applier *a, Etcdserverpb__ResponseHeader *header,
	const ProtobufCMessage *resp, struct applier_reply *reply)
{
	if (!reply)
		return;
	header->cluster_id = a->cluster_id;
	header->member_id = a->member_id;
	header->raft_term = a->term;
	reply->len = protobuf_c_message_get_packed_size(resp);
	reply->data = xmalloc_whole(reply->len);
	protobuf_c_message_pack(resp, reply->data);
}

void applier_answer(struct applier *a, Etcdserverpb__ResponseHeader **header,
	const ProtobufCMessage *resp, struct applier_reply *reply)
{
	if (!reply)
		return;
	*header = kv_apply_new_header(a, kvstore_rev(a->kv));
	applier_pack(a, *header, resp, reply);
}

enum rpc_error applier_done(struct applier *a, enum rpc_error err, struct applier_reply *reply)
{
	Etcdserverpb__AuthEnableResponse resp = ETCDSERVERPB__AUTH_ENABLE_RESPONSE__INIT;

	if (err == RPC_OK)
		applier_answer(a, &resp.header, &resp.base, reply);
	return err;
}

enum rpc_error applier_apply(struct applier *a, const Etcdserverpb__InternalRaftRequest *r,
	struct applier_reply *reply, bool *known)
{
	enum rpc_error err = auth_apply_check(a, r);

	*known = true;
	if (err == RPC_OK)
		err = alarm_apply_allows(a, r);
	if (err != RPC_OK)
		return err;
	if (r->put)
		return kv_apply_put(a, r->put, reply);
	if (r->txn)
		return kv_apply_txn(a, r->txn, reply);
	if (r->delete_range)
		return kv_apply_delete_range(a, r->delete_range, reply);
	if (r->range)
		return kv_apply_range(a, r->range, reply);
	if (r->compaction)
		return kv_apply_compact(a, r->compaction, reply);
	if (r->alarm)
		return alarm_apply(a, r->alarm, reply);
	if (r->lease_grant)
		return lease_apply_grant(a, r->lease_grant, reply);
	if (r->lease_revoke)
		return lease_apply_revoke(a, r->lease_revoke, reply);
	if (r->lease_checkpoint)
		return lease_apply_checkpoint(a, r->lease_checkpoint, reply);
	if (r->downgrade_info_set)
		return member_apply_downgrade(a, r->downgrade_info_set, reply);
	if (r->cluster_version_set)
		member_apply_version(a, r->cluster_version_set->ver);
	else if (r->cluster_member_attr_set)
		member_apply_attributes(a, r->header->id, r->cluster_member_attr_set);
	if (r->cluster_version_set || r->cluster_member_attr_set || r->auth_status ||
		r->downgrade_version_test)
		return RPC_OK; /* no client of this member waits for these */
	return auth_apply(a, r, reply, known);
}
