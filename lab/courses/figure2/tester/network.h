/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The network between the servers: it copies calls and answers, delays and loses them.
 *
 * A reliable one delivers in less than a millisecond. An unreliable one takes up to 27 ms, loses
 * one call in ten and one answer in ten, and of the other calls one in twenty is 0.2 to 2.2 s
 * late. With long reordering, so are one call in ten and two answers in three. What goes to or
 * comes from a server that is down or disconnected is lost.
 */
#ifndef FIGURE2_NETWORK_H
#define FIGURE2_NETWORK_H

#include "cluster.h"

/* A call of one server to another, with its answer. */
struct call {
	enum call_kind { REQUEST_VOTE, APPEND_ENTRIES, INSTALL_SNAPSHOT } kind;
	struct server *from, *to;
	unsigned from_life; /* the calls of a server end with its life, also those on their way */
	union {
		struct {
			int term; /* which all begin with */
		} any;
		struct request_vote_args request_vote;
		struct append_entries_args append_entries;
		struct install_snapshot_args install_snapshot;
	} args;
	union {
		struct {
			int term;
		} any;
		struct request_vote_reply request_vote;
		struct append_entries_reply append_entries;
		struct install_snapshot_reply install_snapshot;
	} reply;
	bool is_given;          /* by the tester: network_give() */
	int message, answer;    /* their numbers in the record */
	struct entry entries[]; /* what args.append_entries.entries points to */
};

/* What befalls whatever is sent in this cluster: how long it takes, and whether it is lost. */
long network_way(const struct cluster *c);
bool network_loses(const struct cluster *c);

/* network_deliver sends on all calls and answers that arrived while a server's host was closed. */
void network_deliver(struct server *s);

/* network_give has a server take a call now, which the tester makes in the name of another one.
 * That one knows nothing of it, so the answer goes nowhere else: it is in *call. */
void network_give(struct call *call);

#endif
