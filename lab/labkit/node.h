/* SPDX-License-Identifier: Apache-2.0 */
/* One node, in a state that the test sets up, and its outbox. */
#ifndef LAB_NODE_H
#define LAB_NODE_H

#include "lab/labkit/mask.h"
#include "raft/raft_internal.h"

#define LAB_ELECTION_TICK 10 /* the election timeout of every node */

/* lab_node creates node id in a cluster of the nodes 1..n. The node is a follower in the given
 * term, knows no leader and has not voted. Its log has len stable, uncommitted entries with the
 * terms in log[]. The election timeout is 10 ticks, and so is the randomized one, in every term and
 * role. The heartbeat interval is 1 tick. */
struct raft *lab_node(raft_id id, int n, raft_term term, const raft_term *log, size_t len);

/* lab_be_candidate makes r a candidate of the next term that has its own vote. lab_be_leader makes
 * r the leader of its term, and treats all other logs as equal to r's. Neither runs a step of the
 * lab or puts a message into the outbox. */
void lab_be_candidate(struct raft *r);
void lab_be_leader(struct raft *r);

/* LAB_AS_REFERENCE runs a statement with the reference in all blanks. Use it to set up a node for a
 * test:
 *
 *     LAB_AS_REFERENCE(raft_become_candidate(r));
 *
 * The statement is not recorded. */
#define LAB_AS_REFERENCE(...)                                                                      \
	do {                                                                                       \
		unsigned long long lab_mask_ = lab_mask_swap(0);                                   \
		__VA_ARGS__;                                                                       \
		lab_mask_swap(lab_mask_);                                                          \
	} while (0)

/* lab_push_letter adds an entry with one letter as its payload. */
void lab_push_letter(struct raft_entries *ents, char letter);

/* --- the outbox -------------------------------------------------------------------- */

/* lab_count returns how many messages of a type wait to be sent to node to. If to is 0, it counts
 * those to all other nodes. lab_find returns the first such message, or NULL. */
int lab_count(const struct raft *r, enum raft_message_type type, raft_id to);
const struct raft_message *lab_find(const struct raft *r, enum raft_message_type type, raft_id to);

/* LAB_SENT is like lab_find, but never returns NULL. If there is no such message, the test fails:
 * "expected: node 1 sends a MsgApp to node 2, seen: no message". */
#define LAB_SENT(r, type, to) lab_sent(__FILE__, __LINE__, (r), (type), (to))
const struct raft_message *lab_sent(
	const char *file, int line, const struct raft *r, enum raft_message_type type, raft_id to);

/* lab_to_itself returns the first message of a type that a node has sent to itself, or NULL. A node
 * handles such a message after it has persisted the state that the message confirms. */
const struct raft_message *lab_to_itself(const struct raft *r, enum raft_message_type type);

/* lab_forget_messages empties the outbox. */
void lab_forget_messages(struct raft *r);

/* --- log lines ----------------------------------------------------------------------- */

/* lab_log_has reports whether the node wrote a log line that contains text. */
bool lab_log_has(const struct raft *r, const char *text);

/* lab_watch waits for the node's first log line that contains text, and then counts the messages of
 * a type that wait for other nodes. lab_watched returns that count, or -1 if there was no such
 * line. A node has at most one watch. */
void lab_watch(struct raft *r, const char *text, enum raft_message_type type);
int lab_watched(const struct raft *r);

/* --- for the kit itself ---------------------------------------------------------------- */

/* The configuration of all nodes, without id, storage and logger. */
extern const struct raft_config lab_config;

/* lab_storage creates a storage whose members are the nodes 1..n. */
struct raft_memory_storage *lab_storage(int n);

/* lab_compact replaces the log up to index by a snapshot, unless a newer snapshot exists. */
void lab_compact(
	struct raft_memory_storage *ms, raft_index index, const struct raft_conf_state *members);

/* lab_node_start creates a node of a net. ticks points to the net's tick count, and seed decides
 * the election timeouts. The node prints its log lines unless quiet. lab_node_stop frees it. */
struct raft_rawnode *lab_node_start(
	struct raft_config c, bool quiet, uint64_t seed, const int *ticks);
void lab_node_stop(struct raft_rawnode *rn);

/* lab_node_ticks returns the tick count of the node's net, or -1 if the node is in no net. */
int lab_node_ticks(const struct raft *r);

/* lab_settle_timeout replaces the node's random election timeout, if the node has drawn a new one.
 * The timeout becomes 10 ticks; in a net, it depends on id, term and seed. */
void lab_settle_timeout(struct raft *r);

/* lab_nth_message returns the i-th message in the outbox, or NULL if there are fewer. Messages that
 * wait for the disk are last. */
const struct raft_message *lab_nth_message(const struct raft *r, size_t i);

#endif
