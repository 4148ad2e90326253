/* SPDX-License-Identifier: Apache-2.0 */
#include "server/config/urls_match.h"

#include <assert.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "server/base/log.h"
#include "server/base/lookup.h"
#include "server/base/signals.h"
#include "server/base/util.h"

/* A URL whose text is not in the other list, with its addresses. */
struct place {
	const struct config_url *url;
	struct addrinfo *addresses; /* NULL: not resolved, or compared only as text */
	bool taken;                 /* matched with a URL of the other list */
};

struct places {
	struct place *v;
	size_t n;
};

uint64_t urls_match_deadline(void)
{
	return util_mono_ns() + URLS_MATCH_SECONDS * SECOND_NS;
}

/* --- names ---------------------------------------------------------------------------------- */

static bool needs_resolving(const struct config_url *u)
{
	return !config_url_is_local(u) && strcmp(u->host, "localhost") != 0;
}

/* Retries once a second until the deadline. Returns: NULL, or an error, which the caller frees. */
static char *resolve(struct place *p, uint64_t deadline_ns)
{
	const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
	const struct config_url *u = p->url;
	int logged = 0;

	for (;;) {
		int rc = lookup_host(u->host, u->port, &hints, &p->addresses);
		if (rc == 0)
			break;
		p->addresses = NULL;
		bool over = util_mono_ns() + SECOND_NS > deadline_ns;
		if (rc != logged && !over)
			log_warn("failed to resolve URL Host; trying again",
				LOG_STR("url", u->text), LOG_STR("host", u->host),
				LOG_STR("retry-interval", "1s"),
				LOG_STR("error", lookup_error(rc)));
		logged = rc;
		if (over)
			return xasprintf("failed to resolve \"%s\" (lookup %s: %s)", u->text,
				u->host, lookup_error(rc));
		sleep(1);
	}
	if (logged)
		log_info("resolved URL Host", LOG_STR("url", u->text), LOG_STR("host", u->host));
	return NULL;
}

static char *resolve_all(struct places *p, uint64_t deadline_ns)
{
	char *error = NULL;

	for (size_t i = 0; !error && i < p->n; i++) {
		if (!needs_resolving(p->v[i].url))
			continue;
		sigset_t allowed = signals_allow_exit();
		error = resolve(&p->v[i], deadline_ns);
		signals_defer_exit(&allowed);
	}
	return error;
}

/* --- comparing ------------------------------------------------------------------------------ */

/* Returns the URLs of a whose text is not in b. Each URL of b cancels at most one of a. */
static struct places without_same_texts(const struct config_urls *a, const struct config_urls *b)
{
	struct places left = {.v = xcalloc(a->n + 1, sizeof *left.v)};
	size_t j = 0;

	for (size_t i = 0; i < a->n; i++) {
		while (j < b->n && strcmp(b->texts[j], a->texts[i]) < 0) /* both are sorted */
			j++;
		if (j < b->n && strcmp(b->texts[j], a->texts[i]) == 0)
			j++;
		else
			left.v[left.n++].url = &a->v[i];
	}
	return left;
}

/* getaddrinfo sets the unused bytes of an address to zero. */
static bool same_address(const struct addrinfo *a, const struct addrinfo *b)
{
	return a->ai_addrlen == b->ai_addrlen && memcmp(a->ai_addr, b->ai_addr, a->ai_addrlen) == 0;
}

/* A host may have several addresses. One common address is enough. */
static bool same_place(const struct place *a, const struct place *b)
{
	for (const struct addrinfo *x = a->addresses; x; x = x->ai_next)
		for (const struct addrinfo *y = b->addresses; y; y = y->ai_next)
			if (same_address(x, y))
				return true;
	return false;
}

/* Could the two URLs be equal after their hosts are resolved? */
static bool may_match(const struct place *a, const struct place *b)
{
	return a->url->scheme == b->url->scheme && needs_resolving(a->url) &&
	       needs_resolving(b->url) &&
	       strtoul(a->url->port, NULL, 10) == strtoul(b->url->port, NULL, 10);
}

/* Matches each URL of a with a different URL of b. Returns: NULL, or etcd's error for the first URL
 * without a match. */
static char *pair(struct places *a, struct places *b,
	bool (*match)(const struct place *, const struct place *))
{
	assert(a->n == b->n); /* so if a has an unmatched URL, b has one too */
	for (size_t i = 0; i < b->n; i++)
		b->v[i].taken = false;
	for (size_t i = 0; i < a->n; i++) {
		size_t j = 0, left = 0;
		while (j < b->n && (b->v[j].taken || !match(&a->v[i], &b->v[j])))
			j++;
		if (j < b->n) {
			b->v[j].taken = true;
			continue;
		}
		while (b->v[left].taken)
			left++;
		return xasprintf(
			"resolved urls: \"%s\" != \"%s\"", a->v[i].url->text, b->v[left].url->text);
	}
	return NULL;
}

static void free_places(struct places *p)
{
	for (size_t i = 0; i < p->n; i++)
		if (p->v[i].addresses)
			freeaddrinfo(p->v[i].addresses);
	free(p->v);
}

static bool is_same(const struct place *a, const struct place *b)
{
	return may_match(a, b) && same_place(a, b);
}

static void put_length(struct strbuf *text, const struct config_urls *urls)
{
	strbuf_puts(text, "len([");
	for (size_t i = 0; i < urls->n; i++)
		strbuf_printf(text, "%s\"%s\"", i ? " " : "", urls->texts[i]);
	strbuf_puts(text, "])");
}

char *urls_match(const struct config_urls *a, const struct config_urls *b, uint64_t deadline_ns)
{
	if (a->n != b->n) {
		struct strbuf text = {0};
		put_length(&text, a);
		strbuf_puts(&text, " != ");
		put_length(&text, b);
		return strbuf_take(&text);
	}
	struct places x = without_same_texts(a, b), y = without_same_texts(b, a);
	char *error = pair(&x, &y, may_match);
	if (!error)
		error = resolve_all(&x, deadline_ns);
	if (!error)
		error = resolve_all(&y, deadline_ns);
	if (!error)
		error = pair(&x, &y, is_same);
	free_places(&x);
	free_places(&y);
	return error;
}
