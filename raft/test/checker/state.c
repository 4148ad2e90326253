/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/test/checker/state.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

struct setup setup;
struct state state;

void state_clear(void)
{
	memset(&state, 0, offsetof(struct state, heap));
}

void state_copy(struct state *to, const struct state *from)
{
	memcpy(to, from, offsetof(struct state, heap) + from->heap_used);
}

void state_exceeds(const char *limit)
{
	fprintf(stderr, "raft_checker: cannot check a run that exceeds %s\n", limit);
	exit(2);
}

const struct raft_entry *entry_of(unsigned id, raft_index index)
{
	const struct unstable *unstable = &raft_of(id)->raft_log.unstable;
	const struct raft_entry *saved = state.node[id].disk.cached->ents.v;

	if (index >= unstable->offset)
		return &unstable->entries.v[index - unstable->offset];
	assert(index > saved->index);
	return &saved[index - saved->index];
}

struct members members_in_force(unsigned id)
{
	const struct tracker_config *config = &raft_of(id)->trk.config;

	return (struct members){
		.voters = members_set_of(&config->voters.v[0]),
		.outgoing = members_set_of(&config->voters.v[1]),
		.learners = members_set_of(&config->learners),
		.learners_next = members_set_of(&config->learners_next),
		.auto_leave = config->auto_leave,
	};
}

/* ---- In place of libc ------------------------------------------------------ */

struct block {
	size_t units;
	struct block *next_free;
	_Alignas(16) char data[];
};

static struct block *block_of(void *data)
{
	return (struct block *)data - 1;
}

void *__wrap_malloc(size_t size)
{
	size_t units = (sizeof(struct block) + size + HEAP_UNIT_BYTES - 1) / HEAP_UNIT_BYTES;
	struct block *block = units < HEAP_CLASSES ? state.free_list[units] : NULL;

	if (block) {
		state.free_list[units] = block->next_free;
		return block->data;
	}
	block = (struct block *)(state.heap + state.heap_used);
	state.heap_used += units * HEAP_UNIT_BYTES;
	if (state.heap_used > HEAP_BYTES)
		state_exceeds("HEAP_BYTES");
	block->units = units;
	return block->data;
}

void __wrap_free(void *data)
{
	if (!data)
		return;
	struct block *block = block_of(data);
	if (block->units >= HEAP_CLASSES) /* large blocks are too rare to be used again */
		return;
	block->next_free = state.free_list[block->units];
	state.free_list[block->units] = block;
}

void *__wrap_calloc(size_t n, size_t size)
{
	return memset(__wrap_malloc(n * size), 0, n * size);
}

void *__wrap_realloc(void *data, size_t size)
{
	if (!data)
		return __wrap_malloc(size);
	size_t old_size = block_of(data)->units * HEAP_UNIT_BYTES - sizeof(struct block);
	if (size <= old_size)
		return data;
	void *larger = memcpy(__wrap_malloc(size), data, old_size);
	__wrap_free(data);
	return larger;
}

/* The tags of reads must differ from start to start, and a run must repeat. */
int __wrap_getentropy(void *buffer, size_t len)
{
	assert(len == sizeof(state.entropy));
	state.entropy++;
	memcpy(buffer, &state.entropy, len);
	return 0;
}
