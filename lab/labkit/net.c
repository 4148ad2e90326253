/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/labkit/net.h"

#include "lab/labkit/departure.h"
#include "lab/labkit/event.h"
#include "lab/labkit/frame.h"
#include "lab/labkit/node.h"
#include "lab/labkit/seen.h"
#include "lab/labkit/words.h"
#include "raft/raftpb/raftpb.h"

#include <stdlib.h>

#define NET_ROUNDS 1000 /* between two ticks; more means an endless loop */

struct raft *lab_net_raft(struct lab_net *net, raft_id id)
{
	return net->rn[id]->raft;
}

/* --- making a net ----------------------------------------------------------------------------- */

void lab_net_init(struct lab_net *net, struct lab_net_options o)
{
	*net = (struct lab_net){.o = o, .n = o.n, .config = lab_config, .rng = {o.seed}};
	net->config.pre_vote = o.pre_vote;
	net->config.check_quorum = o.check_quorum;
	raft_network_init(&net->network, &net->rounds, (unsigned)o.n);
	net->cut = net->network.unplugged;
	net->link_down = net->network.cut;
	for (int id = 1; id <= o.n; id++) {
		net->ms[id] = lab_storage(o.members_change ? 0 : o.n);
		raft_network_start(&net->network, (unsigned)id);
	}
}

struct lab_net *lab_net_make(struct lab_net_options o)
{
	struct lab_net *net = raft_malloc(sizeof(*net));

	lab_net_init(net, o);
	for (int id = 1; id <= o.n; id++)
		lab_net_restart(net, (raft_id)id);
	return net;
}

struct lab_net *lab_net_new(int n, bool pre_vote)
{
	return lab_net_make((struct lab_net_options){.n = n, .pre_vote = pre_vote, .seed = 1});
}

void lab_net_end(struct lab_net *net)
{
	for (int id = 1; id <= net->n; id++) {
		lab_node_stop(net->rn[id]);
		raft_memory_storage_free(net->ms[id]);
	}
	raft_network_free(&net->network);
}

void lab_net_free(struct lab_net *net)
{
	lab_net_end(net);
	free(net);
}

/* The node stays on the network, so it still gets the messages that are on their way. */
void lab_net_restart(struct lab_net *net, raft_id id)
{
	struct raft_config c = net->config;

	if (net->rn[id])
		lab_node_stop(net->rn[id]);
	c.id = net->o.before + id;
	c.storage = raft_memory_storage_base(net->ms[id]);
	c.applied = net->applied_index[id];
	net->members[id] = net->ms[id]->snapshot->metadata.conf_state;
	net->rn[id] = lab_node_start(c, net->o.quiet, net->o.seed, &net->ticks);
}

/* --- messages --------------------------------------------------------------------------------- */

struct net_packet {
	struct lab_net *net;
	struct raft_message m;
};

static void net_arrive(void *packet, bool lost)
{
	struct net_packet *l = packet;

	if (!lost)
		l->net->arrives(l->net, &l->m);
	raft_message_free(&l->m);
	free(l);
}

void lab_net_post(struct lab_net *net, struct raft_message *m, bool copy)
{
	struct net_packet *l = raft_malloc(sizeof(*l));

	*l = (struct net_packet){net, copy ? raft_message_copy(m) : raft_message_move(m)};
	raft_network_send(&net->network, (unsigned)(l->m.to - net->o.before), 1, net_arrive, l);
}

bool lab_net_carry(struct lab_net *net, void (*arrives)(struct lab_net *, struct raft_message *))
{
	net->arrives = arrives;
	return raft_clock_run(&net->rounds, net->rounds.now + 1);
}

void lab_net_deliver(struct lab_net *net, struct raft_message *m)
{
	raft_id to = m->to - net->o.before;
	struct raft_message own = raft_message_move(m);

	if (net->cut[to])
		raft_message_free(&own);
	else
		lab_receive(net->rn[to], &own);
}

