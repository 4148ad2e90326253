/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/resolver.h"

#include <assert.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "server/base/log.h"

/* A lookup exists while it runs, or has queries. */
struct lookup {
	TAILQ_ENTRY(lookup) link; /* in `unanswered`, until it is ANSWERED */
	enum { QUEUED, RUNNING, ANSWERED } state;
	lookup_function *resolve;
	char *name;
	bool is_speculative; /* as all its queries were */
	TAILQ_HEAD(, resolver_query) queries;
	struct lookup_answer answer; /* belongs to the thread while it is RUNNING; then constant */
};

struct resolver_query {
	TAILQ_ENTRY(resolver_query) link;
	struct lookup *lookup; /* NULL: cancelled while `task` was posted, which frees the query */
	struct net *net;
	struct net_task task;
	bool is_delivered;
	void (*answered)(void *arg, const struct lookup_answer *answer);
	void *arg;
};

/* The lock guards these variables, and all lookups. A thread holds it during net_post, so that the
 * query's net can't end meanwhile. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static TAILQ_HEAD(, lookup) unanswered = TAILQ_HEAD_INITIALIZER(unanswered);
static unsigned running;   /* Invariant: the number of RUNNING lookups; at most RESOLVER_THREADS. */
static bool lacks_threads; /* the last pthread_create failed */

/* --- lookups; the caller holds the lock ------------------------------------------------------- */

static struct lookup *find_or_queue(const struct resolver_question *question)
{
	struct lookup *l;

	for (l = TAILQ_FIRST(&unanswered); l; l = TAILQ_NEXT(l, link))
		if (l->resolve == question->resolve && strcasecmp(l->name, question->name) == 0)
			return l;
	l = xmalloc(sizeof *l);
	*l = (struct lookup){.state = QUEUED,
		.resolve = question->resolve,
		.name = xstrdup(question->name),
		.is_speculative = true};
	TAILQ_INIT(&l->queries);
	TAILQ_INSERT_TAIL(&unanswered, l, link);
	return l;
}

static void free_if_unused(struct lookup *l)
{
	if (l->state == RUNNING || !TAILQ_EMPTY(&l->queries))
		return;
	if (l->state == QUEUED)
		TAILQ_REMOVE(&unanswered, l, link);
	lookup_answer_free(&l->answer);
	free(l->name);
	free(l);
}

static bool may_run(const struct lookup *l)
{
	unsigned limit = l->is_speculative ? RESOLVER_SPECULATIVE_THREADS : RESOLVER_THREADS;

	return l->state == QUEUED && running < limit;
}

static void set_running(struct lookup *l)
{
	assert(may_run(l));
	l->state = RUNNING;
	running++;
}

static void set_answered(struct lookup *l)
{
	assert(l->state == RUNNING && running > 0);
	l->state = ANSWERED;
	running--;
	TAILQ_REMOVE(&unanswered, l, link);
	for (struct resolver_query *q = TAILQ_FIRST(&l->queries); q; q = TAILQ_NEXT(q, link))
		net_post(q->net, &q->task);
}

static struct lookup *take_next(void)
{
	struct lookup *l = TAILQ_FIRST(&unanswered);

	while (l && !may_run(l))
		l = TAILQ_NEXT(l, link);
	if (l)
		set_running(l);
	return l;
}

/* --- threads ---------------------------------------------------------------------------------- */

static void *run(void *first)
{
	struct lookup *next;

	pthread_setname_np(pthread_self(), "resolver");
	for (struct lookup *l = first; l; l = next) {
		l->resolve(l->name, &l->answer);
		pthread_mutex_lock(&lock);
		set_answered(l);
		next = take_next();
		free_if_unused(l);
		pthread_mutex_unlock(&lock);
	}
	return NULL;
}

/* If the system refuses a thread, l stays queued, until a thread is free or another query joins. */
static void start_thread(struct lookup *l)
{
	pthread_t thread;
	int error = pthread_create(&thread, NULL, run, l);

	if (error && !lacks_threads)
		log_warn("cannot start a thread to look up a name", LOG_STR("name", l->name),
			LOG_STR("error", strerror(error)));
	lacks_threads = error != 0;
	if (error)
		return;
	pthread_detach(thread);
	set_running(l);
}

/* --- queries ---------------------------------------------------------------------------------- */

static void deliver(struct net_task *task)
{
	struct resolver_query *q = container_of(task, struct resolver_query, task);

	if (!q->lookup) {
		free(q);
		return;
	}
	q->is_delivered = true;
	q->answered(q->arg, &q->lookup->answer);
}

struct resolver_query *resolver_ask(struct net *net, const struct resolver_question *question,
	void (*answered)(void *arg, const struct lookup_answer *answer), void *arg)
{
	struct resolver_query *q = xmalloc(sizeof *q);

	pthread_mutex_lock(&lock);
	struct lookup *l = find_or_queue(question);
	*q = (struct resolver_query){
		.lookup = l, .net = net, .task.run = deliver, .answered = answered, .arg = arg};
	TAILQ_INSERT_TAIL(&l->queries, q, link);
	if (!question->is_speculative)
		l->is_speculative = false;
	if (may_run(l))
		start_thread(l);
	pthread_mutex_unlock(&lock);
	return q;
}

void resolver_query_free(struct resolver_query *q)
{
	if (!q)
		return;
	pthread_mutex_lock(&lock);
	struct lookup *l = q->lookup;
	bool is_posted = l->state == ANSWERED && !q->is_delivered;
	TAILQ_REMOVE(&l->queries, q, link);
	free_if_unused(l);
	pthread_mutex_unlock(&lock);
	if (is_posted)
		q->lookup = NULL;
	else
		free(q);
}
