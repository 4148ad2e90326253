/* SPDX-License-Identifier: Apache-2.0 */
#include "server/config/initial_cluster.h"

#include <stdlib.h>
#include <string.h>

#include "server/base/util.h"

struct initial_member *initial_cluster_find(const struct initial_cluster *c, const char *name)
{
	for (size_t i = 0; i < c->n; i++)
		if (strcmp(c->v[i].name, name) == 0)
			return &c->v[i];
	return NULL;
}

/* Adds one name=URL. */
static void add_pair(struct initial_cluster *c, const char *pair, size_t len)
{
	char *name = xmemdup(pair, len), *url = strchr(name, '=');

	if (url)
		*url++ = 0;
	struct initial_member *m = initial_cluster_find(c, name);
	if (!m) {
		c->v = xreallocarray(c->v, c->n + 1, sizeof *c->v);
		m = &c->v[c->n++];
		*m = (struct initial_member){
			.name = xstrdup(name), .list = url ? xstrdup(url) : NULL};
	} else {
		char *longer = xasprintf("%s,%s", m->list ? m->list : "", url ? url : "");
		free(m->list);
		m->list = longer;
	}
	free(name);
}

const char *initial_cluster_parse(struct initial_cluster *c, const char *text)
{
	const char *error = NULL;

	*c = (struct initial_cluster){0};
	while (*text) {
		size_t len = strcspn(text, ",");
		if (len)
			add_pair(c, text, len);
		text += len + (text[len] == ',');
	}
	for (size_t i = 0; !error && i < c->n; i++)
		error = config_urls_parse(&c->v[i].urls, c->v[i].list ? c->v[i].list : "");
	return error;
}

void initial_cluster_free(struct initial_cluster *c)
{
	for (size_t i = 0; i < c->n; i++) {
		free(c->v[i].name);
		free(c->v[i].list);
		config_urls_free(&c->v[i].urls);
	}
	free(c->v);
	*c = (struct initial_cluster){0};
}
