/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/courses/functions/promises.h"

#include "lab/labkit/labkit.h"

/* is_synced reports whether the disk has the node's entry at an index. */
static bool is_synced(const struct sim_node *n, raft_index index)
{
	const struct raft_entries *synced = &n->disk.durable->ents;
	const struct raft_entry *own = sim_check_entry(n, index);
	raft_index compacted = synced->v[0].index;

	if (index <= compacted)
		return true;
	if (index - compacted >= synced->len)
		return false;
	return !own || own->term == synced->v[index - compacted].term;
}

bool promise_is_unsynced(const struct sim_node *n, const struct raft_message *m)
{
	struct raft_hard_state synced = n->disk.durable->hard_state;

	if (m->reject || synced.term > m->term)
		return false;
	if (m->type == MSG_VOTE_RESP)
		return synced.term < m->term || synced.vote != m->to;
	return m->type == MSG_APP_RESP && !is_synced(n, m->index);
}

/* ask_again lets a rival ask for the vote that the node has given. Returns: what happens. */
static const char *ask_again(struct raft *r, const struct raft_message *given)
{
	raft_id rival = 1;

	while (rival == given->from || rival == given->to)
		rival++;
	struct raft_message request = {.type = MSG_VOTE, .from = rival, .to = r->id};
	request.term = given->term;
	request.log_term = given->term;
	request.index = raft_log_last_index(&r->raft_log);
	raft_step(r, &request);
	if (r->vote != rival)
		return SAY("it has forgotten this vote", "它忘了这张选票");
	return SAY("it gives node %llu its vote in the same term",
		"它在同一任期又把选票给了节点 %llu", rival);
}

_Noreturn void promise_break(struct sim_node *n, struct raft_message m, const char *where)
{
	lab_mask_swap(0); /* the reference shows what follows */
	sim_node_stop(n);
	raft_disk_crash(&n->disk);
	sim_node_start(n->sim, n);

	runner_note_callers();
	if (m.type == MSG_VOTE_RESP)
		lab_fail(__FILE__, __LINE__,
			SAY("a vote is synced to the disk before it is sent",
				"选票先同步到磁盘，然后才发出"),
			SAY("%snode %llu gives node %llu its vote in term %llu, and the power fails before the "
			    "disk has it. After the restart, %s: there can be two leaders",
				"%s节点 %llu 把选票给了节点 %llu（任期 %llu），而磁盘上还没有，这时断电了。"
				"重新启动后，%s：可能出现两个领导者",
				where, m.from, m.to, m.term, ask_again(n->rn->raft, &m)));
	lab_fail(__FILE__, __LINE__,
		SAY("an entry is synced to the disk before it is acknowledged",
			"日志条目先同步到磁盘，然后才确认"),
		SAY("%snode %llu tells node %llu that it has entry %llu, and the power fails before the disk "
		    "has it. After the restart, its log lacks that entry: a copy that the leader has counted is lost",
			"%s节点 %llu 告诉节点 %llu 它有日志条目 %llu，而磁盘上还没有，这时断电了。"
			"重新启动后，它的日志里没有这一项：领导者算进去的一份副本没有了",
			where, m.from, m.to, m.index));
}
