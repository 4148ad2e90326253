/* SPDX-License-Identifier: Apache-2.0 */
/* /lab: serves the page as one file, which the Makefile builds from lab/pages/live/. Its
 * Content-Security-Policy allows only the page's own scripts, and connections to the members. The
 * page needs those to fail over when this member stops. */
#include <string.h>

#include "server/auth/auth.h"
#include "server/base/version.h"
#include "server/gateway/web_internal.h"

/* Two strings of lab_page_html.c. */
extern const unsigned char lab_page_html[], lab_page_policy[];

/* Refuses a URL that could inject other words or directives into the policy. */
static bool is_plain(const char *url)
{
	return (strncmp(url, "http://", 7) == 0 || strncmp(url, "https://", 8) == 0) &&
	       !url[strspn(url, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
				"-._:/[]")];
}

/* With auth enabled, the policy must not reveal the members' addresses. The page then shows a link
 * instead of failing over. */
static void add_members(struct strbuf *policy, struct etcdserver *s)
{
	Etcdserverpb__MemberListResponse list = ETCDSERVERPB__MEMBER_LIST_RESPONSE__INIT;
	struct arena arena;

	if (auth_enabled(etcdserver_auth(s)))
		return;
	arena_init(&arena);
	etcdserver_members(s, &arena, &list);
	for (size_t i = 0; i < list.n_members; i++)
		for (size_t u = 0; u < list.members[i]->n_clienturls; u++)
			if (is_plain(list.members[i]->clienturls[u]))
				strbuf_printf(policy, " %s", list.members[i]->clienturls[u]);
	arena_free(&arena);
}

void web_page_lab(struct web_request *rq)
{
	const char *html = (const char *)lab_page_html;
	char *page = version_add_to_page(html, strlen(html));
	struct strbuf policy = {0};

	strbuf_puts(&policy, (const char *)lab_page_policy);
	strbuf_puts(&policy, "; connect-src 'self'");
	add_members(&policy, rq->c.frontend->server);
	const struct http_field fields[] = {{"content-type", "text/html; charset=utf-8"},
		{"content-security-policy", policy.data}, {"x-content-type-options", "nosniff"},
		{"referrer-policy", "no-referrer"}, {"cache-control", "no-cache"}};
	http_answer(rq->x, 200, fields, sizeof fields / sizeof *fields, page, strlen(page));
	strbuf_free(&policy);
}
