/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/pages.h"

#include <inttypes.h>
#include <string.h>

#include "server/base/util.h"

static void write_count(
	struct strbuf *out, const char *name, const char *type, const char *help, uint64_t value)
{
	const char *end = strcmp(type, "counter") == 0 ? "_total" : "";

	strbuf_printf(out,
		"# HELP raftstore_%s%s %s\n# TYPE raftstore_%s%s %s\nraftstore_%s%s %" PRIu64 "\n",
		name, end, help, name, end, type, name, end, value);
}

static void answer(struct http_exchange *x, int status, const char *type, struct strbuf *body)
{
	const struct http_field field = {"Content-Type", type};
	size_t len = body->len;

	http_answer(x, status, &field, 1, strbuf_take(body), len);
}

static void on_end(struct http_exchange *x)
{
	const struct store_counts *c = x->state;
	struct strbuf body = {0};

	if (x->target && strcmp(x->target, "/metrics") == 0) {
#define X(name, type, help) write_count(&body, #name, type, help, c->name);
		STORE_COUNTS(X)
#undef X
		answer(x, 200, "text/plain; version=0.0.4", &body);
	} else if (x->target && strcmp(x->target, "/health") == 0) {
		bool well = c->leaderless == 0 && c->disk_refuses == 0;
		strbuf_printf(&body, "{\"health\":\"%s\"}\n", well ? "true" : "false");
		answer(x, well ? 200 : 503, "application/json", &body);
	} else {
		strbuf_puts(&body,
			"This server has the pages /metrics and /health. Use etcdctl to read "
			"keys.\n");
		answer(x, 404, "text/plain", &body);
	}
}

void pages_serve(const struct store_counts *counts, struct http_exchange *x)
{
	static const struct http_handler handler = {.end = on_end};

	x->handler = &handler;
	x->state = (void *)(uintptr_t)counts;
}
