/* SPDX-License-Identifier: Apache-2.0 */
/* msg_queue: a queue of mails inside one thread, in order of arrival. A zeroed list is empty. To
 * filter a list, copy and empty it, take each mail from the copy, and add back those to keep. */
#ifndef SERVER_ETCDSERVER_MSG_QUEUE_H
#define SERVER_ETCDSERVER_MSG_QUEUE_H

#include "server/base/mailbox.h"

struct msg_queue {
	struct mail *first, **end;
};

static inline void msg_queue_push(struct msg_queue *l, struct mail *m)
{
	if (!l->first)
		l->end = &l->first;
	m->next = NULL;
	*l->end = m;
	l->end = &m->next;
}

/* msg_queue_pop removes and returns the first mail; NULL if the list is empty. */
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
