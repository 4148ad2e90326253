/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Copies of the observable state of a node or a message. Unused bytes are zero, so you can compare
 * two copies byte by byte.
 */
#ifndef LAB_SEEN_H
#define LAB_SEEN_H

#include "lab/labkit/words.h"
#include "raft/raft_internal.h"

#include <stdint.h>

#define LAB_SEEN_ENTRIES 6 /* the last ones of a log, the first ones of a message */

struct lab_seen_entry {
	raft_index index;
	raft_term term;
};

struct lab_seen_message {
	enum raft_message_type type;
	uint32_t reject;
	raft_id to, from;
	raft_term term, log_term;
	raft_index index, commit, reject_hint;
	uint64_t hash; /* of entries with payloads, and of the context */
	uint32_t len;  /* entries */
	uint32_t context_len;
	struct lab_seen_entry entries[LAB_SEEN_ENTRIES];
};

struct lab_seen {
	raft_id id;
	raft_term term;
	raft_id vote, lead;
	raft_index commit;
	int64_t state;
	int64_t clock;       /* election_elapsed */
	uint32_t step, tick; /* a number for each function; 0: unknown */
	uint64_t log_len;    /* entries */
	uint64_t log_hash;   /* of those that are not stable yet, with payloads */
	struct lab_seen_entry log[LAB_SEEN_ENTRIES];
};

/* lab_is_sent_after orders the messages that a node sends at once. Only messages of one type to one
 * receiver keep their order. The order of the others must not affect the run, so they are sorted by
 * receiver and type. */
static inline bool lab_is_sent_after(raft_id to, enum raft_message_type type, raft_id other_to,
	enum raft_message_type other_type)
{
	return to != other_to ? to > other_to : type > other_type;
}

/* lab_arrange_messages puts messages that a node sends at once in that order. */
void lab_arrange_messages(struct raft_message *ms, size_t n);

void lab_see_message(const struct raft_message *m, struct lab_seen_message *seen);
void lab_see_node(const struct raft *r, struct lab_seen *seen);

/* lab_see_alike copies from b to a the fields that are invisible outside the node until they have
 * an effect: the election timer, and the step and tick functions. */
void lab_see_alike(struct lab_seen *a, const struct lab_seen *b);

/* lab_text_step and lab_text_tick name the functions of a node. */
void lab_text_step(struct lab_text *t, const struct lab_seen *s);
void lab_text_tick(struct lab_text *t, const struct lab_seen *s);

/* lab_stable_len returns the number of entries in the node's storage, without those that the
 * unstable part of the log replaces. */
size_t lab_stable_len(const struct raft *r);

/* lab_role_or_null returns the name of a role, or NULL if state is invalid. */
const char *lab_role_or_null(enum raft_state state);

/* lab_text_message describes a message, as lab_message() does. */
void lab_text_message(struct lab_text *t, const struct lab_seen_message *m);
/* lab_text_log describes a log: "[1/1 1/2]", "[... 3/7 3/8]" or "empty". */
void lab_text_log(struct lab_text *t, const struct lab_seen *s);

#endif
