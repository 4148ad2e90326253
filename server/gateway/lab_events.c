/* SPDX-License-Identifier: Apache-2.0 */
/* /lab/events: a live stream of raft's events, one line of JSON each (etcdserver/trace.h). The peer
 * port serves this member's events. The client port also fetches the events of all other members
 * from their peer URLs, and forwards them. So one connection shows the whole cluster. Between the
 * events, lines like this one list the members:
 *
 *   {"self":"ID","heartbeat":100,"election":1000,"members":[{"id":"ID","name":"a","learner":false,
 *    "urls":["http://127.0.0.1:2379"],"view":"live"}, ...]}
 *
 * view is "asked" while we wait for the member's response, "live" while its events arrive, and
 * "away" if it is unreachable. "none" means that it has no such page, as a real etcd; only the
 * events of other members then describe it. A client that reads too slowly skips lines, and gets
 * their number: {"missed":12}. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/auth/auth.h"
#include "server/base/json_text.h"
#include "server/etcdserver/auth_calls.h"
#include "server/etcdserver/jobs.h"
#include "server/etcdserver/trace.h"
#include "server/gateway/web_internal.h"
#include "server/net/http_client.h"

enum {
	WATCHERS_MAX = 100,
	UNREAD_MAX = 256 << 10, /* backpressure: above this, a watcher gets no new lines */
	LINE_MAX_BYTES = 2 * TRACE_LINE_MAX,
};

#define MS_NS (NET_SECOND_NS / 1000)
#define TURN_NS (40 * MS_NS)
#define MEMBERS_CHECK_NS (400 * MS_NS) /* how often the member list is refreshed */
#define SILENCE_NS (3 * NET_SECOND_NS)
#define ASK_AGAIN_NS (400 * MS_NS)
#define NO_PAGE_NS (2 * NET_SECOND_NS)

struct watcher;

/* Another member, whose lines we pass on. */
struct source {
	struct source *next;
	struct watcher *watcher;
	raft_id id;
	struct http_request *request; /* NULL: no request is open */
	enum { ASKED, AWAY, LIVE, NO_PAGE } view;
	struct strbuf rest; /* the start of an incomplete line */
	size_t unacked;     /* bytes not yet passed to http_taken(), for backpressure */
	uint64_t again_ns;
	bool there; /* still a member */
};

struct watcher {
	struct web_request *rq;
	struct net *net;
	struct net_timer timer;
	uint64_t at, missed; /* of our own lines */
	uint64_t entries_at;
	uint64_t members_check_ns;
	bool all;
	char *token;
	struct source *sources;
	char *members; /* the member list that was sent last */
};

static size_t watchers; /* in net's thread */

static void put(struct watcher *w, struct strbuf *text)
{
	if (text->len)
		http_write(w->rq->x, NULL, 0, (uint8_t *)text->data, text->len);
	*text = (struct strbuf){0};
}

static bool is_slow(const struct watcher *w)
{
	return w->rq->x->unsent > UNREAD_MAX;
}

/* --- other members ----------------------------------------------------------------------- */

static void on_head(struct http_exchange *x)
{
	struct source *s = x->state;

	s->view = ((struct http_request *)x)->status == 200 ? LIVE : NO_PAGE;
}

/* Forwards only complete lines, so that lines of different members don't interleave. */
static void on_source_data(struct http_exchange *x, const uint8_t *data, size_t len)
{
	struct source *s = x->state;
	const uint8_t *end = memrchr(data, '\n', len);
	size_t whole = end ? (size_t)(end - data) + 1 : 0;

	s->unacked += len;
	if (s->view != LIVE)
		return;
	if (whole) {
		strbuf_append(&s->rest, data, whole);
		put(s->watcher, &s->rest);
	}
	if (s->rest.len + len - whole <= LINE_MAX_BYTES)
		strbuf_append(&s->rest, data + whole, len - whole);
}

static void on_source_closed(struct http_exchange *x)
{
	struct source *s = x->state;

	assert(s->request == (struct http_request *)x);
	if (s->view == LIVE || !((struct http_request *)x)->status)
		s->view = AWAY;
	s->again_ns = net_now(s->watcher->net) + (s->view == NO_PAGE ? NO_PAGE_NS : ASK_AGAIN_NS);
	s->watcher->members_check_ns = 0; /* send the new view at the next turn */
	s->request = NULL;
	s->unacked = 0;
	strbuf_free(&s->rest);
}

