/* SPDX-License-Identifier: Apache-2.0 */
/* Looks: a part of the database is read in a thread of the pool while the store goes on. */
#include "server/raftstore/store_internal.h"

static void tell_store(struct look *l, bool ok)
{
	l->ok = ok;
	l->mail.kind = STORE_LOOK;
	mailbox_send(l->store->o->inbox, &l->mail);
}

static void read_view(struct work_pool_job *job)
{
	struct look *l = container_of(job, struct look, job);
	bool ok = l->read(l);

	backend_view_release(&l->view);
	tell_store(l, ok);
}

/* Runs in any thread, and passes the view to the pool. */
static void on_view(struct backend_view *view)
{
	struct look *l = container_of(view, struct look, view);

	l->job.run = read_view;
	if (view->ok && work_pool_submit(&l->store->pool, &l->job))
		return;
	if (view->ok)
		backend_view_release(view);
	tell_store(l, false);
}

void look_begin(struct store *s, struct look *l)
{
	l->store = s;
	l->view.ready = on_view;
	s->looks++;
	backend_view_take(s->b, &l->view);
}

void look_end(struct look *l)
{
	l->store->looks--;
	l->done(l, l->ok);
}
