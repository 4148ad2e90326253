/* SPDX-License-Identifier: Apache-2.0 */
#include "server/metrics/metrics.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/metrics/metrics_internal.h"

/* --- the text ---------------------------------------------------------------------------- */

void metrics_put_number(struct strbuf *out, double v)
{
	char text[40];
	int digits = 0;

	do
		snprintf(text, sizeof text, "%.*e", digits, v);
	while (strtod(text, NULL) != v && ++digits < 17);
	const char *e = strchr(text, 'e');
	int exponent = e ? atoi(e + 1) : 0;
	if (exponent >= -4 && exponent < 6)
		strbuf_printf(out, "%.*f", digits > exponent ? digits - exponent : 0, v);
	else
		strbuf_puts(out, text);
}

void metrics_put_labeled(struct strbuf *out, const char *name, const char *labels, double v)
{
	strbuf_printf(out, *labels ? "%s{%s} " : "%s%s ", name, labels);
	metrics_put_number(out, v);
	strbuf_putc(out, '\n');
}

void metrics_put(struct strbuf *out, const char *name, double v)
{
	metrics_put_labeled(out, name, "", v);
}

void metrics_put_histogram(struct strbuf *out, const char *name, const char *labels,
	const struct metrics_observed *from, const struct metrics_bounds *bounds)
{
	double bound = 0;
	uint64_t count = 0;

	for (unsigned i = 0; i <= bounds->n; i++) {
		count += atomic_load_explicit(&from->counts[i], memory_order_relaxed);
		strbuf_printf(out, "%s_bucket{%s%sle=\"", name, labels, *labels ? "," : "");
		if (i < bounds->n)
			metrics_put_number(out, bound = metrics_bound(bounds, i, bound));
		else
			strbuf_puts(out, "+Inf");
		metrics_put(out, "\"}", (double)count);
	}
	strbuf_puts(out, name);
	metrics_put_labeled(
		out, "_sum", labels, atomic_load_explicit(&from->sum, memory_order_relaxed));
	strbuf_puts(out, name);
	metrics_put_labeled(out, "_count", labels, (double)count);
}

/* A metric, if it has a line to show: those with labels may have none yet. */
struct entry {
	struct strbuf *out;
	size_t begin, end; /* of its head */
};

static struct entry begin(struct strbuf *out, const char *name, const char *type, const char *help)
{
	size_t start = out->len;

	strbuf_printf(out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
	return (struct entry){out, start, out->len};
}

static void end(struct entry e)
{
	if (e.out->len == e.end)
		e.out->len = e.begin;
}

static double counter(enum metrics_counter c)
{
	return (double)atomic_load_explicit(&metrics_counters[c], memory_order_relaxed);
}

static double gauge(enum metrics_gauge g)
{
	return (double)atomic_load_explicit(&metrics_gauges[g], memory_order_relaxed);
}

void metrics_write(struct strbuf *out, struct etcdserver *s)
{
	struct entry e;

#define ENTRY(name, type, help, put)                                                               \
	e = begin(out, name, type, help);                                                          \
	put;                                                                                       \
	end(e);
#define COUNTER(id, name, help)                                                                    \
	ENTRY(name, "counter", help, metrics_put(out, name, counter(METRICS_##id)))
#define GAUGE(id, name, type, help)                                                                \
	ENTRY(name, type, help, metrics_put(out, name, gauge(METRICS_##id)))
#define HISTOGRAM(id, name, help, ...)                                                             \
	ENTRY(name, "histogram", help,                                                             \
		metrics_put_histogram(out, name, "", &metrics_histograms[METRICS_##id],            \
			&metrics_bounds[METRICS_##id]))
#define FUNCTION(fn, name, type, help) ENTRY(name, type, help, metrics_fn_##fn(out, name, s))
#define SERIES(id, name, type, help)                                                               \
	ENTRY(name, type, help, metrics_put_family(out, METRICS_##id, name))
#define TIMES(id, name, help, ...)                                                                 \
	ENTRY(name, "histogram", help, metrics_put_family(out, METRICS_##id, name))
	METRICS_TABLE(COUNTER, GAUGE, COUNTER, HISTOGRAM, FUNCTION, SERIES, TIMES)
	metrics_put_grpc_times(out);
}
