/* SPDX-License-Identifier: Apache-2.0 */
/* metrics: numbers for dashboards, in the text format of Prometheus and under etcd's names. Any
 * thread may update one, at the cost of a relaxed atomic addition. metrics_table.h lists all
 * metrics, and series.h handles those with labels. */
#ifndef SERVER_METRICS_METRICS_H
#define SERVER_METRICS_METRICS_H

#include <assert.h>
#include <stdatomic.h>
#include <stdint.h>

#include "server/metrics/metrics_table.h"
#include "server/base/util.h"

struct etcdserver;

#define METRICS_NOTHING(...)
#define METRICS_ID(id, ...) METRICS_##id,

enum metrics_counter {
	METRICS_TABLE(METRICS_ID, METRICS_NOTHING, METRICS_NOTHING, METRICS_NOTHING,
		METRICS_NOTHING, METRICS_NOTHING, METRICS_NOTHING) METRICS_COUNTERS
};

enum metrics_gauge {
	METRICS_TABLE(METRICS_NOTHING, METRICS_ID, METRICS_NOTHING, METRICS_NOTHING,
		METRICS_NOTHING, METRICS_NOTHING, METRICS_NOTHING) METRICS_GAUGES
};

enum metrics_histogram {
	METRICS_TABLE(METRICS_NOTHING, METRICS_NOTHING, METRICS_NOTHING, METRICS_ID,
		METRICS_NOTHING, METRICS_NOTHING, METRICS_NOTHING) METRICS_HISTOGRAMS
};

extern _Atomic uint64_t metrics_counters[METRICS_COUNTERS];
extern _Atomic int64_t metrics_gauges[METRICS_GAUGES];

static inline void metrics_add(enum metrics_counter c, uint64_t n)
{
	atomic_fetch_add_explicit(&metrics_counters[c], n, memory_order_relaxed);
}

static inline void metrics_inc(enum metrics_counter c)
{
	metrics_add(c, 1);
}

static inline void metrics_gauge_set(enum metrics_gauge g, int64_t v)
{
	atomic_store_explicit(&metrics_gauges[g], v, memory_order_relaxed);
}

static inline void metrics_gauge_add(enum metrics_gauge g, int64_t v)
{
	int64_t was = atomic_fetch_add_explicit(&metrics_gauges[g], v, memory_order_relaxed);

	assert(was + v >= 0); /* a gauge is never negative */
	(void)was;
}

/* metrics_observe counts the value v, in the histogram's unit. */
void metrics_observe(enum metrics_histogram h, double v);

/* metrics_observe_since counts the seconds since start_ns, of util_mono_ns(). */
static inline void metrics_observe_since(enum metrics_histogram h, uint64_t start_ns)
{
	metrics_observe(h, (double)(util_mono_ns() - start_ns) / 1e9);
}

/* metrics_write appends the current values of all metrics, including those that it reads from s. */
void metrics_write(struct strbuf *out, struct etcdserver *s);

#endif
