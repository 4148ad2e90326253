/* SPDX-License-Identifier: Apache-2.0 */
/* etcd sorts with Go's sort.Sort, which is not stable: the order of equal pairs depends on the
 * exact sequence of comparisons and swaps. So this file takes the same steps as the
 * pattern-defeating quicksort (pdqsort) of Go 1.25, which builds etcd's releases of 2026. Up to Go
 * 1.23, shuffle() swapped different elements. */
#include "server/etcdserver/apply/kv_sort.h"

#include <assert.h>

#include "server/base/bytes.h"

enum {
	INSERTION_MAX = 12, /* up to this length, use insertion sort */
	NINTHER_MIN = 50,   /* from this length on, the pivot is Tukey's ninther */
	NINTHER_WRONG = 12, /* swaps that show nine descending samples */
	REPAIRS = 5,        /* inversions that repair() fixes at most */
	REPAIR_MIN = 50,
};

struct sorter {
	struct mvcc_kv *kv;
	Etcdserverpb__RangeRequest__SortTarget target;
	bool descending;
};

static int compare(const struct sorter *s, const struct mvcc_kv *a, const struct mvcc_kv *b)
{
	switch (s->target) {
	case ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__VERSION:
		return int64_compare(a->version, b->version);
	case ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__CREATE:
		return int64_compare(a->create_revision, b->create_revision);
	case ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__MOD:
		return int64_compare(a->mod_revision, b->mod_revision);
	case ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__VALUE:
		return bytes_compare(a->value, a->value_len, b->value, b->value_len);
	default:
		return bytes_compare(a->key, a->key_len, b->key, b->key_len);
	}
}

static bool less(const struct sorter *s, size_t i, size_t j)
{
	int c = compare(s, &s->kv[i], &s->kv[j]);

	return s->descending ? c > 0 : c < 0;
}

static void swap(struct sorter *s, size_t i, size_t j)
{
	struct mvcc_kv kv = s->kv[i];

	s->kv[i] = s->kv[j];
	s->kv[j] = kv;
}

/* --- the simple sorts ------------------------------------------------------------ */

/* Moves the pair at i down to where it belongs, no further than to stop. */
static void sink(struct sorter *s, size_t i, size_t stop)
{
	for (; i > stop && less(s, i, i - 1); i--)
		swap(s, i, i - 1);
}

static void insertion_sort(struct sorter *s, size_t lo, size_t hi)
{
	for (size_t i = lo + 1; i < hi; i++)
		sink(s, i, lo);
}

static void sift_down(struct sorter *s, size_t lo, size_t root, size_t n)
{
	for (size_t child; (child = 2 * root + 1) < n; root = child) {
		if (child + 1 < n && less(s, lo + child, lo + child + 1))
			child++;
		if (!less(s, lo + root, lo + child))
			return;
		swap(s, lo + root, lo + child);
	}
}

static void heap_sort(struct sorter *s, size_t lo, size_t hi)
{
	size_t n = hi - lo;

	for (size_t i = (n - 1) / 2 + 1; i-- > 0;)
		sift_down(s, lo, i, n);
	for (size_t i = n; i-- > 0;) {
		swap(s, lo, lo + i);
		sift_down(s, lo, 0, i);
	}
}

/* Partial insertion sort: fixes a few adjacent inversions. Returns: false if there are more. */
static bool repair(struct sorter *s, size_t lo, size_t hi)
{
	size_t i = lo + 1;

	for (int n = 0; n < REPAIRS; n++) {
		while (i < hi && !less(s, i, i - 1))
			i++;
		if (i == hi)
			return true;
		if (hi - lo < REPAIR_MIN)
			return false;
		swap(s, i, i - 1);
		if (i - lo >= 2)
			sink(s, i - 1, 0);
		for (size_t j = i + 1; j < hi && less(s, j, j - 1); j++)
			swap(s, j, j - 1);
	}
	return false;
}

/* --- the pivot ------------------------------------------------------------------- */

/* Orders two indexes so that *a has the lesser pair. Returns: 1 if they were swapped. */
static int order(const struct sorter *s, size_t *a, size_t *b)
{
	size_t was = *a;

	if (!less(s, *b, *a))
		return 0;
	*a = *b;
	*b = was;
	return 1;
}

/* Returns the median of a, b and c, and adds the swaps to *wrong. */
static size_t median(const struct sorter *s, size_t a, size_t b, size_t c, int *wrong)
{
	*wrong += order(s, &a, &b);
	*wrong += order(s, &b, &c);
	*wrong += order(s, &a, &b);
	return b;
}

enum pattern { NO_PATTERN, ASCENDING, DESCENDING };

