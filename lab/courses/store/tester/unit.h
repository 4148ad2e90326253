/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Unit tests: each calls one function, without a network. They run first in their part, and demand
 * only what store.h promises. A test is a row of scenes, and a failure names its scene.
 *
 * For a clerk, a lock or a controller, the test mocks the other side: the given functions
 * only note what the student's code sends, and the test decides on each reply.
 */
#ifndef STORE_UNIT_H
#define STORE_UNIT_H

#include "clients.h"

/* ---- Scenes ---- */

/* scene describes what the test does next. unmet ends the test, with the scene and this text. */
void scene(const char *en, const char *zh, ...)
	__attribute__((format(printf, 1, 3), format(printf, 2, 3)));
_Noreturn void unmet(const struct rule *rule, const char *en, const char *zh, ...)
	__attribute__((format(printf, 2, 4), format(printf, 3, 4)));

/* AT_SERVER runs a statement that calls this function of the student's store or group. */
#define AT_SERVER(function, ...)                                                                   \
	do {                                                                                       \
		server_enter(&cluster->server[1], function);                                       \
		__VA_ARGS__;                                                                       \
		server_leave(&cluster->server[1]);                                                 \
	} while (0)

/* This text replaces an argument after the call, so a message shows that its pointer was kept. */
#define STALE "(stale pointer)"

struct request get_of(const char *key);
struct request put_of(const char *key, const char *value, int version);

/* key_in returns key number n of a shard, from 0. The next call overwrites it. */
const char *key_in(int shard, int n);

/* group_new and group_ask call group_make() and group_do() (unit_machines.c). */
struct group *group_new(bool is_first);
struct reply group_ask(struct group *group, struct request request);

/* ---- Mocks ---- */

struct sent {
	int to; /* a server or a group; 0 for a lock's request */
	struct request request;
	bool is_over;     /* answered, or cancelled by a later request */
	enum error error; /* of its reply */
};

struct mock {
	struct sent *sent;
	int count;
	int first; /* the first request of the current task */
	int next;  /* the first request that the test has not looked at */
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
 * allows LONGEST_WAIT, and then fails the test with this rule. */
void mock_for(struct client *client, other_side *other, long time);
void mock_to_end(struct client *client, other_side *other, const struct rule *rule);

/* ---- The tests ---- */

void unit_store_do(void);
void unit_store_snapshot(void);
void unit_group_do(void);
void unit_group_snapshot(void);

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