static void ask(struct source *s)
{
	static const struct http_handler handler = {
		.head = on_head, .data = on_source_data, .closed = on_source_closed};
	struct http_request *r = etcdserver_get_from_member(s->watcher->rq->c.frontend->server,
		s->id, "/lab/events", s->watcher->token, &handler, s);

	s->request = r;
	if (!r)
		return;
	r->send_ns = r->answer_ns = r->read_ns = SILENCE_NS;
	http_finish(&r->x, NULL, 0);
}

static struct source *find_source(struct watcher *w, raft_id id)
{
	struct source *s = w->sources;

	while (s && s->id != id)
		s = s->next;
	if (!s) {
		s = xcalloc(1, sizeof *s);
		s->watcher = w;
		s->id = id;
		s->next = w->sources;
		w->sources = s;
	}
	return s;
}

static void drop_sources(struct watcher *w, bool all)
{
	for (struct source **at = &w->sources, *s; (s = *at);) {
		if (s->there && !all) {
			at = &s->next;
			continue;
		}
		if (s->request)
			http_abort(&s->request->x);
		*at = s->next;
		strbuf_free(&s->rest);
		free(s);
	}
}

static void turn_sources(struct watcher *w)
{
	for (struct source *s = w->sources; s; s = s->next) {
		if (!s->request && net_now(w->net) >= s->again_ns) {
			ask(s);
		} else if (s->request && s->unacked && !is_slow(w)) {
			size_t unacked = s->unacked;
			s->unacked = 0;
			http_taken(&s->request->x, unacked);
		}
	}
}

/* --- the member list --------------------------------------------------------------------- */

static void put_member(struct strbuf *t, const Etcdserverpb__Member *m, const char *view)
{
	strbuf_printf(t, "{\"id\":\"%llx\",\"name\":", (unsigned long long)m->id);
	json_text_string(t, m->name, strlen(m->name));
	strbuf_printf(t, ",\"learner\":%s,\"urls\":[", m->islearner ? "true" : "false");
	for (size_t i = 0; i < m->n_clienturls; i++) {
		strbuf_puts(t, i ? "," : "");
		json_text_string(t, m->clienturls[i], strlen(m->clienturls[i]));
	}
	strbuf_printf(t, "],\"view\":\"%s\"}", view);
}

/* A member without the page counts as reachable while raft messages arrive from it. */
static const char *view_of(const struct watcher *w, const struct source *s)
{
	if (s->view == NO_PAGE && etcdserver_active(w->rq->c.frontend->server, s->id))
		return "none";
	return s->view == LIVE ? "live" : s->view == ASKED ? "asked" : "away";
}

static char *describe_members(struct watcher *w)
{
	struct etcdserver *server = w->rq->c.frontend->server;
	const struct config *c = web_config(w->rq);
	Etcdserverpb__MemberListResponse list = ETCDSERVERPB__MEMBER_LIST_RESPONSE__INIT;
	uint64_t self = etcdserver_member_id(server);
	struct strbuf t = {0};
	struct arena arena;

	arena_init(&arena);
	etcdserver_members(server, &arena, &list);
	for (struct source *s = w->sources; s; s = s->next)
		s->there = false;
	strbuf_printf(&t, "{\"self\":\"%llx\",\"heartbeat\":%u,\"election\":%u,\"members\":[",
		(unsigned long long)self, (unsigned)c->heartbeat_ms, (unsigned)c->election_ms);
	for (size_t i = 0; i < list.n_members; i++) {
		const Etcdserverpb__Member *m = list.members[i];
		struct source *s = m->id == self ? NULL : find_source(w, m->id);
		if (s)
			s->there = true;
		strbuf_puts(&t, i ? "," : "");
		put_member(&t, m, s ? view_of(w, s) : "live");
	}
	strbuf_puts(&t, "]}\n");
	arena_free(&arena);
	drop_sources(w, false);
	return strbuf_take(&t);
}

