/* SPDX-License-Identifier: Apache-2.0 */
/* Turns the server into a student's build, for student_terminal_test.py. Its raft/raft.c was an empty
 * file. The variable MISTAKE chooses how its raft fails. */
#include <stdlib.h>
#include <string.h>

#include "raft/raft.h"
#include "server/etcdserver/blanks.h"

const bool blanks_student = true;
const char blanks_empty[] = "Election Step5";
const char blanks_empty_ids[] = "e5";
const struct blanks_handler blanks_handlers[] = {{0}};
const struct blanks_effect blanks_effects[] = {{"win", " (e6)"}, {"commit", " (r4)"}, {0}};
const struct blanks_file blanks_files[] = {
	{"raft/raft.c", {0xe3, 0xb0, 0xc4, 0x42, 0x98, 0xfc, 0x1c, 0x14, 0x9a, 0xfb, 0xf4, 0xc8,
				0x99, 0x6f, 0xb9, 0x24, 0x27, 0xae, 0x41, 0xe4, 0x64, 0x9b, 0x93,
				0x4c, 0xa4, 0x95, 0x99, 0x1b, 0x78, 0x52, 0xb8, 0x55}},
	{0},
};

static bool has_mistake(const char *name)
{
	const char *mistake = getenv("MISTAKE");

	return mistake && strcmp(mistake, name) == 0;
}

__typeof__(raft_rawnode_step) __real_raft_rawnode_step, __wrap_raft_rawnode_step;

/* The mistake is "crash", "loop", or the type of the messages that raft ignores. */
enum raft_error __wrap_raft_rawnode_step(struct raft_rawnode *node, struct raft_message *m)
{
	volatile bool loops = m->type == MSG_VOTE_RESP && has_mistake("loop");

	while (loops)
		continue;
	if (m->type == MSG_VOTE_RESP && has_mistake("crash"))
		abort();
	if (!has_mistake(raft_message_type_name(m->type)))
		return __real_raft_rawnode_step(node, m);
	raft_message_free(m);
	return RAFT_OK;
}
