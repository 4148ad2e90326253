/* SPDX-License-Identifier: Apache-2.0 */
#include "durability.h"

#include "disk_log.h"
#include "lab/tester/verdict.h"
#include "specification.h"

/* The first loss that fails the test, or else the first loss. */
static struct loss {
	int server; /* 0: none */
	long at;
	bool is_vote, fails;
	struct acknowledged before;
} loss;

/* In the tests of one server, the models check more than this file does. */
static void lose(const struct server *s, bool is_vote)
{
	bool fails = cluster_is_about(s->cluster, is_vote ? ABOUT_VOTES : ABOUT_ENTRIES);
	bool is_first = fails ? !loss.fails : !loss.server;

	if (is_first && !s->cluster->is.by_hand)
		loss = (struct loss){s->id, clock_now(), is_vote, fails, s->acknowledged};
}

/* A server may store the leader of a term as its vote. That leader has already won. */
static bool fits_vote(const struct acknowledged *a, int term, int candidate)
{
	if (term != a->vote_term)
		return term > a->vote_term;
	return candidate == a->vote || (term == a->leader_term && candidate == a->leader);
}

static void note_vote(struct server *s, int term, int candidate)
{
	struct acknowledged *a = &s->acknowledged;

	if (term == a->vote_term && !fits_vote(a, term, candidate))
		lose(s, true);
	if (term > a->vote_term) {
		a->vote_term = term;
		a->vote = candidate;
	}
}

void durability_note_call(const struct call *call)
{
	const struct request_vote_args *args = &call->args.request_vote;
	const struct acknowledged *a = &call->from->acknowledged;

	if (call->kind != REQUEST_VOTE)
		return;
	note_vote(call->from, args->term, call->from->id);
	if (a->index > 0 && args->term > a->leader_term && args->last_log_index < a->index)
		lose(call->from, false);
}

void durability_note_reply(const struct call *call)
{
	const struct append_entries_args *args = &call->args.append_entries;
	struct acknowledged *a = &call->to->acknowledged;
	int term = call->args.any.term;
	long last;

	if (call->kind == REQUEST_VOTE) {
		if (call->reply.request_vote.vote_granted)
			note_vote(call->to, term, call->from->id);
		return;
	}
	if (term > a->leader_term) {
		a->leader_term = term;
		a->leader = call->from->id;
		a->index = 0; /* a new leader may replace entries */
	}
	if (term < a->leader_term || call->kind != APPEND_ENTRIES || args->n_entries == 0)
		return;
	last = (long)args->prev_log_index + args->n_entries;
	if (call->reply.append_entries.success && last > a->index)
		a->index = (int)last;
}

void durability_note_disk(const struct server *s)
{
	const struct persistent_state *disk = &s->disk.state;
	const struct acknowledged *a = &s->acknowledged;

	if (!s->cluster->is.saves)
		return;
	if (a->vote != 0 && !fits_vote(a, disk->current_term, disk->voted_for))
		lose(s, true);
	if (a->index > 0 && disk_log_last(disk) < a->index)
		lose(s, false);
}

void durability_check(void)
{
	double seconds = (double)loss.at / SECOND;

	if (!loss.server)
		return;
	if (loss.is_vote)
		endangers(loss.fails, STATE,
			"at %.3f s, server %d has not kept its vote for server %d in term %d",
			"在 %.3f 秒时，服务器 %d 没有保留它投给服务器 %d 的选票（任期 %d）",
			seconds, loss.server, loss.before.vote, loss.before.vote_term);
	else
		endangers(loss.fails, STATE,
			"at %.3f s, server %d has acknowledged entry %d, but its disk or its request for votes "
			"shows a shorter log",
			"在 %.3f 秒时，服务器 %d 已确认条目 %d，但它的磁盘或投票请求中的日志更短",
			seconds, loss.server, loss.before.index);
}
