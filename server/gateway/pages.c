/* SPDX-License-Identifier: Apache-2.0 */
/* /version, /members, /config/local/log and /metrics. */
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "server/base/json_text.h"
#include "server/base/log.h"
#include "server/base/json_scan.h"
#include "server/gateway/web_internal.h"
#include "server/metrics/metrics.h"

void web_page_version(struct web_request *rq)
{
	char body[128], cluster[16], storage[16];

	etcdserver_cluster_version(rq->c.frontend->server, cluster);
	membership_version(etcdserver_membership(rq->c.frontend->server), storage);
	int len = snprintf(body, sizeof body,
		"{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\",\"storage\":\"%s\"}",
		ETCDSERVER_VERSION, cluster, *storage ? storage : "unknown");
	web_respond(rq, 200, "application/json", xmemdup(body, (size_t)len), (size_t)len);
}

void web_page_members(struct web_request *rq)
{
	struct etcdserver *s = rq->c.frontend->server;
	char *list = membership_json(etcdserver_membership(s)), cluster[17];

	snprintf(cluster, sizeof cluster, "%llx", (unsigned long long)etcdserver_cluster_id(s));
	web_respond_with(
		rq, 200, "application/json", list, strlen(list), "X-Etcd-Cluster-ID", cluster);
}

void web_page_metrics(struct web_request *rq)
{
	struct strbuf text = {0};

	metrics_write(&text, rq->c.frontend->server);
	web_respond(rq, 200, "text/plain; version=0.0.4; charset=utf-8", text.data, text.len);
}

/* --- /config/local/log -------------------------------------------------------------------- */

/* Maps the levels of capnslog, which etcd 3.4 accepts here, to ours. */
static bool parse_level(const char *name, enum log_level *level)
{
	static const struct {
		const char *name, *digit;
		enum log_level level;
	} levels[] = {
		{"CRITICAL", "", LOG_FATAL},
		{"ERROR", "0", LOG_ERROR},
		{"WARNING", "1", LOG_WARN},
		{"NOTICE", "2", LOG_INFO},
		{"INFO", "3", LOG_INFO},
		{"DEBUG", "4", LOG_DEBUG},
		{"TRACE", "5", LOG_DEBUG},
	};

	for (size_t i = 0; i < sizeof levels / sizeof *levels; i++) {
		char initial[2] = {levels[i].name[0], 0};
		if (strcasecmp(name, levels[i].name) == 0 || strcasecmp(name, initial) == 0 ||
			(*name && strcmp(name, levels[i].digit) == 0)) {
			*level = levels[i].level;
			return true;
		}
	}
	return false;
}

static void respond_bad(struct web_request *rq, const char *what, const char *which)
{
	char message[96];
	struct strbuf t = {0};

	int len = snprintf(message, sizeof message, "%s%s", what, which);
	strbuf_puts(&t, "{\"message\":");
	json_text_string(&t, message, (size_t)len);
	strbuf_putc(&t, '}');
	web_respond(rq, 400, "application/json", t.data, t.len);
}

/* Reads the body's member "level", whose name is case-insensitive. A missing member gives "".
 * Returns: false if the body is not an object, or the member is not a string. */
static bool read_level(struct web_request *rq, char level[64])
{
	struct arena *arena = &rq->c.frontend->arena;
	const char *body = rq->body.data ? rq->body.data : "";
	struct json_scan scan;
	size_t len;

	*level = 0;
	if (rq->too_large || rq->refused ||
		json_scan_first(&scan, body, rq->body.len) != JSON_SCAN_OK)
		return false;
	const struct json_value *root = json_value_read(body, scan.at, arena);
	bool ok = *root->text == '{' || *root->text == 'n';
	for (const struct json_value *v = root->first; ok && v; v = v->next) {
		if (strcasecmp(v->key, "level") != 0 || *v->text == 'n')
			continue;
		ok = *v->text == '"';
		snprintf(level, 64, "%s", json_value_text(v, arena, &len));
	}
	arena_reset(arena);
	return ok;
}

void web_page_log_level(struct web_request *rq)
{
	enum log_level level;
	char name[64];

	if (!read_level(rq, name)) {
		respond_bad(rq, "Invalid json body", "");
	} else if (!parse_level(name, &level)) {
		respond_bad(rq, "Invalid log level ", name);
	} else {
		log_info("set the log level", LOG_STR("level", name));
		log_threshold = level;
		web_respond(rq, 204, NULL, NULL, 0);
	}
}
