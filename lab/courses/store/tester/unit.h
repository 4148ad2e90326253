/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Unit tests: each calls one function, without a network. They run first in their part, and demand
 * only what store.h promises. A test is a row of scenes, and a failure names its scene.
 *
 * For a clerk, a lock or a controller, the test mocks the other side: the given functions
 * only note what the student's code sends, and the test decides on each reply. If a check fails, the
 * editor marks the function that has sent the request, or that has ended the task: running_judged.
 */
#ifndef STORE_UNIT_H
#define STORE_UNIT_H

#include "clients.h"
#include "model.h"
#include "replica.h"

/* ---- Scenes ---- */

/* scene describes what the test does next. unmet ends the test, with the scene and this text. */
void scene(const char *en, const char *zh, ...)
	__attribute__((format(printf, 1, 3), format(printf, 2, 3)));
_Noreturn void unmet(const struct rule *rule, const char *en, const char *zh, ...)
	__attribute__((format(printf, 2, 4), format(printf, 3, 4)));

/* These are violates_safety() and departs(), with the scene. */
_Noreturn void unmet_safety(const struct rule *rule, const char *en, const char *zh, ...)
	__attribute__((format(printf, 2, 4), format(printf, 3, 4)));
void unmet_harmlessly(const struct rule *rule, const char *en, const char *zh, ...)
	__attribute__((format(printf, 2, 4), format(printf, 3, 4)));

/* unmet_in_time is stall_fail(), with the scene. */
_Noreturn void unmet_in_time(const struct rule *rule, const char *en, const char *zh, ...)
	__attribute__((format(printf, 2, 4), format(printf, 3, 4)));

/* scene_note adds these words to all later scenes. */
void scene_note(const char *en, const char *zh);

/* scene_show names the scene, if there is one, in a failure that no check has found: a crash. */
void scene_show(void);

/* AT_SERVER runs a statement that calls this function of the student's store or group. */
#define AT_SERVER(function, ...)                                                                   \
	do {                                                                                       \
		unsigned long draws_ = chance_draws[CHANCE_RAFT];                                  \
		server_enter(&cluster->server[1], function);                                       \
		__VA_ARGS__;                                                                       \
		check_no_draws(draws_);                                                            \
		server_leave(&cluster->server[1]);                                                 \
	} while (0)

void check_no_draws(unsigned long before);

/* This text replaces an argument after the call, so a message shows that its pointer was kept. */
#define STALE "(stale pointer)"

struct request get_of(const char *key);
struct request put_of(const char *key, const char *value, int version);

/* any_update makes a PUT of any value, with the key's version (unit_machines.c). */
struct request any_update(struct model *model, const char *key);

/* key_in returns key number n of a shard, from 0. Key 0 is short. The others are as long as
 * possible, and differ only at their ends. The next call overwrites the key. */
const char *key_in(int shard, int n);

/* group_new and group_ask call group_make() and group_do() (unit_machines.c). */
struct group *group_new(bool is_first);
struct reply group_ask(struct group *group, struct request request);

/* ---- Three groups or participants, without Raft (unit_machines.c) ---- */

#define MACHINES 3

/* Before each request, a machine may be replaced by a copy that is restored from its snapshot. The
 * copy is a new machine, or one with an older state. */
enum copying { NO_COPY, NEW_COPY, OLD_COPY };

void machines_begin(enum kind kind, enum copying copying);

/* machine_ask passes a request to machine g, from 1. Returns: the machine, with its reply. */
struct replica *machine_ask(int g, struct request request);

/* machines_restart saves snapshots of all machines. They are all that survives a crash. */
void machines_restart(void);

/* machines_catch_up replaces each machine by one with an older state, which gets its snapshot. */
void machines_catch_up(void);

/* ---- Mocks ---- */

struct sent {
	int to; /* a server or a group; 0 for a lock's request */
	struct request request;
	bool is_over;       /* answered, or cancelled by a later request */
	enum error error;   /* of its reply */
	const char *sender; /* the student's function */
};

struct mock {
	struct sent *sent;
	int count, cap;
	int first; /* the first request of the current task */
	int next;  /* the first request that the test has not looked at */

	/* mock_for() ticks only this client, and the clock stands still. So a test can have many long
	 * waits, although the clock of a web page ends at 2,147 seconds. */
	bool has_own_time;
};

/* The mocked server or group. It fills in the reply. Returns: false if no reply arrives. */
typedef bool other_side(struct client *client, const struct sent *sent, struct reply *reply);

/* mock_new makes a client whose requests go only to the test. mock_free frees the student's part of
 * it. */
struct client *mock_new(void);
void mock_free(struct client *client);

/* mock_begin starts a task: the client waits until the student's code says that it is done. */
void mock_begin(struct client *client);

/* The given functions call these for such a client. mock_sends returns the number of the call. */
int mock_sends(struct client *client, int to, const struct request *request);
void mock_ends(struct client *client, const char *function, const struct reply *reply);

/* mock_reply passes the reply to request number i, from 0, to the student's code. */
void mock_reply(struct client *client, int i, struct reply reply);

/* mock_step shows the next request to the other side. Returns: false if there is none. */
bool mock_step(struct client *client, other_side *other);

/* mock_for lets the other side reply until the task is done, for at most this time. mock_to_end
 * allows LONGEST_WAIT, and then fails the test with this rule, which says that the task must end. */
void mock_for(struct client *client, other_side *other, long time);
void mock_to_end(struct client *client, other_side *other, const struct rule *rule);

/* mock_long_wait is like mock_for, but goes on if the client has no task. It ends early after
 * LONG_ROW requests. If `other` is NULL, the requests wait for a later mock_for().
 *
 * Requires: the client has its own time. */
void mock_long_wait(struct client *client, other_side *other, long time);

/* mock_forget drops the requests so far, if the test has seen them all. Requires: no clerk. */
void mock_forget(struct client *client);

/* ---- The tests ---- */

void unit_store_do(void);
void unit_store_snapshot(void);
void unit_group_do(void);
void unit_group_snapshot(void);

/* play_moves and play_large_move ask groups or participants for GETs, PUTs and moves. */
void play_moves(enum kind kind, enum copying copying);
void play_large_move(enum kind kind);

void unit_participant(void);
void unit_participant_snapshot(void);

/* play_any_moves compares groups or participants with the model, on keys,
 * sizes and nums that the seed draws. */
void play_any_moves(enum kind kind, bool restarts);

/* These end a test of part 6. They run coordinators on participants without Raft. */
void unit_any_transactions(void);
void unit_dead_holders(void);
void unit_long_delays(void);

void unit_clerk(void);
void unit_clerk_of_many(void);
void unit_shard_clerk(void);

void unit_lock(void);

/* These two run a counter on Raft (tests_4a.c). */
void unit_rsm_snapshot(void);
void counter_snapshot(void);

void unit_controller_change(void);
void unit_controller_begin(void);
void unit_controllers(void);

#endif
