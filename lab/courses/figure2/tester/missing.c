/* SPDX-License-Identifier: Apache-2.0 */
/* Placeholders for the functions that figure2.c does not have yet. */
#include "../figure2.h"
#include "lab/tester/missing.h"

#define MISSING(type, name, ...) MISSING_FUNCTION("figure2", type, name, __VA_ARGS__)

MISSING(struct raft *, raft_make, struct peers *peers, int me, struct persister *persister,
	struct apply_ch *apply_ch)
SPARE_FUNCTION(raft_kill, struct raft *r)
MISSING(void, raft_tick, struct raft *r)
MISSING(bool, raft_get_state, struct raft *r, int *term)
MISSING(bool, raft_start, struct raft *r, const struct command *command, int *index, int *term)
MISSING(void, raft_snapshot, struct raft *r, int index, const struct snapshot *snapshot)
MISSING(void, raft_request_vote, struct raft *r, const struct request_vote_args *args,
	struct request_vote_reply *reply)
MISSING(void, raft_append_entries, struct raft *r, const struct append_entries_args *args,
	struct append_entries_reply *reply)
MISSING(void, raft_install_snapshot, struct raft *r, const struct install_snapshot_args *args,
	struct install_snapshot_reply *reply)
MISSING(void, raft_request_vote_answered, struct raft *r, int peer,
	const struct request_vote_args *args, const struct request_vote_reply *reply)
MISSING(void, raft_append_entries_answered, struct raft *r, int peer,
	const struct append_entries_args *args, const struct append_entries_reply *reply)
MISSING(void, raft_install_snapshot_answered, struct raft *r, int peer,
	const struct install_snapshot_args *args, const struct install_snapshot_reply *reply)
