/* SPDX-License-Identifier: Apache-2.0 */
/* mailbox: passes work between threads, from many senders to one receiver.
 *
 * The receiver takes all waiting mails at once. Mails that arrive while it works form its next
 * batch, which gives group commit. A sender wakes the receiver only if it sleeps. A mail is
 * embedded in the struct that it carries, so sending never allocates and never fails. */
#ifndef SERVER_BASE_MAILBOX_H
#define SERVER_BASE_MAILBOX_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "server/base/util.h"

struct mail {
	struct mail *next;
	int kind; /* the receiver's own numbering */
};

/* A turn of the receiver: it handles the mails, oldest first, and all work that is due. first may
 * be NULL. Returns: when the next turn is due even without mail, as a deadline of mailbox_take. */
typedef uint64_t mailbox_turn(void *receiver, struct mail *first);

struct mailbox {
	_Atomic(struct mail *) newest; /* linked backwards */
	_Atomic uint32_t sleeping;     /* the receiver: 1, and a futex */

	/* For mailbox_serve. The thread that runs a turn holds the lock. */
	pthread_mutex_t lock;
	mailbox_turn *turn; /* NULL before mailbox_serve, and after mailbox_stop */
	void *receiver;
	uint64_t wakes_ns; /* the receiver's thread sleeps until then */
	bool in_turn;
};

/* mail_of is the name of container_of in net/. */
#define mail_of container_of

/* mailbox_init makes mb empty. A mailbox needs no freeing. */
void mailbox_init(struct mailbox *mb);

/* mailbox_send appends m. Any thread.
 * Ownership: the struct that contains m passes to the receiver. */
void mailbox_send(struct mailbox *mb, struct mail *m);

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

/* --- direct dispatch --------------------------------------------------------------------------
 *
 * A wake-up often costs more than the work that follows it. So a sender may run the turn of a
 * sleeping receiver itself, as a kernel's network stack does with a packet. Invariants:
 *
 *   1. One turn runs at a time, and it sees all that earlier turns have written. So the receiver's
 *      state needs no other lock, and mails keep their order.
 *   2. A sender runs at most one turn, and never waits for the turn of another thread.
 *   3. The receiver's thread wakes if a sender's turn leaves mail, or an earlier deadline. */

/* mailbox_serve is the main loop of a receiver that allows direct dispatch. The first turn runs at
 * once. The function returns after the turn that calls mailbox_stop. */
void mailbox_serve(struct mailbox *mb, mailbox_turn *turn, void *receiver);
void mailbox_stop(struct mailbox *mb);

/* mailbox_dispatch takes the place of mailbox_wake. If the receiver sleeps in mailbox_serve, the
 * calling thread runs its turn. Otherwise the mail is left to the receiver's thread.
 * Requires: the turn never waits for the calling thread, or for a lock that it holds. */
void mailbox_dispatch(struct mailbox *mb);

#endif
