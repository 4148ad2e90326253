/* SPDX-License-Identifier: Apache-2.0 */
#include "client/benchmark.h"

#include <errno.h>
#include <math.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include "client/interrupt.h"
#include "client/session.h"
#include "raft/simulation/rng.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

#define SECOND INT64_C(1000000000)

enum {
	BENCHMARK_STACK = 256 * 1024,
	BENCHMARK_BAR = 40,                    /* columns */
	BENCHMARK_POLL_NS = 100 * 1000 * 1000, /* between two updates of the progress bar */
	BENCHMARK_GRACE_POLLS = 5,             /* after a signal, until calls are canceled */
};

struct benchmark {
	struct ctl *ctl;
	const struct benchmark_config *config;
	int64_t start;
	pthread_mutex_t lock; /* protects the fields below */
	int64_t next;         /* when the next put may be sent */
	int64_t sent;
	int64_t done;
	struct benchmark_stats stats;
	size_t running;
	bool stopped;
	pthread_cond_t ended;
};

struct benchmark_client {
	struct benchmark *benchmark;
	struct pool pool;
	struct rpc *rpc;
	uint64_t random;
	pthread_t thread;
};

/* --- latency statistics ----------------------------------------------------------- */

static void benchmark_stats_failed(struct benchmark_stats *s, const char *text)
{
	struct benchmark_error *e = s->errors;

	while (e && strcmp(e->text, text) != 0)
		e = e->next;
	if (!e) {
		e = pool_alloc(s->pool, sizeof(*e));
		*e = (struct benchmark_error){pool_printf(s->pool, "%s", text), 0, s->errors};
		s->errors = e;
	}
	e->n++;
}

void benchmark_stats_note(struct benchmark_stats *s, const char *error, double seconds)
{
	if (error) {
		benchmark_stats_failed(s, error);
		return;
	}
	s->succeeded++;
	s->sum += seconds;
	s->squares += seconds * seconds;
	if (seconds > s->slowest)
		s->slowest = seconds;
}

double benchmark_stats_deviation(const struct benchmark_stats *s)
{
	double n = (double)s->succeeded, mean = n > 0 ? s->sum / n : 0;
	double variance = n > 0 ? s->squares / n - mean * mean : 0;

	return variance > 0 ? sqrt(variance) : 0; /* rounding can make the variance negative */
}

/* --- the clients ------------------------------------------------------------------ */

/* benchmark_ticket is the rate limiter: it waits until the next put is due. Unused slots don't add
 * up to a burst. Returns: false if the run is over. */
static bool benchmark_ticket(struct benchmark *l)
{
	const struct benchmark_config *c = l->config;
	int64_t at, now;
	struct timespec ts;

	pthread_mutex_lock(&l->lock);
	now = now_ns();
	at = l->next > now ? l->next : now;
	if (l->stopped || (c->count && l->sent >= c->count) ||
		(c->seconds && at >= l->start + c->seconds * SECOND)) {
		pthread_mutex_unlock(&l->lock);
		return false;
	}
	if (c->rate)
		l->next = at + SECOND / c->rate;
	l->sent++;
	pthread_mutex_unlock(&l->lock);
	ts = (struct timespec){at / SECOND, at % SECOND};
	while (at > now && clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &ts, NULL) == EINTR)
		;
	return true;
}

static void benchmark_note(struct benchmark *l, const char *error, int64_t took)
{
	pthread_mutex_lock(&l->lock);
	l->done++;
	benchmark_stats_note(&l->stats, error, (double)took / SECOND);
	pthread_mutex_unlock(&l->lock);
}

/* benchmark_key fills in the random beginning of a key. */
static void benchmark_key(struct benchmark_client *c, uint8_t *key)
{
	uint64_t r = splitmix_next(&c->random);

	memcpy(key, &r, sizeof(r));
}

static void benchmark_put(
	struct benchmark_client *c, ProtobufCBinaryData key, ProtobufCBinaryData value)
{
	Etcdserverpb__PutRequest put = ETCDSERVERPB__PUT_REQUEST__INIT;
	int64_t start = now_ns();
	ProtobufCMessage *reply;
	struct pool p;

	pool_init(&p);
	rpc_use_pool(c->rpc, &p);
	put.key = key;
	put.value = value;
	benchmark_note(c->benchmark, rpc_call(c->rpc, &rpc_put, &put.base, RPC_FOREVER, &reply),
		now_ns() - start);
	rpc_use_pool(c->rpc, &c->pool);
	pool_free(&p);
}

static void *benchmark_client(void *arg)
{
	struct benchmark_client *c = arg;
	const struct benchmark_config *config = c->benchmark->config;
	size_t prefix = strlen(config->prefix);
	ProtobufCBinaryData key = {
		prefix + config->key_size, pool_alloc(&c->pool, prefix + config->key_size)};
	ProtobufCBinaryData value = {config->value_size, pool_alloc(&c->pool, config->value_size)};

	memcpy(key.data, config->prefix, prefix);
	while (benchmark_ticket(c->benchmark)) {
		benchmark_key(c, key.data + prefix);
		benchmark_put(c, key, value);
	}
	pthread_mutex_lock(&c->benchmark->lock);
	c->benchmark->running--;
	pthread_cond_signal(&c->benchmark->ended);
	pthread_mutex_unlock(&c->benchmark->lock);
	return NULL;
}

