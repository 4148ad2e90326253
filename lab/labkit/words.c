/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/labkit/words.h"

#include "lab/labkit/node.h"
#include "lab/labkit/seen.h"

/* --- nodes, logs, messages --------------------------------------------------------------- */

const char *lab_who(raft_id id)
{
	return id == RAFT_NONE ? WORDS("nobody", "无") : SAY("node %llu", "节点 %llu", id);
}

const char *lab_role(enum raft_state state)
{
	const char *s = lab_role_or_null(state);

	return s ? s : SAY("in state %d, which does not exist", "不存在的状态 %d", (int)state);
}

const char *lab_state_of(const struct raft *r)
{
	return SAY("node %llu is %s in term %llu (vote: %s, leader: %s)",
		"节点 %llu 是%s，任期 %llu（投票给：%s，领导者：%s）", r->id,
		lab_role(r->state), r->term, lab_who(r->vote), lab_who(r->lead));
}

const char *lab_entries(const struct raft_entry *e, size_t n)
{
	const char *s = "";

	for (size_t i = 0; i < n; i++)
		s = lab_say("%s%s%llu/%llu", s, i ? " " : "", e[i].term, e[i].index);
	return s;
}

const char *lab_message(const struct raft_message *m)
{
	struct lab_seen_message seen;
	struct lab_text t = {0};

	if (!m)
		return WORDS("nothing", "什么也没有");
	lab_see_message(m, &seen);
	lab_text_message(&t, &seen);
	return lab_say("%s", t.s);
}

/* Reads both parts of the log directly, because raft's own function panics if the entries are
 * numbered wrongly. */
const char *lab_whole_log(const struct raft *r)
{
	const struct raft_memory_storage *ms =
		(const struct raft_memory_storage *)r->raft_log.storage;
	const struct raft_entries *u = &r->raft_log.unstable.entries;
	const char *stable, *unstable;

	/* [0] is a dummy entry before the log. */
	stable = lab_entries(ms->ents.v + 1, lab_stable_len(r));
	unstable = lab_entries(u->v, u->len);
	if (!*stable && !*unstable)
		return WORDS("empty", "空的");
	return lab_say("[%s%s%s]", stable, *stable && *unstable ? " " : "", unstable);
}

const char *lab_outbox(const struct raft *r)
{
	const struct raft_message *m;
	const char *s = NULL;

	for (size_t i = 0; (m = lab_nth_message(r, i)); i++)
		if (m->to != r->id)
			s = s ? SAY("%s, %s", "%s；%s", s, lab_message(m)) : lab_message(m);
	return s ? s : WORDS("no message", "没有消息");
}
