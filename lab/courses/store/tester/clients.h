/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Clients. Each has a clerk of the student's, and perhaps a lock. Their replies are checked, and
 * recorded in the history.
 */
#ifndef STORE_CLIENTS_H
#define STORE_CLIENTS_H

#include "calls.h"
#include "config.h"
#include "log_lines.h"
#include "sizes.h"
#include "texts.h"

#define LONGEST_WAIT (60 * SECOND) /* for the reply to one request */

struct client {
	int id;
	struct cluster *cluster; /* the servers that it calls */
	struct clerk *clerk;
	struct lock *lock; /* NULL: it has none */
	bool reaches[MAX_SERVERS + 1];
	int servers;            /* the number that its clerk was given */
	int turn;               /* its clerk's server 1 is server 1 + turn */
	struct mock *mock;      /* not NULL: the test mocks its servers (unit.h) */
	struct invocation last; /* the last call of its code, not counting ticks */

	/* A client of shards has a helper client for each group, group 0 included. */
	struct client *of_group[MAX_GROUPS + 1]; /* made at the first request to the group */
	struct client *owner;                    /* of a helper: its client; else NULL */
	bool is_aside;                           /* its replies are not in the history */
	bool is_gone;                            /* abandoned: it gets no ticks or replies */
	bool loses_replies;                      /* its calls arrive, but no reply does */
	bool is_held;                            /* its new requests to groups reach no server */
	struct shard_clerk *shard_clerk;
	struct controller *controller;
	const struct config *must_post; /* before controller_done(); NULL: it may be too late */

	/* The current request of the client, or of its lock. */
	struct request request;
	struct reply reply;
	bool waits;
	long since;
	int n_ops;           /* the number of requests so far */
	int recorded;        /* the number of the current request in the record */
	int calls, answered; /* the number of calls; the server that replied last */
	int earlier_calls;   /* the number of calls before the current request */

	/* Called after each reply, to start the next request. May be NULL. */
	void (*then)(struct client *client);
	bool wants_lock;
};

/* CALL runs a function of the student's on behalf of a client. */
#define CALL(c, function, ...)                                                                     \
	do {                                                                                       \
		client_enter((c)->cluster, (c)->id, #function);                                    \
		log_enter();                                                                       \
		(c)->last = invocation_now();                                                      \
		function(__VA_ARGS__);                                                             \
		running_leave();                                                                   \
	} while (0)

/* client_tick calls the tick functions of a client's clerk and lock. */
void client_tick(struct client *client);

/* clients_stop ends the ticks of all clients so far. */
void clients_stop(void);

/* client_new makes a client that reaches all servers of a cluster. client_without_clerk makes a
 * client that sends its requests to groups. */
struct client *client_new(struct cluster *c);
struct client *client_without_clerk(void);

/* client_ask starts a request. client_wait waits for the reply, for at most a minute without
 * a long fault. */
void client_ask(struct client *client, const struct request *request);
const struct reply *client_wait(struct client *client);

/* These start a request and wait for its reply. */
const struct reply *client_get(struct client *client, const char *key);
const struct reply *client_put(
	struct client *client, const char *key, const char *value, int version);

/* key_of and value_of write key and value number n, short or as long as possible (sizes.h). */
void key_of(char prefix, int n, char key[KEY_ROOM]);
void value_of(int n, char value[VALUE_ROOM]);
void longest_value_of(int n, char value[VALUE_ROOM]);

/* check_may_send fails the test if the running function is a ..._make() or a ..._free(). */
void check_may_send(void);

/* check_keeps_data fails the test if a clerk sends a step of part 6 without its `data`. */
void check_keeps_data(const struct client *client, const struct request *sent);

/* client_goes_on starts a GET of this key. If the client's last request was a GET, it starts a PUT
 * of the key and version that it read instead. */
void client_goes_on(struct client *client, const char *key);

/* client_wants_lock gives the client a lock at this key. */
void client_wants_lock(struct client *client, const char *key);

/* client_begins and client_ends enclose each request. client_ends checks the reply. */
void client_begins(struct client *client, const struct request *request);
void client_ends(struct client *client, const struct reply *reply);

/* Returns: the most recent call of any client. */
const struct caller *latest_call(void);

/* owner_hears passes the reply that a helper client received to its owner. */
void owner_hears(struct client *owner, int group, const struct reply *reply);

#endif
