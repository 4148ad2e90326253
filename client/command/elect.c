/* SPDX-License-Identifier: Apache-2.0 */
#include "client/command/commands.h"
#include "client/election.h"
#include "client/kv_request.h"
#include "client/print/printer.h"
#include "client/session.h"
#include "client/watcher.h"

#define ELECT_EXPIRED "elect: session expired"

enum { ELECT_TTL_SECONDS = 60 }; /* seconds */

/* --- campaigning ------------------------------------------------------------------ */

static const char *elect_campaign(struct ctl *ctl, struct election *e)
{
	const Etcdserverpb__RangeResponse *r;
	const char *error =
		election_enter(e, ctl->flags.args[0], ctl->flags.args[1], ELECT_EXPIRED);

	if (!error)
		error = election_get(e, &r);
	if (error)
		return error;
	if (r->n_kvs == 0)
		return ELECT_EXPIRED;
	if (printer_reply(ctl, &r->base))
		return "";
	return election_hold(e, ELECT_EXPIRED);
}

/* --- observing -------------------------------------------------------------------- */

struct elect_observer {
	struct ctl *ctl;
	struct rpc *rpc;
	ProtobufCBinaryData prefix;
	struct pool pool; /* freed when the leader changes */
	Etcdserverpb__RangeResponse response;
	Mvccpb__KeyValue *kvs[1];
	int code; /* the exit code if printing has failed */
};

/* elect_show shows a leader's key. */
static void elect_show(struct elect_observer *o, Etcdserverpb__ResponseHeader *header,
	Mvccpb__KeyValue *kv, int64_t count)
{
	etcdserverpb__range_response__init(&o->response);
	o->response.header = header;
	o->kvs[0] = kv;
	o->response.kvs = o->kvs;
	o->response.n_kvs = 1;
	o->response.count = count;
	o->code = printer_reply(o->ctl, &o->response.base);
	fflush(o->ctl->out);
}

static const Etcdserverpb__RangeResponse *elect_leader(struct elect_observer *o)
{
	Etcdserverpb__RangeRequest request = ETCDSERVERPB__RANGE_REQUEST__INIT;
	ProtobufCMessage *reply;

	request.key = o->prefix;
	request.range_end = kv_request_prefix_end(&o->pool, o->prefix);
	request.limit = 1;
	request.sort_order = ETCDSERVERPB__RANGE_REQUEST__SORT_ORDER__ASCEND;
	request.sort_target = ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__CREATE;
	if (rpc_call_until_answered(o->rpc, &rpc_range, &request.base, &reply))
		return NULL;
	return (const void *)reply;
}

/* elect_first waits for the first key under the prefix. Returns: false if the watch fails. *kv is
 * NULL if the revision was compacted: the caller must then read the range again. */
static bool elect_first(struct elect_observer *o, int64_t revision,
	Etcdserverpb__ResponseHeader **header, Mvccpb__KeyValue **kv)
{
	struct watch_spec spec = {.key = o->prefix,
		.end = kv_request_prefix_end(&o->pool, o->prefix),
		.rev = revision};
	struct watcher *w = watcher_open(o->rpc);
	struct watcher_event e;
	bool compacted = false;

	*kv = NULL;
	watcher_add(w, &spec);
	while (!*kv && !compacted && watcher_next(w, &o->pool, &e)) {
		compacted = e.response && e.response->compact_revision;
		if (!e.response || e.error)
			break;
		for (size_t i = 0; i < e.response->n_events && !*kv; i++) {
			if (e.response->events[i]->type != MVCCPB__EVENT__EVENT_TYPE__PUT)
				continue;
			*kv = e.response->events[i]->kv;
			*header = e.response->header;
			(*header)->revision = (*kv)->mod_revision;
		}
	}
	watcher_close(w);
	return *kv || compacted;
}

/* elect_follow prints each update of a leader's key, until the key is deleted or the watched
 * revision is compacted. Returns: false if the watch fails. */
static bool elect_follow(
	struct elect_observer *o, ProtobufCBinaryData key, int64_t revision, int64_t count)
{
	struct watch_spec spec = {.key = key, .rev = revision};
	struct watcher *w = watcher_open(o->rpc);
	struct watcher_event e;
	bool deleted = false;

	watcher_add(w, &spec);
	while (!deleted && !o->code && watcher_next(w, &o->pool, &e)) {
		deleted = e.response && e.response->compact_revision;
		for (size_t i = 0; e.response && i < e.response->n_events && !deleted; i++) {
			const Mvccpb__Event *event = e.response->events[i];

			deleted = event->type == MVCCPB__EVENT__EVENT_TYPE__DELETE;
			if (!deleted)
				elect_show(o, e.response->header, event->kv, count);
		}
	}
	watcher_close(w);
	return deleted;
}

/* elect_observe_leader observes one leader. Returns: whether to go on with the next. */
static bool elect_observe_leader(struct elect_observer *o)
{
	const Etcdserverpb__RangeResponse *r = elect_leader(o);
	Etcdserverpb__ResponseHeader *header;
	Mvccpb__KeyValue *kv;

	if (!r || !r->header)
		return false;
	header = r->header;
	kv = r->n_kvs ? r->kvs[0] : NULL;
	if (!kv && !elect_first(o, header->revision, &header, &kv))
		return false;
	if (!kv)
		return true;
	elect_show(o, header, kv, 0);
	return !o->code && elect_follow(o, kv->key, header->revision + 1, r->count);
}

static const char *elect_observe(struct ctl *ctl, struct election *e)
{
	struct ctl scratch = *ctl;
	struct elect_observer o = {.ctl = &scratch, .rpc = election_rpc(e)};
	bool more;

	scratch.pool = &o.pool;
	o.prefix = pool_bytes(pool_printf(ctl->pool, "%s/", ctl->flags.args[0]));
	do {
		pool_init(&o.pool);
		rpc_use_pool(o.rpc, &o.pool);
		more = elect_observe_leader(&o);
		rpc_use_pool(o.rpc, ctl->pool);
		pool_free(&o.pool);
	} while (more);
	if (o.code)
		return "";
	return election_signalled(e) ? NULL : "elect: observer lost";
}

/* --- the command ------------------------------------------------------------------ */

static int elect_run(struct ctl *ctl)
{
	bool listen = flag_bool(&ctl->flags, "listen");
	struct election *e;
	const char *error;
	int code;

	if (ctl->flags.n_args != 1 && ctl->flags.n_args != 2)
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"elect takes one election name argument and an optional proposal "
			"argument");
	code = session_open(ctl);
	if (!code && ctl->flags.n_args == 1 && !listen)
		code = ctl_fail(ctl, CTL_BAD_ARGS, "no proposal argument but -l not set");
	if (!code && ctl->flags.n_args == 2 && listen)
		code = ctl_fail(ctl, CTL_BAD_ARGS, "proposal given but -l is set");
	if (!code)
		code = election_open(ctl, ELECT_TTL_SECONDS, &e);
	if (code)
		return code;
	error = listen ? elect_observe(ctl, e) : elect_campaign(ctl, e);
	if (error && *error)
		code = ctl_fail(ctl, CTL_ERROR, "%s", error);
	else if (error) /* the error is already printed */
		code = CTL_BAD_FEATURE;
	election_close(e);
	return code;
}

const struct command command_elect = {
	.name = "elect",
	.arguments = "<election-name> [proposal]",
	.summary = "Observes and participates in leader election",
	.flags = FLAGS({"listen", 'l', FLAG_BOOL, "false", "observation mode"}),
	.run = elect_run,
};