/* A message to a node that is cut off is sent, too: the node may be back when it arrives. */
static bool net_leaves(struct lab_net *net, raft_id from, const struct raft_message *m)
{
	enum raft_route route = raft_network_route(&net->network, from, m->to - net->o.before);

	return route == RAFT_ROUTE_OPEN || route == RAFT_ROUTE_UNPLUGGED;
}

static void net_send(struct lab_net *net, raft_id from, struct raft_message *ms, size_t len)
{
	for (size_t i = 0; i < len; i++) {
		if ((unsigned)ms[i].type <= MSG_FORGET_LEADER)
			net->sent[ms[i].type]++;
		if (!net->o.quiet && lab_traced() && net_leaves(net, from, &ms[i]))
			printf("-> %s\n", lab_message(&ms[i]));
	}
	lab_arrange_messages(ms, len);
	for (size_t i = 0; i < len; i++)
		if (net_leaves(net, from, &ms[i]))
			lab_net_post(net, &ms[i], false);
}

/* --- what is due ------------------------------------------------------------------------------ */

void lab_net_save(struct lab_net *net, raft_id id, struct raft_hard_state hs,
	const struct raft_entry *ents, size_t len, struct raft_snapshot *snap)
{
	if (!raft_hard_state_empty(hs))
		raft_memory_storage_set_hard_state(net->ms[id], hs);
	if (!raft_snapshot_empty(snap)) {
		raft_memory_storage_apply_snapshot(net->ms[id], snap);
		net->members[id] = snap->metadata.conf_state;
		net->applied_index[id] = snap->metadata.index;
	}
	raft_memory_storage_append(net->ms[id], ents, len);
}

static void net_apply_with_changes(struct lab_net *net, raft_id id, const struct raft_entry *e)
{
	struct raft_conf_change_v2 cc;

	net->applied_index[id] = e->index;
	if (e->type == RAFT_ENTRY_NORMAL)
		return;
	LAB_EXPECT(raftpb_entry_conf_change_decode(e, &cc) == RAFT_OK,
		SAY("a membership change arrives unchanged", "成员变更到达时与提议的一样"),
		SAY("entry %llu cannot be read", "日志条目 %llu 无法解读", e->index));
	LAB_DO(lab_net_raft(net, id), "raft_apply_conf_change",
		raft_rawnode_apply_conf_change(net->rn[id], &cc, &net->members[id]));
	raftpb_conf_change_v2_free(&cc);
}

bool lab_net_work(struct lab_net *net, raft_id id)
{
	struct raft_rawnode *rn = net->rn[id];
	const struct raft_ready *rd;

	if (!raft_rawnode_has_ready(rn))
		return false;
	rd = raft_rawnode_ready(rn);
	lab_net_save(net, id, rd->hard_state, rd->entries, rd->entries_len, rd->snapshot);
	net_send(net, id, rd->messages, rd->messages_len);
	for (size_t i = 0; i < rd->committed_entries_len; i++)
		if (net->o.members_change)
			net_apply_with_changes(net, id, &rd->committed_entries[i]);
		else
			lab_net_apply(net, id, &rd->committed_entries[i]);
	if (rn->steps_on_advance.len > 0 || net->o.members_change)
		lab_advance(rn);
	else
		raft_rawnode_advance(rn);
	return true;
}

bool lab_net_round(struct lab_net *net)
{
	bool busy = false;

	for (int id = 1; id <= net->n; id++)
		busy |= lab_net_work(net, (raft_id)id);
	lab_net_check_leaders(net);
	return lab_net_carry(net, lab_net_deliver) || busy;
}

static void net_note_first(struct lab_net *net, struct raft_message *m)
{
	if (!net->endless)
		net->endless = lab_message(m);
}

