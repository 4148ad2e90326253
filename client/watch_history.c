/* SPDX-License-Identifier: Apache-2.0 */
#include "client/watch_history.h"

#include <string.h>

void watch_history_note_change(struct watch_history *h, const Mvccpb__KeyValue *kv, bool is_put)
{
	if (kv->mod_revision < h->event_revision)
		return;
	if (kv->mod_revision > h->revision)
		h->revision = kv->mod_revision;
	h->event_revision = kv->mod_revision;
	h->event_is_put = is_put;
	strbuf_clear(&h->event_key);
	strbuf_append(&h->event_key, kv->key.data, kv->key.len);
	strbuf_clear(&h->event_value);
	strbuf_append(&h->event_value, kv->value.data, kv->value.len);
}

void watch_history_note(struct watch_history *h, const Etcdserverpb__WatchResponse *r)
{
	const Mvccpb__Event *last = r->n_events ? r->events[r->n_events - 1] : NULL;

	if (r->header && r->header->cluster_id)
		h->cluster = r->header->cluster_id;
	if (r->header && r->header->revision > h->revision)
		h->revision = r->header->revision;
	if (last && last->kv)
		watch_history_note_change(
			h, last->kv, last->type == MVCCPB__EVENT__EVENT_TYPE__PUT);
}

/* history_read makes a linearizable read. Returns: NULL if the server refuses it, as it does for a
 * compacted revision. */
static const Etcdserverpb__RangeResponse *history_read(
	struct rpc *r, ProtobufCBinaryData key, int64_t revision)
{
	Etcdserverpb__RangeRequest request = ETCDSERVERPB__RANGE_REQUEST__INIT;
	struct rpc_method method = rpc_range;
	ProtobufCMessage *reply;

	method.expects_refusal = true;
	request.key = key.len ? key : (ProtobufCBinaryData){1, (uint8_t *)""};
	request.revision = revision;
	return rpc_call_until_answered(r, &method, &request.base, &reply) ? NULL : (void *)reply;
}

/* A member may only lag. A linearizable read tells whether the whole cluster does. */
static bool history_lacks_revision(
	const struct watch_history *h, struct rpc *r, ProtobufCBinaryData key)
{
	const Etcdserverpb__RangeResponse *now = history_read(r, key, 0);

	return now && now->header && now->header->revision < h->revision;
}

static bool history_lacks_event(const struct watch_history *h, struct rpc *r)
{
	ProtobufCBinaryData key = {h->event_key.len, (uint8_t *)h->event_key.data};
	const Etcdserverpb__RangeResponse *then = history_read(r, key, h->event_revision);

	if (!then)
		return false;
	if (!then->n_kvs || !h->event_is_put)
		return then->n_kvs || h->event_is_put;

	const Mvccpb__KeyValue *kv = then->kvs[0];
	if (kv->mod_revision != h->event_revision || kv->value.len != h->event_value.len)
		return true;
	return kv->value.len && memcmp(kv->value.data, h->event_value.data, kv->value.len) != 0;
}

bool watch_history_is_lost(const struct watch_history *h, struct rpc *r,
	const Etcdserverpb__WatchResponse *created, ProtobufCBinaryData key)
{
	const Etcdserverpb__ResponseHeader *header = created->header;

	if (!header)
		return false;
	if (h->cluster && header->cluster_id && header->cluster_id != h->cluster)
		return true;
	if (header->revision < h->revision && history_lacks_revision(h, r, key))
		return true;
	return h->event_revision && history_lacks_event(h, r);
}

void watch_history_clear(struct watch_history *h)
{
	strbuf_free(&h->event_key);
	strbuf_free(&h->event_value);
	*h = (struct watch_history){0};
}
