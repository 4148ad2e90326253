/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/hash_table.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/util.h"

enum { MIN_CHAINS = 64 };

static struct hash_entry **chain_of(const struct hash_table *t, uint32_t hash)
{
	return &t->chains[hash & (t->n_chains - 1)];
}

static void link_entry(struct hash_table *t, struct hash_entry *e)
{
	e->next = *chain_of(t, e->hash);
	*chain_of(t, e->hash) = e;
}

static void resize(struct hash_table *t, size_t n_chains)
{
	const struct hash_table old = *t;

	t->chains = xcalloc(n_chains, sizeof *t->chains);
	t->n_chains = n_chains;
	for (struct hash_entry *e = hash_table_next(&old, NULL), *next; e; e = next) {
		next = hash_table_next(&old, e);
		link_entry(t, e);
	}
	free(old.chains);
}

static struct hash_entry *find(
	const struct hash_table *t, uint32_t hash, const void *key, size_t len)
{
	struct hash_entry *e = *chain_of(t, hash);

	while (e && (e->hash != hash || e->key_len != len || memcmp(e->key, key, len) != 0))
		e = e->next;
	return e;
}

void *hash_table_find(const struct hash_table *t, const void *key, size_t len)
{
	return t->n ? find(t, (uint32_t)keyed_hash_bytes(&t->secret, key, len), key, len) : NULL;
}

void *hash_table_get(struct hash_table *t, const void *key, size_t len, size_t size)
{
	if (!t->n_chains) {
		keyed_hash_init(&t->secret);
		resize(t, MIN_CHAINS);
	}
	uint32_t hash = (uint32_t)keyed_hash_bytes(&t->secret, key, len);
	struct hash_entry *e = find(t, hash, key, len);
	if (e)
		return e;
	if (++t->n > t->n_chains)
		resize(t, 2 * t->n_chains);
	e = xcalloc(1, size + len);
	*e = (struct hash_entry){
		.key = memcpy((char *)e + size, key, len), .key_len = (uint32_t)len, .hash = hash};
	link_entry(t, e);
	return e;
}

void hash_table_remove(struct hash_table *t, const void *entry)
{
	const struct hash_entry *e = entry;
	struct hash_entry **p = chain_of(t, e->hash);

	assert(t->n > 0);
	for (; *p != e; p = &(*p)->next)
		assert(*p); /* an entry is in its chain */
	*p = e->next;
	t->n--;
}

void *hash_table_next(const struct hash_table *t, const void *entry)
{
	const struct hash_entry *e = entry;
	struct hash_entry *next = e ? e->next : NULL;

	for (size_t i = e ? (e->hash & (t->n_chains - 1)) + 1 : 0; !next && i < t->n_chains; i++)
		next = t->chains[i];
	return next;
}

void hash_table_shrink(struct hash_table *t)
{
	if (t->n < t->n_chains / 8 && t->n_chains > MIN_CHAINS)
		resize(t, t->n_chains / 2);
}

void hash_table_free(struct hash_table *t)
{
	assert(t->n == 0);
	free(t->chains);
	*t = (struct hash_table){0};
}
