/* SPDX-License-Identifier: Apache-2.0 */
/* door: the way from net's thread to the store's thread, and back. A page or a stream sends an
 * errand through it, and does not touch the errand until it has returned. So neither thread needs a
 * lock. */
#ifndef SERVER_RAFTSTORE_DOOR_H
#define SERVER_RAFTSTORE_DOOR_H

#include "server/net/net.h"
#include "server/raftstore/store.h"

struct door {
	struct net *net;
	struct mailbox *inbox;
	const struct store_counts *counts;
	bool shut; /* the store's thread has ended */
};

struct errand {
	/* Its run() works in the store's thread, and calls errand_return then or later. */
	struct store_visit visit;           /* first */
	void (*returned)(struct errand *e); /* continues in net's thread */
	struct door *door;
	bool away; /* it has been sent, and has not returned yet */
	struct net_task task;
};

static inline void errand_arrive(struct net_task *t)
{
	struct errand *e = container_of(t, struct errand, task);

	e->away = false;
	e->returned(e);
}

static inline void errand_send(struct errand *e)
{
	e->away = true;
	e->task.run = errand_arrive;
	e->visit.mail.kind = STORE_VISIT;
	if (e->door->shut)
		e->visit.run(&e->visit, NULL);
	else
		mailbox_send(e->door->inbox, &e->visit.mail);
}

static inline void errand_return(struct errand *e)
{
	net_post(e->door->net, &e->task);
}

#endif
