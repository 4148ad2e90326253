/* SPDX-License-Identifier: Apache-2.0 */
#include "server/v3rpc/frontend_stream.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/v3rpc/rpc_metrics.h"
#include "server/base/message_depth.h"

enum {
	/* Backpressure: we stop reading from a client that has this many bytes of answers
	 * unread. */
	QUEUED_MAX = 1 << 20,
	/* About this many bytes are passed to the connection at a time. */
	BATCH = 64 * 1024,
	/* etcd's maxNoLeaderCnt: a stream survives this many election timeouts without a leader,
	 * because reopening it is expensive. */
	LEADERLESS_MAX = 3,
};

struct frontend_answer {
	struct frontend_answer *next;
	uint8_t *data;
	size_t len;
};

/* --- for services, in any thread -------------------------------------------------------- */

/* Schedules sending in net's thread, unless it is already scheduled. The lock is held. */
static void post(struct frontend_stream *s)
{
	if (s->posted || s->over)
		return;
	s->posted = true;
	s->refs++;
	net_post(s->frontend->http.conns.net, &s->task);
}

static void stream_send(struct rpc_stream *st, uint8_t *data, size_t len)
{
	struct frontend_stream *s = (struct frontend_stream *)st;
	struct frontend_answer *a = xmalloc(sizeof *a);

	*a = (struct frontend_answer){.data = data, .len = len};
	pthread_mutex_lock(&s->lock);
	bool late = s->over || s->finishing;
	if (!late) {
		*s->last = a;
		s->last = &a->next;
		s->queued += len;
		post(s);
	}
	pthread_mutex_unlock(&s->lock);
	if (late) {
		free(data);
		free(a);
	}
}

static size_t stream_queued(struct rpc_stream *st)
{
	struct frontend_stream *s = (struct frontend_stream *)st;

	pthread_mutex_lock(&s->lock);
	size_t n = s->queued;
	pthread_mutex_unlock(&s->lock);
	return n;
}

static void stream_finish(struct rpc_stream *st, enum rpc_code code, const char *text)
{
	struct frontend_stream *s = (struct frontend_stream *)st;

	pthread_mutex_lock(&s->lock);
	if (!s->over && !s->finishing) {
		s->finishing = true;
		s->code = code;
		s->text = xstrdup(text ? text : "");
		post(s);
	}
	pthread_mutex_unlock(&s->lock);
}

static void stream_ref(struct rpc_stream *st)
{
	unsigned before = ((struct frontend_stream *)st)->refs++;

	assert(before); /* the caller must already hold a reference */
}

static void drop_answers(struct frontend_stream *s)
{
	for (struct frontend_answer *a; (a = s->first);) {
		s->first = a->next;
		free(a->data);
		free(a);
	}
	s->last = &s->first;
}

static void stream_unref(struct rpc_stream *st)
{
	struct frontend_stream *s = (struct frontend_stream *)st;

	unsigned before = s->refs--;
	assert(before);
	if (before > 1)
		return;
	assert(s->over);
	drop_answers(s);
	pthread_mutex_destroy(&s->lock);
	free((char *)(uintptr_t)s->token);
	free((char *)(uintptr_t)s->cert_user);
	free(s->st.user);
	free(s->text);
	free(s);
}

static const struct rpc_stream_front functions = {
	stream_send, stream_queued, stream_finish, stream_ref, stream_unref};

/* --- sending ------------------------------------------------------------------------------ */

/* Dequeues about BATCH bytes of answers. The previous batch must have been sent. *finish: the
 * stream ends after this batch. */
static struct frontend_answer *take_batch(struct frontend_stream *s, bool *finish)
{
	struct frontend_answer *first, *last = NULL;

	pthread_mutex_lock(&s->lock);
	assert(s->queued >= s->written && (!s->finished || !s->first));
	s->queued -= s->written;
	s->written = 0;
	first = s->first;
	for (; s->first && s->written < BATCH; s->first = s->first->next) {
		last = s->first;
		s->written += last->len;
	}
	if (last)
		last->next = NULL;
	if (!s->first)
		s->last = &s->first;
	*finish = !s->first && s->finishing && !s->finished;
	s->finished = s->finished || *finish;
	pthread_mutex_unlock(&s->lock);
	return last ? first : NULL;
}

/* Returns: whether something was sent. */
static bool send_batch(struct frontend_stream *s)
{
	bool finish;
	struct frontend_answer *a = take_batch(s, &finish), *next;
	bool any = a || finish;

	for (; a; a = next) {
		next = a->next;
		rpc_metrics_sent(s->st.method, a->len);
		s->form->write(s, a->data, a->len);
		free(a);
	}
	if (finish)
		s->form->finish(s, s->code, s->text);
	return any;
}

static void run(struct net_task *t)
{
	struct frontend_stream *s = container_of(t, struct frontend_stream, task);

	pthread_mutex_lock(&s->lock);
	s->posted = false;
	/* if the previous batch is still being sent, frontend_stream_drained continues */
	bool now = !s->over && !s->written;
	pthread_mutex_unlock(&s->lock);
	if (now)
		send_batch(s);
	stream_unref(&s->st);
}

