/* SPDX-License-Identifier: Apache-2.0 */
#include "server/v3rpc/rpc_metrics.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/metrics/metrics_internal.h"
#include "server/base/util.h"

enum {
	METHODS_MAX = 128, /* the last one stands for all beyond it */
	CODES = 17,
	CLIENTS = 32, /* 3.0 to 3.30, and all others */
};

/* Seconds; those of Prometheus, where nobody says other ones. */
static const double seconds[] = {.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10};
static const struct metrics_bounds bounds = {
	.n = sizeof seconds / sizeof *seconds, .listed = seconds};

static struct method_counts {
	_Atomic uint64_t started, received, sent, handled[CODES];
	struct metrics_observed times;
} counts[METHODS_MAX];

static _Atomic uint64_t clients[CLIENTS][2]; /* calls with one answer, streams */

static bool timed;
static uint64_t slow_ns; /* 0: no warnings */

static const struct {
	enum rpc_code code;
	const char *name;
} codes[CODES] = {
#define X(name, number, http, go) {RPC_CODE_##name, go},
	RPC_CODES(X)
#undef X
};

static bool is_stream(const struct rpc_method *m)
{
	return m->stream && !m->stream->one_answer;
}

static struct method_counts *counts_of(const struct rpc_method *m)
{
	size_t base = 0;

	for (size_t i = 0; rpc_services[i]; i++) {
		const struct rpc_service *svc = rpc_services[i];
		if (m >= svc->methods && m < svc->methods + svc->n_methods) {
			base += (size_t)(m - svc->methods);
			break;
		}
		base += svc->n_methods;
	}
	return &counts[base < METHODS_MAX ? base : METHODS_MAX - 1];
}

static void add(_Atomic uint64_t *n)
{
	atomic_fetch_add_explicit(n, 1, memory_order_relaxed);
}

void rpc_metrics_time_calls(void)
{
	timed = true;
}

void rpc_metrics_warn_of(int64_t longer_than_ns)
{
	slow_ns = longer_than_ns > 0 ? (uint64_t)longer_than_ns : 0;
}

void rpc_metrics_client(const struct rpc_method *m, const char *version)
{
	unsigned minor = CLIENTS - 1;
	int end = 0;

	if (!version || sscanf(version, "3.%2u%n", &minor, &end) != 1 || version[end] ||
		minor >= CLIENTS)
		minor = CLIENTS - 1;
	add(&clients[minor][is_stream(m)]);
}

uint64_t rpc_metrics_started(const struct rpc_method *m)
{
	add(&counts_of(m)->started);
	return timed || slow_ns ? util_mono_ns() : 0;
}

void rpc_metrics_received(const struct rpc_method *m, size_t len)
{
	add(&counts_of(m)->received);
	metrics_add(METRICS_RECEIVED_BYTES, len);
}

void rpc_metrics_sent(const struct rpc_method *m, size_t len)
{
	add(&counts_of(m)->sent);
	metrics_add(METRICS_SENT_BYTES, len);
}

void rpc_metrics_handled(const struct rpc_method *m, enum rpc_code code, uint64_t started_ns)
{
	struct method_counts *n = counts_of(m);

	add(&n->handled[code]);
	if (timed)
		metrics_observe_in(&n->times, &bounds, (double)(util_mono_ns() - started_ns) / 1e9);
}

void rpc_metrics_answered(const struct rpc_call *call)
{
	if (call->error == RPC_OK)
		rpc_metrics_sent(call->method, call->response_len);
	rpc_metrics_handled(call->method, rpc_error_code(call->error), call->started_ns);
	if (!slow_ns)
		return;
	uint64_t took_ns = util_mono_ns() - call->started_ns;
	if (took_ns > slow_ns)
		request_stats_tell(call, took_ns);
}

/* --- the text ------------------------------------------------------------------------------ */

struct row {
	const struct rpc_method *m;
	const struct rpc_service *service;
	char labels[128];
};

static int by_name(const void *a, const void *b)
{
	const struct row *x = a, *y = b;
	int c = strcmp(x->m->name, y->m->name);

	return c ? c : strcmp(x->service->name, y->service->name);
}

