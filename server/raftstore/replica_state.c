/* SPDX-License-Identifier: Apache-2.0 */
#include <assert.h>
#include <stdlib.h>

#include "server/raftstore/store_internal.h"

/* The key is "range" and the id in big-endian, so the states are sorted by id. */
size_t replica_state_key(uint64_t id, uint8_t key[STATE_KEY])
{
	memcpy(key, "range", 5);
	for (int i = 0; i < 8; i++)
		key[5 + i] = (uint8_t)(id >> (56 - 8 * i));
	return STATE_KEY;
}

void replica_state_save(struct replica *r)
{
	Raftstore__RangeState st = RAFTSTORE__RANGE_STATE__INIT;
	Raftstore__Range range = RAFTSTORE__RANGE__INIT;
	uint8_t key[STATE_KEY];

	assert(r->range.id == r->group.id);
	range.id = r->range.id;
	range.version = r->range.version;
	range.start = r->range.start;
	range.end = r->range.end;
	range.n_members = r->store->o->n_members;
	range.members = (uint64_t *)(uintptr_t)r->store->o->members;
	st.range = &range;
	st.applied = r->applied;
	st.applied_term = r->applied_term;
	st.revision = r->revision;
	st.size = r->size;
	backend_put_message(
		r->store->b, BACKEND_META, key, replica_state_key(r->group.id, key), &st.base);
	r->changed = false;
}

static void set_range(struct replica *r, const struct range *range)
{
	struct range_map *map = &r->store->map;

	range_map_remove(map, &r->range);
	free(r->range.start.data);
	free(r->range.end.data);
	r->range = (struct range){range->id, range->version, range_key_copy(range->start),
		range_key_copy(range->end)};
	r->strange = false;
	range_map_add(map, &r->range);
	r->store->counts.ranges = map->n;
}

void replica_state_set(struct replica *r, const Raftstore__RangeState *st)
{
	const Raftstore__Range *range = st->range;

	assert(range && range->id == r->group.id);
	set_range(r, &(struct range){range->id, range->version, range->start, range->end});
	r->applied = st->applied;
	r->applied_term = st->applied_term;
	r->revision = st->revision;
	r->size = st->size;
}

struct replica *replica_state_begin(
	struct store *s, const struct range *range, int64_t revision, uint64_t size)
{
	struct replica *r = replica_get(s, range->id);

	/* Until now, its keys belonged to another range, or to none. */
	assert(!r->range.id && !r->arrives);
	set_range(r, range);
	r->applied = FIRST_INDEX;
	r->applied_term = FIRST_TERM;
	r->revision = revision;
	r->size = size;
	replica_state_save(r);
	replica_log_restart(r, FIRST_INDEX, FIRST_TERM);
	return r;
}
