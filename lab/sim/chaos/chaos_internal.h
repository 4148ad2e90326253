/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Declarations that the files of chaos/ share.
 */
#ifndef LAB_SIM_CHAOS_CHAOS_INTERNAL_H
#define LAB_SIM_CHAOS_CHAOS_INTERNAL_H

#include "lab/sim/chaos/chaos.h"
#include "raft/simulation/event_queue.h"
#include "raft/extra/early_election.h"

/* ---- The agenda ---------------------------------------------------------------------- */

enum due_kind {
	DUE_ACTION, /* an action that was chosen earlier */
	DUE_PACKET, /* something happens to the packet: action.kind */
	DUE_TICK,
	DUE_APPEND,
	DUE_APPLY,
	DUE_PARTED, /* a node notices that its connections to another node have ended */
	DUE_ASK,    /* it may be a node's turn to ask for votes */
	DUE_FAULT,
};

struct due {
	uint64_t at;
	enum due_kind kind;
	size_t fault;             /* DUE_FAULT: its kind */
	uint64_t packet;          /* DUE_PACKET: its id */
	struct sim_action action; /* DUE_PACKET: kind, node and peer only */
};

/* ---- The run (chaos.c) --------------------------------------------------------------- */

/* A link that holds back the messages that are sent in this period. */
struct held {
	uint64_t from, until;
};

struct sim_chaos {
	struct sim *sim;
	struct sim_fault_profile profile;
	struct rng rng;
	struct raft_event_queue events; /* of struct due */
	uint64_t end;                   /* when the calm begins */
	bool over;
	uint64_t period[SIM_MAX_NODES + 1];    /* of each node's clock */
	uint64_t disk_busy[SIM_MAX_NODES + 1]; /* until when */
	uint32_t appends[SIM_MAX_NODES + 1];   /* into the event queue */
	uint32_t applies[SIM_MAX_NODES + 1];
	unsigned slow_from, slow_to; /* a link that is slow for all of the run; 0 */
	struct held held[SIM_MAX_NODES + 1][SIM_MAX_NODES + 1]; /* [from][to] */
	enum raft_message_type mute;                            /* this type is lost ... */
	uint64_t mute_until;                                    /* ... until then */
	uint64_t value;                                         /* the last one written */
	raft_id lost[SIM_MAX_NODES + 1]; /* the leader whose process has ended */
	struct early_election early[SIM_MAX_NODES + 1];
	uint64_t planned[SIM_MAX_NODES + 1]; /* what the agenda has of early[].next */
	uint64_t parted[SIM_MAX_NODES + 1][SIM_MAX_NODES + 1]; /* when connections have ended */
	/* a cut network refuses new connections, and has closed the open ones */
	bool refuses[SIM_MAX_NODES + 1][SIM_MAX_NODES + 1],
		closed[SIM_MAX_NODES + 1][SIM_MAX_NODES + 1];
};

/* chaos_plan puts d into the event queue. chaos_due removes the earliest item, unless it is later
 * than until. Returns: false if nothing is due. */
void chaos_plan(struct sim_chaos *c, const struct due *d);
bool chaos_due(struct sim_chaos *c, uint64_t until, struct due *d);
/* chaos_plan_work puts all work of the nodes' storage threads into the event queue. */
void chaos_plan_work(struct sim_chaos *c);
/* chaos_take turns a due item into an action. Returns: false if it gives no action now. */
bool chaos_take(struct sim_chaos *c, const struct due *d, struct sim_action *a);
/* chaos_report plans to tell the sender the outcome of its snapshot, or sometimes of another
 * message. */
void chaos_report(struct sim_chaos *c, const struct sim_action *a);
/* chaos_at puts an action into the event queue. */
void chaos_at(struct sim_chaos *c, uint64_t at, struct sim_action a);
/* chaos_bounce crashes a node at that time, and restarts it at once. In half of the cases the node
 * then campaigns, at worst in a term that it has forgotten. */
void chaos_bounce(struct sim_chaos *c, raft_id id, uint64_t at);
/* chaos_node returns a random node. chaos_up returns a random running node, or 0. */
raft_id chaos_node(struct sim_chaos *c);
raft_id chaos_up(struct sim_chaos *c);

/* ---- The loss of a leader (chaos_loss.c) ------------------------------------------------- */

/* chaos_connections is called before a happens, which may break or restore connections. */
void chaos_connections(struct sim_chaos *c, const struct sim_action *a);
/* chaos_parted gives a node's action after its connections to a peer have ended. chaos_asks gives
 * its action when it may be its turn to ask for votes. Returns: false if there is none. */
bool chaos_parted(struct sim_chaos *c, raft_id id, raft_id peer, struct sim_action *a);
/* chaos_hears is called before a delivers a message. Returns: true if another action goes first. */
bool chaos_hears(struct sim_chaos *c, struct sim_action *a);
bool chaos_asks(struct sim_chaos *c, raft_id id, struct sim_action *a);
/* chaos_plan_asking puts the next turn of each node into the event queue. */
void chaos_plan_asking(struct sim_chaos *c);

/* ---- Faults (chaos_faults.c) ------------------------------------------------------------- */

/* chaos_plan_faults puts the first fault of each kind into the event queue. */
void chaos_plan_faults(struct sim_chaos *c);
/* chaos_inject_fault plans the actions of this kind of fault, and its next occurrence. */
void chaos_inject_fault(struct sim_chaos *c, size_t kind);

#endif
