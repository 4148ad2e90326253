/* SPDX-License-Identifier: Apache-2.0 */
/* mailbox: passes work between threads, from many senders to one receiver.
 *
 * The receiver takes all waiting mails at once. Mails that arrive while it works form its next
 * batch, which gives group commit. A sender wakes the receiver only if it sleeps. A mail is
 * embedded in the struct that it carries, so sending never allocates and never fails. */
#ifndef SERVER_BASE_MAILBOX_H
#define SERVER_BASE_MAILBOX_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "server/base/util.h"

struct mail {
	struct mail *next;
	int kind; /* the receiver's own numbering */
};

struct mailbox {
	_Atomic(struct mail *) newest; /* linked backwards */
	_Atomic uint32_t sleeping;     /* the receiver: 1, and a futex */
};

/* mail_of is the name of container_of in net/. */
#define mail_of container_of

/* mailbox_init makes mb empty. A mailbox needs no freeing. */
void mailbox_init(struct mailbox *mb);

/* mailbox_send appends m. Any thread.
 * Ownership: the struct that contains m passes to the receiver. */
void mailbox_send(struct mailbox *mb, struct mail *m);

/* mailbox_send_list puts a list of mails, linked by next and ending in NULL,
 * at the end, with one wake-up. first may be NULL. */
void mailbox_send_list(struct mailbox *mb, struct mail *first);

/* mailbox_send_lazily is mailbox_send without the wake-up: the receiver finds m when it next wakes.
 * mailbox_wake wakes it. */
void mailbox_send_lazily(struct mailbox *mb, struct mail *m);
void mailbox_wake(struct mailbox *mb);

/* mailbox_is_empty reports whether no mail waits. */
static inline bool mailbox_is_empty(const struct mailbox *mb)
{
	return !atomic_load(&mb->newest);
}

/* mailbox_take returns all waiting mails, oldest first. If there are none, it waits until
 * deadline_ns (of util_mono_ns; 0: no wait, UINT64_MAX: for ever).
 *
 * Ownership: the caller owns the mails. Read `next` before you pass one on.
 * Returns:   NULL if no mail arrived. */
struct mail *mailbox_take(struct mailbox *mb, uint64_t deadline_ns);

#endif
