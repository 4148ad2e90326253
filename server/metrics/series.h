/* SPDX-License-Identifier: Apache-2.0 */
/* series: metrics with labels, for example one value per member. As in etcd, a series is created at
 * its first use and never removed. */
#ifndef SERVER_METRICS_SERIES_H
#define SERVER_METRICS_SERIES_H

#include "server/metrics/metrics.h"

/* The metrics with labels: rows L and T of metrics_table.h. */
enum metrics_family {
	METRICS_TABLE(METRICS_NOTHING, METRICS_NOTHING, METRICS_NOTHING, METRICS_NOTHING,
		METRICS_NOTHING, METRICS_ID, METRICS_ID) METRICS_FAMILIES
};

struct metrics_series;

/* metrics_series finds or creates the series of a family with these labels. `labels` is a printf
 * format for the text between the braces: To="8e9e05c52164694d". If you count often, keep the
 * result. Any thread.
 * Requires: clients can't cause an unlimited number of different labels. */
struct metrics_series *metrics_series(enum metrics_family f, const char *labels, ...)
	__attribute__((format(printf, 2, 3)));

/* metrics_series_add, metrics_series_set: for counters and gauges. Any thread. */
void metrics_series_add(struct metrics_series *s, double n);
void metrics_series_set(struct metrics_series *s, double v);

/* metrics_series_observe counts a value in a histogram, in seconds. Any thread. */
void metrics_series_observe(struct metrics_series *s, double v);

#endif
