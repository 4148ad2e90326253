/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What clients ask of servers, on its way there and back.
 */
#ifndef STORE_CALLS_H
#define STORE_CALLS_H

#include "../store.h"
#include "lab/courses/figure2/tester/checks.h"

/* Who waits for answer() or refuse(): lives as long as the test, since a command in a log may be
 * his. */
struct caller {
	struct server *server; /* whom he has called, in this life */
	unsigned life;
	struct bytes request;
	struct client *client; /* NULL: the test itself */
	int number;            /* of the client's calls */

	enum { ON_ITS_WAY, WAITS, ANSWERED, REFUSED, LOST } end;
	long since;

	/* What the machines have made of it. */
	int done;             /* so many have done it */
	bool done_here;       /* that of his server, in the life in which he has called */
	struct bytes outcome; /* the same on all */
	int wish;             /* of his client's, which he is about */
	struct caller *next;  /* the call before, whoever has made it */
};

/* submit has the test itself call a server, at once. */
struct caller *submit(int server, struct bytes request);

/* call_new has a client call a server. */
struct caller *call_new(
	struct client *client, int number, struct server *to, const struct request *request);

/* call_arrives hands a struct caller to the student's code, unless it is lost; service.c. */
void call_arrives(void *call, bool lost);

/* call_answered: so the client is told. client_hears is clients.c's end of it. */
void call_answered(struct caller *caller, const struct reply *reply);
void client_hears(struct caller *caller, const struct reply *reply);

/* Returns: a copy that stays. */
struct bytes keep(struct bytes bytes);

#endif