/* --- progress -------------------------------------------------------------------- */

/* benchmark_bar redraws the progress bar in place. time is the time since the start. */
static void benchmark_bar(struct benchmark *l, int64_t time)
{
	const struct benchmark_config *c = l->config;
	int64_t seconds = time / SECOND;
	int64_t at = c->count ? l->done : seconds, all = c->count ? c->count : c->seconds;
	int filled;

	if (at > all)
		at = all;
	filled = (int)(BENCHMARK_BAR * at / all);
	fprintf(l->ctl->out, "\r %lld / %lld [", (long long)at, (long long)all);
	for (int i = 0; i < BENCHMARK_BAR; i++)
		putc(i < filled ? '=' : '-', l->ctl->out);
	fprintf(l->ctl->out, "] %.2f%%", 100.0 * (double)at / (double)all);
	fflush(l->ctl->out);
}

/* benchmark_interrupt stops new puts. Puts in flight get a grace period, so that none arrives after
 * the keys are deleted. polls counts the calls since the signal. */
static void benchmark_interrupt(
	struct benchmark *l, struct benchmark_client *clients, size_t n, int polls)
{
	l->stopped = true;
	for (size_t i = 0; polls == BENCHMARK_GRACE_POLLS && i < n; i++)
		if (clients[i].rpc)
			rpc_interrupt(clients[i].rpc);
}

/* benchmark_wait waits until all clients have ended. */
static void benchmark_wait(struct benchmark *l, struct benchmark_client *clients, size_t n)
{
	bool show = isatty(fileno(l->ctl->out));
	struct timespec next;
	int polls = 0;

	clock_gettime(CLOCK_REALTIME, &next);
	pthread_mutex_lock(&l->lock);
	while (l->running) {
		if (show)
			benchmark_bar(l, now_ns() - l->start);
		if (interrupt_noted())
			benchmark_interrupt(l, clients, n, polls++);
		next.tv_nsec += BENCHMARK_POLL_NS;
		next.tv_sec += next.tv_nsec / SECOND;
		next.tv_nsec %= SECOND;
		while (l->running &&
			pthread_cond_timedwait(&l->ended, &l->lock, &next) != ETIMEDOUT)
			;
	}
	if (show && !interrupt_noted())
		benchmark_bar(l, l->config->seconds * SECOND);
	pthread_mutex_unlock(&l->lock);
	if (show)
		putc('\n', l->ctl->out);
}

/* --- the run ----------------------------------------------------------------------- */

/* benchmark_start starts one client. Returns: NULL, or the error. */
static const char *benchmark_start(
	struct benchmark *l, struct benchmark_client *c, const struct rpc_config *config)
{
	pthread_attr_t attr;
	const char *error;

	c->benchmark = l;
	if (getrandom(&c->random, sizeof(c->random), 0) != sizeof(c->random))
		c->random = (uint64_t)now_ns();
	error = rpc_connect(&c->pool, config, &c->rpc);
	if (error)
		return error;
	pthread_attr_init(&attr);
	pthread_attr_setstacksize(&attr, BENCHMARK_STACK);
	l->running++;
	if (pthread_create(&c->thread, &attr, benchmark_client, c) != 0) {
		l->running--;
		error = "cannot start a thread";
	}
	pthread_attr_destroy(&attr);
	return error;
}

int benchmark_run(
	struct ctl *ctl, const struct benchmark_config *config, struct benchmark_result *result)
{
	struct rpc_config rpc = session_config(ctl, ctl->endpoints, ctl->n_endpoints);
	struct benchmark_client *clients =
		pool_alloc(ctl->pool, config->clients * sizeof(*clients));
	struct benchmark l = {.ctl = ctl, .config = config, .stats.pool = ctl->pool};
	const char *error = NULL;
	size_t n = 0;
	int code = CTL_OK;

	pthread_mutex_init(&l.lock, NULL);
	pthread_cond_init(&l.ended, NULL);
	rpc.own_connection = true;
	pthread_mutex_lock(&l.lock); /* a start barrier: the clients block on this lock */
	for (; n < config->clients && !error; n++) {
		pool_init(&clients[n].pool);
		error = benchmark_start(&l, &clients[n], &rpc);
	}
	l.start = l.next = now_ns();
	l.stopped = error != NULL;
	pthread_mutex_unlock(&l.lock);
	benchmark_wait(&l, clients, n);
	result->stats = l.stats;
	result->rate = (double)l.stats.succeeded / ((double)(now_ns() - l.start) / SECOND);
	if (error) /* error lives in a client's pool, so print it before that is freed */
		code = ctl_fail(ctl, CTL_BAD_CONNECTION, "%s", error);
	for (size_t i = 0; i < n; i++) {
		if (clients[i].thread)
			pthread_join(clients[i].thread, NULL);
		rpc_close(clients[i].rpc);
		pool_free(&clients[i].pool);
	}
	return code;
}
