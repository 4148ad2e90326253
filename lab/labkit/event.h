/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An event is one thing that happens to a node. The kit records each event in the first phase of a
 * test, and compares it in the second (departure.h).
 */
#ifndef LAB_EVENT_H
#define LAB_EVENT_H

#include "raft/raft_internal.h"
#include "raft/test/runner.h"

/* lab_tick lets a tick pass at the node. */
void lab_tick(struct raft *r);

/* lab_step passes the message to raft_step(), which takes ownership of its contents. */
enum raft_error lab_step(struct raft *r, struct raft_message m);

/* lab_receive does the same for a message from the network. lab_advance reports that the last Ready
 * is persisted, so the node handles its messages to itself. */
void lab_receive(struct raft_rawnode *rn, struct raft_message *m);
void lab_advance(struct raft_rawnode *rn);

/* lab_propose steps a MsgProp of n entries, "a", "b", ... */
enum raft_error lab_propose(struct raft *r, int n);

/* LAB_DO runs a statement that calls a function of raft with r directly. The argument what is the
 * function's name: LAB_DO(r, "raft_become_candidate", raft_become_candidate(r)). */
#define LAB_DO(r, what, ...)                                                                       \
	do {                                                                                       \
		lab_event_do((r), (what));                                                         \
		__VA_ARGS__;                                                                       \
		lab_event_end();                                                                   \
	} while (0)

/* LAB_TRY is LAB_DO for one expression that may end in raft_panicf() or abort(). In that case it is
 * false, and runner_panic_message() returns the reason. Otherwise it is true. */
#define LAB_TRY(r, what, expression)                                                               \
	(sigsetjmp(*runner_panic_arm(), 1) == 0                                                    \
			? (lab_event_do((r), (what)), (void)(expression), lab_event_end(),         \
				  runner_panic_disarm(), true)                                     \
			: (runner_panic_disarm(), lab_event_end(), false))

/* --- for the kit itself ---------------------------------------------------------------- */

/* The kinds of event. */
enum lab_event_kind {
	LAB_EVENT_TICK,  /* a tick passes */
	LAB_EVENT_STEP,  /* a message is stepped */
	LAB_EVENT_DO,    /* a function is called */
	LAB_EVENT_SAVED, /* the state is persisted; the node handles its own messages */
};

/* These begin an event. The event lasts until lab_event_end(), or until the process ends. */
void lab_event_begin(
	struct raft *r, enum lab_event_kind kind, const struct raft_message *m, const char *what);
void lab_event_do(struct raft *r, const char *what);
void lab_event_end(void);

/* lab_event_cut_off is for crash handlers, when a test ends early. An unfinished event becomes the
 * departure from the reference. how describes what happened. */
void lab_event_cut_off(const char *how);

/* lab_event_values appends the current event as an EVENT of values.h. */
struct lab_text;
void lab_event_values(struct lab_text *t);

/* lab_event_forget resets this module at the beginning of a phase. */
void lab_event_forget(void);

#endif
