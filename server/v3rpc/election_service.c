/* SPDX-License-Identifier: Apache-2.0 */
/* The Election service: who has the oldest key below a name leads, and the key's value
 * is what the leader proclaims (etcd's v3election, concurrency.Election). */
#include "server/base/bytes.h"
#include "server/api/v3electionpb/v3election.pb-c.h"
#include "server/v3rpc/concurrency.h"
#include "server/v3rpc/service.h"

/* --- campaign --------------------------------------------------------------------------- */

static const V3electionpb__CampaignRequest *campaign_of(struct concurrency *c)
{
	return (const void *)c->lc.request;
}

static void campaign_won(struct concurrency *c, const Etcdserverpb__ResponseHeader *header)
{
	V3electionpb__CampaignResponse resp = V3ELECTIONPB__CAMPAIGN_RESPONSE__INIT;
	V3electionpb__LeaderKey leader = V3ELECTIONPB__LEADER_KEY__INIT;

	(void)header; /* etcd gives that of the entry, however long it took to win */
	leader.name = campaign_of(c)->name;
	leader.key = concurrency_bytes(&c->key);
	leader.rev = c->rev;
	leader.lease = c->lc.lease;
	resp.header = &c->header;
	resp.leader = &leader;
	local_client_reply(&c->lc, &resp.base);
}

static void campaign_proclaimed(struct local_client *lc, const void *response)
{
	if (((const Etcdserverpb__TxnResponse *)response)->succeeded)
		concurrency_wait(concurrency_of(lc));
	else /* the key has gone meanwhile */
		local_client_fail(lc, RPC_ELECTION_NOT_LEADER);
}

static void campaign_entered(struct local_client *lc, const void *response)
{
	const Etcdserverpb__TxnResponse *r = response;
	struct concurrency *c = concurrency_of(lc);

	c->header = *r->header;
	concurrency_entered(c, r);
	if (r->succeeded) {
		concurrency_wait(c);
		return;
	}
	/* A session that campaigns again says something else at most. */
	const Mvccpb__KeyValue *kv = r->responses[0]->response_range->kvs[0];
	if (bytes_compare(kv->value.data, kv->value.len, c->value.data, c->value.len) == 0)
		concurrency_wait(c);
	else
		concurrency_put_mine(c, concurrency_bytes(&c->key), c->rev, campaign_proclaimed);
}

static void campaign_begin(struct local_client *lc)
{
	struct concurrency *c = concurrency_of(lc);

	c->won = campaign_won;
	c->expired = RPC_ELECTION_NOT_LEADER;
	c->value = campaign_of(c)->value;
	concurrency_set_name(c, campaign_of(c)->name);
	concurrency_enter(c, campaign_of(c)->lease, campaign_entered);
}

static const struct local_client_kind campaign = CONCURRENCY(CALL, campaign_begin);

/* --- proclaim ----------------------------------------------------------------------------- */

static void proclaimed(struct local_client *lc, const void *response)
{
	V3electionpb__ProclaimResponse resp = V3ELECTIONPB__PROCLAIM_RESPONSE__INIT;
	const Etcdserverpb__TxnResponse *r = response;

	resp.header = r->header;
	if (r->succeeded)
		local_client_reply(lc, &resp.base);
	else
		local_client_fail(lc, RPC_ELECTION_NOT_LEADER);
}

static void proclaim_mine(struct local_client *lc)
{
	const V3electionpb__ProclaimRequest *r = (const void *)lc->request;

	concurrency_of(lc)->value = r->value;
	concurrency_put_mine(concurrency_of(lc), r->leader->key, r->leader->rev, proclaimed);
}

static void proclaim_begin(struct local_client *lc)
{
	const V3electionpb__ProclaimRequest *r = (const void *)lc->request;

	if (r->leader)
		local_client_session(lc, r->leader->lease, proclaim_mine);
	else
		local_client_fail(lc, RPC_MISSING_LEADER_KEY);
}

static const struct local_client_kind proclaim = CONCURRENCY(CALL, proclaim_begin);

/* --- resign -------------------------------------------------------------------------------- */

static void resigned(struct local_client *lc, const void *response)
{
	V3electionpb__ResignResponse resp = V3ELECTIONPB__RESIGN_RESPONSE__INIT;

	/* also if it was not the leader */
	resp.header = ((const Etcdserverpb__TxnResponse *)response)->header;
	local_client_reply(lc, &resp.base);
}

static void resign_mine(struct local_client *lc)
{
	const V3electionpb__ResignRequest *r = (const void *)lc->request;

	concurrency_delete_mine(concurrency_of(lc), r->leader->key, r->leader->rev, resigned);
}

static void resign_begin(struct local_client *lc)
{
	const V3electionpb__ResignRequest *r = (const void *)lc->request;

	if (r->leader)
		local_client_session(lc, r->leader->lease, resign_mine);
	else
		local_client_fail(lc, RPC_MISSING_LEADER_KEY);
}

static const struct local_client_kind resign = CONCURRENCY(CALL, resign_begin);

/* --- leader -------------------------------------------------------------------------------- */

static void leader_found(struct local_client *lc, const void *response)
{
	const Etcdserverpb__RangeResponse *r = response;
	V3electionpb__LeaderResponse resp = V3ELECTIONPB__LEADER_RESPONSE__INIT;

	if (r->n_kvs == 0) {
		local_client_fail(lc, RPC_ELECTION_NO_LEADER);
		return;
	}
	resp.header = r->header;
	resp.kv = r->kvs[0];
	local_client_reply(lc, &resp.base);
}

static void leader_begin(struct local_client *lc)
{
	const V3electionpb__LeaderRequest *r = (const void *)lc->request;

	concurrency_set_name(concurrency_of(lc), r->name);
	concurrency_oldest(concurrency_of(lc), leader_found);
}

static const struct local_client_kind leader = CONCURRENCY(CALL, leader_begin);

/* --- the table ------------------------------------------------------------------------------ */

#define METHOD(name, kind, access, path, ...)                                                      \
	{RPC_METHOD(name, v3electionpb__##kind, access, "/v3/election/" path),                     \
		.stream = &kind.stream, __VA_ARGS__}

static const struct rpc_method methods[] = {
	METHOD("Campaign", campaign, ACCESS_KEYS, "campaign", .waits = true),
	METHOD("Proclaim", proclaim, ACCESS_KEYS, "proclaim"),
	METHOD("Leader", leader, ACCESS_KEYS, "leader", .reads = true),
	{RPC_METHOD("Observe", v3electionpb__leader, ACCESS_KEYS, "/v3/election/observe"),
		.stream = &election_observe.stream},
	METHOD("Resign", resign, ACCESS_KEYS, "resign"),
};

const struct rpc_service rpc_election_service = {
	"v3electionpb.Election", methods, sizeof methods / sizeof *methods};