void frontend_stream_drained(struct frontend_stream *s)
{
	if (send_batch(s) || s->finished)
		return;
	s->form->feed(s);
	if (s->x && s->st.method->stream->drained)
		s->st.method->stream->drained(&s->st);
}

/* --- receiving ------------------------------------------------------------------------------- */

bool frontend_stream_wants(struct frontend_stream *s)
{
	pthread_mutex_lock(&s->lock);
	bool yes = s->opened && !s->half_closed && !s->over && !s->finishing &&
		   s->queued <= QUEUED_MAX;
	pthread_mutex_unlock(&s->lock);
	return yes;
}

void frontend_stream_message(struct frontend_stream *s, const uint8_t *data, size_t len)
{
	assert(s->opened && !s->half_closed);
	if (!message_depth_check(s->st.method->request, data, len, MESSAGE_DEPTH_MAX)) {
		rpc_stream_fail(&s->st, RPC_NESTED_TOO_DEEPLY);
		return;
	}
	rpc_metrics_received(s->st.method, len);
	s->st.method->stream->message(&s->st, data, len);
}

void frontend_stream_half_close(struct frontend_stream *s)
{
	if (!s->opened || s->half_closed)
		return;
	s->half_closed = true;
	if (s->st.method->stream->half_closed)
		s->st.method->stream->half_closed(&s->st);
}

/* --- beginning and end ----------------------------------------------------------------------- */

static void on_deadline(struct net_timer *t)
{
	struct frontend_stream *s = container_of(t, struct frontend_stream, deadline);

	rpc_stream_fail(&s->st, s->late);
}

void frontend_stream_expire(struct frontend_stream *s, enum rpc_error late)
{
	s->late = late;
	net_timer_set(s->frontend->http.conns.net, &s->deadline, s->st.until_ns);
}

void frontend_stream_open(struct frontend_stream *s, struct rpc_frontend *f,
	const struct rpc_method *m, const struct frontend_stream_form *form,
	struct http_exchange *x)
{
	s->st.front = &functions;
	s->st.server = f->server;
	s->frontend = f;
	s->form = form;
	s->st.method = m;
	s->x = x;
	s->refs = 1;
	s->last = &s->first;
	s->task.run = run;
	s->deadline.run = on_deadline;
	pthread_mutex_init(&s->lock, NULL);
	LIST_INSERT_HEAD(&f->streams, s, link);
	s->token = s->st.token;
	s->cert_user = s->st.cert_user;
	enum rpc_error refused = rpc_stream_admit(&s->st);
	if (refused != RPC_OK) {
		rpc_stream_fail(&s->st, refused);
		return;
	}
	s->opened = true;
	s->st.started_ns = rpc_metrics_started(m);
	if (s->st.require_leader && !f->leader_check.due.at)
		net_timer_set(f->http.conns.net, &f->leader_check, net_now(f->http.conns.net));
	if (m->stream->open)
		m->stream->open(&s->st);
}

void frontend_stream_closed(struct frontend_stream *s)
{
	assert(frontend_is_here(s->frontend) && s->x); /* it is closed once */
	assert(*s->link.le_prev == s);
	s->x = NULL;
	LIST_REMOVE(s, link);
	net_timer_clear(s->frontend->http.conns.net, &s->deadline);
	pthread_mutex_lock(&s->lock);
	s->over = true;
	drop_answers(s);
	s->queued = s->written = 0;
	enum rpc_code code = s->finishing ? s->code : RPC_CODE_CANCELED;
	pthread_mutex_unlock(&s->lock);
	if (s->opened) {
		rpc_metrics_handled(s->st.method, code, s->st.started_ns);
		if (s->st.method->stream->ended)
			s->st.method->stream->ended(&s->st);
	}
	stream_unref(&s->st);
}

void frontend_streams_stop(struct rpc_frontend *f)
{
	for (struct frontend_stream *s = LIST_FIRST(&f->streams); s; s = LIST_NEXT(s, link))
		stream_finish(&s->st, RPC_CODE_UNAVAILABLE, "transport is closing");
}

void frontend_streams_check_leader(struct net_timer *t)
{
	struct rpc_frontend *f = container_of(t, struct rpc_frontend, leader_check);
	bool any = false;

	f->leaderless = etcdserver_leader(f->server) ? 0 : f->leaderless + 1;
	for (struct frontend_stream *s = LIST_FIRST(&f->streams); s; s = LIST_NEXT(s, link)) {
		any = any || s->st.require_leader;
		if (s->st.require_leader && f->leaderless >= LEADERLESS_MAX)
			rpc_stream_fail(&s->st, RPC_NO_LEADER);
	}
	if (any)
		net_timer_set(f->http.conns.net, t,
			net_now(f->http.conns.net) + (uint64_t)f->config->election_ms * 1000000);
}
