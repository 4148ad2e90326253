/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/range.h"

#include <assert.h>
#include <string.h>

/* Returns: the number of ranges that begin at this key or before it. */
static size_t count_to(const struct range_map *m, range_key key)
{
	size_t low = 0, high = m->n;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (range_key_compare(m->v[middle]->start, key) <= 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

struct range *range_map_find(const struct range_map *m, range_key key)
{
	size_t i = count_to(m, key);

	return i && range_before_end(key, m->v[i - 1]->end) ? m->v[i - 1] : NULL;
}

struct range *range_map_overlapping(
	const struct range_map *m, const struct range *r, const struct range *except)
{
	size_t i = count_to(m, r->start);

	for (i -= i > 0; i < m->n && range_before_end(m->v[i]->start, r->end); i++)
		if (m->v[i] != except && range_overlaps(m->v[i], r))
			return m->v[i];
	return NULL;
}

bool range_map_has_gap(const struct range_map *m)
{
	range_key end = {0}; /* of the previous range */

	for (size_t i = 0; i < m->n; i++) {
		if (range_key_compare(m->v[i]->start, end) != 0)
			return true;
		end = m->v[i]->end;
	}
	return !m->n || end.len;
}

void range_map_add(struct range_map *m, struct range *r)
{
	size_t i = count_to(m, r->start);

	assert(!range_map_overlapping(m, r, NULL)); /* a key has one range */
	m->v = xgrow(m->v, m->n, &m->cap, sizeof(*m->v));
	memmove(m->v + i + 1, m->v + i, (m->n - i) * sizeof *m->v);
	m->v[i] = r;
	m->n++;
}

void range_map_remove(struct range_map *m, const struct range *r)
{
	size_t i = count_to(m, r->start);

	if (!i || m->v[i - 1] != r)
		return;
	m->n--;
	memmove(m->v + i - 1, m->v + i, (m->n - i + 1) * sizeof *m->v);
}
