/* SPDX-License-Identifier: Apache-2.0 */
#include "server/metrics/series.h"

#include <assert.h>
#include <pthread.h>
#include <stdarg.h>
#include <string.h>

#include "server/metrics/metrics_internal.h"

struct metrics_series {
	struct metrics_series *next;
	char *labels;
	_Atomic double value;
	struct metrics_observed observed; /* of a histogram */
	const struct metrics_bounds *bounds;
};

static const struct metrics_bounds bounds[METRICS_FAMILIES] = {
#define PLAIN(id, ...) [METRICS_##id] = {0},
#define BOUNDS(id, name, help, first, factor, n) [METRICS_##id] = {first, factor, n, NULL},
	METRICS_TABLE(METRICS_NOTHING, METRICS_NOTHING, METRICS_NOTHING, METRICS_NOTHING,
		METRICS_NOTHING, PLAIN, BOUNDS)
#undef PLAIN
#undef BOUNDS
};

/* Each list is sorted by labels. Series are never removed. */
static struct metrics_series *families[METRICS_FAMILIES];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

struct metrics_series *metrics_series(enum metrics_family f, const char *format, ...)
{
	struct metrics_series **at = &families[f], *s;
	struct strbuf labels = {0};
	va_list args;

	va_start(args, format);
	strbuf_vprintf(&labels, format, args);
	va_end(args);
	pthread_mutex_lock(&lock);
	while (*at && strcmp((*at)->labels, labels.data) < 0)
		at = &(*at)->next;
	s = *at;
	if (!s || strcmp(s->labels, labels.data) != 0) {
		s = xcalloc(1, sizeof *s);
		s->labels = xstrdup(labels.data);
		s->bounds = &bounds[f];
		s->next = *at;
		*at = s;
	}
	pthread_mutex_unlock(&lock);
	strbuf_free(&labels);
	return s;
}

void metrics_series_add(struct metrics_series *s, double n)
{
	assert(!s->bounds->n); /* histograms use metrics_series_observe */
	double sum = metrics_add_double(&s->value, n);
	assert(sum >= 0); /* a gauge is decremented only after an increment */
	(void)sum;
}

void metrics_series_set(struct metrics_series *s, double v)
{
	atomic_store_explicit(&s->value, v, memory_order_relaxed);
}

void metrics_series_observe(struct metrics_series *s, double v)
{
	metrics_observe_in(&s->observed, s->bounds, v);
}

void metrics_put_family(struct strbuf *out, enum metrics_family f, const char *name)
{
	pthread_mutex_lock(&lock);
	for (const struct metrics_series *s = families[f]; s; s = s->next)
		if (s->bounds->n)
			metrics_put_histogram(out, name, s->labels, &s->observed, s->bounds);
		else
			metrics_put_labeled(out, name, s->labels, s->value);
	pthread_mutex_unlock(&lock);
}