static size_t choose_pivot(const struct sorter *s, size_t lo, size_t hi, enum pattern *pattern)
{
	size_t n = hi - lo, at[3];
	int wrong = 0;

	assert(n > INSERTION_MAX); /* so all samples are in the range */
	for (size_t i = 0; i < 3; i++)
		at[i] = lo + n / 4 * (i + 1);
	if (n >= NINTHER_MIN)
		for (size_t i = 0; i < 3; i++)
			at[i] = median(s, at[i] - 1, at[i], at[i] + 1, &wrong);
	size_t pivot = median(s, at[0], at[1], at[2], &wrong);
	*pattern = wrong == 0 ? ASCENDING : wrong == NINTHER_WRONG ? DESCENDING : NO_PATTERN;
	return pivot;
}

static void reverse(struct sorter *s, size_t lo, size_t hi)
{
	for (; lo + 1 < hi; lo++, hi--)
		swap(s, lo, hi - 1);
}

/* Breaks patterns: swaps three pairs in the middle with pseudo-random ones. */
static void shuffle(struct sorter *s, size_t lo, size_t hi)
{
	size_t n = hi - lo, middle = lo + n / 4 * 2, mask = 1;
	uint64_t x = n;

	while (mask <= n)
		mask *= 2;
	mask--;
	for (size_t i = 0; i < 3; i++) {
		x ^= x << 13;
		x ^= x >> 7;
		x ^= x << 17;
		size_t other = x & mask;
		assert(other < 2 * n);
		swap(s, middle - 1 + i, lo + (other < n ? other : other - n));
	}
}

/* --- partitions ------------------------------------------------------------------ */

/* Partitions around the pivot, with the lesser pairs before it. Returns: the pivot's new index;
 * *was_partitioned if no other pair moved. */
static size_t partition(struct sorter *s, size_t lo, size_t hi, size_t pivot, bool *was_partitioned)
{
	size_t i = lo + 1, j = hi - 1;

	assert(lo <= pivot && pivot < hi);
	swap(s, lo, pivot);
	for (*was_partitioned = true;; *was_partitioned = false) {
		while (i <= j && less(s, i, lo))
			i++;
		while (i <= j && !less(s, j, lo))
			j--;
		if (i > j)
			break;
		swap(s, i++, j--);
	}
	swap(s, j, lo);
	return j;
}

/* Partitions a range in which no pair is less than the pivot, with the equal pairs first. Returns:
 * the index of the first greater pair. */
static size_t partition_equal(struct sorter *s, size_t lo, size_t hi, size_t pivot)
{
	size_t i = lo + 1, j = hi - 1;

	assert(lo <= pivot && pivot < hi);
	swap(s, lo, pivot);
	for (;;) {
		while (i <= j && !less(s, lo, i))
			i++;
		while (i <= j && less(s, lo, j))
			j--;
		if (i > j)
			return i;
		swap(s, i++, j--);
	}
}

/* --- pdqsort --------------------------------------------------------------------------------- */

/* After `bad` unbalanced partitions, it falls back to heap sort. */
static void sort(struct sorter *s, size_t lo, size_t hi, int bad)
{
	bool balanced = true, partitioned = true;

	while (hi - lo > INSERTION_MAX) {
		size_t n = hi - lo;
		enum pattern pattern;

		if (bad == 0) {
			heap_sort(s, lo, hi);
			return;
		}
		if (!balanced) {
			shuffle(s, lo, hi);
			bad--;
		}
		size_t pivot = choose_pivot(s, lo, hi, &pattern);
		if (pattern == DESCENDING) {
			reverse(s, lo, hi);
			pivot = hi - 1 - (pivot - lo);
			pattern = ASCENDING;
		}
		if (balanced && partitioned && pattern == ASCENDING && repair(s, lo, hi))
			return;
		/* The pairs before lo are never greater. */
		if (lo > 0 && !less(s, lo - 1, pivot)) {
			lo = partition_equal(s, lo, hi, pivot);
			continue;
		}
		size_t mid = partition(s, lo, hi, pivot, &partitioned);
		size_t left = mid - lo, right = hi - mid;
		balanced = (left < right ? left : right) >= n / 8;
		/* Recurse into the smaller part, which bounds the depth. */
		if (left < right) {
			sort(s, lo, mid, bad);
			lo = mid + 1;
		} else {
			sort(s, mid + 1, hi, bad);
			hi = mid;
		}
	}
	insertion_sort(s, lo, hi);
}

void kv_sort(struct mvcc_kv *kvs, size_t n, Etcdserverpb__RangeRequest__SortTarget target,
	bool descending)
{
	struct sorter s = {kvs, target, descending};
	int bits = 0;

	for (size_t left = n; left; left >>= 1)
		bits++;
	sort(&s, 0, n, bits);
}
