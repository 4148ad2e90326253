/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/log_end.h"

#include <stdlib.h>

#include "raft/raftpb/raftpb.h"
#include "server/membership/membership.h"

static void note_change(struct log_end *l, const struct raft_entry *e)
{
	struct raft_conf_change cc;

	if (raftpb_conf_change_decode(e->data, e->len, &cc) != RAFT_OK)
		return;
	l->change_index = e->index;
	l->change_type = cc.type;
	l->change_member = cc.node_id;
	free(l->change_urls);
	l->change_urls = membership_change_urls(&cc);
}

void log_end_append(struct log_end *l, const struct raft_entries *ents)
{
	if (!ents->len)
		return;
	if (ents->v[0].index <= l->change_index)
		l->change_index = 0;
	for (uint32_t i = 0; i < ents->len; i++)
		if (ents->v[i].type == RAFT_ENTRY_CONF_CHANGE)
			note_change(l, &ents->v[i]);
	l->last_index = ents->v[ents->len - 1].index;
}

void log_end_free(struct log_end *l)
{
	free(l->change_urls);
}
