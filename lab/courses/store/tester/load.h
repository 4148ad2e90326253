/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Clients that read and write, one request at a time, until the test stops them.
 */
#ifndef STORE_LOAD_H
#define STORE_LOAD_H

#include "clients.h"

#define MAX_LOAD_CLIENTS 20

struct load {
	char prefix; /* a key is this letter and a random number below `keys` */
	int keys;
	int pause, pauses; /* ms between two requests: pause, plus up to `pauses` */

	struct client *client[MAX_LOAD_CLIENTS];
	int clients;
	int done; /* completed requests */
	bool goes_on;
};

/* load_add adds a client. It starts at once if the load is running, or else at the next
 * load_begin(). Only one load runs at a time. */
void load_add(struct load *l, struct client *client);

void load_begin(struct load *l);

/* load_end stops new requests. load_wait waits for the requests in progress. */
void load_end(struct load *l);
void load_wait(struct load *l);

#endif
