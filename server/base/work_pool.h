/* SPDX-License-Identifier: Apache-2.0 */
/* work_pool: a few threads for long computations, such as hashing a password. They start on demand,
 * one per processor but at most four, so that the threads that serve other requests still run. They
 * have normal priority: a client waits for each job, and a lower priority would make it wait for
 * other busy programs too. */
#ifndef SERVER_BASE_WORK_POOL_H
#define SERVER_BASE_WORK_POOL_H

#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>

enum { WORK_POOL_THREADS = 4, WORK_POOL_QUEUE = 1024 };

/* Embed this in the struct that describes the work. */
struct work_pool_job {
	struct work_pool_job *next;
	void (*run)(struct work_pool_job *job);
};

struct work_pool {
	pthread_mutex_t lock;
	pthread_cond_t changed;
	struct work_pool_job *head, **tail;
	size_t queued;
	pthread_t threads[WORK_POOL_THREADS];
	unsigned n_threads, idle;
	unsigned max_threads; /* jobs that wait may need more than one per processor */
	bool stopping;
};

void work_pool_init(struct work_pool *p);

/* work_pool_submit queues a job. One of the pool's threads calls job->run. Any thread.
 * Returns: false if the queue is full or the pool is stopping. The caller then keeps the job. */
bool work_pool_submit(struct work_pool *p, struct work_pool_job *job);

/* work_pool_stop finishes the queued jobs and ends the threads. Later jobs are refused. */
void work_pool_stop(struct work_pool *p);

/* work_pool_destroy requires work_pool_stop first, if any job was submitted. */
void work_pool_destroy(struct work_pool *p);

#endif
