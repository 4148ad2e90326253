/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/own_removal.h"

#include <assert.h>

#include "server/base/log.h"
#include "server/etcdserver/etcdserver.h"
#include "server/etcdserver/raft_thread.h"
#include "server/membership/membership.h"

static bool awaits_confirmation(const struct raft_thread *t)
{
	struct membership *members = etcdserver_membership(t->server);

	if (t->own_removal.confirmed)
		return false;
	return membership_was_removed(members, etcdserver_member_id(t->server));
}

void own_removal_answer(struct raft_thread *t, struct msg_queue *calls)
{
	assert(!t->own_removal.confirmed || !t->own_removal.answers.first);
	if (!calls->first)
		return;
	bool one_voter_remains = membership_voters(etcdserver_membership(t->server)) == 1;
	if (!one_voter_remains || !awaits_confirmation(t)) {
		rpc_calls_finish(calls);
		return;
	}
	for (struct mail *mail; (mail = msg_queue_pop(calls));) {
		const struct rpc_call *call = container_of(mail, struct rpc_call, mail);
		deadlines_add(&t->deadlines, call->deadline_ns);
		msg_queue_push(&t->own_removal.answers, mail);
	}
}

void own_removal_reported(struct raft_thread *t, raft_id by)
{
	/* Nobody asks a learner for a vote, so it can't pass the commit index on. */
	if (membership_is_learner(etcdserver_membership(t->server), by))
		return;
	/* A client waits until this member applies the removal. The peer repeats its report. */
	if (etcdserver_removes_itself(t->server))
		return;
	t->own_removal.confirmed = true;
	rpc_calls_finish(&t->own_removal.answers);
	etcdserver_expelled(t->server);
}

void own_removal_tick(struct raft_thread *t)
{
	if (t->own_removal.logged_waiting || !awaits_confirmation(t))
		return;
	t->own_removal.logged_waiting = true;
	log_info("this member is removed; it runs until a remaining voter confirms that",
		LOG_ID("local-member-id", etcdserver_member_id(t->server)));
}
