/* SPDX-License-Identifier: Apache-2.0 */
/* applier: applies a committed entry to the stores and builds the answer (etcd's applierV3).
 * Everything here runs in the apply thread, except a deferred read.
 *
 * Each service has its own file, such as kv_apply.h. applier_apply() passes each request to the
 * right one. */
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
	struct deferred_read *deferred; /* if not NULL, it will build the answer */
};

struct applier {
	struct etcdserver *server;
	struct kvstore *kv;
	struct lessor *lessor;   /* NULL: there are no leases */
	struct auth_store *auth; /* NULL: users are not checked */
	struct alarms *alarms;   /* NULL: there are none */
	struct backend *backend; /* for members and alarms */
	struct membership *members;
	uint64_t index;      /* of the entry being applied */
	struct arena *arena; /* for answers under construction; reset by the caller */
	/* For the header of each answer, besides the revision. */
	uint64_t cluster_id, member_id, term;
	bool may_defer; /* the caller can handle reply->deferred */
	bool outdates;  /* set by applying: older members can't read earlier entries */
};

/* The second half of a long read: its keys are found, and their values must be loaded. Any thread
 * can do that while the store continues to change. */
struct deferred_read {
	struct applier a; /* a copy of the original applier, with this arena */
	struct arena arena;
	/* Builds the answer, and frees `deferred`. */
	void (*run)(struct deferred_read *deferred, struct applier_reply *reply);
};

/* applier_pack completes the header of resp and encodes resp. The caller fills in the header's
 * revision. It does nothing if no client waits (reply is NULL). */
void applier_pack(const struct applier *a, Etcdserverpb__ResponseHeader *header,
	const ProtobufCMessage *resp, struct applier_reply *reply);

/* applier_answer sets *header, a field of resp, to a header with the store's revision. Then it
 * calls applier_pack. */
void applier_answer(struct applier *a, Etcdserverpb__ResponseHeader **header,
	const ProtobufCMessage *resp, struct applier_reply *reply);

/* applier_done answers with only a header, unless err is an error. Many responses consist of a
 * header alone, so they are the same on the wire. Returns: err. */
enum rpc_error applier_done(struct applier *a, enum rpc_error err, struct applier_reply *reply);

/* applier_apply carries out the request r.
 *
 * Ownership:  the caller frees reply->data. reply is NULL if no client waits for the answer, as
 *             when the log is replayed.
 * Returns:    RPC_OK and *reply, or an error. After an error, nothing has changed. *known is false
 *             if this version does not know the request. */
enum rpc_error applier_apply(struct applier *a, const Etcdserverpb__InternalRaftRequest *r,
	struct applier_reply *reply, bool *known);

#endif
