/* SPDX-License-Identifier: Apache-2.0 */
/* Routes a request to its handler. The order of the checks is etcd's (embed/serve.go:
 * accessController, then Go's ServeMux). */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/auth/auth.h"
#include "server/etcdserver/admission.h"
#include "server/gateway/web_internal.h"
#include "server/base/log.h"
#include "server/net/tls.h"

/* Sets of ports; and LAB, for pages that need --lab-page. */
enum { CLIENT = 1 << WEB_CLIENT, PEER = 1 << WEB_PEER, METRICS = 1 << WEB_METRICS, LAB = 1 << 7 };

static const struct page {
	const char *path, *verb; /* verb NULL: any */
	void (*answer)(struct web_request *rq);
	unsigned where;
} pages[] = {
	{"/health", "GET", web_page_health, CLIENT | METRICS},
	{"/livez", "GET", web_page_checks, CLIENT | METRICS},
	{"/readyz", "GET", web_page_checks, CLIENT | METRICS},
	{"/version", "GET", web_page_version, CLIENT | PEER},
	{"/members", "GET", web_page_members, PEER},
	{ADMISSION_PATH, "GET", web_page_member_health, PEER},
	{"/metrics", NULL, web_page_metrics, CLIENT | METRICS},
	{"/debug/vars", "GET", web_page_vars, CLIENT},
	{"/lab", "GET", web_page_lab, CLIENT | LAB},
	{"/lab/events", "GET", web_lab_events, CLIENT | PEER | LAB},
	{"/config/local/log", "PUT", web_page_log_level, CLIENT},
};

/* Each check of /livez and /readyz has its own path below the page. */
static bool is_at(const struct page *p, const char *path)
{
	size_t len = strlen(p->path);

	return strcmp(path, p->path) == 0 ||
	       (p->answer == web_page_checks && strncmp(path, p->path, len) == 0 &&
		       path[len] == '/' && web_has_checks(path));
}

/* --- access control --------------------------------------------------------------------- */

/* The name in the Host header, without the port. */
static void host_name(const struct web_request *rq, char *name, size_t size)
{
	const char *host = rq->x->authority, *start, *end;

	host = host ? host : "";
	start = *host == '[' ? host + 1 : host;
	end = *host == '[' ? strchr(host, ']') : strchr(host, ':');
	snprintf(name, size, "%.*s", (int)(end ? end - start : (long)strlen(start)), start);
}

/* Checks the name against --host-whitelist. This prevents DNS rebinding: a web page can point its
 * own name at this server, but it cannot forge the Host header. */
static bool host_allowed(const struct web_request *rq, const char *name)
{
	const struct config_list *list = &web_config(rq)->host_whitelist;

	return list->n == 0 || rq->x->port->tls || config_list_has(list, "*") ||
	       config_list_has(list, name);
}

static void refuse_host(struct web_request *rq, const char *name)
{
	char *text = xasprintf(
		"\netcd received your request, but the Host header was unrecognized.\n\n"
		"To fix this, choose one of the following options:\n"
		"- Enable TLS, then any HTTPS request will be allowed.\n"
		"- Add the hostname you want to use to the whitelist in settings.\n"
		"  - e.g. etcd --host-whitelist \"%s\"\n\n"
		"This requirement has been added to help prevent \"DNS Rebinding\" attacks "
		"(CVE-2018-5702).\n",
		name);

	web_respond_text(rq, 421, text, NULL);
	log_warn("rejecting HTTP request to prevent DNS rebinding attacks", LOG_STR("host", name));
	free(text);
}

/* Over gRPC, the common name of a client's certificate is its user. etcd's gateway is a proxy and
 * loses that name, so etcd refuses such a request rather than ignore the name. */
static bool name_would_be_ignored(const struct web_request *rq)
{
	const struct config *c = web_config(rq);

	if (!rq->x->conn->tls || !c->client_cert_auth || !c->enable_grpc_gateway ||
		strncmp(rq->path, "/v3/", 4) != 0 ||
		!auth_enabled(etcdserver_auth(rq->c.frontend->server)))
		return false;
	char *user = tls_user(rq->x->conn->tls);
	bool named = user && *user;
	free(user);
	return named;
}

