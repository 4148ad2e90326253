/* SPDX-License-Identifier: Apache-2.0 */
/* A load of many clients that put at the same time, and its results. */
#ifndef CLIENT_BENCHMARK_H
#define CLIENT_BENCHMARK_H

#include "client/command.h"

/* One kind of error. */
struct benchmark_error {
	const char *text;
	size_t n;
	struct benchmark_error *next;
};

struct benchmark_stats {
	struct pool *pool; /* holds the errors */
	double sum;        /* of the latencies of successful requests, in seconds */
	double squares;
	double slowest;
	size_t succeeded;
	struct benchmark_error *errors; /* the newest kind first; NULL: none */
};

struct benchmark_config {
	const char *prefix; /* of the keys */
	size_t key_size;    /* bytes after the prefix */
	size_t value_size;
	size_t clients;
	int64_t rate;    /* puts per second; 0: no limit */
	int64_t seconds; /* how long; 0: until count */
	int64_t count;   /* how many; 0: until the time is over */
};

struct benchmark_result {
	double rate; /* successful puts per second */
	struct benchmark_stats stats;
};

/* benchmark_run runs the clients, each in a thread with its own connection. If ctl->out is a
 * terminal, it shows their progress there. It stops early if interrupt_noted().
 * Requires: session_open().
 * Returns:  CTL_OK and *result; or the exit code, after printing the error. */
int benchmark_run(
	struct ctl *ctl, const struct benchmark_config *config, struct benchmark_result *result);

/* benchmark_stats_note records a request and its duration. error is NULL, or a text that need not
 * outlive the call. */
void benchmark_stats_note(struct benchmark_stats *s, const char *error, double seconds);

/* benchmark_stats_deviation returns the standard deviation of the latencies of the
 * requests that succeeded, in seconds. */
double benchmark_stats_deviation(const struct benchmark_stats *s);

#endif
