/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A node must keep its promises to other nodes and to clients after a crash. If a node makes a
 * promise that is not on its disk, these checks cut its power and restart it at once. The restarted
 * node then shows what it forgot.
 */
#include "lab/courses/functions/groups.h"
#include "lab/labkit/labkit.h"

static struct groups *groups_of(const struct groups_member *mb)
{
	return ((struct groups_node *)mb->group.multi)->all;
}

/* is_unsaved tells whether an entry is not synced yet. */
static bool is_unsaved(const struct raft_disk *d, raft_index index)
{
	return d->unsynced_ents.len > 0 && d->unsynced_ents.v[0].index <= index;
}

/* start_again cuts a member's power and restarts it. */
static struct raft *start_again(struct groups_member *mb)
{
	sim_node_stop(mb->n);
	raft_disk_crash(&mb->n->disk);
	sim_node_start(mb->sim, mb->n);
	return mb->n->rn->raft;
}

/* list_of names the neighbour's list that contains the envelope being sent. */
static const char *list_of(const struct groups_node *n, const struct raft_envelope *l)
{
	for (size_t i = 0; i < n->multi.neighbours_len; i++) {
		const struct raft_envelopes *now = &n->neighbours[i].now;

		if (l >= now->v && l < now->v + now->len)
			return "now";
	}
	return "saved";
}

/* show_second_vote reports a vote that was granted before it was on the disk. */
static void show_second_vote(
	struct groups_member *mb, const struct raft_message *given, const char *list)
{
	struct groups *all = groups_of(mb);
	raft_id other = 6 - given->from - given->to; /* of 1, 2, 3 */
	struct raft_message again = {.type = MSG_VOTE,
		.from = other,
		.to = given->from,
		.term = given->term,
		.index = 1000,
		.log_term = given->term};
	struct raft *r = start_again(mb);

	raft_step(r, &again);
	groups_fail(SAY("a vote is on the disk before it is sent", "选票先写入磁盘，然后才发出"),
		SAY("in tick %u node %llu gives node %llu its vote in term %llu of group %llu, by an envelope in "
		    "`%s`, and the power fails before the disk has it. After the restart, it gives node %llu its vote in "
		    "the same term: there can be two leaders",
			"第 %u 个 tick，节点 %llu 把选票给了节点 %llu（任期 %llu，组 %llu；信封在 "
			"`%s` 里），而磁盘上还没有，这时断电了。重新启动后，它在同一任期又把选票给了节点 "
			"%llu：可能出现两个领导者",
			all->ticks, given->from, given->to, given->term,
			(unsigned long long)mb->group.id, list, r->vote));
}

/* show_lost_entry reports an entry that was acknowledged before it was on the disk. */
static void show_lost_entry(
	struct groups_member *mb, const struct raft_message *given, const char *list)
{
	struct groups *all = groups_of(mb);
	raft_index last = raft_log_last_index(&start_again(mb)->raft_log);

	groups_fail(SAY("an entry is on the disk before it is acknowledged",
			    "日志条目先写入磁盘，然后才确认"),
		SAY("in tick %u node %llu tells node %llu that it has entry %llu of group %llu, by an envelope in "
		    "`%s`, and the power fails before the disk has it. After the restart, its log ends at entry %llu: "
		    "a copy that the leader has counted is lost",
			"第 %u 个 tick，节点 %llu 告诉节点 %llu 它有日志条目 %llu（组 %llu；信封在 "
			"`%s` 里），而磁盘上还没有，这时断电了。重新启动后，它的日志止于第 %llu 项：领导者 "
			"算进去的一份副本没有了",
			all->ticks, given->from, given->to, given->index,
			(unsigned long long)mb->group.id, list, last));
}

/* has_vote tells whether the disk would keep the node from giving another vote in that term. */
static bool has_vote(const struct raft_disk *d, const struct raft_message *given)
{
	struct raft_hard_state hs = d->durable->hard_state;

	return hs.term > given->term || (hs.term == given->term && hs.vote == given->to);
}

void groups_check_envelope(struct groups_node *n, const struct raft_envelope *l)
{
	struct groups_member *mb = groups_find(n, l->group);
	const struct raft_message *msg = &l->m;

	if (l->rest || msg->reject)
		return;
	if (msg->type == MSG_VOTE_RESP && !has_vote(&mb->n->disk, msg))
		show_second_vote(mb, msg, list_of(n, l));
	if (msg->type == MSG_APP_RESP && is_unsaved(&mb->n->disk, msg->index))
		show_lost_entry(mb, msg, list_of(n, l));
}

/* In a group with several members, a majority already has every committed entry. */
void groups_check_apply(struct groups_member *mb, const struct raft_entry *e)
{
	struct groups *all = groups_of(mb);

	if (all->nodes > 1 || !is_unsaved(&mb->n->disk, e->index))
		return;
	groups_fail(SAY("a write is on the disk before the client gets its answer",
			    "写入先到达磁盘，然后才回答客户端"),
		SAY("in tick %u group %llu applies entry %llu, the client has its answer, and "
		    "the power fails before the disk has the entry",
			"第 %u 个 tick，组 %llu 应用日志条目 %llu，客户端得到了回答，而磁盘上还没有"
			"这一项，这时断电了",
			all->ticks, (unsigned long long)mb->group.id, e->index));
}