/* --- paths ------------------------------------------------------------------------------- */

/* The path without empty, "." and ".." elements; a slash at the end stays. */
static char *clean_path(const char *url)
{
	struct strbuf out = {0};

	for (const char *p = url; *p; p += *p == '/') {
		size_t part = strcspn(p, "/");
		if (part == 2 && p[0] == '.' && p[1] == '.') {
			while (out.len && out.data[--out.len] != '/')
				;
		} else if (part && !(part == 1 && *p == '.')) {
			strbuf_printf(&out, "/%.*s", (int)part, p);
		}
		p += part;
	}
	strbuf_puts(&out, !out.len || url[strlen(url) - 1] == '/' ? "/" : "");
	return strbuf_take(&out);
}

static void redirect(struct web_request *rq, const char *path)
{
	struct strbuf body = {0};

	for (const char *p = path; *p; p++) {
		if (iscntrl((unsigned char)*p)) {
			web_respond_text(rq, 404, "404 page not found", NULL);
			return;
		}
	}
	if (strcmp(rq->x->method, "GET") != 0) {
		web_respond_with(rq, 301, NULL, NULL, 0, "location", path);
		return;
	}
	strbuf_puts(&body, "<a href=\"");
	for (const char *p = path; *p; p++) {
		if (strchr("<>&\"'", *p))
			strbuf_printf(&body, "&#%d;", *p);
		else
			strbuf_putc(&body, *p);
	}
	strbuf_puts(&body, "\">Moved Permanently</a>.\n\n");
	web_respond_with(
		rq, 301, "text/html; charset=utf-8", body.data, body.len, "location", path);
}

/* Redirects //v3/kv/put to /v3/kv/put. Returns: false if the path is already clean. */
static bool redirect_clean(struct web_request *rq)
{
	if (*rq->path == '/' && !strstr(rq->path, "//") && !strstr(rq->path, "/."))
		return false; /* the common case */
	char *path = clean_path(rq->path);
	bool other = strcmp(path, rq->path) != 0;
	if (other)
		redirect(rq, path);
	free(path);
	return other;
}

/* --- routing ------------------------------------------------------------------------------- */

static void route_page(struct web_request *rq)
{
	for (size_t i = 0; i < sizeof pages / sizeof *pages; i++) {
		const struct page *p = &pages[i];
		if (!(p->where & 1u << rq->port) || !is_at(p, rq->path))
			continue;
		if (p->verb && strcmp(rq->x->method, p->verb) != 0)
			web_respond_text(rq, 405, "Method Not Allowed", p->verb);
		else if (p->where & LAB && !web_config(rq)->lab_page)
			break;
		else
			p->answer(rq);
		return;
	}
	web_respond_text(rq, 404, "404 page not found", NULL);
}

static void route_client(struct web_request *rq)
{
	bool gateway = web_config(rq)->enable_grpc_gateway;
	char name[256];

	host_name(rq, name, sizeof name);
	if (!host_allowed(rq, name))
		refuse_host(rq, name);
	else if (name_would_be_ignored(rq))
		web_respond_text(rq, 400,
			"CommonName of client sending a request against gateway will be ignored "
			"and not used as expected\n"
			"Use a certificate without a common name, and log in with a password.",
			NULL);
	else if (strcmp(rq->x->method, "OPTIONS") == 0)
		web_respond(rq, 200, NULL, NULL, 0);
	else if (redirect_clean(rq))
		return;
	else if (gateway && strcmp(rq->path, "/v3") == 0)
		redirect(rq, "/v3/");
	else if (gateway && strncmp(rq->path, "/v3/", 4) == 0)
		web_gateway(rq, rq->path);
	else
		route_page(rq);
}

void web_route(struct web_request *rq)
{
	if (rq->port == WEB_CLIENT)
		route_client(rq);
	else
		route_page(rq);
}
