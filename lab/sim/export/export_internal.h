/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The files of the export share the growing script, and a running rafttest cluster that executes
 * it. The cluster shows which messages are in flight in the script.
 */
#ifndef LAB_SIM_EXPORT_EXPORT_INTERNAL_H
#define LAB_SIM_EXPORT_EXPORT_INTERNAL_H

#include "lab/sim/export/export_datadriven.h"
#include "raft/test/datadriven/interaction_env.h"

struct export
{
	const struct sim_schedule *s;
	struct strbuf script; /* without answers */
	struct interaction_env *env;
	struct sim *sim; /* the run, step by step with the script */
	bool cut[SIM_MAX_NODES + 1][SIM_MAX_NODES + 1];
	/* The number of messages that were delivered or dropped early, by [from][to][type]. */
	unsigned early[SIM_MAX_NODES + 1][SIM_MAX_NODES + 1][MSG_FORGET_LEADER + 1];

	size_t at;    /* the present action */
	bool altered; /* the script differs from this action */
	struct sim_export_loss *loss;
};

/* ---- export_script.c -------------------------------------------------------------- */

/* export_begin starts the cluster. */
void export_begin(struct export *x);
void export_end(struct export *x);

/* export_run adds a command to the script, and executes it. A second line is the command's input.
 * If raft panics, export_run ends by sim_escape(). */
RAFT_PRINTF(2, 3) void export_run(struct export *x, const char *fmt, ...);

/* export_settle lets a node handle all its Readys. Its messages on cut links are lost. */
void export_settle(struct export *x, raft_id id);
/* export_thread lets a storage thread do one piece of work, and delivers its response to the
 * node. */
void export_thread(struct export *x, raft_id id, bool append);

/* export_message finds the nth message of a type on a link. Returns: its place in
 * x->env->messages, or -1. */
int export_message(const struct export *x, raft_id from, raft_id to, enum raft_message_type type,
	unsigned nth);
/* export_show adds commands that show a node, or all of them. */
void export_show(struct export *x, raft_id id);
void export_show_all(struct export *x);

static inline struct raft *export_raft(const struct export *x, raft_id id)
{
	return x->env->nodes[id - 1]->rn->raft;
}

/* ---- export_datadriven.c ------------------------------------------------------------ */

/* export_alter records that the script differs from the current action, and why. */
void export_alter(struct export *x, const char *reason);

#endif
