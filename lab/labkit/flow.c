/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/labkit/flow.h"

/* The facts in a peer's progress. */
enum {
	LEARNER = 1 << 0,
	INACTIVE = 1 << 1,
	GETS_SNAPSHOT = 1 << 2,
	PROBED = 1 << 3,
	PAUSED = 1 << 4,
	FULL = 1 << 5,
	ALL_SENT = 1 << 6,
	BEHIND = 1 << 7,
};

static uint8_t facts_of(const struct progress *pr, raft_index last)
{
	uint8_t facts = 0;

	if (pr->is_learner)
		facts |= LEARNER;
	if (!pr->recent_active)
		facts |= INACTIVE;
	if (pr->state == RAFT_PROGRESS_SNAPSHOT)
		facts |= GETS_SNAPSHOT;
	if (pr->state == RAFT_PROGRESS_PROBE)
		facts |= PROBED;
	if (pr->msg_app_flow_paused)
		facts |= PAUSED;
	if (inflights_full(&pr->inflights))
		facts |= FULL;
	if (pr->next > last)
		facts |= ALL_SENT;
	if (pr->match < last)
		facts |= BEHIND;
	return facts;
}

void lab_see_flow(struct raft *r, const struct lab_seen *seen, struct lab_flow *flow)
{
	const struct progress *own = tracker_get(&r->trk, r->id);
	uint64_t shown = RAFT_MIN(seen->log_len, LAB_SEEN_ENTRIES);
	raft_index last = shown > 0 ? seen->log[shown - 1].index : seen->commit;

	*flow = (struct lab_flow){
		.lacks_leader = r->lead == RAFT_NONE, .lacks_vote = !own || own->is_learner};
	if (r->state != RAFT_STATE_LEADER)
		return;
	flow->transferee = r->lead_transferee;
	tracker_for_each(&r->trk, pr) {
		flow->peers[pr->id % LAB_FLOW_PEERS] = facts_of(pr, last);
	}
}

/* Returns: the facts about the receiver that decide whether m is sent. */
static unsigned facts_for(const struct lab_flow *flow, const struct lab_seen_message *m)
{
	unsigned facts = flow->peers[m->to % LAB_FLOW_PEERS];

	switch (m->type) {
	case MSG_APP:
		return facts & (GETS_SNAPSHOT | PROBED | PAUSED | FULL | ALL_SENT);
	case MSG_SNAP:
		return facts & (INACTIVE | GETS_SNAPSHOT | PAUSED);
	case MSG_TIMEOUT_NOW:
		return facts & (LEARNER | BEHIND);
	default:
		return 0;
	}
}

/* A transfer also stops proposals, and so the leader's acknowledgement to itself. */
static raft_id transferee_for(const struct lab_flow *flow, const struct lab_seen_message *m)
{
	bool is_about_entries = m->type == MSG_APP || m->type == MSG_APP_RESP;

	return is_about_entries || m->type == MSG_TIMEOUT_NOW ? flow->transferee : RAFT_NONE;
}

bool lab_flows_differ(
	const struct lab_flow *a, const struct lab_flow *b, const struct lab_seen_message *m)
{
	return transferee_for(a, m) != transferee_for(b, m) || facts_for(a, m) != facts_for(b, m);
}

/* --- words ------------------------------------------------------------------------------------ */

static void begin_fact(struct lab_text *t, size_t start)
{
	if (t->len == start)
		lab_text_either(t, " (before this event: ", "（此事件之前：");
	else
		lab_text_either(t, "; ", "；");
}

static void say_peer(struct lab_text *t, raft_id id, unsigned facts, unsigned told)
{
	const struct {
		unsigned fact;
		const char *yes, *no;
	} texts[] = {
		{LEARNER, WORDS("was a learner", "是 learner"),
			WORDS("was no learner", "不是 learner")},
		{INACTIVE, WORDS("was not recently active", "最近不活跃"),
			WORDS("was recently active", "最近活跃")},
		{GETS_SNAPSHOT, WORDS("was waiting for a snapshot", "在等待快照"),
			WORDS("was not waiting for a snapshot", "没有在等待快照")},
		{PROBED, WORDS("was being probed", "正在被探测"),
			WORDS("was not being probed", "没有在被探测")},
		{PAUSED, WORDS("was paused", "已被暂停"), WORDS("was not paused", "没有被暂停")},
		{FULL, WORDS("had full inflights", "inflights 已满"),
			WORDS("had room in its inflights", "inflights 未满")},
		{ALL_SENT, WORDS("had been sent all entries", "没有待发送的条目"),
			WORDS("had entries still to be sent", "还有待发送的条目")},
		{BEHIND, WORDS("had not acknowledged all entries", "还没有确认全部条目"),
			WORDS("had acknowledged all entries", "已确认全部条目")},
	};
	const char *separator = "";

	lab_text_either(t, "node %llu ", "节点 %llu ", id);
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++) {
		if (!(told & texts[i].fact))
			continue;
		const char *text = facts & texts[i].fact ? texts[i].yes : texts[i].no;
		lab_text_add(t, "%s%s", separator, text);
		separator = WORDS(" and ", "，");
	}
}

static void say_transfer(struct lab_text *t, raft_id to)
{
	if (to == RAFT_NONE)
		lab_text_either(t, "no transfer was running", "没有正在进行的领导权转移");
	else
		lab_text_either(t, "a transfer to node %llu was running",
			"正在把领导权转移给节点 %llu", to);
}

void lab_text_flow(struct lab_text *t, const struct lab_flow *flow, const struct lab_flow *other,
	const struct lab_seen_message *m)
{
	static const struct lab_flow no_facts;
	const struct lab_flow *base = lab_flows_differ(flow, other, m) ? other : &no_facts;
	unsigned told = facts_for(flow, m) ^ facts_for(base, m);
	bool asks_for_vote = m->type == MSG_VOTE || m->type == MSG_PRE_VOTE;
	bool is_forwarded =
		m->type == MSG_PROP || m->type == MSG_READ_INDEX || m->type == MSG_TRANSFER_LEADER;
	size_t start = t->len;

	if (transferee_for(flow, m) != transferee_for(base, m)) {
		begin_fact(t, start);
		say_transfer(t, flow->transferee);
	}
	if (told) {
		begin_fact(t, start);
		say_peer(t, m->to, facts_for(flow, m), told);
	}
	if (asks_for_vote && flow->lacks_vote) {
		begin_fact(t, start);
		lab_text_either(t, "it was not a voter", "它不是投票者");
	}
	if (is_forwarded && flow->lacks_leader) {
		begin_fact(t, start);
		lab_text_either(t, "it knew no leader", "它不知道谁是领导者");
	}
	if (t->len > start)
		lab_text_either(t, ")", "）");
}
