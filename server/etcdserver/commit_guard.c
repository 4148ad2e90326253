/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/commit_guard.h"

#include "server/base/log.h"
#include "server/base/util.h"

static const char *steps_that_handle(enum raft_message_type type)
{
	switch (type) {
	case MSG_HUP:
		return "Election Step1, Election Step2, Election Step3 and Election Step4";
	case MSG_PRE_VOTE_RESP:
	case MSG_TIMEOUT_NOW:
		return "Election Step3 and Election Step4";
	case MSG_VOTE:
	case MSG_PRE_VOTE:
		return "Election Step5";
	case MSG_VOTE_RESP: /* a new leader appends an empty entry */
		return "Election Step6 and Replication Step1";
	case MSG_PROP:
		return "Replication Step1 and Replication Step2";
	case MSG_APP:
		return "Replication Step3";
	case MSG_APP_RESP:
		return "Replication Step4";
	default:
		return "the code that handles this message";
	}
}

void commit_guard_check(
	struct commit_guard *g, const struct raft_rawnode *node, enum raft_message_type cause)
{
	raft_index commit = raft_rawnode_basic_status(node).hard_state.commit;

	if (commit >= g->commit) {
		g->commit = commit;
		return;
	}
	char *hint = xasprintf("look at %s in raft/raft.c; ./raftLab_test.sh tells more",
		steps_that_handle(cause));
	log_fatal("raft has lowered the commit index, but a committed entry must stay committed",
		LOG_U64("from", g->commit), LOG_U64("to", commit),
		LOG_STR("while-handling", raft_message_type_name(cause)), LOG_STR("hint", hint));
}
