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

void replica_state_put(struct backend *b, struct replica *r)
{
	Raftstore__RangeState st = RAFTSTORE__RANGE_STATE__INIT;
	Raftstore__Range range = RAFTSTORE__RANGE__INIT;
	uint8_t key[STATE_KEY];

	assert(r->members.n <= VOTERS_MAX);
	range.id = r->range.id;
	range.version = r->range.version;
	range.start = r->range.start;
	range.end = r->range.end;
	range.n_members = r->members.n;
	range.members = r->members.voters;
	range.learner = r->members.learner;
	st.range = &range;
	st.applied = r->applied;
	st.applied_term = r->applied_term;
	st.revision = r->revision;
	st.size = r->size;
	st.size_is_exact = true;
	st.split_index = r->split_index;
	st.split_term = r->split_term;
	backend_put_message(b, BACKEND_META, key, replica_state_key(range.id, key), &st.base);
}

void replica_state_save(struct replica *r)
{
	assert(r->range.id == r->group.id);
	replica_state_put(r->store->b, r);
	r->changed = false;
}

static void set_range(struct replica *r, const struct range *range)
{
	struct range_map *map = &r->store->map;

	assert(range->id == r->group.id);
	range_map_remove(map, &r->range);
	free(r->range.start.data);
	free(r->range.end.data);
	r->range = (struct range){range->id, range->version, range_key_copy(range->start),
		range_key_copy(range->end)};
	r->start_deferred = false;
	range_map_add(map, &r->range);
	r->store->counts.ranges = map->n;
}

bool replica_state_is_valid(const Raftstore__RangeState *st)
{
	return st && st->range && st->range->id && st->range->n_members > 0 &&
	       st->range->n_members <= VOTERS_MAX;
}

void replica_state_set(struct replica *r, const Raftstore__RangeState *st)
{
	const Raftstore__Range *range = st->range;

	assert(replica_state_is_valid(st) && range->id == r->group.id);
	set_range(r, &(struct range){range->id, range->version, range->start, range->end});
	r->members = members_of_range(range);
	r->applied = st->applied;
	r->applied_term = st->applied_term;
	r->revision = st->revision;
	r->size = st->size;
	r->split_index = st->split_index;
	r->split_term = st->split_term;
}

struct replica *replica_state_begin(struct store *s, const struct range *range,
	const struct members *members, int64_t revision, uint64_t size)
{
	struct replica *r = replica_get(s, range->id);

	/* The range is new, so its replica is uninitialized. */
	assert(!r->range.id && !r->resume_at);
	set_range(r, range);
	r->members = *members;
	r->applied = FIRST_INDEX;
	r->applied_term = FIRST_TERM;
	r->revision = revision;
	r->size = size;
	replica_state_save(r);
	replica_log_restart(r, FIRST_INDEX, FIRST_TERM);
	return r;
}
