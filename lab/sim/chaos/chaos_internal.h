/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The files of chaos.h share this.
 */
#ifndef LAB_SIM_CHAOS_CHAOS_INTERNAL_H
#define LAB_SIM_CHAOS_CHAOS_INTERNAL_H

#include "lab/sim/chaos/chaos.h"
#include "raft/simulation/agenda.h"
#include "raft/extra/early_election.h"

/* ---- The agenda ---------------------------------------------------------------------- */

enum due_kind {
	DUE_ACTION, /* one that was decided before */
	DUE_PACKET, /* something happens to the packet: action.kind */
	DUE_TICK,
	DUE_APPEND,
	DUE_APPLY,
	DUE_PARTED, /* a node notices that its connections with another one have ended */
	DUE_ASK,    /* it may be a node's turn to ask for votes */
	DUE_TROUBLE,
};

struct due {
	uint64_t at;
	enum due_kind kind;
	size_t trouble;           /* DUE_TROUBLE: its kind */
	uint64_t packet;          /* DUE_PACKET: its id */
	struct sim_action action; /* DUE_PACKET: kind, node and peer only */
};

/* ---- The run (chaos.c) --------------------------------------------------------------- */

/* A link that keeps for later what is sent on it in this time. */
struct held {
	uint64_t from, until;
};

struct sim_chaos {
	struct sim *sim;
	struct sim_weather weather;
	struct dice rng;
	struct agenda agenda; /* of struct due */
	uint64_t end;         /* when the calm begins */
	bool over;
	uint64_t period[SIM_MAX_NODES + 1];    /* of each node's clock */
	uint64_t disk_busy[SIM_MAX_NODES + 1]; /* until when */
	uint32_t appends[SIM_MAX_NODES + 1];   /* on the agenda */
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
	/* a network that is cut: it refuses connections, and has closed those that there were */
	bool refuses[SIM_MAX_NODES + 1][SIM_MAX_NODES + 1],
		closed[SIM_MAX_NODES + 1][SIM_MAX_NODES + 1];
};

/* chaos_plan puts it on the agenda; chaos_due takes the earliest off, unless that is later than until.
 * Returns: false if there is nothing. */
void chaos_plan(struct sim_chaos *c, const struct due *d);
bool chaos_due(struct sim_chaos *c, uint64_t until, struct due *d);
/* chaos_plan_work puts all work of the nodes' storage threads on the agenda. */
void chaos_plan_work(struct sim_chaos *c);
/* chaos_take makes an action of what is due. Returns: false if nothing comes of it now. */
bool chaos_take(struct sim_chaos *c, const struct due *d, struct sim_action *a);
/* chaos_report tells the sender, soon, what becomes of its snapshot or, now and then, of another message. */
void chaos_report(struct sim_chaos *c, const struct sim_action *a);
/* chaos_at puts an action on the agenda. */
void chaos_at(struct sim_chaos *c, uint64_t at, struct sim_action a);
/* chaos_bounce crashes a node then, and lets it come back at once. Every other time it campaigns, at
 * worst for a term that it has forgotten. */
void chaos_bounce(struct sim_chaos *c, raft_id id, uint64_t at);
/* chaos_node is any node; chaos_up, any that is up, or 0. */
raft_id chaos_node(struct sim_chaos *c);
raft_id chaos_up(struct sim_chaos *c);

/* ---- The loss of a leader (chaos_loss.c) ------------------------------------------------- */

/* chaos_connections: a is about to happen, and connections may break by it, or stand again. */
void chaos_connections(struct sim_chaos *c, const struct sim_action *a);
/* chaos_parted gives a node's action when its connections with a peer have ended, and chaos_asks when
 * it may be its turn to ask for votes. Returns: false if it does nothing. */
bool chaos_parted(struct sim_chaos *c, raft_id id, raft_id peer, struct sim_action *a);
/* chaos_hears: a is about to deliver a message. Returns: true if something else comes first. */
bool chaos_hears(struct sim_chaos *c, struct sim_action *a);
bool chaos_asks(struct sim_chaos *c, raft_id id, struct sim_action *a);
/* chaos_plan_asking puts the next turn of each node on the agenda. */
void chaos_plan_asking(struct sim_chaos *c);

/* ---- Trouble (chaos_trouble.c) ----------------------------------------------------------- */

/* chaos_plan_trouble puts the first trouble of each kind on the agenda. */
void chaos_plan_trouble(struct sim_chaos *c);
/* chaos_make_trouble puts on the agenda what such trouble means, and the next of its kind. */
void chaos_make_trouble(struct sim_chaos *c, size_t kind);

#endif
