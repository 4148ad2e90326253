/* SPDX-License-Identifier: Apache-2.0 */
/* The promises of a node with many groups: to other nodes (promises.h), and to clients. */
#include "lab/courses/functions/groups.h"
#include "lab/courses/functions/promises.h"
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

void groups_check_envelope(struct groups_node *n, const struct raft_envelope *l)
{
	struct groups_member *mb = groups_find(n, l->group);

	if (l->rest || !promise_is_unsynced(mb->n, &l->m))
		return;
	promise_break(mb->n, l->m,
		SAY("in tick %u and group %llu, by an envelope in `%s`, ",
			"第 %u 个 tick，组 %llu，信封在 `%s` 里：", n->all->ticks,
			(unsigned long long)l->group, list_of(n, l)));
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
