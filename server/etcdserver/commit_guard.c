/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/commit_guard.h"

#include "server/base/language.h"
#include "server/base/log.h"
#include "server/base/util.h"
#include "server/etcdserver/blanks.h"
#include "server/etcdserver/student/terminal.h"

void commit_guard_check(
	struct commit_guard *g, const struct raft_rawnode *node, enum raft_message_type cause)
{
	raft_index commit = raft_rawnode_basic_status(node).hard_state.commit;

	if (commit >= g->commit) {
		g->commit = commit;
		return;
	}
	if (terminal_is_on) {
		terminal_print(
			TRANSLATED(
				"The node stops: its commit index fell from %llu to %llu while it handled %s.\n",
				"节点停止了：提交索引从 %llu 降到了 %llu，当时它在处理 %s。\n"),
			g->commit, commit, raft_message_type_name(cause));
		terminal_advise();
		log_exit();
	}
	char *hint = xasprintf("look at %s in raft/raft.c; ./raftLab_test.sh tells more",
		blanks_that_handle(raft_message_type_name(cause)));
	log_fatal("raft has lowered the commit index, but a committed entry must stay committed",
		LOG_U64("from", g->commit), LOG_U64("to", commit),
		LOG_STR("while-handling", raft_message_type_name(cause)), LOG_STR("hint", hint));
}
