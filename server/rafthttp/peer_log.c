/* SPDX-License-Identifier: Apache-2.0 */
#include "server/rafthttp/peer_log.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/log.h"
#include "server/base/log_dedup.h"

/* The process has one log, so these tables are global. */
static struct log_dedup failures, refusals;

/* Returns the hint for a cluster ID mismatch or a log mismatch, or an empty field. */
static struct log_field hint_of(const struct rafthttp *t, const char *error)
{
	const char *hint = strcmp(error, "cluster ID mismatch") == 0 ? t->o->other_cluster
			   : strcmp(error, ERR_LOG_MISMATCH) == 0    ? t->o->other_log
								     : NULL;

	return hint ? LOG_STR("hint", hint) : (struct log_field){0};
}

/* --- our requests that failed ---------------------------------------------------------------- */

/* Returns etcd's wording for the error, or its likely cause; NULL if the error needs neither. */
static const char *hint_at(const char *url, const char *error)
{
	if (strstr(error, "Connection refused"))
		return "connect: connection refused";
	if (strstr(error, "TLS handshake"))
		return "is it http?";
	return strcmp(error, "the connection is lost") == 0 && strncmp(url, "http:", 5) == 0
		       ? "is it https?"
		       : NULL;
}

/* Reports whether this error of this peer has not been logged recently. */
static bool should_log(const struct peer *p, const char *error)
{
	char *text = xasprintf("%llx %s", p->id, error);
	bool admitted = log_dedup_admit(&failures, text, net_now(p->t->o->dialer->net));

	free(text);
	return admitted;
}

static void log_failure(const struct peer *p, const struct http_request *r, const char *error)
{
	const char *url = p->urls.texts[p->chosen],
		   *cluster = http_field(&r->x, "x-etcd-cluster-id"),
		   *version = http_field(&r->x, "x-server-version");
	const struct log_field self = LOG_ID("local-member-id", p->t->o->self),
			       peer = LOG_ID("remote-peer-id", p->id),
			       at = LOG_STR("remote-peer-url", url),
			       reason = LOG_STR("error", error);

	if (!should_log(p, error))
		return;
	if (strcmp(error, "cluster ID mismatch") == 0)
		log_warn("request sent was ignored by remote peer due to cluster ID mismatch", self,
			peer, at, LOG_STR("local-member-cluster-id", p->t->cluster),
			LOG_STR("remote-peer-cluster-id", cluster), reason, hint_of(p->t, error));
	else if (strcmp(error, "incompatible version") == 0)
		log_warn("request sent was ignored by remote peer due to server version "
			 "incompatibility",
			self, peer, at, LOG_STR("local-member-server-version", p->t->o->version),
			LOG_STR("remote-peer-server-version", version), reason);
	else if (strcmp(error, ERR_LOG_MISMATCH) == 0)
		log_error("this member and another one have different entries in their logs, and "
			  "do not connect",
			self, peer, at, reason, hint_of(p->t, error));
	else
		log_warn("prober detected unhealthy status", self, peer, at, reason);
}

void peer_log_refused(const struct peer *p, const struct http_request *r, const char *body)
{
	char *error = NULL;

	if (r->status == 404 && !*body)
		error = xasprintf("peer %llx failed to find local node %s", p->id, p->t->self);
	else if (r->status != 404 && *body)
		error = r->status == 412 || r->status == 200
				? xstrdup(body)
				: xasprintf("unhandled http status %d: %s", r->status, body);
	if (error)
		log_failure(p, r, error);
	free(error);
}

void peer_log_unanswered(const struct peer *p, const struct http_request *r)
{
	const char *error = r->error ? r->error : "no answer",
		   *hint = hint_at(p->urls.texts[p->chosen], error);
	char *text = hint ? xasprintf("%s (%s)", error, hint) : xstrdup(error);

	log_failure(p, r, text);
	free(text);
}

/* Start scripts of container images wait for this line of etcd. */
void peer_log_established(const struct peer *p, const char *field, enum frames_kind kind)
{
	log_info("established TCP streaming connection with remote peer",
		LOG_STR(field, kind == FRAMES_MESSAGE ? "stream Message" : "stream MsgApp v2"),
		LOG_ID("local-member-id", p->t->o->self), LOG_ID("remote-peer-id", p->id));
}

void peer_log_reachable(const struct peer *p)
{
	char beginning[24];

	snprintf(beginning, sizeof beginning, "%llx ", p->id);
	log_dedup_forget(&failures, beginning);
}

/* --- requests that we refused ---------------------------------------------------------------- */

/* etcd's log line for each reason. */
static const struct {
	const char *reason, *line;
} lines[] = {
	{"cluster ID mismatch", "request cluster ID mismatch"},
	{"incompatible version", "failed version compatibility check"},
	{"removed member", "rejected stream from remote peer because it was removed"},
	{"error sender not found", "failed to find remote peer in cluster"},
	{"to field mismatch", "ignored streaming request; ID mismatch"},
	{ERR_LOG_MISMATCH, "refused a member that has different entries in its log"},
};

void peer_log_rejected(const struct rafthttp *t, const struct http_exchange *x, const char *reason)
{
	const char *from = http_field(x, "x-server-from"), *line = reason;
	char *text = xasprintf("%.16s %s", from ? from : "", reason);

	for (size_t i = 0; i < sizeof lines / sizeof *lines; i++)
		if (strcmp(lines[i].reason, reason) == 0)
			line = lines[i].line;
	if (log_dedup_admit(&refusals, text, net_now(t->o->dialer->net)))
		log_warn(line, LOG_ID("local-member-id", t->o->self),
			LOG_STR("local-member-cluster-id", t->cluster),
			LOG_STR("local-member-server-version", t->o->version),
			LOG_STR("remote-peer-id", from),
			LOG_STR("remote-peer-urls", http_field(x, "x-peerurls")),
			LOG_STR("remote-peer-server-version", http_field(x, "x-server-version")),
			LOG_STR("remote-peer-cluster-id", http_field(x, "x-etcd-cluster-id")),
			LOG_STR("error", reason), hint_of(t, reason));
	free(text);
}
