/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shows the last requests of a clerk, a lock, a controller or a coordinator, with their replies.
 * A failure inside a client's function shows those of that client.
 *
 * Only the repetition of a failed run (wants_timeline) notes requests.
 */
#ifndef STORE_REQUESTS_H
#define STORE_REQUESTS_H

#include "clients.h"

/* requests_note notes that the student's code sends a request (reply is NULL), or gets its reply.
 * `to` is a server if the call has a number, or else a group. A lock has neither. */
void requests_note(const struct client *client, int to, int call, const struct request *request,
	const struct reply *reply);
void requests_note_step(
	const struct client *client, const struct txn_request *step, const struct txn_reply *reply);

/* requests_show_on_failure makes a failure show the last requests, and a crash its scene. A noted
 * request does so, too. */
void requests_show_on_failure(void);

/* requests_focus names the client whose work the test checks next; NULL: none. Unless the client
 * has a mock, this ends when time passes. */
void requests_focus(const struct client *client);

/* requests_show fills in verdict->history now, unless it has a text, and adds it to the timeline. */
void requests_show(const struct client *client);

#endif
