/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The record of a run, from which its timeline is made.
 *
 * A test runs without one. If it fails, it runs once more, which is the same run, and then all this
 * is written down, and judged by the figure (referee.h); until then these functions do nothing.
 */
#ifndef FIGURE2_RECORD_H
#define FIGURE2_RECORD_H

#include "cluster.h"

#include <stdio.h>

struct call;
struct timeline;

void record_begin(struct cluster *c);

/* Around each function of the student's. */
void record_enter(struct server *s);
void record_leave(struct server *s);

/* What happens to a server. */
void record_apply(struct server *s, int index, const struct command *command);
void record_crash(struct server *s);
void record_link(struct server *s, struct server *other, bool is_whole);
void record_command(struct server *s, const struct command *command, bool taken);

/* record_wish notes that a client wants something, which it numbers; record_fulfilled, that it has
 * it, or what it is told in its place. */
struct client_wish {
	int client;
	bool is_get;
	const char *key;
	long value;
};

int record_wish(struct cluster *c, const struct client_wish *wish);
void record_fulfilled(struct cluster *c, int number, int server, long value);

/* record_call and record_answer note what is sent.
 * Returns: its number, for what becomes of it. */
int record_call(const struct call *call);
int record_answer(const struct call *call);
/* What becomes of it. The function of the student's that takes it is entered next; or it is lost:
 * why is "lost", "cut" or "down". */
void record_arrival(const struct call *call, int message);
void record_loss(const struct call *call, int message, const char *why);

/* record_story tells what the test does with a cluster, and finds. */
void record_story(struct cluster *c, const char *en, const char *zh, ...)
	__attribute__((format(printf, 2, 4), format(printf, 3, 4)));

/* record_show writes the cluster that is in trouble as a page for the browser. See struct world. */
bool record_show(const struct timeline *page, FILE *out);

#endif
