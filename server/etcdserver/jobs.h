/* SPDX-License-Identifier: Apache-2.0 */
/* jobs: work that takes seconds, such as a snapshot or a hash of the database. Each job runs in its
 * own thread, and reads the store through a view. The server waits for its jobs before it stops, so
 * a job checks regularly whether the server is stopping. */
#ifndef SERVER_ETCDSERVER_JOBS_H
#define SERVER_ETCDSERVER_JOBS_H

#include <pthread.h>
#include <semaphore.h>

#include "server/base/mailbox.h"
#include "server/mvcc/backend.h"

struct etcdserver;

/* Each kind has its own limit, so that clients can't use up what replication needs, and backups
 * that nobody reads don't stop other requests. */
enum job_kind {
	JOB_MEMBERS, /* snapshots between members, and the member's own work */
	JOB_BACKUP,
	JOB_REQUEST, /* a hash or a defragmentation that somebody has asked for */
	JOB_KINDS,
};

enum { JOBS_MAX = 64 };

struct jobs {
	pthread_mutex_t lock;
	pthread_cond_t ended;
	unsigned running[JOB_KINDS]; /* each at most JOBS_MAX; guarded by lock */
};

void jobs_init(struct jobs *j);
/* jobs_wait waits for all running jobs. Requires: no more jobs are started. */
void jobs_wait(struct jobs *j);
void jobs_destroy(struct jobs *j);

/* etcdserver_start_job calls run(arg) in a new thread.
 * Returns: false if too many jobs of this kind are running, or the server has stopped. */
bool etcdserver_start_job(
	struct etcdserver *s, enum job_kind kind, void (*run)(void *arg), void *arg);

/* A requested view of the store. It shows everything that was applied when it was requested. */
struct etcdserver_view {
	struct backend_view view;
	struct mail mail;
	sem_t ready;
};

/* etcdserver_view_take asks the apply thread for a view, and waits for it.
 * Requires:   the caller is a job.
 * Ownership:  release the view with etcdserver_view_release(v).
 * Returns:    false if the pending writes cannot be committed; error holds the reason. */
bool etcdserver_view_take(struct etcdserver *s, struct etcdserver_view *v, char error[256]);
void etcdserver_view_release(struct etcdserver_view *v);

/* etcdserver_view_take_to_send does the same for a job whose pace a client or a follower sets. A
 * view makes the file grow, so this one is evicted before it costs more than half of the room that
 * is left below the quota and on the disk. */
bool etcdserver_view_take_to_send(struct etcdserver *s, struct etcdserver_view *v, char error[256]);

/* etcdserver_view_take_at_startup does the same before the server's threads have started. */
bool etcdserver_view_take_at_startup(
	struct etcdserver *s, struct etcdserver_view *v, char error[256]);

/* etcdserver_view_pin is the apply thread's part of etcdserver_view_take. */
void etcdserver_view_pin(struct etcdserver *s, struct etcdserver_view *v);

#endif
