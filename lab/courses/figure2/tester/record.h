/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The record of a run. The timeline is made from it.
 *
 * A test first runs without a record, and these functions do nothing. If the test fails, the same
 * run is repeated. This time it is recorded, and checked against the figure (referee.h).
 */
#ifndef FIGURE2_RECORD_H
#define FIGURE2_RECORD_H

#include "cluster.h"

#include <stdio.h>

struct call;
struct timeline;

void record_begin(struct cluster *c);

/* Call these before and after each call to the student's code. */
void record_enter(struct server *s);
void record_leave(struct server *s);

/* Events at a server. */
void record_apply(struct server *s, int index, const struct command *command);
void record_crash(struct server *s);
void record_link(struct server *s, struct server *other, bool is_whole);
void record_command(struct server *s, const struct command *command, bool taken);

/* record_client_op notes a client's request, and returns its number. record_client_answer notes the
 * answer to that request. */
struct client_op {
	int client;
	bool is_get;
	const char *key;
	long value;
};

int record_client_op(struct cluster *c, const struct client_op *op);
void record_client_answer(struct cluster *c, int number, int server, long value);

/* record_call and record_answer note that a message is sent.
 * Returns: the message's number, for record_arrival() or record_loss(). */
int record_call(const struct call *call);
int record_answer(const struct call *call);
/* record_arrival notes that a message arrives. The student's handler must be entered next.
 * record_loss notes that a message is lost; `why` is "lost", "cut" or "down". */
void record_arrival(const struct call *call, int message);
void record_loss(const struct call *call, int message, const char *reason);

/* record_print notes a line that the running code has printed. */
void record_print(const char *line);

/* record_narration notes an action or a finding of the test. */
void record_narration(struct cluster *c, const char *en, const char *zh, ...)
	__attribute__((format(printf, 2, 4), format(printf, 3, 4)));

/* record_show writes the timeline of the cluster that failed, as a web page. See struct
 * tester_ops. */
bool record_show(const struct timeline *page, FILE *out);

#endif
