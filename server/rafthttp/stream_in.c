/* SPDX-License-Identifier: Apache-2.0 */
/* The streams on which we read: an answer without an end to a request of ours. */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "server/base/log.h"
#include "server/rafthttp/peer.h"
#include "server/rafthttp/trouble.h"

/* How soon a stream is asked for again; etcd's limiter lets one through each 100 ms. One that has
 * stood for longer is asked for at once, and some more times soon: if nobody listens any more, the
 * process has ended, or is about to; and if that was the network's doing, it may be over soon. Each
 * time we wait for a fourth longer, and so no more than that longer than we had to. */
#define RETRY_NS (NET_SECOND_NS / 10)
#define SOON_NS (NET_SECOND_NS / 1000)

static const char *const names[STREAMS] = {"message", "msgapp"};

/* A member is active from when both of its streams stand until one of them breaks. */
static void note_activity(struct peer *p, const char *error)
{
	bool both = p->in[FRAMES_MESSAGE].open && p->in[FRAMES_MSGAPP].open;
	const struct log_field self = LOG_ID("local-member-id", p->t->o->self),
			       peer = LOG_ID("peer-id", p->id);

	if (both == (p->active_ns != 0))
		return;
	p->active_ns = both ? net_now(p->t->o->dialer->net) : 0;
	if (both) {
		trouble_over(p);
		log_info("peer became active", self, peer);
	} else if (p->leaving) {
		log_info("peer became inactive", self, peer);
	} else {
		log_warn("peer became inactive (message send to peer failed)", self, peer,
			LOG_STR("error", error));
		p->t->o->disconnected(p->t->o->arg, p->id);
	}
}

static void on_head(struct http_exchange *x)
{
	struct stream_in *s = x->state;
	int status = ((struct http_request *)x)->status;

	s->open = status == 200 && peer_fits(s->peer->t, x);
	if (s->open) {
		s->peer->contradicts = false;
		peer_met(s->peer);
		note_activity(s->peer, NULL);
	} else if (status == 200) {
		s->peer->contradicts = true;
		trouble_refused(s->peer, (struct http_request *)x, TROUBLE_LOG);
		http_abort(x);
	} else if (status == 410) {
		s->peer->t->o->expelled(s->peer->t->o->arg, s->peer->id);
	} else {
		trouble_refused(s->peer, (struct http_request *)x, "");
	}
}

static void got(void *arg, struct raft_message *m)
{
	const struct rafthttp_options *o = arg;

	if (m->to == o->self)
		o->received(o->arg, m);
	else
		raft_message_free(m);
}

/* Why there is no stream: a line that comes at once. */
static void hear_why(
	const struct stream_in *s, const struct http_request *r, const uint8_t *data, size_t len)
{
	char line[160];
	int n = 0;

	while ((size_t)n < len && data[n] >= ' ')
		n++;
	snprintf(line, sizeof line, "%.*s", n, (const char *)data);
	if (n && r->status != 410)
		trouble_refused(s->peer, r, line);
}

static void on_data(struct http_exchange *x, const uint8_t *data, size_t len)
{
	struct stream_in *s = x->state;

	http_taken(x, len);
	if (!s->open)
		hear_why(s, (struct http_request *)x, data, len);
	else if (!frames_read(&s->frames, data, len, got, (void *)(uintptr_t)s->peer->t->o)) {
		log_warn("received invalid data from a peer; reopening the stream",
			LOG_ID("peer-id", s->peer->id), LOG_STR("stream", names[s->frames.kind]));
		s->peer->t->o->garbled(s->peer->t->o->arg, s->peer->id);
		http_abort(x);
	}
}

static void try_later(struct stream_in *s, bool stood)
{
	struct net *n = s->peer->t->o->dialer->net;

	if (stood && net_now(n) - s->asked_ns > RETRY_NS)
		s->pause_ns = 0;
	net_timer_set(n, &s->retry, net_now(n) + s->pause_ns);
	s->pause_ns = s->pause_ns ? s->pause_ns / 4 * 5 : SOON_NS;
	if (s->pause_ns > RETRY_NS)
		s->pause_ns = RETRY_NS;
}

static void on_closed(struct http_exchange *x)
{
	struct stream_in *s = x->state;
	struct peer *p = s->peer;
	const struct http_request *r = (struct http_request *)x;

	assert(s->request == r); /* a member has one stream of a kind */
	frames_reader_free(&s->frames);
	if (!r->status && !p->leaving)
		trouble_unanswered(p, r);
	bool stood = s->open;
	if (!stood)
		peer_try_next(p, r);
	s->request = NULL;
	s->open = false;
	note_activity(p, r->error ? r->error : "the stream has ended");
	if (p->leaving)
		return;
	try_later(s, stood);
	p->closed = p->closed || (stood && r->closed);
	if (stood)
		peer_parted(p);
	else if (r->refused)
		peer_refused(p, r, s->asked_ns);
}

static void on_retry(struct net_timer *t)
{
	stream_in_begin(mail_of(t, struct stream_in, retry));
}

void stream_in_begin(struct stream_in *s)
{
	static const struct http_handler handler = {
		.head = on_head, .data = on_data, .closed = on_closed};
	enum frames_kind kind = s->frames.kind;
	char path[64];

	assert(!s->request && !s->open && !s->peer->leaving);
	s->frames = (struct frames_reader){
		.kind = kind, .from = s->peer->id, .to = s->peer->t->o->self};
	s->retry.run = on_retry;
	s->asked_ns = net_now(s->peer->t->o->dialer->net);
	snprintf(path, sizeof path, "/raft/stream/%s/%s", names[kind], s->peer->t->self);
	s->request = peer_request(s->peer, "GET", path, NULL, NULL, &handler, s);
	s->request->answer_ns = s->request->read_ns = SILENCE_NS;
	http_finish(&s->request->x, NULL, 0);
}

void stream_in_hurry(struct stream_in *s)
{
	struct net *n = s->peer->t->o->dialer->net;

	s->pause_ns = SOON_NS;
	if (!s->request)
		net_timer_set(n, &s->retry, net_now(n));
}

void stream_in_end(struct stream_in *s)
{
	net_timer_clear(s->peer->t->o->dialer->net, &s->retry);
	if (s->request)
		http_abort(&s->request->x);
}
