/* SPDX-License-Identifier: Apache-2.0 */
#include "server/mvcc/watch_group.h"

#include <assert.h>
#include <stdlib.h>

#include "server/mvcc/watch_internal.h"

struct watch_key {
	struct hash_entry entry;
	struct watcher_list watchers;
};

void watch_group_free(struct watch_group *g)
{
	hash_table_free(&g->keys);
}

void watch_group_add(struct watch_group *g, struct watcher *w)
{
	const struct watch_request *r = &w->req;
	struct watch_membership *in = &w->in[g->kind];

	if (r->end_len) {
		in->on_range = watch_ranges_get(&g->ranges, r->key, r->key_len, r->end, r->end_len);
		LIST_INSERT_HEAD(&in->on_range->watchers, w, in[g->kind].peer);
	} else {
		in->on_key = hash_table_get(&g->keys, r->key, r->key_len, sizeof *in->on_key);
		LIST_INSERT_HEAD(&in->on_key->watchers, w, in[g->kind].peer);
	}
}

void watch_group_remove(struct watch_group *g, struct watcher *w)
{
	struct watch_membership *in = &w->in[g->kind];

	assert(*in->peer.le_prev == w);
	LIST_REMOVE(w, in[g->kind].peer);
	if (!LIST_EMPTY(in->on_range ? &in->on_range->watchers : &in->on_key->watchers))
		return;
	if (in->on_range) {
		watch_ranges_remove(&g->ranges, in->on_range);
		return;
	}
	hash_table_remove(&g->keys, in->on_key);
	free(in->on_key);
	hash_table_shrink(&g->keys);
}

struct match {
	const struct watch_group *group;
	void (*fn)(void *arg, struct watcher *w);
	void *arg;
};

static void match_all(const struct match *m, const struct watcher_list *watchers)
{
	for (struct watcher *w = LIST_FIRST(watchers); w; w = LIST_NEXT(w, in[m->group->kind].peer))
		m->fn(m->arg, w);
}

static void match_range(void *arg, struct watch_range *r)
{
	match_all(arg, &r->watchers);
}

void watch_group_match(const struct watch_group *g, const void *key, size_t key_len,
	void (*fn)(void *arg, struct watcher *w), void *arg)
{
	const struct watch_key *k = hash_table_find(&g->keys, key, key_len);
	struct match m = {g, fn, arg};

	if (k)
		match_all(&m, &k->watchers);
	watch_ranges_stab(&g->ranges, key, key_len, match_range, &m);
}
