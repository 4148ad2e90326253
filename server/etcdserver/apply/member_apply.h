/* SPDX-License-Identifier: Apache-2.0 */
/* member_apply: applies a committed membership change, and builds the answer. */
#ifndef SERVER_ETCDSERVER_MEMBER_APPLY_H
#define SERVER_ETCDSERVER_MEMBER_APPLY_H

#include "raft/raft.h"
#include "server/etcdserver/apply/applier.h"

/* member_apply makes the change. reply gets the encoded response of the method that proposes such a
 * change. It is NULL if no client waits.
 *
 * Ownership:  the caller frees reply->data.
 * Returns:    RPC_OK, or why the change is refused; then nothing has changed. *known is false if
 *             this version does not know the change. */
enum rpc_error member_apply(struct applier *a, const struct raft_conf_change *cc,
	struct applier_reply *reply, bool *known);

/* member_apply_version records the new cluster version. If this server does not support that
 * version, the process exits. After a change to an older version (a->outdates), the earlier log is
 * no longer sent to other members: a member that joins could find entries in it that it does not
 * know. */
void member_apply_version(struct applier *a, const char *version);

/* member_apply_attributes records the name and the client URLs that a member publishes. It skips
 * those of a removed member. member_apply_attributes_json does the same for a v2 request.
 * Returns: as membership_set_attributes. */
void member_apply_attributes(
	struct applier *a, uint64_t request_id, const Etcdserverpb__ClusterMemberAttrSetRequest *r);
enum rpc_error member_apply_attributes_json(
	struct applier *a, uint64_t request_id, uint64_t id, const char *json);

/* member_apply_downgrade starts or ends a downgrade of the cluster. reply gets the encoded
 * DowngradeResponse, as above. The request was checked before it went into the log. */
enum rpc_error member_apply_downgrade(struct applier *a,
	const Etcdserverpb__DowngradeInfoSetRequest *r, struct applier_reply *reply);

/* member_apply_check_downgrade checks whether the cluster can be downgraded to target. The target
 * must be the previous minor version, and that version must support downgrades. */
enum rpc_error member_apply_check_downgrade(struct applier *a, const char *target);

/* member_apply_reply_downgrade answers with this cluster version, shortened: "3.6" for "3.6.0". */
void member_apply_reply_downgrade(
	struct applier *a, const char *version, struct applier_reply *reply);

#endif
