/* SPDX-License-Identifier: Apache-2.0 */
/* msg_queue: a FIFO of messages that one thread owns. A zeroed queue is empty. A message is in one
 * queue or mailbox at a time. To filter a queue, call msg_queue_take_all, pop each message from the
 * result, and push back those to keep. */
#ifndef SERVER_ETCDSERVER_MSG_QUEUE_H
#define SERVER_ETCDSERVER_MSG_QUEUE_H

#include <assert.h>

#include "server/base/mailbox.h"

struct msg_queue {
	struct mail *first;
	/* The last message's `next`; unused if first is NULL. A queue that is made from the result
	 * of mailbox_take has no `end`, so you can only pop from it. */
	struct mail **end;
};

static inline void msg_queue_push(struct msg_queue *l, struct mail *m)
{
	if (!l->first)
		l->end = &l->first;
	assert(l->end && !*l->end); /* the last message has not moved to another queue */
	assert(l->end != &m->next);
	m->next = NULL;
	*l->end = m;
	l->end = &m->next;
}

/* msg_queue_pop removes and returns the first message; NULL if the queue is empty. */
static inline struct mail *msg_queue_pop(struct msg_queue *l)
{
	struct mail *m = l->first;

	if (m)
		l->first = m->next;
	return m;
}

/* msg_queue_take_all empties l. Returns: its former contents. */
static inline struct msg_queue msg_queue_take_all(struct msg_queue *l)
{
	struct msg_queue all = *l;

	l->first = NULL;
	return all;
}

#endif
