/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Calls from clients to servers, and their replies.
 */
#ifndef STORE_CALLS_H
#define STORE_CALLS_H

#include "../store.h"
#include "lab/courses/figure2/tester/checks.h"

/* A call of one of the student's functions. */
struct invocation {
	unsigned long number;
	long at;
	const char *function;
};

/* invocation_now returns the call that is running. debug_in makes the gdb command of the next
 * failure stop in that call. */
struct invocation invocation_now(void);
void debug_in(struct invocation invocation);

/* A call that waits for answer() or refuse(). It is never freed, because a command in a log may
 * point to it. */
struct caller {
	struct server *server; /* the called server; and its incarnation at the time of the call */
	unsigned incarnation;
	struct bytes request;
	struct client *client; /* NULL: the test itself */
	int number;            /* counts the calls of this client */
	int named;             /* the clerk's number for the server */

	enum { ON_ITS_WAY, WAITS, ANSWERED, REFUSED, LOST } end;
	long since;
	struct invocation submitted, executed; /* its rsm_submit() and rsm_apply() at that server */
	int term; /* of the server at rsm_submit(); 0: not the leader */

	/* The execution of the request by the state machines. */
	int done;             /* how many machines have executed it */
	int index;            /* of its entry; 0: no machine has executed it */
	bool done_here;       /* the called server has executed it, without a restart since */
	struct bytes outcome; /* the result, which is the same on all servers */
	int op;               /* the number of the client's request that this call is for */
	struct caller *next;  /* the previous call of any client */
};

/* submit calls a server directly from the test, without the network. */
struct caller *submit(int server, struct bytes request);

/* call_new sends a call from a client to a server. */
struct caller *call_new(
	struct client *client, int number, struct server *to, const struct request *request);

/* call_arrives passes a struct caller to the student's code, unless the call is lost
 * (service.c). */
void call_arrives(void *call, bool lost);

/* The number of calls that have reached the student's code. */
extern int calls_arrived;

/* call_answered sends a reply to the client. client_hears receives it (clients.c). */
void call_answered(struct caller *caller, const struct reply *reply);
void client_hears(struct caller *caller, const struct reply *reply);

/* Returns: a copy that is never freed. */
struct bytes keep(struct bytes bytes);

#endif
