/* SPDX-License-Identifier: Apache-2.0 */
/* The parts of the checker. README.md says what it checks. */
#ifndef RAFT_TEST_CHECKER_CHECKER_H
#define RAFT_TEST_CHECKER_CHECKER_H

#include "raft/test/checker/state.h"

/* ---- Events and time (events.c) -------------------------------------------- */

static inline bool is_link(unsigned from)
{
	return from != FROM_DISK && from != FROM_APPLY;
}

/* events_push moves m to the end of a channel. */
void events_push(unsigned from, unsigned to, struct raft_message *m);
/* These return NULL if there is no such event. events_next skips the stalled channels. */
struct event *events_first(unsigned from, unsigned to);
struct event *events_last(unsigned from, unsigned to);
struct event *events_next(void);
/* These remove and free e. */
struct raft_message events_take(struct event *e);
void events_deliver(struct event *e);
void events_drop(struct event *e);
/* events_settle delivers events until only stalled ones are left. */
void events_settle(void);
/* events_tick lets time pass up to the next tick of any node. Returns: that node. */
unsigned events_tick(void);

/* ---- The application (app.c) ----------------------------------------------- */

/* app_begin makes a new cluster, as `setup` says. */
void app_begin(void);
/* app_poll must follow each call of the library. It checks the node, and queues its work. */
void app_poll(unsigned id);
/* app_handle receives a message, or does local work. The caller frees m. */
void app_handle(unsigned from, unsigned id, struct raft_message *m);
/* app_restart loses all that is not synced. */
void app_restart(unsigned id);
/* app_tear_write saves only the start of the next write. It leaves out the hard state, and so many
 * entries. Restart the node afterwards. Returns: false if nothing would be saved. */
bool app_tear_write(unsigned id, unsigned lost_entries);
/* These three return false if the node refuses. */
bool app_compact(unsigned id);
bool app_write(unsigned id);
bool app_propose_change(unsigned id, struct change change);
void app_read(unsigned id);

/* ---- The checks (safety.c, progress.c). They leave by run_fail(). ---------- */

void safety_check_commit(unsigned id);
void safety_check_node(unsigned id);
void safety_check_saved(unsigned id, const struct raft_entry *ents, size_t len);
void safety_check_sent(unsigned id, const struct raft_message *m);
void safety_check_read(unsigned id, raft_index index);
bool safety_holds_lease(unsigned id);
/* safety_is_stale_leader: the node leads, but another node has applied more than it knows of. */
bool safety_is_stale_leader(unsigned id);

/* progress_check_refusal: the node has called cc invalid. */
void progress_check_refusal(unsigned id, const struct raft_conf_change_v2 *cc);
/* progress_can_spare tells whether id is a voter without which the cluster must recover. */
bool progress_can_spare(unsigned id);
/* progress_check stops the node `down`, unless that is 0. It loses all messages, ends all faults,
 * and demands a write and a read on each member. */
void progress_check(unsigned down);

/* ---- Moves: the steps of a run (moves.c) ----------------------------------- */

enum move_kind {
	/* of the first event in a channel */
	MOVE_DELIVER,
	MOVE_DROP,
	MOVE_REORDER,
	MOVE_DUPLICATE,
	/* of a channel */
	MOVE_STALL, /* or resume */
	/* of a node */
	MOVE_RESTART,
	MOVE_TEAR,
	MOVE_TIME_OUT,
	MOVE_TICK,
	MOVE_WRITE,
	MOVE_READ,
	MOVE_COMPACT,
	MOVE_TRANSFER,
	MOVE_PARTITION,
	MOVE_CHALLENGE_LEASE,
	MOVE_CHANGE,
	/* of the cluster */
	MOVE_WAIT,
	MOVE_HEAL,
	MOVE_SETTLE,
	MOVE_RECOVER, /* progress_check(id) */
};

struct move {
	enum move_kind kind;
	unsigned id;
	unsigned from;         /* up to MOVE_STALL */
	unsigned lost_entries; /* MOVE_TEAR */
	struct change change;  /* MOVE_CHANGE */
};

/* move_make returns false, and changes nothing, if the move is not possible now. */
bool move_make(struct move move);

/* ---- The current run (run.c) ----------------------------------------------- */

enum { MOVES_MAX = 2000, VERDICT_BYTES = 200 };

struct run {
	struct setup setup;
	unsigned len;
	struct move moves[MOVES_MAX];
};

struct checkpoint {
	unsigned len;
	struct state state;
};

enum outcome { OUTCOME_IMPOSSIBLE, OUTCOME_OK, OUTCOME_FAILED };

struct counts {
	unsigned long cases, states, recoveries, reads;
};
extern struct counts counts;

/* run_catch_crashes turns the library's panics and signals into failures of the run. */
void run_catch_crashes(void);
RAFT_PRINTF(1, 2) _Noreturn void run_fail(const char *fmt, ...);

/* The next four functions pass a failure to findings_add(). Those with a bool then return false. */
bool run_begin(void);
/* run_elect makes node 1 the leader, and adds the learners. */
bool run_elect(void);
enum outcome run_try(struct move move);
/* run_probe tries stale reads and recoveries on copies of the state. */
bool run_probe(void);

void run_save(struct checkpoint *checkpoint);
void run_restore(const struct checkpoint *checkpoint);
/* run_replay returns the verdict of a failure, or "". */
const char *run_replay(const struct run *run, bool prints);

/* ---- Failures (findings.c, print.c) ---------------------------------------- */

/* findings_add keeps the shortest run for each kind of verdict. */
void findings_add(const struct run *run, const char *verdict);
/* findings_report shrinks and prints these runs. Returns: their number. */
unsigned findings_report(void);

void print_setup(void);
void print_move(struct move move);
void print_nodes(void);

/* ---- States that were seen in this case (seen.c) --------------------------- */

/* Both note the state, and return true if it is new. For a recovery, the network does not count. */
bool seen_add_state(unsigned faults_left);
bool seen_add_recovery(void);

/* ---- The searches (enumerate.c, walk.c) ------------------------------------ */

enum { FAULTS_MAX = 4 };

struct search {
	unsigned nodes_max;
	bool commit_in_votes;
};

/* enumerate_runs tries each change of each cluster, with so many faults at all steps. It takes one
 * of each `sample` applications for a change. */
void enumerate_runs(struct search search, unsigned faults, unsigned sample);
/* walk_run makes one random run with several changes and many faults. */
void walk_run(struct search search, uint64_t seed);

#endif
