/* SPDX-License-Identifier: Apache-2.0 */
/* How messages reach the raft thread and the apply thread. The net thread and the WAL thread are
 * corked: they queue their messages, and deliver them together. Where that can't block other work,
 * they use direct dispatch (mailbox.h). A lone put then wakes two threads instead of five:
 *
 *     net thread    reads the request; raft's turn proposes it
 *     WAL thread    syncs the entry; raft's turn commits it; the apply turn applies it
 *     net thread    writes the answer */
#include <assert.h>

#include "server/etcdserver/internal.h"

static thread_local bool corked;
static thread_local bool raft_has_mail, apply_has_mail; /* since this thread last uncorked */

static void send_corked(struct mailbox *to, struct mail *m, bool *has_mail)
{
	*has_mail = corked;
	if (corked)
		mailbox_send_lazily(to, m);
	else
		mailbox_send(to, m);
}

void etcdserver_send_to_raft(struct etcdserver *s, struct mail *m)
{
	send_corked(&s->raft.inbox, m, &raft_has_mail);
}

void etcdserver_send_to_apply(struct etcdserver *s, struct mail *m)
{
	send_corked(&s->apply.inbox, m, &apply_has_mail);
}

/* Raft's turn never waits, but a student's raft.c may loop for ever. Such a loop must not stop the
 * net thread while it serves /lab, or while the main thread needs it to open the ports. */
static bool may_dispatch(const struct etcdserver *s)
{
	return s->cfg->direct_dispatch && !s->cfg->lab_page && s->open;
}

/* The apply turn may take long, and may wait for the disk. So the net thread never runs it. The WAL
 * thread runs it only if no other member waits for its syncs. The member's own writes would wait
 * for that turn anyway. */
static bool may_dispatch_apply(struct etcdserver *s)
{
	if (this_thread != THREAD_WAL || !may_dispatch(s))
		return false;
	return s->wal.saves <= WAL_SMALL_BATCH && membership_size(&s->members) == 1;
}

static void deliver(struct mailbox *to, enum thread_role receiver, bool is_direct)
{
	enum thread_role sender = this_thread;

	if (!is_direct) {
		mailbox_wake(to);
		return;
	}
	assert(sender == THREAD_OTHER || sender == THREAD_WAL); /* turns don't nest */
	this_thread = receiver;
	mailbox_dispatch(to);
	this_thread = sender;
}

void etcdserver_cork(void)
{
	corked = true;
}

void etcdserver_uncork(struct etcdserver *s)
{
	if (raft_has_mail) {
		raft_has_mail = false;
		deliver(&s->raft.inbox, THREAD_RAFT, may_dispatch(s));
	}
	if (apply_has_mail) {
		apply_has_mail = false;
		deliver(&s->apply.inbox, THREAD_APPLY, may_dispatch_apply(s));
	}

	/* The turns may have sent more, such as the revocation of an expired lease. */
	if (raft_has_mail)
		mailbox_wake(&s->raft.inbox);
	if (apply_has_mail)
		mailbox_wake(&s->apply.inbox);
	raft_has_mail = false;
	apply_has_mail = false;
}
