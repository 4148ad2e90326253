/* SPDX-License-Identifier: Apache-2.0 */
/* testready: does a server save each kind of Ready rightly?
 *
 * The test plays the other members. It gives a follower several messages at once, so that one Ready
 * has a new term, a vote, a campaign, a snapshot, entries and a commit index among them. Simulated
 * clusters almost never make such a Ready. Smaller Readys follow, each with only some of this.
 *
 * The power is cut before each sync of the log, and after each record (testcrash.h). From each of
 * these states, the server must start with its old log or with a prefix of the new one. It must
 * have all that its messages have promised by then. It must also be able to finish the Ready. */
#ifndef SERVER_TEST_TESTREADY_H
#define SERVER_TEST_TESTREADY_H

#include "raft/raft.h"
#include "server/test/testcrash.h"

/* The parts of a running server that the test reads. */
struct testready_node {
	struct raft_rawnode *rn;
	struct raft_storage *log;
	raft_index applied;
	raft_index
		snapshot; /* the index of the last snapshot that its state machine has; 0: none */
};

struct testready_server {
	raft_id self, peer; /* two voters; the peer sends all messages */
	struct testcrash_log log;

	/* Starts the server in its directory, and fails the test if it does not start. */
	struct testready_node (*open)(void);
	/* Gives the messages to raft before it makes a Ready, and works until nothing is left to do.
	 * A MsgSnap has only its index and term: the server adds its own members and data.
	 * Ownership: the messages may be consumed. */
	void (*work)(struct raft_messages *messages);
	/* Is called after work(), except when the Ready is repeated for the last time. It makes the
	 * server write its log anew. It may be NULL. */
	void (*compact)(void);
	void (*close)(void);

	/* Returns: the payload of a normal entry that contains this text. */
	struct raft_buf *(*payload)(const char *text);
	/* Is called before each sync of the log. It calls testready_sent for the messages that can
	 * leave by now. It may be NULL. */
	void (*flush_messages)(void);
};

/* testready_run runs the test. Requires: dir has a stopped follower. */
void testready_run(const struct testready_server *server, const char *dir);

/* A server calls testready_sent for each message that it sends. Any thread. */
void testready_sent(const struct raft_message *m);

/* testready_cut_power makes the test also start from a power cut at this point.
 * Requires: no other thread writes the log. */
void testready_cut_power(void);

#endif
