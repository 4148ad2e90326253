/* SPDX-License-Identifier: Apache-2.0 */
/* /lab: one answer with all of the page in it, which the Makefile puts together from lab/pages/live/. It
 * may run no code but its own, and ask nobody but the members: another one when this one is gone.
 */
#include <string.h>

#include "server/auth/auth.h"
#include "server/gateway/web_internal.h"

/* lab_page_html.S */
extern const char lab_page_html[], lab_page_html_end[];
extern const char lab_page_policy[], lab_page_policy_end[];

/* A policy is a list of words: a URL must not bring others into it. */
static bool is_plain(const char *url)
{
	return (strncmp(url, "http://", 7) == 0 || strncmp(url, "https://", 8) == 0) &&
	       !url[strspn(url, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
				"-._:/[]")];
}

/* The members' addresses are not for everybody when users are switched on; the page then has a
 * link. */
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
	size_t len = (size_t)(lab_page_html_end - lab_page_html);
	struct strbuf policy = {0};

	strbuf_append(&policy, lab_page_policy, (size_t)(lab_page_policy_end - lab_page_policy));
	strbuf_puts(&policy, "; connect-src 'self'");
	add_members(&policy, rq->c.frontend->server);
	const struct http_field fields[] = {{"content-type", "text/html; charset=utf-8"},
		{"content-security-policy", policy.data}, {"x-content-type-options", "nosniff"},
		{"referrer-policy", "no-referrer"}, {"cache-control", "no-cache"}};
	http_answer(rq->x, 200, fields, sizeof fields / sizeof *fields, xmemdup(lab_page_html, len),
		len);
	strbuf_free(&policy);
}
