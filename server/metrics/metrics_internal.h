/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of metrics/. */
#ifndef SERVER_METRICS_METRICS_INTERNAL_H
#define SERVER_METRICS_METRICS_INTERNAL_H

#include "server/metrics/series.h"

enum { METRICS_BOUNDS_MAX = 24 };

struct metrics_observed {
	_Atomic uint64_t counts[METRICS_BOUNDS_MAX + 1]; /* by the smallest bound that holds it */
	_Atomic double sum;
};

extern struct metrics_observed metrics_histograms[METRICS_HISTOGRAMS];

/* n bounds: first, first * factor, and so on; or the listed bounds, if the list is not NULL. */
extern const struct metrics_bounds {
	double first, factor;
	unsigned n;
	const double *listed;
} metrics_bounds[METRICS_HISTOGRAMS];

/* metrics_bound is the i-th bound; before is the one before it. */
static inline double metrics_bound(const struct metrics_bounds *b, unsigned i, double before)
{
	return b->listed ? b->listed[i] : i ? before * b->factor : b->first;
}

/* metrics_add_double adds v. Returns: the sum. */
double metrics_add_double(_Atomic double *to, double v);
void metrics_observe_in(struct metrics_observed *to, const struct metrics_bounds *bounds, double v);

/* metrics_put_number appends v as Go's strconv does for Prometheus: the shortest text
 * that reads back the same, with an exponent from a million on. */
void metrics_put_number(struct strbuf *out, double v);

/* metrics_put_labeled appends a line; labels may be "". metrics_put is for a line without. */
void metrics_put_labeled(struct strbuf *out, const char *name, const char *labels, double v);
void metrics_put(struct strbuf *out, const char *name, double v);

/* metrics_put_histogram appends its lines, with these labels before the bounds; "": none. */
void metrics_put_histogram(struct strbuf *out, const char *name, const char *labels,
	const struct metrics_observed *from, const struct metrics_bounds *bounds);

/* metrics_put_family appends the lines of all series of a family. */
void metrics_put_family(struct strbuf *out, enum metrics_family f, const char *name);

/* metrics_put_grpc_times appends how long calls took, if they are timed. */
void metrics_put_grpc_times(struct strbuf *out);

/* The functions of the table: each appends the lines of a metric. */

#define METRICS_DECLARE(fn, ...)                                                                   \
	void metrics_fn_##fn(struct strbuf *out, const char *name, struct etcdserver *s);
METRICS_TABLE(METRICS_NOTHING, METRICS_NOTHING, METRICS_NOTHING, METRICS_NOTHING, METRICS_DECLARE,
	METRICS_NOTHING, METRICS_NOTHING)

#endif
