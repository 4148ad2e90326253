/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Clients that make transactions. Each has a coordinator of the student's. The tester checks each
 * request that a coordinator sends, can hold requests back, and records the history.
 */
#ifndef STORE_TRANSACTIONS_H
#define STORE_TRANSACTIONS_H

#include "clients.h"

#define MAX_IN_FLIGHT 100

struct user {
	struct client *client;
	struct coordinator *coordinator; /* NULL: the user is dead */

	/* The current or the last transaction. */
	struct attempt *attempt;
	struct txn txn;
	bool waits, has_committed;
	struct reply reads[TXN_KEYS];
	int aborts;                      /* in a row */
	long resumed;                    /* the time of its start, or of user_resume() */
	long released;                   /* the time of user_resume() */
	struct txn_request last_request; /* the last one that got a reply */
	enum txn_status last_status;

	/* Called after each transaction, and after the pause for an abort. May be NULL. */
	void (*then)(struct user *user);

	/* Says which requests are held back until user_resume(). May be NULL. */
	bool (*holds)(struct user *user, const struct txn_request *request);
	int passes; /* for `holds` */

	struct rpc *rpcs;                       /* its requests that have no reply */
	struct client *carriers[MAX_IN_FLIGHT]; /* their shard clerks, made when needed */
	struct user *next;
};

struct user *user_new(void);

/* user_dies ends a user and its coordinator. Calls that are in the network still arrive. */
void user_dies(struct user *user);

/* holds_later_ones is for user->holds. It lets user->passes requests through. */
bool holds_later_ones(struct user *user, const struct txn_request *request);

/* user_resume sends the requests that were held back, and holds no more. */
void user_resume(struct user *user);

/* user_starts gives a transaction a new id, and starts it. user_wait waits for its end.
 * Returns: whether it has committed. */
void user_starts(struct user *user, struct txn txn);
bool user_wait(struct user *user);

/* user_commits tries a transaction until it commits.
 *
 * Requires: its versions are right. */
void user_commits(struct user *user, struct txn txn);

/* check_no_locks fails the test if a transaction whose coordinator lives has left a lock behind.
 *
 * Requires: no user waits, and no request is held back. */
void check_no_locks(void);

/* transactions_add_plain adds a client's last GET or PUT to the history, as a transaction. */
void transactions_add_plain(const struct client *client);

/* transactions_skip_ids leaves a gap of any size before the next id. */
void transactions_skip_ids(void);

/* transactions_without_raft ends all users, and forgets their history. From now on, `execute` gets
 * the requests of coordinators, and a broken rule ends the test at once. */
void transactions_without_raft(struct reply (*execute)(struct request request));

/* user_waits_long ticks a coordinator while the clock stands still, so no reply arrives. It returns
 * early if the coordinator repeats its requests too often for MAX_IN_FLIGHT. */
void user_waits_long(struct user *user, long time);

/* transactions_judge fails the test if the history is not strictly serializable, or if a
 * coordinator has broken a rule. */
void transactions_judge(void);

#endif
