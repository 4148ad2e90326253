/* SPDX-License-Identifier: Apache-2.0 */
#include "faults.h"

#include "checks.h"
#include "sizes.h"

#include <assert.h>
#include <string.h>

int fault_count(void)
{
	if (cluster->is.snapshots)
		return FAULTS;
	return cluster->is.saves ? LOST_SNAPSHOTS : UNRELIABLE;
}

static void partition(void)
{
	int side[MAX_SERVERS + 1] = {0};

	for (int id = 1; id <= cluster->count; id++)
		side[id] = any(2);
	cluster_divide(cluster, side);
}

static void cut_one_way(int id, bool outwards)
{
	if (outwards)
		narrate("Server %d receives, but cannot send", "服务器 %d 能接收，但无法发送", id);
	else
		narrate("Server %d sends, but cannot receive", "服务器 %d 能发送，但无法接收", id);
	for (int peer = 1; peer <= cluster->count; peer++) {
		if (outwards)
			cluster->dropped[id][peer] = ~0U;
		else
			cluster->dropped[peer][id] = ~0U;
	}
}

/* drop loses all calls of one kind, or all answers to them. `only` is the called server; 0: any. */
static void drop(enum call_kind kind, bool answers, int only)
{
	static const char *const name[] = {"RequestVote", "AppendEntries", "InstallSnapshot"};

	for (int called = 1; called <= cluster->count; called++) {
		if (only && called != only)
			continue;
		if (answers)
			narrate("Server %d's answers to %s are lost",
				"服务器 %d 对 %s 的应答全部丢失", called, name[kind]);
		else
			narrate("Server %d gets no %s", "服务器 %d 收不到 %s", called, name[kind]);
		for (int caller = 1; caller <= cluster->count; caller++) {
			if (answers)
				cluster->dropped[called][caller] |= ANSWERS_OF(kind);
			else
				cluster->dropped[caller][called] |= CALLS_OF(kind);
		}
	}
}

void fault_begin(enum fault fault)
{
	int leader = max(1, leader_now());
	int follower = after(leader, 1 + any(cluster->count - 1));
	int either = any(2) == 0 ? leader : follower;
	bool answers = any(2) == 0;

	assert((int)fault < fault_count());
	switch (fault) {
	case LEADER_ISOLATED:
		cluster_disconnect(leader);
		break;
	case FOLLOWER_ISOLATED:
		cluster_disconnect(follower);
		break;
	case ALL_ISOLATED:
		for (int id = 1; id <= cluster->count; id++)
			cluster_disconnect(id);
		break;
	case PARTITION:
		partition();
		break;
	case CANNOT_SEND:
	case CANNOT_RECEIVE:
		cut_one_way(either, fault == CANNOT_SEND);
		break;
	case LOST_VOTES:
		cluster_disconnect(leader); /* or nobody would ask for votes */
		drop(REQUEST_VOTE, answers, 0);
		break;
	case LOST_APPENDS:
		drop(APPEND_ENTRIES, answers, any(2) == 0 ? follower : 0);
		break;
	case NO_APPENDS:
		drop(APPEND_ENTRIES, false, 0);
		break;
	case UNRELIABLE:
		narrate("The network loses and delays calls", "网络会丢失和延迟调用");
		cluster->is.unreliable = true;
		cluster->long_reordering = any(2) == 0;
		break;
	case CRASH:
		cluster_crash(either);
		break;
	case LOST_SNAPSHOTS:
		drop(INSTALL_SNAPSHOT, answers, 0);
		break;
	default:
		break;
	}
}

void faults_end(void)
{
	narrate("All faults end", "所有故障结束");
	memset(cluster->dropped, 0, sizeof(cluster->dropped));
	cluster->is.unreliable = false;
	cluster->long_reordering = false;
	cluster_divide(cluster, (const int[MAX_SERVERS + 1]){0});
	for (int id = 1; id <= cluster->count; id++) {
		cluster_connect(id);
		if (!cluster->server[id].raft)
			cluster_restart(id);
	}
}
