/* SPDX-License-Identifier: Apache-2.0 */
/* What is counted, apart from the text that tells of it: who counts need not have
 * all of the server with him. */
#include "server/metrics/metrics_internal.h"

#include <assert.h>

_Atomic uint64_t metrics_counters[METRICS_COUNTERS];
_Atomic int64_t metrics_gauges[METRICS_GAUGES];
struct metrics_observed metrics_histograms[METRICS_HISTOGRAMS];

const struct metrics_bounds metrics_bounds[METRICS_HISTOGRAMS] = {
#define BOUNDS(id, name, help, first, factor, n) {first, factor, n, NULL},
	METRICS_TABLE(METRICS_NOTHING, METRICS_NOTHING, METRICS_NOTHING, BOUNDS, METRICS_NOTHING,
		METRICS_NOTHING, METRICS_NOTHING)
#undef BOUNDS
};

#define FITS(id, name, help, first, factor, n)                                                     \
	_Static_assert((n) <= METRICS_BOUNDS_MAX, name " has more bounds than there is room for");
METRICS_TABLE(METRICS_NOTHING, METRICS_NOTHING, METRICS_NOTHING, FITS, METRICS_NOTHING,
	METRICS_NOTHING, FITS)
#undef FITS

double metrics_add_double(_Atomic double *to, double v)
{
	double sum = atomic_load_explicit(to, memory_order_relaxed);

	while (!atomic_compare_exchange_weak_explicit(
		to, &sum, sum + v, memory_order_relaxed, memory_order_relaxed))
		;
	return sum + v;
}

void metrics_observe_in(struct metrics_observed *to, const struct metrics_bounds *bounds, double v)
{
	double bound = 0;
	unsigned i = 0;

	assert(bounds->n > 0); /* it is a histogram */
	while (i < bounds->n && v > (bound = metrics_bound(bounds, i, bound)))
		i++;
	atomic_fetch_add_explicit(&to->counts[i], 1, memory_order_relaxed);
	metrics_add_double(&to->sum, v);
}

void metrics_observe(enum metrics_histogram h, double v)
{
	metrics_observe_in(&metrics_histograms[h], &metrics_bounds[h], v);
}