/* net_restlessness describes the work of a net that never becomes quiet. */
static const char *net_restlessness(struct lab_net *net)
{
	for (int round = 0; round < 2; round++) {
		for (int id = 1; id <= net->n; id++)
			lab_net_work(net, (raft_id)id);
		if (lab_net_carry(net, net_note_first))
			return SAY("they keep sending messages: %s", "它们不停地交换消息：%s",
				net->endless);
	}
	for (int id = 1; id <= net->n; id++)
		if (raft_rawnode_has_ready(net->rn[id]))
			return SAY(
				"node %d always has more to save or to apply; its log is %s, committed "
				"up to %llu",
				"节点 %d 总有东西要保存或应用；它的日志是 %s，已提交到 %llu", id,
				lab_whole_log(lab_net_raft(net, (raft_id)id)),
				lab_net_raft(net, (raft_id)id)->raft_log.committed);
	return SAY("they never stop", "它们不停地继续");
}

void lab_net_run(struct lab_net *net)
{
	for (int round = 0; lab_net_round(net); round++)
		LAB_EXPECT(round < NET_ROUNDS,
			SAY("without a tick, the nodes stop after a few messages",
				"没有 tick 时，节点交换几条消息后就会停止"),
			net_restlessness(net));
}

/* --- what happens to nodes -------------------------------------------------------------------- */

void lab_net_tick(struct lab_net *net)
{
	net->ticks++;
	if (!net->o.quiet && lab_traced())
		printf("-- tick\n");
	for (int id = 1; id <= net->n; id++)
		if (!net->cut[id])
			lab_tick(lab_net_raft(net, (raft_id)id));
	lab_net_run(net);
}

enum raft_error lab_net_offer(struct lab_net *net, raft_id at, char letter)
{
	struct raft_message m = {.type = MSG_PROP, .from = at};

	lab_push_letter(&m.entries, letter);
	return lab_step(lab_net_raft(net, at), m);
}

void lab_net_propose(struct lab_net *net, raft_id at, char letter)
{
	lab_net_offer(net, at, letter);
	lab_net_run(net);
}

void lab_net_campaign(struct lab_net *net, raft_id id)
{
	lab_step(lab_net_raft(net, id), (struct raft_message){.type = MSG_HUP});
	lab_net_run(net);
}

void lab_net_ask_transfer(struct lab_net *net, raft_id from, raft_id to)
{
	lab_step(lab_net_raft(net, from),
		(struct raft_message){.type = MSG_TRANSFER_LEADER, .from = to});
}

void lab_net_transfer(struct lab_net *net, raft_id from, raft_id to)
{
	lab_net_ask_transfer(net, from, to);
	lab_net_run(net);
}

/* --- elections -------------------------------------------------------------------------------- */

raft_id lab_net_leader(struct lab_net *net)
{
	raft_id lead = RAFT_NONE;
	raft_term term = 0;

	for (int id = 1; id <= net->n; id++) {
		struct raft *r = lab_net_raft(net, (raft_id)id);

		if (net->cut[id])
			continue;
		/* The student's code may have stored any value in r->lead. */
		if (r->lead < 1 || r->lead > (raft_id)net->n || net->cut[r->lead] ||
			(lead && (r->lead != lead || r->term != term)))
			return RAFT_NONE;
		lead = r->lead;
		term = r->term;
	}
	return lead;
}

const char *lab_net_states(struct lab_net *net)
{
	const char *all = "";

	for (int id = 1; id <= net->n; id++)
		all = lab_say("%s%s%s", all, id > 1 ? WORDS("; ", "；") : "",
			lab_state_of(lab_net_raft(net, (raft_id)id)));
	return all;
}

raft_id lab_net_elect(struct lab_net *net)
{
	raft_id lead;

	for (int i = 0; i < 200; i++) {
		lab_net_tick(net);
		lead = lab_net_leader(net);
		if (lead)
			return lead;
	}
	lab_fail(__FILE__, __LINE__,
		SAY("within 200 ticks, all %d nodes follow one leader",
			"200 个 tick 之内，%d 个节点都跟随同一个领导者", net->n),
		lab_net_states(net));
}

void lab_no_departure(const char *file, int line, struct lab_net *net)
{
	const struct lab_departure *d = lab_departure_of_behaviour();

	if (net)
		lab_net_check(net);
	if (d)
		lab_fail(file, line, SAY("when %s, %s", "%s时，%s", d->event.s, d->reference.s),
			d->yours.s);
}
