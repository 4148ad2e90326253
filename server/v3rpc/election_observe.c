/* SPDX-License-Identifier: Apache-2.0 */
/* Observe (concurrency.Election.Observe): the oldest key below the name is the leader's;
 * its pair is sent, and each change of it, until it is deleted; then there is a new
 * leader, or none, which the first key that is put ends. */
#include "server/api/v3electionpb/v3election.pb-c.h"
#include "server/v3rpc/concurrency.h"
#include "server/v3rpc/service.h"

static void look(struct local_client *lc);

static void send_leader(
	struct local_client *lc, Etcdserverpb__ResponseHeader *header, Mvccpb__KeyValue *kv)
{
	V3electionpb__LeaderResponse resp = V3ELECTIONPB__LEADER_RESPONSE__INIT;

	resp.header = header;
	resp.kv = kv;
	rpc_stream_reply(lc->stream, &resp.base);
}

static void send_event(struct local_client *lc, const struct watch_event *ev, int64_t revision)
{
	Etcdserverpb__ResponseHeader header = rpc_header(lc->server);
	Mvccpb__KeyValue kv = MVCCPB__KEY_VALUE__INIT;

	header.revision = revision;
	kv.key = (ProtobufCBinaryData){ev->kv.key_len, (uint8_t *)(uintptr_t)ev->kv.key};
	kv.value = (ProtobufCBinaryData){ev->kv.value_len, (uint8_t *)(uintptr_t)ev->kv.value};
	kv.create_revision = ev->kv.create_revision;
	kv.mod_revision = ev->kv.mod_revision;
	kv.version = ev->kv.version;
	kv.lease = ev->kv.lease;
	send_leader(lc, &header, &kv);
}

/* --- a leader ------------------------------------------------------------------------- */

/* c->key is the leader's. */
static bool leader_changed(struct local_client *lc, const struct watch_batch *batch)
{
	for (size_t i = 0; i < batch->n; i++) {
		if (batch->events[i]->deleted)
			return false;
		send_event(lc, batch->events[i], batch->revision);
	}
	return true;
}

static void follow(struct local_client *lc, const void *key, size_t key_len, int64_t rev)
{
	local_client_watch(lc, key, key_len, NULL, 0, rev, 0, leader_changed, look);
}

/* --- none yet ------------------------------------------------------------------------- */

static bool first_put(struct local_client *lc, const struct watch_batch *batch)
{
	const struct watch_event *ev = batch->events[0];
	struct concurrency *c = concurrency_of(lc);

	send_event(lc, ev, ev->kv.mod_revision);
	strbuf_clear(&c->key);
	strbuf_append(&c->key, ev->kv.key, ev->kv.key_len);
	c->rev = ev->kv.mod_revision;
	return false;
}

static void follow_first(struct local_client *lc)
{
	struct concurrency *c = concurrency_of(lc);

	if (c->rev)
		follow(lc, c->key.data, c->key.len, c->rev + 1);
	else
		look(lc); /* what it was to see is compacted away */
}

static void await_first(struct local_client *lc, int64_t rev)
{
	struct concurrency *c = concurrency_of(lc);
	ProtobufCBinaryData end = concurrency_prefix_end(c);

	c->rev = 0;
	local_client_watch(lc, c->prefix.data, c->prefix.len, end.data, end.len, rev,
		WATCH_NO_DELETE, first_put, follow_first);
}

/* --- beginning ------------------------------------------------------------------------ */

static void looked(struct local_client *lc, const void *response)
{
	const Etcdserverpb__RangeResponse *r = response;

	if (r->n_kvs == 0) {
		await_first(lc, r->header->revision + 1);
	} else {
		send_leader(lc, r->header, r->kvs[0]);
		follow(lc, r->kvs[0]->key.data, r->kvs[0]->key.len, r->header->revision + 1);
	}
}

/* etcd ends the stream without a word. */
static void end(struct local_client *lc, enum rpc_error error)
{
	(void)error;
	local_client_reply(lc, NULL);
}

static void look(struct local_client *lc)
{
	concurrency_oldest(concurrency_of(lc), looked);
	lc->failed = end;
}

static void observe_begin(struct local_client *lc)
{
	const V3electionpb__LeaderRequest *r = (const void *)lc->request;

	concurrency_set_name(concurrency_of(lc), r->name);
	look(lc);
}

const struct local_client_kind election_observe = CONCURRENCY(STREAM, observe_begin);
