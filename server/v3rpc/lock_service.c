/* SPDX-License-Identifier: Apache-2.0 */
/* The Lock service: a name is locked by whoever has the oldest key below it, for as
 * long as that key exists (etcd's v3lock, concurrency.Mutex). Who waits while their lease runs
 * out is told so, as by etcd since 3.5. */
#include "server/api/v3lockpb/v3lock.pb-c.h"
#include "server/v3rpc/concurrency.h"
#include "server/v3rpc/service.h"

/* --- lock --------------------------------------------------------------------------------- */

static void lock_won(struct concurrency *c, const Etcdserverpb__ResponseHeader *header)
{
	V3lockpb__LockResponse resp = V3LOCKPB__LOCK_RESPONSE__INIT;

	c->header = *header;
	resp.header = &c->header;
	resp.key = concurrency_bytes(&c->key);
	local_client_reply(&c->lc, &resp.base);
}

static void lock_entered(struct local_client *lc, const void *response)
{
	const Etcdserverpb__TxnResponse *r = response;
	struct concurrency *c = concurrency_of(lc);

	if (concurrency_entered(c, r))
		lock_won(c, r->header);
	else
		concurrency_wait(c);
}

static void lock_begin(struct local_client *lc)
{
	const V3lockpb__LockRequest *r = (const void *)lc->request;
	struct concurrency *c = concurrency_of(lc);

	c->won = lock_won;
	c->expired = RPC_LOCK_EXPIRED;
	concurrency_set_name(c, r->name);
	concurrency_enter(c, r->lease, lock_entered);
}

static const struct local_client_kind lock = CONCURRENCY(CALL, lock_begin);

/* --- unlock ------------------------------------------------------------------------------- */

static void unlocked(struct local_client *lc, const void *response)
{
	V3lockpb__UnlockResponse resp = V3LOCKPB__UNLOCK_RESPONSE__INIT;

	resp.header = ((const Etcdserverpb__DeleteRangeResponse *)response)->header;
	local_client_reply(lc, &resp.base);
}

static void unlock_begin(struct local_client *lc)
{
	Etcdserverpb__DeleteRangeRequest r = ETCDSERVERPB__DELETE_RANGE_REQUEST__INIT;

	r.key = ((const V3lockpb__UnlockRequest *)(const void *)lc->request)->key;
	local_client_call(lc, "etcdserverpb.KV", "DeleteRange", &r.base, unlocked);
}

static const struct local_client_kind unlock = CONCURRENCY(CALL, unlock_begin);

/* --- the table ---------------------------------------------------------------------------- */

static const struct rpc_method methods[] = {
	{RPC_METHOD("Lock", v3lockpb__lock, ACCESS_KEYS, "/v3/lock/lock"), .stream = &lock.stream,
		.waits = true},
	{RPC_METHOD("Unlock", v3lockpb__unlock, ACCESS_KEYS, "/v3/lock/unlock"),
		.stream = &unlock.stream},
};

const struct rpc_service rpc_lock_service = {
	"v3lockpb.Lock", methods, sizeof methods / sizeof *methods};