static void check_members(struct watcher *w)
{
	struct strbuf t = {0};
	char *members = describe_members(w);

	if (!w->members || strcmp(members, w->members) != 0) {
		strbuf_puts(&t, members);
		put(w, &t);
	}
	free(w->members);
	w->members = members;
}

/* --- a watcher --------------------------------------------------------------------------- */

/* Entries contain clients' data. If the client port requires certificates and the peer port does
 * not, the peer port must not reveal entries. A peer URL with http requires no certificate,
 * whatever the flags say. */
static bool may_read_entries(const struct web_request *rq)
{
	const struct config *c = web_config(rq);
	bool clients_need_certificates = config_requires_certificates(c, false);
	bool peers_need_certificates = config_requires_certificates(c, true);

	if (rq->port == WEB_CLIENT || !clients_need_certificates)
		return true;
	return peers_need_certificates && rq->x->conn->tls;
}

static void put_own_lines(struct watcher *w)
{
	const struct trace *trace = etcdserver_trace(w->rq->c.frontend->server);
	char line[TRACE_LINE_MAX];
	struct strbuf t = {0};
	uint64_t old = 0; /* overwritten entries, which we don't report as missed */
	size_t len;

	while (may_read_entries(w->rq) && t.len < UNREAD_MAX &&
		(len = trace_read(trace_entries(trace), &w->entries_at, line, &old)))
		strbuf_append(&t, line, len);
	while (t.len < UNREAD_MAX && (len = trace_read(trace, &w->at, line, &w->missed))) {
		if (w->missed)
			strbuf_printf(&t, "{\"missed\":%llu}\n", (unsigned long long)w->missed);
		w->missed = 0;
		strbuf_append(&t, line, len);
	}
	put(w, &t);
}

/* Checked at every turn: auth may be enabled, or the token may expire, while a client watches. The
 * peer port needs the check too, because anybody may connect there. So a member forwards its
 * watcher's token. */
static enum rpc_error may_watch(struct web_request *rq, const char *token)
{
	struct etcdserver *s = rq->c.frontend->server;

	if (!auth_enabled(etcdserver_auth(s)))
		return RPC_OK;
	return auth_calls_admin(s, token, NULL);
}

static void turn(struct net_timer *timer)
{
	struct watcher *w = container_of(timer, struct watcher, timer);
	uint64_t now = net_now(w->net);

	if (etcdserver_stopping(w->rq->c.frontend->server) ||
		may_watch(w->rq, w->token) != RPC_OK) {
		drop_sources(w, true);
		http_finish(w->rq->x, NULL, 0);
		return;
	}
	if (w->all && now >= w->members_check_ns) {
		w->members_check_ns = now + MEMBERS_CHECK_NS;
		check_members(w);
	}
	turn_sources(w);
	if (!is_slow(w))
		put_own_lines(w);
	net_timer_set(w->net, timer, now + TURN_NS);
}

static void on_watcher_closed(struct http_exchange *x)
{
	struct watcher *w = x->state;

	assert(watchers > 0);
	watchers--;
	net_timer_clear(w->net, &w->timer);
	drop_sources(w, true);
	web_request_free(w->rq);
	free(w->members);
	free(w->token);
	free(w);
}

void web_lab_events(struct web_request *rq)
{
	static const struct http_handler handler = {.closed = on_watcher_closed, .lasts = true};
	bool require_leader;
	char *token;

	if (web_refuses_rebinding(rq))
		return;
	web_read_metadata(rq, &token, &require_leader);
	enum rpc_error error = may_watch(rq, token);
	if (error != RPC_OK || watchers >= WATCHERS_MAX) {
		free(token);
		if (error != RPC_OK)
			web_respond_text(rq, error == RPC_PERMISSION_DENIED ? 403 : 401,
				rpc_error_text(error), NULL);
		else
			web_respond_text(rq, 503, "too many watch already", NULL);
		return;
	}
	struct watcher *w = xcalloc(1, sizeof *w);
	w->rq = rq;
	w->net = rq->c.frontend->http.conns.net;
	w->all = rq->port == WEB_CLIENT;
	w->token = token;
	w->at = trace_begin(etcdserver_trace(rq->c.frontend->server));
	w->timer.run = turn;
	rq->x->handler = &handler;
	rq->x->state = w;
	watchers++;
	web_begin(rq, 200, false);
	turn(&w->timer);
}
