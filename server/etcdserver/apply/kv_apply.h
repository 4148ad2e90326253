/* SPDX-License-Identifier: Apache-2.0 */
/* kv_apply: applies the requests of the KV service to the store, and builds the answers (etcd's
 * apply.go). Everything here runs in the apply thread.
 *
 * A function carries out the whole request or none of it: all errors are found before the first
 * write. */
#ifndef SERVER_ETCDSERVER_KV_APPLY_H
#define SERVER_ETCDSERVER_KV_APPLY_H

#include "server/base/util.h"
#include "server/etcdserver/apply/applier.h"

/* Each of these fills in *reply if it returns RPC_OK. reply is NULL if no client waits for the
 * answer, as when the log is replayed. The caller frees reply->data. */
enum rpc_error kv_apply_range(
	struct applier *a, const Etcdserverpb__RangeRequest *r, struct applier_reply *reply);
enum rpc_error kv_apply_put(
	struct applier *a, const Etcdserverpb__PutRequest *r, struct applier_reply *reply);
enum rpc_error kv_apply_delete_range(
	struct applier *a, const Etcdserverpb__DeleteRangeRequest *r, struct applier_reply *reply);
enum rpc_error kv_apply_txn(
	struct applier *a, const Etcdserverpb__TxnRequest *r, struct applier_reply *reply);

/* kv_apply_check_txn returns the error that kv_apply_txn would return now. It changes nothing. */
enum rpc_error kv_apply_check_txn(struct applier *a, const Etcdserverpb__TxnRequest *r);

/* kv_txn_depends_on_release reports whether etcd members may apply r differently from this server,
 * and from each other. There are two cases:
 * - r reads a revision that may be compacted by then. Only the member that answers the client
 *   notices that.
 * - Auth is on (`users`), and r attaches a key to a lease, which may have other keys. Only later
 *   releases check the permissions for those keys. */
bool kv_txn_depends_on_release(const Etcdserverpb__TxnRequest *r, bool users);

/* kv_txn_is_readonly reports whether both branches hold only ranges, with no nested txn.
 * kv_txn_is_serializable reports whether all these ranges are serializable. */
bool kv_txn_is_readonly(const Etcdserverpb__TxnRequest *r);
bool kv_txn_is_serializable(const Etcdserverpb__TxnRequest *r);

/* kv_apply_page reads the next page of a range and answers with a RangeStreamResponse. All pages
 * show the store as it was at the first page. Start with a zeroed struct kv_apply_pages. The caller
 * frees `next`.
 * Requires: r is the same in each call, and has no sort order and no filters. */
struct kv_apply_pages {
	bool done;          /* the last page has been read */
	int64_t rev;        /* of the store, at the first page */
	int64_t count;      /* of the whole range */
	int64_t sent;       /* pairs so far; at most the request's limit */
	struct strbuf next; /* the first key of the next page */
};
enum rpc_error kv_apply_page(struct applier *a, const Etcdserverpb__RangeRequest *r,
	struct kv_apply_pages *p, struct applier_reply *reply);

/* kv_apply_compact starts a compaction. The space is freed later. */
enum rpc_error kv_apply_compact(
	struct applier *a, const Etcdserverpb__CompactionRequest *r, struct applier_reply *reply);

#endif