static size_t sorted_rows(struct row rows[METHODS_MAX])
{
	size_t n = 0;

	for (struct row *r = rows; n < METHODS_MAX && (r->m = rpc_method_at(n, &r->service));
		n++, r++)
		snprintf(r->labels, sizeof r->labels,
			"grpc_method=\"%s\",grpc_service=\"%s\",grpc_type=\"%s\"", r->m->name,
			r->service->name,
			!is_stream(r->m)       ? "unary"
			: r->m->client_streams ? "bidi_stream"
					       : "server_stream");
	qsort(rows, n, sizeof rows[0], by_name);
	return n;
}

/* etcd shows locks and elections only once they are used. */
static bool is_shown(const struct row *r, uint64_t value)
{
	return value || strncmp(r->service->name, "v3", 2) != 0;
}

static void put_row(
	struct strbuf *out, const char *name, const char *code, const struct row *r, uint64_t value)
{
	char labels[sizeof r->labels + 40];

	snprintf(labels, sizeof labels, "grpc_code=\"%.20s\",%s", code ? code : "", r->labels);
	if (is_shown(r, value))
		metrics_put_labeled(out, name, code ? labels : r->labels, (double)value);
}

void metrics_fn_grpc_handled(struct strbuf *out, const char *name, struct etcdserver *s)
{
	struct row rows[METHODS_MAX];
	size_t n = sorted_rows(rows);

	(void)s;
	for (size_t c = 0; c < CODES; c++)
		for (size_t i = 0; i < n; i++)
			put_row(out, name, codes[c].name, &rows[i],
				counts_of(rows[i].m)->handled[codes[c].code]);
}

void metrics_fn_client_requests(struct strbuf *out, const char *name, struct etcdserver *s)
{
	(void)s;
	for (unsigned i = 0; i < CLIENTS; i++) {
		char version[16] = "unknown";
		if (i < CLIENTS - 1)
			snprintf(version, sizeof version, "3.%u", i);
		for (int stream = 1; stream >= 0; stream--)
			if (clients[i][stream])
				strbuf_printf(out,
					"%s{client_api_version=\"%s\",type=\"%s\"} %llu\n", name,
					version, stream ? "stream" : "unary",
					(unsigned long long)clients[i][stream]);
	}
}

void metrics_put_grpc_times(struct strbuf *out)
{
	static const char name[] = "grpc_server_handling_seconds";
	struct row rows[METHODS_MAX];
	size_t n = sorted_rows(rows);

	if (!timed)
		return;
	strbuf_printf(out,
		"# HELP %s Histogram of response latency (seconds) of gRPC that had been "
		"application-level handled by the server.\n# TYPE %s histogram\n",
		name, name);
	for (size_t i = 0; i < n; i++)
		if (is_shown(&rows[i], counts_of(rows[i].m)->started))
			metrics_put_histogram(
				out, name, rows[i].labels, &counts_of(rows[i].m)->times, &bounds);
}

#define FUNCTION(fn, member)                                                                       \
	void metrics_fn_grpc_##fn(struct strbuf *out, const char *name, struct etcdserver *s)      \
	{                                                                                          \
		struct row rows[METHODS_MAX];                                                      \
		size_t n = sorted_rows(rows);                                                      \
		(void)s;                                                                           \
		for (size_t i = 0; i < n; i++)                                                     \
			put_row(out, name, NULL, &rows[i], counts_of(rows[i].m)->member);          \
	}

FUNCTION(started, started)
FUNCTION(received, received)
FUNCTION(sent, sent)

/* How many calls have come and not ended. */
static uint64_t count_open(const struct rpc_method *m)
{
	struct method_counts *n = counts_of(m);
	uint64_t ended = 0;

	for (size_t i = 0; i < CODES; i++)
		ended += n->handled[i];
	return n->started - ended;
}

void metrics_fn_watch_streams(struct strbuf *out, const char *name, struct etcdserver *s)
{
	(void)s;
	metrics_put(out, name, (double)count_open(rpc_method_named("etcdserverpb.Watch", "Watch")));
}
