/* SPDX-License-Identifier: Apache-2.0 */
/* mail_list: a queue of mails inside one thread, in order of arrival. A zeroed list is empty. To
 * filter a list, copy and empty it, take each mail from the copy, and add back those to keep. */
#ifndef SERVER_ETCDSERVER_MAIL_LIST_H
#define SERVER_ETCDSERVER_MAIL_LIST_H

#include "server/base/mailbox.h"

struct mail_list {
	struct mail *first, **end;
};

static inline void mail_list_add(struct mail_list *l, struct mail *m)
{
	if (!l->first)
		l->end = &l->first;
	m->next = NULL;
	*l->end = m;
	l->end = &m->next;
}

/* mail_list_take removes and returns the first mail; NULL if the list is empty. */
static inline struct mail *mail_list_take(struct mail_list *l)
{
	struct mail *m = l->first;

	if (m)
		l->first = m->next;
	return m;
}

/* mail_list_empty empties l. Returns: its former contents. */
static inline struct mail_list mail_list_empty(struct mail_list *l)
{
	struct mail_list all = *l;

	l->first = NULL;
	return all;
}

#endif
