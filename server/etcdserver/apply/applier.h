/* SPDX-License-Identifier: Apache-2.0 */
/* applier: what a committed entry does to the stores, and what is answered
 * (etcd's applierV3). Everything here runs in the apply thread, but for the rest of a long read.
 *
 * Each service has a file of its own: kv_apply.h, and so on; applier_apply()
 * knows which request is whose. */
#ifndef SERVER_ETCDSERVER_APPLIER_H
#define SERVER_ETCDSERVER_APPLIER_H

#include "server/base/arena.h"
#include "server/api/etcdserverpb/raft_internal.pb-c.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/mvcc/kvstore.h"
#include "server/api/rpctypes.h"

struct alarms;
struct auth_store;
struct backend;
struct etcdserver;
struct lessor;
struct membership;

/* An encoded answer; data is malloc'd. */
struct applier_reply {
	uint8_t *data;
	size_t len;
	struct applier_rest *rest; /* not NULL: there is no answer yet */
};

struct applier {
	struct etcdserver *server;
	struct kvstore *kv;
	struct lessor *lessor;   /* NULL: there are no leases */
	struct auth_store *auth; /* NULL: nobody is asked who they are */
	struct alarms *alarms;   /* NULL: there are none */
	struct backend *backend; /* for members and alarms */
	struct membership *members;
	uint64_t index;      /* of the entry that is applied */
	struct arena *arena; /* for answers under construction; reset by the caller */
	/* For the header of each answer, besides the revision. */
	uint64_t cluster_id, member_id, term;
	bool may_leave_rest; /* the caller knows what to do with a reply->rest */
	bool outdates;       /* set by applying: older members do not know what came before */
};

/* The rest of a long read, when its keys are found: any thread can do it, while the store goes on.
 */
struct applier_rest {
	struct applier a; /* a copy of whose work it is, with this arena */
	struct arena arena;
	/* Makes the answer; frees the rest. */
	void (*run)(struct applier_rest *rest, struct applier_reply *reply);
};

/* applier_pack completes the header, which belongs to resp, and encodes resp.
 * Its revision is the caller's to fill in. It does nothing if nobody waits (reply is NULL). */
void applier_pack(const struct applier *a, Etcdserverpb__ResponseHeader *header,
	const ProtobufCMessage *resp, struct applier_reply *reply);

/* applier_answer does both: *header, which is a field of resp, becomes one with the revision of the
 * store. */
void applier_answer(struct applier *a, Etcdserverpb__ResponseHeader **header,
	const ProtobufCMessage *resp, struct applier_reply *reply);

/* applier_done answers with a header and nothing else, unless err is an error. Many responses are
 * no more than that, and then equal on the wire. Returns: err. */
enum rpc_error applier_done(struct applier *a, enum rpc_error err, struct applier_reply *reply);

/* applier_apply does what r asks for.
 *
 * Ownership:  the caller frees reply->data; reply is NULL if nobody waits for the
 *             answer, as when the log is replayed.
 * Returns:    RPC_OK and *reply, or what is wrong: then nothing has changed.
 *             *known: false if this version does not know the request. */
enum rpc_error applier_apply(struct applier *a, const Etcdserverpb__InternalRaftRequest *r,
	struct applier_reply *reply, bool *known);

#endif
