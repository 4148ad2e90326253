/* SPDX-License-Identifier: Apache-2.0 */
#include "server/mvcc/revision_sorter.h"

#include <assert.h>
#include <stdlib.h>

#include "raft/raftpb/pb_wire.h"
#include "server/base/util.h"

enum {
	/* Revisions per run. A longer run has smaller deltas. Sorting this many takes less than
	 * half a millisecond. */
	RUN = 4096,
	/* Flags in the low bits of each delta. */
	TOMBSTONE = 1,
	WITH_SUB = 2,
	FLAG_BITS = 2,
};

struct revision_run {
	unsigned char *data;
	struct pb_reader left; /* the encoded revisions after `first` */
	struct revision first;
	bool tombstone;
};

/* --- runs ----------------------------------------------------------------------- */

/* In `fresh`, the lowest bit of sub is the tombstone flag. */
static int compare(const void *a, const void *b)
{
	return revision_cmp(*(const struct revision *)a, *(const struct revision *)b);
}

static unsigned char *put(unsigned char *p, struct revision rev, int64_t before)
{
	uint64_t distance = (uint64_t)(rev.main - before), sub = (uint64_t)rev.sub >> 1;

	p = pb_put_varint(
		p, distance << FLAG_BITS | (sub ? WITH_SUB : 0) | ((uint64_t)rev.sub & TOMBSTONE));
	return sub ? pb_put_varint(p, sub) : p;
}

/* Moves on to the next revision of a run. Returns: false at its end. */
static bool run_next(struct revision_run *run)
{
	uint64_t head, sub = 0;

	if (!pb_read_varint(&run->left, &head))
		return false;
	if (head & WITH_SUB)
		pb_read_varint(&run->left, &sub);
	run->first.main += (int64_t)(head >> FLAG_BITS);
	run->first.sub = (int64_t)sub;
	run->tombstone = head & TOMBSTONE;
	return true;
}

/* Sorts and delta-encodes `fresh` into a new run. */
static void end_run(struct revision_sorter *s)
{
	unsigned char *packed, *end;
	int64_t before = 0;
	size_t len;

	if (s->n_fresh == 0)
		return;
	qsort(s->fresh, s->n_fresh, sizeof(s->fresh[0]), compare);
	packed = end = xmalloc(RUN * 2 * PB_MAX_VARINT);
	for (size_t i = 0; i < s->n_fresh; i++) {
		end = put(end, s->fresh[i], before);
		before = s->fresh[i].main;
	}
	s->n_fresh = 0;
	s->runs = xgrow(s->runs, s->n_runs, &s->cap_runs, sizeof *s->runs);
	struct revision_run *run = &s->runs[s->n_runs++];
	len = (size_t)(end - packed);
	*run = (struct revision_run){.data = xrealloc(packed, len)};
	run->left = pb_read_from(run->data, len);
	s->bytes += len + sizeof(*run);
	run_next(run);
}

void revision_sorter_add(struct revision_sorter *s, struct revision rev, bool tombstone)
{
	assert(!s->taking && rev.main >= 0);
	if (!s->fresh)
		s->fresh = xmalloc(RUN * sizeof(s->fresh[0]));
	rev.sub = rev.sub << 1 | tombstone;
	s->fresh[s->n_fresh++] = rev;
	if (s->n_fresh == RUN)
		end_run(s);
}

/* --- merging the runs ------------------------------------------------------------ */

/* Sifts the run at i down the min-heap. Its subtrees must be heaps already. */
static void sift(struct revision_sorter *s, size_t i)
{
	struct revision_run run = s->runs[i];

	for (size_t child; (child = 2 * i + 1) < s->n_runs; i = child) {
		if (child + 1 < s->n_runs &&
			revision_cmp(s->runs[child + 1].first, s->runs[child].first) < 0)
			child++;
		if (revision_cmp(run.first, s->runs[child].first) <= 0)
			break;
		s->runs[i] = s->runs[child];
	}
	s->runs[i] = run;
}

bool revision_sorter_take(struct revision_sorter *s, struct revision *rev, bool *tombstone)
{
	if (!s->taking) {
		end_run(s);
		for (size_t i = s->n_runs / 2; i-- > 0;)
			sift(s, i);
		s->taking = true;
	}
	if (s->n_runs == 0) {
		revision_sorter_free(s);
		return false;
	}
	struct revision_run *run = &s->runs[0];
	*rev = run->first;
	*tombstone = run->tombstone;
	if (!run_next(run)) {
		free(run->data);
		*run = s->runs[--s->n_runs];
	}
	if (s->n_runs)
		sift(s, 0);
	return true;
}

void revision_sorter_free(struct revision_sorter *s)
{
	for (size_t i = 0; i < s->n_runs; i++)
		free(s->runs[i].data);
	free(s->runs);
	free(s->fresh);
	*s = (struct revision_sorter){0};
}
