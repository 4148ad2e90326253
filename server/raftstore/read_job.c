/* SPDX-License-Identifier: Apache-2.0 */
/* Read jobs: a thread of the pool reads from a view of the database, so that a long read does not
 * block the store's thread. */
#include <assert.h>

#include "server/raftstore/store_internal.h"

static void report_done(struct read_job *job, bool ok)
{
	job->ok = ok;
	job->mail.kind = STORE_READ_DONE;
	mailbox_send(job->store->o->inbox, &job->mail);
}

static void read_view(struct work_pool_job *work)
{
	struct read_job *job = container_of(work, struct read_job, work);
	bool ok = job->read(job);

	backend_view_release(&job->view);
	report_done(job, ok);
}

/* Runs in any thread, and passes the view to the pool. */
static void on_view(struct backend_view *view)
{
	struct read_job *job = container_of(view, struct read_job, view);

	job->work.run = read_view;
	if (view->ok && work_pool_submit(&job->store->pool, &job->work))
		return;
	if (view->ok)
		backend_view_release(view);
	report_done(job, false);
}

void read_job_begin(struct store *s, struct read_job *job)
{
	assert(job->read && job->done);
	job->store = s;
	job->view.ready = on_view;
	s->read_jobs++;
	backend_view_take(s->b, &job->view);
}

void read_job_end(struct read_job *job)
{
	assert(job->store->read_jobs > 0);
	job->store->read_jobs--;
	job->done(job, job->ok);
}
